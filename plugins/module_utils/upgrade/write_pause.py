# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether writes must be paused so that a restarting member can catch up from the raft log. Pure.

At a high write rate, the leader purges log entries that a restarting member still needs. Restarting a second
member at the same time prevents that: with two of three members down, the cluster accepts no writes. Both
pods come back by themselves, each on its own revision, even if this run is killed.
"""

from __future__ import annotations

import math
import typing as t

from ..cluster import content, members
from ..cluster.model import Member, Observation, Reason, StatefulSetView
from ..errors import end_sentence
from ..operation.downtime_estimates import DowntimeLimits
from ..operation.model import Hold, Stability, Wait

REQUIRED_MEMBER_COUNT = 3  # in a larger cluster, restarting two members is not enough to pause writes


class SecondPodToRestart(t.NamedTuple):
    """The pod of a second member, which restarts at the same time as the member that is updated.

    With two of three members down, writes pause. ``needs_partition`` is True if the StatefulSet's partition
    must be set first, so that this pod keeps its revision when it is recreated.
    """

    ordinal: int
    uid: str
    needs_partition: bool = False


def choose_next_rollback_member(
    observation: Observation,
    stability: Stability,
    member: Member,
    outdated: t.Sequence[Member],
    downtime_seconds: float,
) -> Member:
    """Return the member to roll back next, which is normally ``member``.

    Pausing writes needs a second member that can restart without changing its revision. If a pause is needed
    and there is no such member, prefer the outdated member with the highest ordinal. A partition at that
    ordinal lets a lower member keep its revision.
    """
    if content.check_write_rate(
        stability.write_rate, observation.snapshot_behavior, member.ordinal, downtime_seconds
    ) is None or _choose_second_pod_to_restart(observation, member):
        return member
    highest = outdated[-1]
    return (
        highest
        if members.is_serving(member)
        and _choose_second_pod_to_restart(observation, highest, is_rollback=True)
        else member
    )


def check_member_can_catch_up_after_restart(
    observation: Observation,
    stability: Stability,
    member: Member,
    downtime: DowntimeLimits,
    max_pause_seconds: float,
    is_rollback: bool = False,
) -> Wait | Hold | SecondPodToRestart | None:
    """Check that the member will be able to catch up from the raft log after its restart.

    Return None if the member can restart alone. Return a second pod to restart with it if the member can
    catch up only when writes are paused. Otherwise return a Wait, or a Hold if the write rate stays too high.

    :param max_pause_seconds: how long the user allows writes to be paused.
    :param is_rollback: whether this is a rollback. The user chooses no restart order for a rollback, so the
        partition may be changed.
    """
    write_rate = stability.write_rate
    snapshots = observation.snapshot_behavior
    if content.has_incomplete_snapshots(snapshots) and not write_rate.entries_per_second:
        return Wait((Reason("not_stable", "The cluster's write rate is still being measured."),))

    reason = content.check_write_rate(write_rate, snapshots, member.ordinal, downtime.max_seconds)
    if reason is None:
        return None

    companion = _choose_second_pod_to_restart(observation, member, is_rollback)
    pause_seconds = math.ceil(downtime.max_seconds)
    pause_would_help = (
        companion
        and content.check_write_rate(write_rate, snapshots, member.ordinal, downtime.writable_seconds) is None
    )
    if pause_would_help and max_pause_seconds >= pause_seconds:
        return companion
    if pause_would_help:
        advice = (
            f" The restart is safe if writes are paused for up to {pause_seconds} s. To allow that, set"
            f" ``pc_pause_writes={pause_seconds}``."
        )
        reason = Reason(reason.code, end_sentence(reason.message) + advice, reason.member)
    return (
        Hold.from_reasons(reason)
        if content.is_write_rate_persistently_high(write_rate, snapshots, downtime.max_seconds)
        else Wait((reason,))
    )


def _choose_second_pod_to_restart(
    observation: Observation, member: Member, is_rollback: bool = False
) -> SecondPodToRestart | None:
    """Return a second pod to restart together with ``member`` to pause writes, or None if none fits.

    The pod must keep its revision when it is recreated. If several pods do, the pod that leads the fewest
    raft groups is chosen.
    """
    sts = observation.sts
    if sts is None or len(observation.members) != REQUIRED_MEMBER_COUNT:
        return None

    choices = []
    for other in observation.members:
        if other is member or other.pod is None or not members.is_serving(other):
            continue
        needs_partition = members.can_update_in_any_order(sts) and other.pod.revision != sts.update_revision
        if needs_partition and not (
            is_rollback and _would_partition_update_only_member(observation, sts, other, member)
        ):
            continue
        groups_led = sum(view.state == "Leader" for view in (other.raft or {}).values())
        choices.append((groups_led, SecondPodToRestart(other.ordinal, other.pod.uid, needs_partition)))
    return min(choices)[1] if choices else None


def _would_partition_update_only_member(
    observation: Observation, sts: StatefulSetView, companion: Member, member: Member
) -> bool:
    """Return whether setting the partition to ``member``'s ordinal would update only that member.

    ``companion`` restarts at the same time and must keep its current revision.
    """
    if members.is_update_revision_current(sts) or companion.ordinal > member.ordinal:
        return False
    runs_current_revision = companion.pod is not None and companion.pod.revision == sts.current_revision
    return runs_current_revision and members.list_outdated_members(observation, sts)[-1] is member
