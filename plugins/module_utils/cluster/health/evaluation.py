# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates an Observation: whether the cluster is healthy, and which members can be restarted safely.

Anything that could not be read counts as unhealthy.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ...base.reasons import get_rule
from ...server.metrics import RaftGroupView, has_quorum
from ...server.profiles import PROFILES, SNAPSHOT_KEEPS_DELETED
from ..model import GroupHealth, Health, Member, Observation, Reason, RestartSafety
from ..volumes.pvc_findings import is_permanent_provisioning_failure
from .content import (
    find_members_with_unverified_records,
    find_record_differences,
    is_each_member_its_own_empty_cluster,
    needs_leader_snapshot,
    warn_about_differing_offsets,
    warn_if_records_not_compared,
)
from .findings import find_health_problems, find_health_warnings
from .raft import (
    HealthLimits,
    compute_lag,
    evaluate_group_health,
    format_raft_member,
    get_leader_status_by_group,
    is_caught_up,
    is_following_leader,
)


def evaluate_health(observation: Observation, limits: HealthLimits) -> Health:
    """Run all health checks on an observation. The cluster is healthy if none of them finds a problem."""
    if observation.sts is None:
        text = "The StatefulSet does not exist."
        if observation.foreign_pods:
            text += f" Its pods are still running without it: {', '.join(observation.foreign_pods)}."
        return Health(False, (Reason("set_missing", text),), (), ())

    ordinals = {member.id: member.ordinal for member in observation.members}
    groups = tuple(
        evaluate_group_health(
            name, _get_raft_status_by_member(observation, name), set(ordinals), limits, ordinals
        )
        for name in _list_group_names(observation)
    )

    reasons = list(find_health_problems(observation, observation.sts, limits.min_free_percent))
    if observation.blocked_proxy:
        reasons.append(observation.blocked_proxy)
    for group in groups:
        for reason in group.reasons:
            ordinal = ordinals.get(reason.member or 0)
            reasons.append(replace(reason, member=ordinal))
    reasons += _check_raft_groups_agree(observation, groups)
    reasons += find_record_differences(observation)
    reasons += _check_stalled_snapshot_transfers(observation, groups, limits)

    warnings = [
        *find_health_warnings(observation),
        *_warn_about_different_leaders(observation, groups),
        *warn_if_records_not_compared(observation),
        *warn_about_differing_offsets(observation),
    ]
    stopped = {member.ordinal for member in observation.members if member.is_kept_stopped}
    for reason in find_members_with_unverified_records(observation):
        (reasons if limits.require_verified_content or reason.member in stopped else warnings).append(reason)

    if is_each_member_its_own_empty_cluster(observation):
        text = (
            "Each member has bootstrapped a separate cluster of its own instead of joining the others. None"
            " of these clusters contains data yet."
        )
        other_reasons = [reason for reason in reasons if reason.code != "split_brain"]
        reasons = [Reason("founded_apart", text), *other_reasons]

    reasons.sort(key=lambda reason: get_rule(reason.code).sort_rank)
    unreliable = _find_members_unfit_for_quorum(observation, reasons)
    restart_safety = tuple(
        _evaluate_restart_safety(member, observation, groups, limits, unreliable)
        for member in observation.members
    )
    return Health(not reasons, tuple(reasons), groups, restart_safety, tuple(warnings))


def _list_group_names(observation: Observation) -> list[str]:
    """Return the names of the raft groups that any member reports or that the server version must have.

    If no member reports a required group, the health check then reports that group as leaderless.
    """
    names = {name for member in observation.members for name in member.raft or {}}
    profile = PROFILES.get(observation.profile)
    if names and profile:
        names |= set(profile.raft_groups)
    return sorted(names)


def _find_members_unfit_for_quorum(observation: Observation, reasons: list[Reason]) -> set[int | None]:
    """Return the ordinals that must not count toward the quorum while another member restarts."""
    unsafe_for_writes = {reason.member for reason in reasons if get_rule(reason.code).unsafe_for_writes}
    without_pvc = {member.ordinal for member in observation.members if member.pvc is None}
    return unsafe_for_writes | without_pvc


def add_health_problems(health: Health, reasons: Sequence[Reason]) -> Health:
    """Return a copy of the health result with these problems added."""
    return replace(health, healthy=health.healthy and not reasons, reasons=health.reasons + tuple(reasons))


def add_broker_problems(health: Health, reasons: Sequence[Reason]) -> Health:
    """Return a copy with the broker's problems, which come first if the members can serve the broker."""
    if not (health.groups and all(group.writes_possible for group in health.groups)):
        return add_health_problems(health, reasons)
    return replace(health, healthy=health.healthy and not reasons, reasons=(*reasons, *health.reasons))


