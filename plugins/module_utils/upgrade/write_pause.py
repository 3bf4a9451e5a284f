# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether writes must be paused so that a restarting member can catch up from the raft log. Pure.

At a high write rate, the leader purges log entries that a restarting member still needs. Restarting a second
member at the same time prevents that: with two of three members down, the cluster accepts no writes. Both
pods come back by themselves, each on its own revision, even if this run is killed. If the first member moves
to another node, the second member stays stopped until the volume has arrived (see ``move_control``).
"""

from __future__ import annotations

import math
import typing as t

from ..cluster import content, members
from ..cluster.content import WriteRate
from ..cluster.model import Member, Observation, Reason, StatefulSetView
from ..errors import end_sentence
from ..operation.downtime_estimates import WRITE_PAUSE_MEMBER_COUNT, DowntimeLimits
from ..operation.model import Hold, Stability, Wait
from .moves.node_changes import NO_NODE_CHANGES, NodeChanges, can_share_volume_with_helper_pod


class SecondPodToRestart(t.NamedTuple):
    """The pod of a second member, which restarts at the same time as the member that is updated.

    With two of three members down, writes pause. ``needs_partition`` is True if the StatefulSet's partition
    must be set first, so that this pod keeps its revision when it is recreated.
    """

    ordinal: int
    uid: str
    needs_partition: bool = False
    max_stopped_seconds: int = 0  # if not 0, the pod stays stopped until the other member has moved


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


class CatchUpPolicy(t.NamedTuple):
    """The downtimes to assume for a rolling update, and what the user allows."""

    restart_downtime: DowntimeLimits  # of a member that keeps its node
    max_pause_seconds: float  # how long writes may be paused for each member
    is_rollback: bool = False  # the user chooses no order for a rollback, so the partition may be changed
    node_changes: NodeChanges = NO_NODE_CHANGES


def check_members_can_catch_up(
    observation: Observation, write_rate: WriteRate, pending: t.Sequence[Member], policy: CatchUpPolicy
) -> Wait | Hold | SecondPodToRestart | None:
    """Check that each pending member will be able to catch up from the raft log after its restart.

    Return a Wait, or a Hold if the write rate stays too high, as long as any of the members could not. An
    operation thus stops before its first restart instead of halfway. Otherwise return the second pod to
    restart with the first member to pause writes, or None if that member can restart alone.

    :param pending: the members that are still to be restarted, starting with the next one.
    """
    if content.has_incomplete_snapshots(observation.snapshot_behavior) and not write_rate.entries_per_second:
        return Wait((Reason("not_stable", "The cluster's write rate is still being measured."),))

    verdicts = [
        _check_member_can_catch_up(observation, write_rate, member, policy, is_next=member is pending[0])
        for member in pending
    ]
    # The slowest member comes first, so that the pause that its message suggests is enough for all members.
    slowest_first = sorted(
        zip(pending, verdicts, strict=True),
        key=lambda pair: -_compute_pause_seconds(_choose_downtime(observation, pair[0], policy)),
    )
    return next(
        (verdict for _member, verdict in slowest_first if isinstance(verdict, (Wait, Hold))), verdicts[0]
    )


def _choose_downtime(observation: Observation, member: Member, policy: CatchUpPolicy) -> DowntimeLimits:
    will_move = policy.node_changes.will_move(member.ordinal, observation)
    return policy.node_changes.costs.limits if will_move else policy.restart_downtime


def _compute_pause_seconds(downtime: DowntimeLimits) -> int:
    return max(math.ceil(downtime.max_seconds), downtime.pause_seconds)


def _check_member_can_catch_up(
    observation: Observation, write_rate: WriteRate, member: Member, policy: CatchUpPolicy, is_next: bool
) -> Wait | Hold | SecondPodToRestart | None:
    snapshots = observation.snapshot_behavior
    downtime = _choose_downtime(observation, member, policy)
    reason = content.check_write_rate(write_rate, snapshots, member.ordinal, downtime.max_seconds)
    if reason is None:
        return None

    will_move = policy.node_changes.will_move(member.ordinal, observation)
    companion = _choose_second_pod_to_restart(
        observation, member, policy.is_rollback, policy.node_changes, is_next
    )
    pause_seconds = _compute_pause_seconds(downtime)
    pause_would_help = (
        content.check_write_rate(write_rate, snapshots, member.ordinal, downtime.writable_seconds) is None
    )
    if companion and pause_would_help and policy.max_pause_seconds >= pause_seconds:
        # Whatever the user allows beyond the estimate gives a slow move more time.
        max_stopped_seconds = math.ceil(downtime.max_seconds) + int(policy.max_pause_seconds - pause_seconds)
        return companion._replace(max_stopped_seconds=max_stopped_seconds) if will_move else companion

    sentences = [end_sentence(reason.message)]
    if will_move:
        sentences.append(
            f"The restart would move the member to another node. {policy.node_changes.costs.basis}"
        )
    if not pause_would_help:
        sentences.append(
            "Pausing writes does not help at this rate of writes: even with a pause, the restarted member"
            " would miss too many raft log entries to catch up."
        )
    elif companion:
        sentences.append(
            f"The restart is safe if writes are paused for up to {pause_seconds} s. To allow that, set"
            f" ``pc_pause_writes={pause_seconds}``."
        )
    else:
        volumes = " The volumes must not be ReadWriteOncePod." if will_move else ""
        sentences.append(
            "Writes cannot be paused for this restart. The playbook pauses writes by stopping a second"
            f" member, so that the cluster has no quorum. That requires exactly {WRITE_PAUSE_MEMBER_COUNT}"
            " members, and a guarantee that the second member's recreated pod keeps its node and its"
            f" revision.{volumes}"
        )
    reason = Reason(reason.code, " ".join(sentences), reason.member)
    return (
        Hold.from_reasons(reason)
        if content.is_write_rate_persistently_high(write_rate, snapshots, downtime.max_seconds)
        else Wait((reason,))
    )


def _choose_second_pod_to_restart(
    observation: Observation,
    member: Member,
    is_rollback: bool = False,
    node_changes: NodeChanges = NO_NODE_CHANGES,
    is_next: bool = True,
) -> SecondPodToRestart | None:
    """Return a second pod to restart together with ``member`` to pause writes, or None if none fits.

    The pod must keep its node and its revision when it is recreated. If several pods do, the pod that leads
    the fewest raft groups is chosen. For a move, it is the pod that leads the most: a leader without a quorum
    keeps appending entries, and after a long pause those alone could fill the raft log.

    :param is_next: False ignores the revisions, because other members are updated before ``member``.
    """
    sts = observation.sts
    if sts is None or len(observation.members) != WRITE_PAUSE_MEMBER_COUNT:
        return None
    will_move = node_changes.will_move(member.ordinal, observation)
    if will_move and not all(map(can_share_volume_with_helper_pod, observation.members)):
        return None

    choices = []
    for other in observation.members:
        if other is member or other.pod is None or not members.is_serving(other):
            continue
        is_displaced = is_next and other.ordinal in observation.displaced_without_update
        if is_displaced or node_changes.will_move(other.ordinal, observation):
            continue
        needs_partition = (
            is_next and members.can_update_in_any_order(sts) and other.pod.revision != sts.update_revision
        )
        if needs_partition and not (
            is_rollback and _would_partition_update_only_member(observation, sts, other, member)
        ):
            continue
        groups_led = sum(view.state == "Leader" for view in (other.raft or {}).values())
        rank = -groups_led if will_move else groups_led
        choices.append((rank, SecondPodToRestart(other.ordinal, other.pod.uid, needs_partition)))
    return min(choices)[1] if choices else None


def _would_partition_update_only_member(
    observation: Observation, sts: StatefulSetView, companion: Member, member: Member
) -> bool:
    """Return whether setting the partition to ``member``'s ordinal would update only that member.

    ``companion`` restarts at the same time and must keep its current revision. Under ``OnDelete`` both pods
    would get the new revision, which one member must try before a second member runs it.
    """
    if members.is_update_revision_current(sts) or companion.ordinal > member.ordinal:
        return False
    runs_current_revision = companion.pod is not None and companion.pod.revision == sts.current_revision
    return runs_current_revision and members.list_outdated_members(observation, sts)[-1] is member
