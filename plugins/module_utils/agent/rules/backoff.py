# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Spaces out the repetitions of a repair that does not last, so that raft comes to rest. Pure."""

from __future__ import annotations

import math
from collections.abc import Hashable

FORGET_SECONDS = 86400


class Backoff:
    """Allows each repair at once twice, and then after 4, 16, 64, ... seconds."""

    def __init__(self) -> None:
        self._attempts: dict[int, tuple[int, float]] = {}  # by hash: their number, and when the next is due
        self.next_due_at = math.inf  # of the repairs that this round has put off

    def start_round(self, now: float) -> None:
        """Forget the repairs that have not been needed for a day after they were allowed again."""
        self._attempts = {key: each for key, each in self._attempts.items() if now < each[1] + FORGET_SECONDS}
        self.next_due_at = math.inf

    def take_turn(self, repair: Hashable, now: float) -> bool:
        """Return whether a repair may be tried now, and count that attempt."""
        count, due_at = self._attempts.get(hash(repair), (0, now))
        if now < due_at:
            self.next_due_at = min(self.next_due_at, due_at)
            return False
        self._attempts[hash(repair)] = count + 1, now + (4**count if count else 0)
        return True
