# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a raft group's waiting snapshot build may finish, and when the log hold ends. Pure."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ...server.log_hold import HoldLimits
from .raft_status import Status, get_applied

GROUPS = ("metadata_0", "offset_0", "data_0")
CHECK_ENTRIES = 500  # the peers are asked after this many entries, and may lag by as many
MAX_UNCHECKED_TURNS = 120  # a turn takes a second. A pause of the whole container must not count.


def is_requested(value: str, unix_seconds: float) -> bool:
    """Return whether the value of the request key holds the log at this time."""
    until = value.removeprefix("until=")
    return until != value and until.isdecimal() and len(until) == 10 and int(until) > unix_seconds


class Hold:
    """The state of one raft group's hold."""

    def __init__(self, group: str, limits: HoldLimits, log: Callable[[str], None]) -> None:
        self.group, self._limits, self._log = group, limits, log
        self.has_answered = False  # True once the server has reported the group
        self.is_ended = False  # if True, no build waits
        self.may_finish = False  # if True, one build may finish
        self._checked_index: int | None = None  # the applied index from which CHECK_ENTRIES counts
        self._held_since: float | None = None
        self._unchecked_turns = 0

    def end(self, cause: str) -> None:
        """Let every build finish, until all members have caught up."""
        if not self.is_ended:
            self.is_ended = True
            self._log(f"ended for raft group {self.group}, because {cause}")

    def count_turn(self) -> None:
        """End the hold if nothing has checked its limits for a long time."""
        self._unchecked_turns += 1
        if self._unchecked_turns > MAX_UNCHECKED_TURNS:
            self.end("the server reports no raft status")

    def count_finished_build(self) -> None:
        """Make the next build wait again."""
        self.may_finish, self._checked_index = False, None

    def check(self, own: Status, free_percent: float) -> bool:
        """Apply the limits that need no peer, and return whether ``compare`` is due."""
        applied = get_applied(own).get(self.group)
        if applied is None:
            return False
        self.has_answered = True
        checked = self._checked_index
        if checked is None:
            checked = self._checked_index = applied
        if own.keys() - set(GROUPS):
            self.end("the server has extra raft groups")
        elif free_percent < self._limits.min_free_percent:
            self.end(f"less than {self._limits.min_free_percent}% of the volume is free")
        elif self.is_ended or applied - checked >= CHECK_ENTRIES:
            return True
        self._unchecked_turns = 0
        return False

    def compare(self, own: Status, peers: Iterable[Status], expected: int, now: float) -> None:
        """Keep the log unless the expected number of peers has caught up."""
        self._unchecked_turns = 0
        applied, purged = own[self.group].applied or 0, own[self.group].purged or 0
        indexes = (get_applied(peer).get(self.group) for peer in peers)
        if sum(index is not None and index + CHECK_ENTRIES >= applied for index in indexes) >= expected:
            if self._held_since is not None:
                self._log(f"all members have caught up in raft group {self.group}")
            self.may_finish = self.may_finish or not self.is_ended
            self._checked_index, self._held_since, self.is_ended = applied, None, False
        elif applied - purged >= self._limits.max_entries:
            self.end(f"the log has {self._limits.max_entries} entries")
        elif self._held_since is None:
            if not self.is_ended:
                self._log(f"keeping the log of raft group {self.group} for another member")
            self._held_since, self.may_finish = now, False
        elif now - self._held_since >= self._limits.max_seconds:
            self.end(f"it has lasted {self._limits.max_seconds} seconds")
