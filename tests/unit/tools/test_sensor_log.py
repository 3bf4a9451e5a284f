# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sensor workload's figures show every kind of fault."""

from tests.real.support.sensor_log import (
    ConnectionAttempt,
    ConnectionFigures,
    Reading,
    SensorFigures,
    SensorLog,
)


def test_sensor_workload_counts_missing_duplicate_refused_unanswered_and_misrouted_messages() -> None:
    readings = {
        b"twice": Reading("a", 1, acknowledged_at=2),
        b"refused": Reading("a", 2, is_refused=True),
        b"unanswered": Reading("a", 3),
        b"astray": Reading("a", 7, acknowledged_at=8),
    }
    log = SensorLog(["a"], readings)
    for topic, payload, now in (("a", b"twice", 5), ("a", b"twice", 9), ("b", b"astray", 9)):
        log.record_delivery(topic, payload, now)

    assert log.summarize(start=1, end=9, now=10) == SensorFigures(
        6,
        4,
        acknowledged=2,
        missing=1,
        duplicates=1,
        refused=1,
        unanswered=1,
        wrong_topic=1,
        disconnects=0,
        missing_mqtt5=1,
        new_connections=ConnectionFigures(),
    )
    assert log.summarize(start=1, end=9, now=10).failures == 4


def test_sensor_workload_counts_a_lost_mqtt3_message_on_a_new_topic_as_a_failure_but_not_a_delivery_gap() -> (
    None
):
    readings = {
        b"sensor": Reading("a", 1, acknowledged_at=2, delivered_at=[2]),
        b"lost": Reading("new/1", 1, acknowledged_at=3, is_mqtt5=False),
        b"delivered": Reading("new/2", 1, acknowledged_at=3, delivered_at=[3]),
    }
    log = SensorLog(["a"], readings)

    figures = log.summarize(start=1, end=3, now=3)

    assert (figures.failures, figures.missing_mqtt5, figures.longest_gap_seconds) == (1, 0, 1)
    assert log.has_flowed_since(1)


def test_sensor_workload_counts_failed_new_connections_separately_from_message_failures() -> None:
    earlier, accepted = ConnectionAttempt(0, 0.5, True), ConnectionAttempt(1, 3, True)
    rejected, waiting = ConnectionAttempt(3, 4), ConnectionAttempt(5)
    log = SensorLog(["a"], attempts=[earlier, accepted, rejected, waiting])

    figures = log.summarize(start=1, end=9, now=10)

    assert figures.new_connections == ConnectionFigures(
        attempts=3, failed=2, longest_wait_seconds=5, median_wait_seconds=2, longest_gap_seconds=7
    )
    assert figures.failures == 0
    assert log.has_open_attempts(9) and not log.has_open_attempts(4)


def test_sensor_workload_counts_an_overtaken_message_as_missing_and_not_as_delayed() -> None:
    readings = {b"lost": Reading("a", 1, acknowledged_at=2), b"next": Reading("a", 2, acknowledged_at=3)}
    log = SensorLog(["a"], readings)
    log.record_delivery("a", b"next", 4)

    figures = log.summarize(start=1, end=3, now=60)

    assert (figures.missing, figures.longest_delay_seconds) == (1, 2)


def test_sensor_workload_measures_a_delivery_gap_that_never_ends_up_to_the_current_time() -> None:
    log = SensorLog(["a"], {b"1": Reading("a", 1, acknowledged_at=2)})

    figures = log.summarize(start=1, end=3, now=60)

    assert (figures.longest_gap_seconds, figures.longest_delay_seconds) == (58, 59)
    assert not log.has_flowed_since(1)
