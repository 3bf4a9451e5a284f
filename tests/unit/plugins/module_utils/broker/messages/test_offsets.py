# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The offset check on a slow controller. A real cluster cannot be made to delay only these reads."""

from __future__ import annotations

from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Refused,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.messages import offsets
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    BROKER_ID,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    protocol,
    records,
    shards,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_calls import MqttClient
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    Subscription,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

SHARD = shards.Shard("shard", "sensors", 0, BROKER_ID, (BROKER_ID,), (BROKER_ID,))
OFFSET_50 = protocol.encode_message_field(
    1, protocol.encode_string_field(2, SHARD.name) + protocol.encode_uint_field(3, 50)
)
END_10 = protocol.encode_uint_field(1, 10) + protocol.encode_uint_field(4, 1)
SLOW_REPLIES = {records.GET_OFFSETS_PATH: OFFSET_50, shards.build_offsets_request(SHARD.name).path: END_10}
USUAL_TIMEOUT_SECONDS, DELAY_SECONDS = 5, 20


def answer_slowly(_namespace, _pod, _port, path, *_request, timeout_seconds, **_options):
    if path in SLOW_REPLIES and (timeout_seconds or USUAL_TIMEOUT_SECONDS) < DELAY_SECONDS:
        raise Unreachable("Read timed out.")
    return 200, {"grpc-status": "0"}, protocol.encode_frame(SLOW_REPLIES.get(path, b""))


@pytest.fixture
def members(monkeypatch):
    subscription = Subscription("default", "offline", SHARD.topic, 0, b"")
    monkeypatch.setattr(MqttClient, "list_subscriptions", lambda _client: [subscription])
    monkeypatch.setattr(offsets, "list_shards", lambda _client: [SHARD])
    return mock.Mock(mqtt=MqttClient(mock.Mock(proxy=answer_slowly), "mq", PROFILES["v0_4"], ["pc-1"]))


def test_offset_correction_waits_for_reads_that_take_longer_than_the_usual_timeout(members):
    writes = offsets.plan_rewinds(mock.Mock(waiter=Waiter(60)), members, {BROKER_ID: "broker-101"})
    assert [write.path for write in writes] == [records.SAVE_OFFSETS_PATH]


def test_offset_sample_of_status_gives_up_after_the_usual_timeout(members):
    with pytest.raises(Refused, match="timed out"):
        offsets.sample_topics_past_end(members, "broker")
