# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether member copies taken at different moments can form one raft cluster. Does no I/O.

All copies are from one term of one leader per raft group, so each log is a prefix of the longest. A restore
is safe if three conditions hold in every group:

1. The leader gets the longest log. A restarted leader resumes its term, so with a shorter log it would write
   new entries under ids that a follower already uses for other entries.
2. No log lags by more entries than the leader keeps. Otherwise raft updates the lagging member from a raft
   snapshot, which restores no records on RobustMQ 0.4.
3. No majority can elect a leader without the longest log. The copy with that log has applied entries that
   the other copies lack, and an applied entry cannot be undone.

The backup meets the first two by copying leaders last. The restore meets the third by starting a bare
majority that includes the longest log, and starting the other members once that majority has caught up.

A volume group snapshot or a write pause would give copies from one moment. But few CSI drivers support group
snapshots, and a scheduled backup must not pause writes.
"""

from __future__ import annotations

import itertools
import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ..records.manifest import LastLogIndexBounds, LogEndsByGroup, RestoreLayout

# The share of the leader's retained log that a copy may lag by. The rest is for entries written at startup.
USABLE_LOG_SHARE = 0.8
# Trying every combination doubles in cost with each member.
MAX_MEMBERS_SEARCHED = 9


class VolumeCopySet(t.NamedTuple):
    """The volume copies of one backup, with the raft facts that decide how they can be restored.

    Members are identified by their pod ordinal.
    """

    ordinals: tuple[int, ...]  # all members, with or without a copy
    leaders: Mapping[str, int]  # by raft group
    log_ends: Mapping[int, LogEndsByGroup]  # of the usable copies
    # The copies that contain every write from before the backup. The main copy comes first.
    caught_up_ordinals: tuple[int, ...]
    retained_entries: int  # how many log entries a leader keeps


def plan_copy_order(
    ordinals: Iterable[int], leaders: Mapping[str, int], recent_writes: Mapping[str, int]
) -> list[list[int]]:
    """Return the order in which to copy the members' volumes, as a list of stages.

    The first stage has all raft followers. Each leader follows in a stage of its own, and the leader with the
    most recent writes comes last.

    Different members may lead different raft groups. A group whose leader is copied early must then receive
    no write until the last copy is taken. Otherwise the copies cannot be restored together.
    """
    writes_by_leader = dict.fromkeys(leaders.values(), 0)
    for group, leader in leaders.items():
        writes_by_leader[leader] += recent_writes.get(group, 0)
    members = list(ordinals)
    followers = [ordinal for ordinal in members if ordinal not in writes_by_leader]
    ordered_leaders = sorted(
        (ordinal for ordinal in members if ordinal in writes_by_leader), key=writes_by_leader.__getitem__
    )
    return [stage for stage in (followers, *([ordinal] for ordinal in ordered_leaders)) if stage]


def choose_restore_layout(copies: VolumeCopySet, shard_counts: Mapping[int, int]) -> RestoreLayout:
    """Choose which volume copy each member is restored from.

    Of all choices that are safe for raft, return the one that keeps the most message shards. A safe choice
    always exists, because every member can be restored from the same copy.
    """

    def count_kept_shards_and_members(layout: RestoreLayout) -> tuple[int, int]:
        with_own_copy = set(copies.ordinals) - set(layout.members_without_own_copy)
        return sum(shard_counts.get(ordinal, 0) for ordinal in with_own_copy), len(with_own_copy)

    layouts = (
        _evaluate_copy_to_member_assignment(copies, copy_of)
        for copy_of in _list_copy_to_member_assignments(copies)
    )
    return max(
        (layout for layout in layouts if isinstance(layout, RestoreLayout)), key=count_kept_shards_and_members
    )


def explain_inconsistent_copies(copies: VolumeCopySet) -> str:
    """Return why the members cannot all be restored from their own copies, or an empty string if they can.

    Only members that have a usable copy are considered.
    """
    usable = copies._replace(ordinals=tuple(sorted(copies.log_ends)))
    if not set(copies.leaders.values()) <= set(usable.ordinals):
        return "One of the raft leaders has no usable volume copy in the backup."
    result = _evaluate_copy_to_member_assignment(usable, {ordinal: ordinal for ordinal in usable.ordinals})
    return result if isinstance(result, str) else ""


def _list_copy_to_member_assignments(copies: VolumeCopySet) -> Iterator[dict[int, int]]:
    """Yield each possible assignment of volume copies to members.

    In each assignment, some members get their own copy, and all other members get one shared copy.
    """
    usable = sorted(copies.log_ends)
    sizes = range(len(usable) + 1) if len(usable) <= MAX_MEMBERS_SEARCHED else (0, len(usable))
    for donor, size in itertools.product(copies.caught_up_ordinals, sizes):
        for with_own_copy in itertools.combinations(usable, size):
            yield {ordinal: ordinal if ordinal in with_own_copy else donor for ordinal in copies.ordinals}


def _evaluate_copy_to_member_assignment(
    copies: VolumeCopySet, copy_of: Mapping[int, int]
) -> RestoreLayout | str:
    """Check whether it is safe for raft to restore each member from the copy that ``copy_of`` assigns.

    Return a RestoreLayout if it is safe, or else a message that says why it is not.
    """
    if len(set(copy_of.values())) == 1:
        return RestoreLayout(copy_of)

    holders_per_group: list[set[int]] = []
    for group, leader in sorted(copies.leaders.items()):
        ends = {copy: copies.log_ends[copy][group] for copy in copy_of.values()}
        holders = {ordinal for ordinal, copy in copy_of.items() if _has_longest_log(copy, ends)}
        if leader not in holders:
            return (
                f"Member {leader} leads raft group {group}, so its volume copy must have the newest log."
                " However, that copy may be missing log entries that another member's copy contains."
            )
        gap = ends[copy_of[leader]].at_most - min(end.at_least for end in ends.values())
        if gap > copies.retained_entries * USABLE_LOG_SHARE:
            return (
                f"The members' volume copies are up to {gap} log entries apart in raft group {group}. After"
                " a restore, the member with the oldest copy would be too far behind to catch up from the"
                " log."
            )
        holders_per_group.append(holders)

    majority = len(copies.ordinals) // 2 + 1
    if all(len(holders) >= majority for holders in holders_per_group):
        return RestoreLayout(copy_of)
    for start in range(len(copies.ordinals) - majority + 1):
        start_first = copies.ordinals[start : start + majority]
        if all(holders.intersection(start_first) for holders in holders_per_group):
            return RestoreLayout(copy_of, start_first)
    return (
        "Members restored from these volume copies would have no safe start order. The members that start"
        " first must be a majority with consecutive ordinals. Together, they must also have the longest log"
        " of every raft group. No set of members meets both conditions."
    )


def _has_longest_log(ordinal: int, ends: Mapping[int, LastLogIndexBounds]) -> bool:
    return all(other == ordinal or ends[ordinal].at_least >= end.at_most for other, end in ends.items())


def have_first_members_caught_up(
    log_ends: Sequence[Mapping[str, int] | None], longest: Mapping[str, int]
) -> bool:
    """Return whether the members that a restore starts first have all caught up.

    A member has caught up when its log in every raft group is as long as the longest restored log.

    :param log_ends: per member, the last log index of each raft group; None if the member does not respond.
    :param longest: by raft group, an upper bound for the last log index of all copies.
    """
    for group, limit in longest.items():
        ends = [(member or {}).get(group, -1) for member in log_ends]
        if min(ends) < 0 or min(ends) < min(limit, max(ends)):
            return False
    return True
