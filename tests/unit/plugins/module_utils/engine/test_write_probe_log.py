# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write probe's log: gaps between acknowledgements, and lost writes as opposed to unconfirmed writes."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients.write_probe_log import (
    KeyWriteHistory,
    TimeSpan,
    WriteLog,
    count_seconds_covered_by_time_spans,
    merge_overlapping_time_spans,
)
from hypothesis import given
from hypothesis import strategies as st

GAP_CASES: list[tuple[str, list[float], list[TimeSpan], float, float, float]] = [
    ("even steps", [1, 2, 3], [], 0, 4, 1),
    ("one long gap", [1, 2, 7, 8], [], 0, 8.5, 5),
    ("no acknowledgements", [], [], 0, 9, 9),
    ("ongoing gap", [1, 2], [], 0, 9, 7),
    ("gap before the window", [1, 7, 8], [], 7.5, 8.5, 0.5),
    ("gap across the start of the window", [1, 7], [], 5, 8, 2),
    ("excluded pause", [1, 7], [(2.0, 6.0)], 0, 7.5, 2),
    ("overlapping excluded intervals", [1, 7], [(2.0, 6.0), (3.0, 5.0)], 0, 7.5, 2),
    ("excluded intervals extend beyond the gap", [1, 7], [(0.0, 3.0), (6.5, 9.0)], 0, 7.5, 3.5),
]


@pytest.mark.parametrize(
    "acks, excluded, since, until, gap", [c[1:] for c in GAP_CASES], ids=[c[0] for c in GAP_CASES]
)
def test_longest_write_gap_is_measured_within_the_window_without_excluded_intervals(
    acks: list[float], excluded: list[TimeSpan], since: float, until: float, gap: float
) -> None:
    assert WriteLog(acknowledgement_times=acks, excluded_intervals=excluded).find_longest_gap_seconds(
        since, until
    ) == pytest.approx(gap)


def test_write_gaps_below_the_threshold_are_not_listed() -> None:
    assert WriteLog(acknowledgement_times=[1, 1.05, 3, 3.05]).list_write_gaps(0.9, 3.1, 0.25) == [
        (1.05, pytest.approx(1.95))
    ]


def test_write_latency_percentiles_cover_only_the_given_window() -> None:
    log = WriteLog()
    for n in range(1, 101):
        log.record_acknowledged_write(0, n, float(n), n / 1000)
    assert log.compute_latency_percentiles(0, 200) == {"median": 50.0, "p99": 99.0, "max": 100.0}
    assert log.compute_latency_percentiles(10, 10) == {"median": 10.0, "p99": 10.0, "max": 10.0}
    assert log.compute_latency_percentiles(100.5, 200) is None


LOST_WRITE_CASES = [
    ("newest acknowledged write is stored", KeyWriteHistory(7, set()), 7, False),
    ("unconfirmed write is stored", KeyWriteHistory(7, {8}), 8, False),
    ("older write is stored", KeyWriteHistory(7, {8}), 6, True),
    ("nothing is stored", KeyWriteHistory(7, {8}), 0, True),
    ("nothing was acknowledged", KeyWriteHistory(0, {8}), 0, False),
    ("old unconfirmed write was applied late", KeyWriteHistory(7, {3}), 3, False),
    ("write was acknowledged late and is missing", KeyWriteHistory(8, {8}), 7, True),
]


@pytest.mark.parametrize(
    "history, stored_number, is_lost", [c[1:] for c in LOST_WRITE_CASES], ids=[c[0] for c in LOST_WRITE_CASES]
)
def test_write_probe_reports_a_loss_if_the_stored_value_is_neither_last_acknowledged_nor_unconfirmed(
    history: KeyWriteHistory, stored_number: int, is_lost: bool
) -> None:
    assert history.has_lost_write(stored_number) is is_lost


def test_write_probe_moves_to_a_new_key_after_an_unconfirmed_write_to_a_key_with_an_acknowledged_one() -> (
    None
):
    log = WriteLog()
    for outcome in ("doubt", "doubt", "ack", "ack", "doubt", "doubt", "ack"):
        number, key_index = log.allocate_write_number()
        if outcome == "ack":
            log.record_acknowledged_write(key_index, number, float(number))
        else:
            log.record_unconfirmed_write(key_index, number)
    assert log.writes_by_key == [KeyWriteHistory(4, {1, 2, 5}), KeyWriteHistory(7, {6})]
    assert log.find_lost_writes({0: 4, 1: 6}) == {}
    assert log.find_lost_writes({0: 3, 1: 7}) == {0: 4}


class FakeStore:
    """A key-value store that applies an unacknowledged write at any later time, or never."""

    def __init__(self) -> None:
        self.values: dict[int, int] = {}
        self.delayed_writes: list[tuple[int, int]] = []


@given(
    st.lists(st.sampled_from(["ack", "lost", "stored unheard", "late", "land"]), max_size=60), st.booleans()
)
def test_store_that_keeps_acknowledged_writes_is_never_reported_as_losing_writes(
    story: list[str], backwards: bool
) -> None:
    log, store = WriteLog(), FakeStore()
    for at, outcome in enumerate(story):
        if outcome == "land":
            if store.delayed_writes:
                key_index, number = store.delayed_writes.pop(-1 if backwards else 0)
                store.values[key_index] = number
            continue
        number, key_index = log.allocate_write_number()
        if outcome in ("ack", "stored unheard"):
            store.values[key_index] = number
        if outcome == "late":
            store.delayed_writes.append((key_index, number))
        if outcome == "ack":
            log.record_acknowledged_write(key_index, number, float(at))
        else:
            log.record_unconfirmed_write(key_index, number)
    assert (
        log.find_lost_writes(
            {key_index: store.values.get(key_index, 0) for key_index in range(len(log.writes_by_key))}
        )
        == {}
    )


@given(st.integers(1, 30), st.data())
def test_lost_acknowledged_write_is_detected_despite_a_later_unconfirmed_write(
    count: int, data: st.DataObject
) -> None:
    log = WriteLog()
    for _each in range(count):
        number, key_index = log.allocate_write_number()
        log.record_acknowledged_write(key_index, number, float(number))
    kept = data.draw(st.integers(0, count - 1))
    log.record_unconfirmed_write(*reversed(log.allocate_write_number()))
    assert log.find_lost_writes({0: kept}) == {0: count}


SPANS = st.lists(st.tuples(st.floats(0, 50), st.floats(0, 50)).map(lambda s: (min(s), max(s))), max_size=12)


@given(SPANS)
def test_merged_time_spans_cover_the_input_and_never_overlap(spans: list[TimeSpan]) -> None:
    merged = merge_overlapping_time_spans(spans)
    assert all(a[1] < b[0] for a, b in itertools.pairwise(merged))
    assert all(any(a <= start and end <= b for a, b in merged) for start, end in spans)
    assert count_seconds_covered_by_time_spans(merged, 0, 50) <= sum(b - a for a, b in spans) + 1e-6
