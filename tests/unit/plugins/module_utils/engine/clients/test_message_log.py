# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Publish gaps, delivery delays, and when messages count as flowing."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients.message_log import (
    Message,
    MessageLog,
)


def build_delivered_messages(*times: float) -> list[Message]:
    return [Message(at, at, at) for at in times]


@pytest.mark.parametrize(
    "messages, gap_ms, delay_ms",
    [
        pytest.param(build_delivered_messages(*range(10)), 1000, 0, id="undisturbed"),
        pytest.param([*build_delivered_messages(1), Message(2, 8, 9)], 7000, 7000, id="late"),
        pytest.param(
            [*build_delivered_messages(1), Message(2, is_refused=True), *build_delivered_messages(9)],
            8000,
            0,
            id="refused",
        ),
        pytest.param([*build_delivered_messages(1), Message(2)], 9000, 0, id="unanswered"),
        pytest.param([Message(5, 5)], 5000, 5000, id="undelivered"),
        pytest.param([Message(4, 4), *build_delivered_messages(5)], 5000, 1000, id="dropped"),
        pytest.param(
            [Message(-50, -2, -1), *build_delivered_messages(*range(10))], 1000, 0, id="earlier-stall"
        ),
    ],
)
def test_mqtt_probe_reports_the_publish_gap_and_delivery_delay_of_its_worst_topic(
    messages: list[Message], gap_ms: int, delay_ms: int
) -> None:
    figures = MessageLog(messages={"good": build_delivered_messages(*range(10)), "other": messages}).measure(
        0, 10
    )
    assert (figures["publish_gap_ms"], figures["delivery_delay_ms"]) == (gap_ms, delay_ms)


def test_mqtt_probe_does_not_count_an_api_server_outage_toward_the_publish_gap() -> None:
    figures = MessageLog(1, {"t": build_delivered_messages(1, 9)}, [(2, 9)]).measure(0, 10)
    assert (figures["publish_gap_ms"], figures["excused_ms"]) == (1000, 7000)


@pytest.mark.parametrize(
    "messages, partitions, since, is_flowing",
    [
        ([*build_delivered_messages(98), Message(99)], 1, 90, True),
        ([], 1, 90, False),
        ([Message(94, 99, 99)], 1, 95, False),
        (build_delivered_messages(80), 1, 70, False),
        ([Message(99, 99)], 1, 90, False),
        ([*build_delivered_messages(98), Message(99, is_refused=True)], 1, 90, False),
        ([*build_delivered_messages(97), Message(98, 98), *build_delivered_messages(99)], 2, 90, False),
        (build_delivered_messages(98, 99), 2, 90, True),
    ],
)
def test_mqtt_probe_counts_a_topic_as_working_only_if_its_recent_messages_were_delivered(
    messages: list[Message], partitions: int, since: float, is_flowing: bool
) -> None:
    assert MessageLog(messages={"t": messages}).is_flowing("t", partitions, since, 100) == is_flowing
