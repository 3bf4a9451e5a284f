# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Work that is due at a certain time."""

from __future__ import annotations

import heapq
import itertools
import threading
import time
import typing as t

T = t.TypeVar("T")


class Schedule(t.Generic[T]):
    """Any thread may add items, and one thread takes them."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._heap: list[tuple[float, int, T]] = []
        self._numbers = itertools.count()

    def __len__(self) -> int:
        return len(self._heap)

    def add(self, seconds: float, item: T) -> None:
        """Make an item due after this time."""
        with self._changed:
            heapq.heappush(self._heap, (time.monotonic() + seconds, next(self._numbers), item))
            self._changed.notify()

    def take(self) -> T:
        """Wait until an item is due, and return the earliest."""
        with self._changed:
            while not self.has_due_item():
                self._changed.wait(self._heap[0][0] - time.monotonic() if self._heap else None)
            return heapq.heappop(self._heap)[-1]

    def has_due_item(self) -> bool:
        """Return whether ``take`` would return at once."""
        with self._changed:
            return bool(self._heap) and self._heap[0][0] <= time.monotonic()
