# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write probe's log, from which write gaps, latencies and lost writes are computed. Pure.

An unconfirmed write may be applied late and overwrite a newer one. So after an unconfirmed write to a key
that has an acknowledged write, the probe moves on to a new key. The values that each key may validly contain
are therefore always known.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

TimeSpan = tuple[float, float]


@dataclass
class KeyWriteHistory:
    """The write probe's history of one test key.

    It contains the last number that the cluster acknowledged, and all numbers whose writes were not
    confirmed.
    """

    last_acknowledged: int = 0
    unconfirmed_numbers: set[int] = field(default_factory=set)

    def has_lost_write(self, stored_number: int) -> bool:
        """Return whether an acknowledged write to this key was lost.

        :param stored_number: the number that the key contains now; 0 if the key does not exist.
        """
        return stored_number < self.last_acknowledged and stored_number not in self.unconfirmed_numbers


@dataclass
class WriteLog:
    """The log of the write probe's test writes.

    It records when each write was acknowledged, and the intervals in which the probe could not measure.
    """

    writes_by_key: list[KeyWriteHistory] = field(default_factory=lambda: [KeyWriteHistory()])
    acknowledgement_times: list[float] = field(default_factory=list)
    latencies_seconds: list[float] = field(default_factory=list)  # one for each acknowledgement
    excluded_intervals: list[TimeSpan] = field(default_factory=list)
    last_write_number: int = 0

    def allocate_write_number(self) -> tuple[int, int]:
        """Return the next number to write and the index of the key to write it to."""
        self.last_write_number += 1
        return self.last_write_number, len(self.writes_by_key) - 1

    def record_acknowledged_write(
        self, key_index: int, number: int, at: float, latency_seconds: float = 0.0
    ) -> None:
        """Record that the cluster acknowledged a write."""
        self.writes_by_key[key_index].last_acknowledged = max(
            self.writes_by_key[key_index].last_acknowledged, number
        )
        self.acknowledgement_times.append(at)
        self.latencies_seconds.append(latency_seconds)

    def record_unconfirmed_write(self, key_index: int, number: int) -> None:
        """Record a write that was not acknowledged, but that the cluster may still have stored.

        Such a write could be applied late and overwrite a newer one. If its key already has an acknowledged
        write, later writes therefore go to a new key.
        """
        self.writes_by_key[key_index].unconfirmed_numbers.add(number)
        if key_index == len(self.writes_by_key) - 1:
            self.switch_to_next_key()

    def switch_to_next_key(self) -> None:
        """Send later writes to a new key, if the current key has an acknowledged write.

        The current key then keeps its value, which can be verified later.
        """
        if self.writes_by_key[-1].last_acknowledged:
            self.writes_by_key.append(KeyWriteHistory())

    def exclude_interval_from_gaps(self, start: float, end: float) -> None:
        """Exclude an interval from the write gaps, because the cluster did not cause the delay."""
        self.excluded_intervals.append((start, end))

    def list_write_gaps(self, since: float, until: float, min_seconds: float = 0.0) -> list[TimeSpan]:
        """Return the start time and the length in seconds of each gap between two acknowledged writes.

        Time in which the probe could not measure does not count towards a gap's length.
        """
        excluded = merge_overlapping_time_spans(self.excluded_intervals)
        acknowledged_times = [at for at in self.acknowledgement_times if since < at < until]

        gaps = []
        for start, end in itertools.pairwise([since, *acknowledged_times, until]):
            seconds = end - start - count_seconds_covered_by_time_spans(excluded, start, end)
            if seconds >= min_seconds:
                gaps.append((start, seconds))
        return gaps

    def find_longest_gap_seconds(self, since: float, until: float) -> float:
        """Return the length of the longest write gap between two times."""
        return max((seconds for _at, seconds in self.list_write_gaps(since, until)), default=0.0)

    def compute_latency_percentiles(self, since: float, until: float) -> dict[str, float] | None:
        """Return the median, p99 and maximum latency of acknowledged writes in ms; None if there are none."""
        samples = zip(self.acknowledgement_times, self.latencies_seconds)
        latencies = sorted(seconds for at, seconds in samples if since <= at <= until)
        if not latencies:
            return None

        percentiles = {}
        for name, percent in (("median", 50), ("p99", 99), ("max", 100)):
            rank = (len(latencies) * percent + 99) // 100
            percentiles[name] = round(1000 * latencies[rank - 1], 1)
        return percentiles

    def find_lost_writes(self, stored_numbers: Mapping[int, int]) -> dict[int, int]:
        """Find the keys that lost an acknowledged write, and return the lost numbers by key index.

        :param stored_numbers: the number that each key contains now, by key index.
        """
        lost_writes = {}
        for key_index, stored_number in sorted(stored_numbers.items()):
            writes = self.writes_by_key[key_index]
            if writes.has_lost_write(stored_number):
                lost_writes[key_index] = writes.last_acknowledged
        return lost_writes


def merge_overlapping_time_spans(spans: Iterable[TimeSpan]) -> list[TimeSpan]:
    """Return the (start, end) spans in order, with overlapping spans merged."""
    merged: list[TimeSpan] = []
    for start, end in sorted(spans):
        if merged and start <= merged[-1][1]:
            previous_start, previous_end = merged.pop()
            start, end = previous_start, max(previous_end, end)
        merged.append((start, end))
    return merged


def count_seconds_covered_by_time_spans(spans: Sequence[TimeSpan], start: float, end: float) -> float:
    """Return how many seconds between ``start`` and ``end`` are covered by the time spans.

    The spans must not overlap each other.
    """
    overlaps = [min(end, span_end) - max(start, span_start) for span_start, span_end in spans]
    return sum(max(0.0, seconds) for seconds in overlaps)
