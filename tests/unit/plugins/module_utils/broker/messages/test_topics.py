# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which topics ``status`` names as unusable. A real cluster cannot be paused between two writes."""

from __future__ import annotations

from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.messages import (
    placement_findings,
    topics,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    decode_topic,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import MalformedReply
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    PROBE_TOPICS,
    Shard,
)

from tests.integration.support.members.topic_records import build_topic

NOW = 1000
OLD, SHARD = build_topic("id", "t", created_at=NOW - 20), Shard("id-0", "t", 0, 101, (101,), (101,))


@pytest.mark.parametrize(
    ("first_topics", "first_shards", "later_topics", "later_shards", "expected"),
    [
        pytest.param([OLD], [], [OLD], [], ["t"], id="no shard"),
        pytest.param([OLD], [SHARD], None, None, [], id="working"),
        pytest.param([build_topic("id", "t", created_at=NOW - 3)], [], None, None, [], id="being created"),
        pytest.param([build_topic("id", "t", is_deleted=True)], [], None, None, [], id="being deleted"),
        pytest.param([build_topic("id", PROBE_TOPICS[0])], [], None, None, [], id="client probe"),
        pytest.param([OLD], [], None, [SHARD], [], id="being created by a node with a slow clock"),
        pytest.param([OLD], [], [], [], [], id="deleted meanwhile"),
        pytest.param(*[[build_topic("id", "t", created_at=NOW + 99)], []] * 2, ["t"], id="fast clock"),
        pytest.param(*[[build_topic("other", "t")], [SHARD]] * 2, ["t"], id="shard of the race's loser"),
        pytest.param(*[[build_topic("id", "t", partitions=2)], [SHARD]] * 2, ["t"], id="one of two shards"),
    ],
)
def test_topic_is_unusable_only_if_two_readings_show_an_older_topic_without_its_shard(
    monkeypatch, first_topics, first_shards, later_topics, later_shards, expected
):
    """None stands for a list that must not be read."""
    lists, mqtt = iter([first_topics, later_topics]), mock.Mock()
    mqtt.kube.now.return_value = NOW
    mqtt.read_list = lambda _call, decode: list(map(decode, next(lists)))
    monkeypatch.setattr(topics, "list_shards", lambda _client: list(later_shards))
    monkeypatch.setattr(topics, "CONFIRMATION_SECONDS", 0)
    assert topics.list_unusable_topics(mqtt, first_shards) == expected


@pytest.mark.parametrize("record", [OLD[:-1], OLD + b"\0", b"\xff" * 90])
def test_topic_record_of_an_unknown_format_is_rejected(record):
    with pytest.raises(MalformedReply):
        decode_topic(record, reads_shards=True)


@pytest.mark.parametrize(
    ("is_repaired", "can_get_repair", "advice"),
    [(True, True, "Wait"), (False, True, "pc_broker_action=restart"), (False, False, "delete the topic")],
)
def test_warning_names_unusable_topics_safely_with_advice_that_fits_the_broker(
    is_repaired, can_get_repair, advice
):
    assert not placement_findings.check_unusable_topics([], is_repaired, can_get_repair)
    (warning,) = placement_findings.check_unusable_topics(["a\n\x1b[2J", "door"], is_repaired, can_get_repair)
    assert "door" in warning.message and warning.message.isprintable() and advice in warning.hint
