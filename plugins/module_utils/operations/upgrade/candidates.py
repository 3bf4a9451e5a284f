# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the member to replace next. Pure."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import replace

from ...base.reasons import get_rule
from ...cluster.health.raft import get_leader_status_by_group, is_following_leader
from ...cluster.members import (
    can_controller_update_member,
    can_update_in_any_order,
    get_zero_based_ordinal,
    is_at_or_above_partition,
    is_serving,
    is_up_to_date,
    is_update_revision_current,
    list_outdated_members,
    measure_ready_seconds,
)
from ...cluster.model import Health, Member, Observation, StatefulSetView
from ...cluster.volumes.pvc_findings import needs_remount_to_resize
from ...engine.model import Stability
from ...server.metrics import has_quorum


def can_keep_waiting_for_restart(earlier: Observation, current: Observation, ordinal: int) -> bool:
    """Return whether the member is still restarting and nothing else has changed since ``earlier``.

    Return False if a new decision is needed: the member serves again, its pod has a new error, another
    member's pod has changed, or the StatefulSet was edited.
    """
    if (
        earlier.sts is None
        or current.sts is None
        or _get_editable_statefulset_fields(earlier.sts) != _get_editable_statefulset_fields(current.sts)
    ):
        return False
    for earlier_member, member in zip(earlier.members, current.members, strict=True):
        if member.ordinal != ordinal:
            if _get_pod_state_for_comparison(earlier_member) != _get_pod_state_for_comparison(member):
                return False
            continue

        problem_code = member.pod.problem_code if member.pod else ""
        if problem_code and (earlier_member.pod is None or earlier_member.pod.problem_code != problem_code):
            return False
        if is_serving(member) and is_up_to_date(member, current.sts):
            return False
    return True


def _get_editable_statefulset_fields(sts: StatefulSetView) -> tuple[object, ...]:
    """Return the StatefulSet's template hash, update strategy, partition, replicas and annotations.

    Callers compare two such results to detect that the StatefulSet was edited.
    """
    return sts.template_hash, sts.strategy, sts.partition, sts.replicas, dict(sts.annotations)


def _get_pod_state_for_comparison(member: Member) -> tuple[object, ...] | None:
    return (member.pod.uid, member.pod.restart_count, is_serving(member)) if member.pod else None


def list_members_controller_may_replace(observation: Observation, sts: StatefulSetView) -> list[Member]:
    """Return the outdated members whose pods the StatefulSet controller may delete at any moment.

    These members are at or above the partition, and their pods are not terminating yet.
    """
    released = [
        member
        for member in list_outdated_members(observation, sts)
        if can_controller_update_member(member, sts)
    ]
    return [member for member in released if member.pod and not member.pod.terminating]


def find_partition_after_switch(observation: Observation, sts: StatefulSetView) -> int | None:
    """Return the partition that includes the members that were updated in place; None if it already does."""
    outdated = list_outdated_members(observation, sts)
    switched = [
        get_zero_based_ordinal(member, sts)
        for member in observation.members
        if member.pod and member.pod.planned_restart_count
        if not is_at_or_above_partition(member.ordinal, sts)
        if all(member.ordinal > other.ordinal for other in outdated)
    ]
    return None if can_update_in_any_order(sts) else min(switched, default=None)


def count_ready_time_as_stable(
    stability: Stability, observation: Observation, health: Health, max_seconds: float = math.inf
) -> Stability:
    """Return the Stability of a first observation, with each member healthy for as long as it is Ready.

    An update then need not watch a cluster that has been running for days. Any later election, restart or
    health problem resets the count as usual. An unhealthy cluster gets no such credit.
    """
    ready_seconds = {
        ordinal: min(seconds, max_seconds) for ordinal, seconds in measure_ready_seconds(observation).items()
    }
    return replace(stability, healthy_seconds_by_ordinal=ready_seconds) if health.healthy else stability


def list_restarting_members(
    observation: Observation, sts: StatefulSetView, stability: Stability
) -> list[Member]:
    """Return the members whose restart is imminent or in progress.

    A member counts if its pod is missing or terminating, or if the StatefulSet controller is about to replace
    the pod. An updated member counts until it is Ready and has caught up with the raft leader.
    """
    return [member for member in observation.members if _is_restarting(member, sts, stability)]


def _is_restarting(member: Member, sts: StatefulSetView, stability: Stability) -> bool:
    if member.pod is None or member.pod.terminating:
        return True
    if not is_up_to_date(member, sts):
        return can_controller_update_member(member, sts)
    return not member.pod.ready or member.ordinal in stability.lagging_ordinals


