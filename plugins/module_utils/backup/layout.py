# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether copies of several members, taken at different moments, can form one raft cluster. Pure.

All copies are from one term of one leader per raft group, so each log is a prefix of the longest. A restore
is safe if three conditions hold in every group:

1. The leader gets the longest log. A restarted leader resumes its term, so with a shorter log it would write
   new entries under ids that a follower already uses for other entries.
2. No log is further behind than the leader keeps entries. Otherwise raft fills that member from a snapshot,
   which restores no records on RobustMQ 0.4.
3. No majority can elect a leader without the longest log. The copy with that log has applied entries that
   the other copies lack, and an applied entry cannot be undone.

The backup meets the first two by copying leaders last. The restore meets the third by starting a bare
majority that includes the longest log, and starting the other members once that majority has caught up.
"""

from __future__ import annotations

import itertools
import typing as t

from ..aliases import Object

# The share of the leader's retained log that a copy may lag by. Members write entries as they start.
USABLE_LOG_SHARE = 0.8
# Trying every combination doubles in cost with each member.
MAX_MEMBERS_SEARCHED = 9


class LogEnd(t.NamedTuple):
    """What is known about the last index of one raft log in a copy."""

    at_least: int
    at_most: int


LogEndsByGroup: t.TypeAlias = t.Mapping[str, LogEnd]  # by raft group


class CopySet(t.NamedTuple):
    """The copies of one backup. Members are identified by ordinal."""

    ordinals: tuple[int, ...]  # all members, with or without a copy
    leaders: t.Mapping[str, int]  # by raft group
    log_ends: t.Mapping[int, LogEndsByGroup]  # of the usable copies
    caught_up_ordinals: tuple[
        int, ...
    ]  # copies with every write from before the backup; the main copy comes first
    retained_entries: int  # how many log entries a leader keeps


class RestoreLayout(t.NamedTuple):
    """Which copy each member is restored from, and which members start first."""

    copy_of: t.Mapping[int, int]
    start_first: tuple[int, ...] = ()  # consecutive ordinals; empty if any start order is safe

    @property
    def members_without_own_copy(self) -> list[int]:
        """Return the members that get another member's copy, and so lose their own shards."""
        return sorted(ordinal for ordinal, copy in self.copy_of.items() if ordinal != copy)

    def to_manifest(self) -> Object:
        """Return the layout as the manifest stores it."""
        copy_of = {str(ordinal): copy for ordinal, copy in self.copy_of.items()}
        return {"copy_of": copy_of, "start_first": list(self.start_first)}


def plan_copy_order(
    ordinals: t.Iterable[int], leaders: t.Mapping[str, int], recent_writes: t.Mapping[str, int]
) -> list[list[int]]:
    """Return the stages in which to copy: all followers at once, then each leader, the busiest last.

    With leaders on different members, the copies fit only if the groups of the earlier leaders receive no
    write until the last copy is taken.
    """
    load = dict.fromkeys(leaders.values(), 0)
    for group, leader in leaders.items():
        load[leader] += recent_writes.get(group, 0)
    members = list(ordinals)
    followers = [ordinal for ordinal in members if ordinal not in load]
    last = sorted((ordinal for ordinal in members if ordinal in load), key=load.__getitem__)
    return [stage for stage in (followers, *([ordinal] for ordinal in last)) if stage]


def choose_layout(copies: CopySet, shard_counts: t.Mapping[int, int]) -> RestoreLayout:
    """Return the safe layout that keeps the most shards. Giving one copy to every member is always safe."""

    def kept(layout: RestoreLayout) -> tuple[int, int]:
        own = set(copies.ordinals) - set(layout.members_without_own_copy)
        return sum(shard_counts.get(ordinal, 0) for ordinal in own), len(own)

    layouts = (_evaluate_assignment(copies, copy_of) for copy_of in _list_assignments(copies))
    return max((layout for layout in layouts if isinstance(layout, RestoreLayout)), key=kept)


def explain_mismatch(copies: CopySet) -> str:
    """Return why the usable copies cannot each go to their own member, or an empty string if they can."""
    usable = copies._replace(ordinals=tuple(sorted(copies.log_ends)))
    if not set(copies.leaders.values()) <= set(usable.ordinals):
        return "a raft leader has no usable copy"
    found = _evaluate_assignment(usable, {ordinal: ordinal for ordinal in usable.ordinals})
    return found if isinstance(found, str) else ""


def _list_assignments(copies: CopySet) -> t.Iterator[dict[int, int]]:
    """Yield the ways in which some members keep their own copy and the rest share one donor's."""
    usable = sorted(copies.log_ends)
    sizes = range(len(usable) + 1) if len(usable) <= MAX_MEMBERS_SEARCHED else (0, len(usable))
    for donor, size in itertools.product(copies.caught_up_ordinals, sizes):
        for own in itertools.combinations(usable, size):
            yield {ordinal: ordinal if ordinal in own else donor for ordinal in copies.ordinals}


def _evaluate_assignment(copies: CopySet, copy_of: t.Mapping[int, int]) -> RestoreLayout | str:
    """Return the layout for this assignment, or the condition that it violates."""
    if len(set(copy_of.values())) == 1:
        return RestoreLayout(copy_of)

    longest: list[set[int]] = []
    for group, leader in sorted(copies.leaders.items()):
        ends = {copy: copies.log_ends[copy][group] for copy in copy_of.values()}
        holders = {ordinal for ordinal, copy in copy_of.items() if _has_longest_log(copy, ends)}
        if leader not in holders:
            return f"another copy may have entries of {group} that the copy of leader {leader} lacks"
        gap = ends[copy_of[leader]].at_most - min(end.at_least for end in ends.values())
        if gap > copies.retained_entries * USABLE_LOG_SHARE:
            return f"the copies are up to {gap} entries apart in {group}, more than the raft log can bridge"
        longest.append(holders)

    majority = len(copies.ordinals) // 2 + 1
    if all(len(holders) >= majority for holders in longest):
        return RestoreLayout(copy_of)
    for start in range(len(copies.ordinals) - majority + 1):
        first = copies.ordinals[start : start + majority]
        if all(holders.intersection(first) for holders in longest):
            return RestoreLayout(copy_of, first)
    return "no majority of consecutive members has the longest log of every raft group"


def _has_longest_log(copy: int, ends: t.Mapping[int, LogEnd]) -> bool:
    return all(other == copy or ends[copy].at_least >= end.at_most for other, end in ends.items())


def has_caught_up(log_ends: t.Sequence[t.Mapping[str, int] | None], longest: t.Mapping[str, int]) -> bool:
    """Return whether every member that started first has the longest restored log of every group.

    :param log_ends: the last log index that each of these members reports; None if it does not answer.
    :param longest: by raft group, an index that no copy's log goes beyond.
    """
    for group, limit in longest.items():
        ends = [(member or {}).get(group, -1) for member in log_ends]
        if min(ends) < 0 or min(ends) < min(limit, max(ends)):
            return False
    return True
