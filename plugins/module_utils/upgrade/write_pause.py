# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is done where more is written than the log keeps for a member that is away. Pure.

With two of three members away nobody can write, so that neither falls out of the log. Both pods come back by
themselves, each on its own revision, whatever becomes of this run.
"""

from __future__ import annotations

import math
import typing as t

from ..cluster import content, members
from ..cluster.model import Member, Observation, Reason, StatefulSetView
from ..operation.downtime_estimates import DowntimeLimits
from ..operation.model import Hold, Stability, Wait

REQUIRED_MEMBER_COUNT = 3  # of more, two are not enough to stop writes


class CompanionPod(t.NamedTuple):
    """Another member whose pod goes too; ``below`` a partition that the set does not have yet, where its next
    pod is on the wanted revision otherwise.
    """

    ordinal: int
    uid: str
    needs_partition: bool = False


def choose_next_rollback_member(
    seen: Observation, memory: Stability, m: Member, outdated: t.Sequence[Member], away: float
) -> Member:
    """Who goes on the way back, ``m`` by rights. Where nobody could go with it, and more is written than the
    log keeps, the highest: by the partition another then comes back as it is.
    """
    if content.check_write_rate(
        memory.write_rate, seen.snapshot_behavior, m.ordinal, away
    ) is None or _choose_companion_pod(seen, m):
        return m
    highest = outdated[-1]
    return highest if members.is_serving(m) and _choose_companion_pod(seen, highest, is_rollback=True) else m


def check_raft_log_window(
    seen: Observation, memory: Stability, m: Member, away: DowntimeLimits, allowed: float, back: bool = False
) -> Wait | Hold | CompanionPod | None:
    """What keeps a member's absence within the log; None: nothing needs to.

    :param allowed: seconds for which writes may stand still.
    :param back: on the way back no other order was asked for than what is best.
    """
    pace = memory.write_rate
    snapshots = seen.snapshot_behavior
    if content.has_incomplete_snapshots(snapshots) and not pace.entries_per_second:
        return Wait((Reason("not_stable", "how fast is written is being measured"),))

    reason = content.check_write_rate(pace, snapshots, m.ordinal, away.max_seconds)
    if reason is None:
        return None

    companion = _choose_companion_pod(seen, m, back)
    still = math.ceil(away.max_seconds)
    enough = companion and content.check_write_rate(pace, snapshots, m.ordinal, away.writable_seconds) is None
    if enough and allowed >= still:
        return companion
    if enough:
        way_out = f"; it can go if writes may stand still for {still} s meanwhile (pc_pause_writes={still})"
        reason = Reason(reason.code, reason.message + way_out, reason.member)
    return (
        Hold.from_reasons(reason)
        if content.is_write_rate_persistently_high(pace, snapshots, away.max_seconds)
        else Wait((reason,))
    )


def _choose_companion_pod(seen: Observation, m: Member, is_rollback: bool = False) -> CompanionPod | None:
    """Who can go with it: whoever leads least, of those that come back on the revision that they have."""
    sts = seen.sts
    if sts is None or len(seen.members) != REQUIRED_MEMBER_COUNT:
        return None

    found = []
    for other in seen.members:
        if other is m or other.pod is None or not members.is_serving(other):
            continue
        below = members.can_update_in_any_order(sts) and other.pod.revision != sts.update_revision
        if below and not (is_rollback and _can_partition_keep_revision(seen, sts, other, m)):
            continue
        led = sum(view.state == "Leader" for view in (other.raft or {}).values())
        found.append((led, CompanionPod(other.ordinal, other.pod.uid, below)))
    return min(found)[1] if found else None


def _can_partition_keep_revision(seen: Observation, sts: StatefulSetView, other: Member, m: Member) -> bool:
    """Would a partition at ``m`` let go of nobody else, and have ``other`` made anew on what it runs?"""
    if members.targets_current_revision(sts) or other.ordinal > m.ordinal:
        return False
    as_it_is = other.pod is not None and other.pod.revision == sts.current_revision
    return as_it_is and members.list_outdated_members(seen, sts)[-1] is m