def choose_next_member_to_update(
    health: Health, sts: StatefulSetView, outdated: Sequence[Member], leader_last: bool, is_rollback: bool
) -> Member:
    """Return the outdated member whose pod is replaced next.

    If the update works by lowering the partition, this is always the member with the highest ordinal.

    If the update deletes pods itself, broken members come first. After that, a rollback chooses the newest
    pod, and an update chooses the highest ordinal. With ``leader_last``, an update prefers the member that
    leads the fewest raft groups.
    """
    if not can_update_in_any_order(sts) and not sts.restart_pod_uids:
        return outdated[-1]

    broken = [member for member in outdated if not is_serving(member)]
    preferred = broken or outdated
    leader_ids = [group.leader for group in health.groups if leader_last]

    def rank_by_creation_time(member: Member) -> tuple[str, int]:
        pod = member.pod
        created_at = (pod.started_at if pod.planned_restart_count else pod.created_at) if pod else ""
        return created_at, -member.ordinal

    def rank_by_groups_led(member: Member) -> tuple[int, int]:
        return leader_ids.count(member.id), -member.ordinal

    if is_rollback or (is_update_revision_current(sts) and not sts.restart_pod_uids):
        return max(preferred, key=rank_by_creation_time)
    return min(preferred, key=rank_by_groups_led)


def can_restart_only_member(observation: Observation) -> bool:
    """Return whether the cluster has a single member, whose restart is an outage but endangers no data."""
    if len(observation.members) != 1 or observation.read_errors:
        return False
    (member,) = observation.members
    voters = {voter for view in (member.raft or {}).values() for config in view.voters for voter in config}
    return voters <= {member.id} and member.pvc is not None and not member.pvc.terminating


def is_only_broken_member(health: Health, member: Member) -> bool:
    """Return whether restarting this member may fix all of the cluster's health problems.

    Each problem must belong to this member and be fixable by a new pod. Problems that are only side effects
    of a member being down are ignored. Return False for a healthy cluster.
    """
    causes = [reason for reason in health.reasons if not get_rule(reason.code).is_side_effect]
    for cause in causes:
        needs_remount = (
            cause.code == "claim_resizing" and member.pvc is not None and needs_remount_to_resize(member.pvc)
        )
        if cause.member != member.ordinal or not (needs_remount or get_rule(cause.code).fixable_by_new_pod):
            return False
    return bool(causes)


def find_replaceable_broken_member(
    observation: Observation, health: Health, sts: StatefulSetView
) -> Member | None:
    """Return a broken member whose pod can safely be deleted, or None.

    Only the lowest ordinal that is not serving is considered. Its pod must be outdated, and the StatefulSet
    controller must be able to recreate the pod. Every raft group must keep its quorum without the member.
    """
    member = next((member for member in observation.members if not is_serving(member)), None)
    if member is None or member.pod is None or member.pod.terminating or is_up_to_date(member, sts):
        return None

    if observation.read_errors:  # never delete a pod based on an incomplete observation
        return None
    if any(_is_stopping_or_starting(other, sts) for other in observation.members):
        return None
    if not all(
        get_rule(reason.code).fixable_by_new_pod
        for reason in health.reasons
        if reason.member == member.ordinal
    ):
        return None
    if can_restart_only_member(observation):
        return member
    if member.pod.container_running and not _has_quorum_without_member(member, observation, health):
        return None
    return member


def _is_stopping_or_starting(member: Member, sts: StatefulSetView) -> bool:
    """Return whether the member's pod is terminating, or is updated but not serving yet.

    A member without a pod does not count. The StatefulSet controller creates a pod only when all lower
    ordinals are Ready, so that member may be waiting for the broken pod.
    """
    if member.pod is None or is_serving(member):
        return False
    return member.pod.terminating or is_up_to_date(member, sts)


def _has_quorum_without_member(member: Member, observation: Observation, health: Health) -> bool:
    """Return whether the other members form a quorum in every raft group.

    A voter counts if it follows the leader and has no health problem in that group. Its pod need not be
    Ready.
    """
    leader_views = get_leader_status_by_group(observation, health)
    for group in health.groups:
        if group.name not in leader_views or not group.writes_possible:
            return False
        leader_view = leader_views[group.name]
        unhealthy_ordinals = {reason.member for reason in health.reasons if reason.group == group.name}

        healthy_ids = set()
        for other in observation.members:
            view = (other.raft or {}).get(group.name)
            if view is None or other is member or other.ordinal in unhealthy_ordinals:
                continue
            if is_following_leader(other.id, view, group.leader, leader_view):
                healthy_ids.add(other.id)

        if not has_quorum(leader_view.voters, healthy_ids):
            return False
    return bool(health.groups)
