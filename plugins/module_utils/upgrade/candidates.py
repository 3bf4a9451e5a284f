# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the member to replace next. Pure."""

from __future__ import annotations

import typing as t

from ..cluster.members import (
    can_update_in_any_order,
    is_released_for_update,
    is_serving,
    is_up_to_date,
    list_outdated_members,
    targets_current_revision,
)
from ..cluster.model import Health, Member, Observation, StatefulSetView
from ..cluster.pvc_findings import needs_remount_to_resize
from ..cluster.raft import get_leader_views, has_quorum, is_following_leader
from ..operation.model import Stability
from ..reasons import get_rule


def is_restart_still_pending(before: Observation, seen: Observation, ordinal: int) -> bool:
    """Since ``before``, did nothing happen that the next decision waits for? The member on its way is not
    back, and all others are where they were.
    """
    if before.sts is None or seen.sts is None or get_desired_state(before.sts) != get_desired_state(seen.sts):
        return False
    for then, m in zip(before.members, seen.members, strict=True):
        if m.ordinal != ordinal:
            if _get_pod_fingerprint(then) != _get_pod_fingerprint(m):
                return False
            continue

        trouble = m.pod.problem_code if m.pod else ""
        if trouble and (then.pod is None or then.pod.problem_code != trouble):
            return False
        if is_serving(m) and is_up_to_date(m, seen.sts):
            return False
    return True


def get_desired_state(sts: StatefulSetView) -> tuple[object, ...]:
    """All that people and this collection ask of a set."""
    return sts.template_hash, sts.strategy, sts.partition, sts.replicas, dict(sts.annotations)


def _get_pod_fingerprint(m: Member) -> tuple[object, ...] | None:
    return (m.pod.uid, m.pod.restart_count, is_serving(m)) if m.pod else None


def list_exposed_by_partition(seen: Observation, sts: StatefulSetView) -> list[Member]:
    """Members of another revision that the controller may take at any moment and has not taken yet."""
    waiting = [m for m in list_outdated_members(seen, sts) if is_released_for_update(m, sts)]
    return [m for m in waiting if m.pod and not m.pod.terminating]


def list_restarting_members(seen: Observation, sts: StatefulSetView, memory: Stability) -> list[Member]:
    """Members that are away, or told to go, or back and not yet what they were."""
    return [m for m in seen.members if _is_restarting(m, sts, memory)]


def _is_restarting(m: Member, sts: StatefulSetView, memory: Stability) -> bool:
    if m.pod is None or m.pod.terminating:
        return True
    if not is_up_to_date(m, sts):
        return is_released_for_update(m, sts)
    return not m.pod.ready or m.ordinal in memory.lagging_ordinals


def choose_next_member(
    verdict: Health, sts: StatefulSetView, waiting: t.Sequence[Member], leader_last: bool, back: bool
) -> Member:
    """Who of ``waiting`` goes next: by the partition the highest ordinal; by hand the broken first, then
    leaders last or the newest first.
    """
    if not can_update_in_any_order(sts) and not sts.restart_pod_uids:
        return waiting[-1]

    broken = [m for m in waiting if not is_serving(m)]
    first = broken or waiting
    leaders = [group.leader for group in verdict.groups if leader_last]

    def by_creation(m: Member) -> tuple[str, int]:
        created = m.pod.created_at if m.pod else ""
        return created, -m.ordinal

    def by_leadership(m: Member) -> tuple[int, int]:
        return leaders.count(m.id), -m.ordinal

    if back or (targets_current_revision(sts) and not sts.restart_pod_uids):
        return max(first, key=by_creation)
    return min(first, key=by_leadership)


def is_only_broken_member(verdict: Health, m: Member) -> bool:
    """All that speaks against health is its own and curable by a new pod, or follows from its absence."""
    causes = [reason for reason in verdict.reasons if not get_rule(reason.code).is_side_effect]
    for cause in causes:
        mounts = cause.code == "claim_resizing" and m.pvc is not None and needs_remount_to_resize(m.pvc)
        if cause.member != m.ordinal or not (mounts or get_rule(cause.code).fixable_by_new_pod):
            return False
    return bool(causes)


def find_replaceable_broken_member(seen: Observation, verdict: Health, sts: StatefulSetView) -> Member | None:
    """The lowest member that does not serve, if it is of another revision, nothing goes with its pod, and the
    controller would make it anew.
    """
    m = next((m for m in seen.members if not is_serving(m)), None)
    if m is None or m.pod is None or m.pod.terminating or is_up_to_date(m, sts):
        return None

    if seen.read_errors:  # never on half a picture
        return None
    if any(_is_stopping_or_starting(other, sts) for other in seen.members):
        return None
    if not all(get_rule(r.code).fixable_by_new_pod for r in verdict.reasons if r.member == m.ordinal):
        return None
    if m.pod.container_running and not _has_quorum_without(m, seen, verdict):
        return None
    return m


def _is_stopping_or_starting(m: Member, sts: StatefulSetView) -> bool:
    """It is on its way. One that has no pod is not: the controller makes pods in order, each when all below
    are Ready, so it may be waiting for the broken one.
    """
    if m.pod is None or is_serving(m):
        return False
    return m.pod.terminating or is_up_to_date(m, sts)


def _has_quorum_without(m: Member, seen: Observation, verdict: Health) -> bool:
    """In every group the others are a majority of voters against whose part nothing is said, whether
    Kubernetes calls them Ready or not.
    """
    leaders = get_leader_views(seen, verdict)
    for group in verdict.groups:
        if group.name not in leaders or not group.writes_possible:
            return False
        head = leaders[group.name]
        against = {r.member for r in verdict.reasons if r.group == group.name}

        voting = set()
        for other in seen.members:
            view = (other.raft or {}).get(group.name)
            if view is None or other is m or other.ordinal in against:
                continue
            if is_following_leader(other.id, view, group.leader, head):
                voting.add(other.id)

        if not has_quorum(head.voters, voting):
            return False
    return bool(verdict.groups)