def remove_health_problems(health: Health, codes: Container[str]) -> Health:
    """Return a copy of the health result without the problems that have these reason codes.

    An operation uses this to ignore the problems that it causes itself.
    """
    remaining = tuple(reason for reason in health.reasons if reason.code not in codes)
    return replace(health, reasons=remaining, healthy=not remaining)


def add_health_warning(health: Health, warning: Reason) -> Health:
    """Return a copy of the health result with this warning added."""
    return replace(health, concerns=(*health.concerns, warning))


def remove_health_warning(health: Health, code: str) -> Health:
    """Return a copy of the health result without the warnings that have this code."""
    return replace(health, concerns=tuple(warning for warning in health.concerns if warning.code != code))


def find_persistent_problem_code(health: Health) -> str:
    """Return the code of a problem that rarely resolves on its own, or an empty string if there is none.

    A provisioning failure comes first, because it also explains why the PVC's pod is unschedulable.
    """
    stuck = [reason for reason in health.reasons if is_permanent_provisioning_failure(reason)]
    stuck += [reason for reason in health.reasons if get_rule(reason.code).is_stuck]
    return next((reason.code for reason in stuck), "")


def can_problems_clear_by_themselves(reasons: Iterable[Reason]) -> bool:
    """Return whether all of these problems can clear without intervention."""
    rules = [get_rule(reason.code) for reason in reasons]
    return not any(rule.is_stuck or rule.needs_intervention for rule in rules)


def is_only_waiting_for_volume_stats(observation: Observation, health: Health) -> bool:
    """Return whether the only problem is that the kubelets have not measured some volumes yet."""
    if not health.reasons:
        return False
    unmeasured = {
        member.ordinal
        for member in observation.members
        if member.pvc is not None and member.pvc.usage is None
    }
    return all(
        reason.code == "free_space_unknown" and reason.member in unmeasured for reason in health.reasons
    )


def is_inconclusive(observation: Observation) -> bool:
    """Return whether the API server left a request unanswered while all member pods were Ready.

    Such an observation is unhealthy, but shows no fault of the members. Their answers pass through the same
    API server, and an overloaded controller misses both.
    """
    return any(error.code == "unreachable" for error in observation.read_errors) and all(
        member.pod and member.pod.ready for member in observation.members
    )


def compute_max_lag(member: Member, observation: Observation, health: Health) -> int | None:
    """Return the member's highest lag in any raft group, in log entries, or None if no lag is known."""
    views = member.raft or {}
    lags = []
    for group, leader_view in get_leader_status_by_group(observation, health).items():
        lag = compute_lag(views.get(group), leader_view)
        if lag is not None:
            lags.append(lag)
    return max(lags, default=None)


def _evaluate_restart_safety(
    target: Member,
    observation: Observation,
    groups: tuple[GroupHealth, ...],
    limits: HealthLimits,
    unreliable_ordinals: set[int | None],
) -> RestartSafety:
    """Return whether ``target`` can be restarted safely, with the reason.

    Every raft group must keep a majority of caught-up voters that can write while ``target`` is down, and its
    pod must be schedulable afterwards.
    """
    if not groups:
        return RestartSafety(target.ordinal, False, "Could not read the status of any raft group.")

    remaining = [
        member
        for member in observation.members
        if member.id != target.id
        and member.ordinal not in unreliable_ordinals
        and _is_ready_and_alive(member)
    ]
    for group in groups:
        problem = _explain_quorum_loss(
            group, _get_raft_status_by_member(observation, group.name), remaining, limits
        )
        if problem:
            return RestartSafety(target.ordinal, False, problem)

    if target.ordinal in observation.unschedulable_reasons:
        return RestartSafety(
            target.ordinal, False, observation.unschedulable_reasons[target.ordinal], "nowhere_to_go"
        )
    return RestartSafety(
        target.ordinal, True, "Every raft group keeps a majority of caught-up voters without this member."
    )


def _explain_quorum_loss(
    group: GroupHealth,
    views: Mapping[int, RaftGroupView],
    remaining: Iterable[Member],
    limits: HealthLimits,
) -> str:
    """Return why the group could not commit writes with only the remaining members; empty if it could."""
    name = group.name
    leader_view = views.get(group.leader) if group.leader is not None else None
    has_split_brain = any(reason.code == "split_brain" for reason in group.reasons)
    if leader_view is None or has_split_brain:
        return f"Raft group {name} does not have exactly one leader."
    if not group.writes_possible:
        return f"The leader of raft group {name} is not currently followed by a majority."

    caught_up = {
        member.id
        for member in remaining
        if is_caught_up(member.id, views.get(member.id), group.leader, leader_view, limits)
    }
    if not has_quorum(leader_view.voters, caught_up):
        return (
            f"Raft group {name} would lose its quorum. Of its voters (raft ids {list(group.voters)}), only"
            f" raft ids {sorted(caught_up)} would remain healthy and caught up."
        )
    return ""


