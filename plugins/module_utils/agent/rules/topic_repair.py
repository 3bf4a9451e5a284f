# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which shards the broker must use for a topic. Pure.

The broker writes to the shards of a topic's partitions, but reads every shard that its record names. A record
with additional shards therefore keeps their messages available.
"""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Container, Hashable, Iterable

MAX_FAULTS = 2000  # further faults wait for a later round

ShardNames: t.TypeAlias = tuple[str, ...]  # the shards of the broker's record, in the order of its reads


def list_shards_to_read(
    stored: Collection[str],
    in_memory: ShardNames,
    with_messages: Iterable[str],
    existing: Container[str],
) -> list[str]:
    """Return the shards that the broker must read in addition to the stored record's.

    A shard of the broker's present record stays even if it is empty, because a message may be on its way.

    :param with_messages: the shards of the race's losers that have messages.
    """
    return sorted(name for name in {*in_memory, *with_messages} if name in existing and name not in stored)


def is_read_in_order(in_memory: ShardNames, stored: Container[str]) -> bool:
    """Return whether the broker reads the additional shards first, because their messages are older."""
    return not in_memory or in_memory[-1] in stored


class Waits:
    """Counts how long each fault has been seen in every round, because the server may be about to end it."""

    def __init__(self, wait_seconds: float) -> None:
        self._wait_seconds = wait_seconds
        self._earlier: dict[int, float] = {}
        self._current: dict[int, float] = {}
        self.is_waiting = False  # True if a fault of this round was not due yet

    def start_round(self) -> None:
        """Forget the faults that the last round has not seen."""
        self._earlier, self._current, self.is_waiting = self._current, {}, False

    def is_due(self, fault: Hashable, now: float) -> bool:
        """Record a fault, and return whether it has lasted long enough for a repair."""
        if len(self._current) >= MAX_FAULTS:
            self.is_waiting = True
            return False
        due_at = self._current[hash(fault)] = self._earlier.get(hash(fault), now + self._wait_seconds)
        self.is_waiting = self.is_waiting or now < due_at
        return now >= due_at
