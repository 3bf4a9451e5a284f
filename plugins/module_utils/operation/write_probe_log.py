# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a series of numbered writes proves: how long none was acknowledged, and whether an acknowledged one is
gone. Pure.

A write whose fate is unknown may land late and overwrite a newer one. So the first of them closes its key
as soon as that key holds something acknowledged, and the numbers go on in the next key: in each, what must
be there is never in doubt.
"""

from __future__ import annotations

import itertools
import typing as t
from dataclasses import dataclass, field

TimeSpan = tuple[float, float]


@dataclass
class KeyWrites:
    """One key's numbers: the newest acknowledged, and those of unknown fate."""

    last_acknowledged: int = 0
    unconfirmed_numbers: set[int] = field(default_factory=set)

    def has_lost_write(self, found: int) -> bool:
        """Is an acknowledged write missing, where ``found`` is the number that stands there (0: none)?"""
        return found < self.last_acknowledged and found not in self.unconfirmed_numbers


@dataclass
class WriteLog:
    """Every number written, when the acknowledgements came, and when we could not have noticed one."""

    writes_by_key: list[KeyWrites] = field(default_factory=lambda: [KeyWrites()])
    acknowledgement_times: list[float] = field(default_factory=list)
    latencies_seconds: list[float] = field(default_factory=list)  # seconds that each of them was waited for
    excluded_intervals: list[TimeSpan] = field(default_factory=list)
    last_write_number: int = 0

    def allocate_write_number(self) -> tuple[int, int]:
        """The next number, and the page for it."""
        self.last_write_number += 1
        return self.last_write_number, len(self.writes_by_key) - 1

    def record_acknowledged(self, page: int, number: int, at: float, took: float = 0.0) -> None:
        """It is stored, they say."""
        self.writes_by_key[page].last_acknowledged = max(self.writes_by_key[page].last_acknowledged, number)
        self.acknowledgement_times.append(at)
        self.latencies_seconds.append(took)

    def record_unconfirmed(self, page: int, number: int) -> None:
        """Nobody knows whether it is stored."""
        self.writes_by_key[page].unconfirmed_numbers.add(number)
        if page == len(self.writes_by_key) - 1:
            self.switch_to_next_key()

    def switch_to_next_key(self) -> None:
        """Write on in another key, so that what is in this one stays to be read."""
        if self.writes_by_key[-1].last_acknowledged:
            self.writes_by_key.append(KeyWrites())

    def exclude_interval(self, start: float, end: float) -> None:
        """Silence between these was not the cluster's."""
        self.excluded_intervals.append((start, end))

    def list_write_gaps(self, since: float, until: float, least: float = 0.0) -> list[TimeSpan]:
        """(when it began, how long) of each time without an acknowledgement that is not excused."""
        excused = merge_overlapping_spans(self.excluded_intervals)
        acknowledged = [at for at in self.acknowledgement_times if since < at < until]

        found = []
        for start, end in itertools.pairwise([since, *acknowledged, until]):
            seconds = end - start - sum_overlap_seconds(excused, start, end)
            if seconds >= least:
                found.append((start, seconds))
        return found

    def find_longest_gap_seconds(self, since: float, until: float) -> float:
        """Seconds of the longest."""
        return max((seconds for _at, seconds in self.list_write_gaps(since, until)), default=0.0)

    def compute_latency_percentiles(self, since: float, until: float) -> dict[str, float] | None:
        """Milliseconds that writes took which were acknowledged: the middle one, all but one in a hundred,
        the longest; None where there was none.
        """
        answers = zip(self.acknowledgement_times, self.latencies_seconds)
        took = sorted(seconds for at, seconds in answers if since <= at <= until)
        if not took:
            return None

        found = {}
        for name, percent in (("median", 50), ("p99", 99), ("max", 100)):
            rank = (len(took) * percent + 99) // 100
            found[name] = round(1000 * took[rank - 1], 1)
        return found

    def find_lost_writes(self, found: t.Mapping[int, int]) -> dict[int, int]:
        """Page -> acknowledged number that is gone; ``found`` is the number that stands in each page."""
        gone = {}
        for number, stands in sorted(found.items()):
            page = self.writes_by_key[number]
            if page.has_lost_write(stands):
                gone[number] = page.last_acknowledged
        return gone


def merge_overlapping_spans(spans: t.Iterable[TimeSpan]) -> list[TimeSpan]:
    """The same time, without overlaps, in order."""
    found: list[TimeSpan] = []
    for start, end in sorted(spans):
        if found and start <= found[-1][1]:
            before, until = found.pop()
            start, end = before, max(until, end)
        found.append((start, end))
    return found


def sum_overlap_seconds(spans: t.Sequence[TimeSpan], start: float, end: float) -> float:
    """Seconds of the spans, which do not overlap, between two times."""
    shared = [min(end, until) - max(start, since) for since, until in spans]
    return sum(max(0.0, seconds) for seconds in shared)
