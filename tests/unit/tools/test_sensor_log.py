# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sensor workload's figures show every kind of fault."""

from tests.real.support.sensor_log import Reading, SensorFigures, SensorLog


def test_each_fault_is_counted() -> None:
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
        6, 4, acknowledged=2, missing=1, duplicates=1, refused=1, unanswered=1, wrong_topic=1, disconnects=0
    )


def test_a_stall_that_never_ends_counts_until_now() -> None:
    log = SensorLog(["a"], {b"1": Reading("a", 1, acknowledged_at=2)})

    figures = log.summarize(start=1, end=3, now=60)

    assert (figures.longest_gap_seconds, figures.longest_delay_seconds) == (58, 59)
    assert not log.has_flowed_since(1)
