# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failed writes are counted, and a count of 0 is reported only if it is certain."""

from __future__ import annotations

from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Forbidden,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.messages import message_risk
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import HttpResponse
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    profiles,
    shards,
    write_failures,
)

SAMPLE = b'storage_engine_ops_fail_total{operation="write"} 12\n'


@pytest.mark.parametrize(
    "reply, count",
    [
        (HttpResponse(200, {}, SAMPLE.replace(b"write", b"read_key") + SAMPLE + b"# EOF\n"), 12),
        (HttpResponse(200, {}, SAMPLE[:-2]), None),
        (HttpResponse(200, {}, SAMPLE * 2), None),
        (HttpResponse(200, {}, b"\xff"), None),
        (HttpResponse(500, {}, SAMPLE), None),
        (Forbidden("Not allowed."), None),
        (Unreachable("No answer."), None),
    ],
)
def test_failed_write_count_is_read_only_from_exactly_one_complete_metric_sample(
    reply: object, count: int | None
) -> None:
    kube = mock.Mock(proxy=mock.Mock(side_effect=[reply]))
    assert write_failures.read_failed_write_count(kube, "ns", "broker", profiles.PROFILES["v0_4"]) == count
    assert kube.proxy.call_args.kwargs["timeout_seconds"] == write_failures.PORT_FORWARD_TIMEOUT_SECONDS


@pytest.mark.parametrize(
    "first, process, last, count",
    [
        (5, "same", 5, 0),
        (5, "same", 8, 3),
        (None, "same", 8, None),
        (5, "same", None, None),
        (5, "same", 0, None),
        (0, "new", 0, None),
        (5, "new", 5, 5),
    ],
)
def test_failed_write_count_is_never_reported_as_zero_after_a_server_restart_or_a_missing_reading(
    first: int | None, process: str, last: int | None, count: int | None
) -> None:
    before, after = message_risk.FailureCounter("same", first), message_risk.FailureCounter(process, last)
    assert message_risk.count_new_failures({"host": before}, {"host": after}) == count


@pytest.mark.parametrize(
    "topic, node, is_at_risk",
    [
        ("sensor", 2, True),
        ("$retain-message", 2, True),
        ("sensor", 1, False),
        ("sensor", 101, False),
        ("$delay-task-index", 2, False),
        (shards.PROBE_TOPICS[0], 2, False),
    ],
)
def test_message_risk_warning_is_given_only_for_client_topics_on_members_that_will_be_stopped(
    topic: str, node: int, is_at_risk: bool
) -> None:
    shard = shards.Shard("shard", topic, 0, node, (node,), (node,))
    warnings = message_risk.check_members_to_stop([shard], {2: "pc-2"})
    assert [each.code for each in warnings] == ["messages_on_members"] * is_at_risk


def test_run_names_only_the_topics_that_a_member_got_during_the_run():
    old, on_broker, stray = (
        shards.Shard(f"{topic}-0", topic, 0, node, (node,), (node,))
        for topic, node in (("old", 1), ("fine", 101), ("stray", 2))
    )
    assert not message_risk.check_new_topics_on_members([old], [old, on_broker])
    (warning,) = message_risk.check_new_topics_on_members([old], [old, on_broker, stray])
    assert warning.message.startswith("1 ") and ": stray." in warning.message