def _is_ready_and_alive(member: Member) -> bool:
    """Return whether the pod is Ready and the server's own health endpoints agree.

    The pod's Ready condition is not enough, because Kubernetes notices a failure late.
    """
    if member.pod is None or not member.pod.ready or member.pod.terminating:
        return False
    return member.ready.ok is not False and member.alive.ok is not False


def _get_raft_status_by_member(observation: Observation, group: str) -> dict[int, RaftGroupView]:
    return {
        member.id: member.raft[group]
        for member in observation.members
        if member.raft and group in member.raft
    }


def _check_raft_groups_agree(observation: Observation, groups: tuple[GroupHealth, ...]) -> Iterator[Reason]:
    for member in observation.members:
        if member.raft is None:
            continue
        for group in groups:
            if group.name not in member.raft:
                text = f"Member {member.ordinal} (raft id {member.id}) does not run raft group {group.name}."
                yield Reason("group_missing", text, member.ordinal, group.name)

    groups_with_leader = [group for group in groups if group.leader is not None]
    if len({group.voters for group in groups_with_leader}) > 1:
        details = "; ".join(f"{group.name} has raft ids {list(group.voters)}" for group in groups_with_leader)
        partial_voters = (
            member.ordinal
            for member in observation.members
            if len({member.id in group.voters for group in groups_with_leader}) > 1
        )
        yield Reason(
            "membership_differs",
            f"The raft groups have different voters: {details}.",
            hint_values={"ordinal": next(partial_voters, None)},
        )

    leaders = {group.leader for group in groups}
    if len(leaders) > 1 and _has_absent_member(observation, groups):
        ordinals = {member.id: member.ordinal for member in observation.members}
        details = "; ".join(
            f"{group.name} has no leader"
            if group.leader is None
            else f"{group.name} is led by {format_raft_member(group.leader, ordinals)}"
            for group in groups
        )
        text = f"A member can only join while all raft groups have the same leader, but {details}."
        yield Reason("join_blocked", text)


def _check_stalled_snapshot_transfers(
    observation: Observation, groups: tuple[GroupHealth, ...], limits: HealthLimits
) -> Iterator[Reason]:
    """Report members that need a raft snapshot, on a server that never finishes sending a large one.

    This behavior was measured on RobustMQ v0.1.28.
    """
    if observation.snapshot_behavior.completeness != SNAPSHOT_KEEPS_DELETED:
        return
    for group in groups:
        views = _get_raft_status_by_member(observation, group.name)
        leader_view = views.get(group.leader or 0)
        if leader_view is None:
            continue
        for member in observation.members:
            view = views.get(member.id)
            lag = compute_lag(view, leader_view)
            if view is None or lag is None or lag <= limits.max_lag:
                continue
            if is_following_leader(member.id, view, group.leader, leader_view) and needs_leader_snapshot(
                view, leader_view
            ):
                text = (
                    f"In raft group {group.name}, member {member.ordinal} is {lag} log entries behind and is"
                    " waiting for a raft snapshot from the leader. This server version never finishes"
                    " sending a large snapshot."
                )
                yield Reason("snapshot_unfinished", text, member.ordinal, group.name)


def _warn_about_different_leaders(
    observation: Observation, groups: tuple[GroupHealth, ...]
) -> Iterator[Reason]:
    """Warn if the raft groups have different leaders, which is harmless until a member must join or leave."""
    ordinals = {member.id: member.ordinal for member in observation.members}
    groups_by_leader: dict[int, list[str]] = {}
    for group in groups:
        if group.leader is not None:
            leader = ordinals.get(group.leader, group.leader)
            groups_by_leader.setdefault(leader, []).append(group.name)

    if len(groups_by_leader) < 2 or _has_absent_member(observation, groups):
        return  # with an absent member, join_blocked already reports this as a problem
    details = "; ".join(
        f"member {ordinal} leads {', '.join(names)}" for ordinal, names in sorted(groups_by_leader.items())
    )
    yield Reason(
        "leaders_apart",
        f"The raft groups have different leaders ({details}). No member can join or leave until one member"
        " leads all groups.",
    )


def _has_absent_member(observation: Observation, groups: tuple[GroupHealth, ...]) -> bool:
    """Return whether a member may have to join, because it is not a voter or does not respond."""
    return any(reason.code == "voter_missing" for group in groups for reason in group.reasons) or any(
        member.raft is None for member in observation.members
    )
