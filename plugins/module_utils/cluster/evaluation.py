# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Healthy, caught up, may restart: an Observation in, a Verdict out. Unknown is never healthy."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..reasons import get_rule
from ..server.metrics import RaftGroupView
from ..server.profiles import PROFILES, SNAPSHOT_KEEPS_DELETED
from .content import (
    find_content_differences,
    find_unverified_content,
    has_only_empty_separate_clusters,
    needs_leader_snapshot,
    warn_if_content_not_compared,
)
from .findings import find_health_problems, find_health_warnings
from .model import GroupHealth, Health, Member, Observation, Reason, RestartSafety
from .pvc_findings import is_permanent_provisioning_failure
from .raft import (
    HealthLimits,
    compute_lag,
    evaluate_group_health,
    get_leader_views,
    has_quorum,
    is_caught_up,
    is_following_leader,
)


def evaluate_health(seen: Observation, limits: HealthLimits) -> Health:
    """The whole answer of one pass; healthy means that there is nothing to say."""
    if seen.sts is None:
        text = "the StatefulSet does not exist"
        if seen.foreign_pods:
            text += f"; its pods run on without it: {', '.join(seen.foreign_pods)}"
        return Health(False, (Reason("set_missing", text),), (), ())

    ordinals = {m.id: m.ordinal for m in seen.members}
    groups = tuple(
        evaluate_group_health(name, _get_group_views(seen, name), set(ordinals), limits)
        for name in _list_group_names(seen)
    )

    reasons = list(find_health_problems(seen, seen.sts, limits.min_free_percent))
    for group in groups:
        for reason in group.reasons:
            ordinal = ordinals.get(reason.member or 0)
            reasons.append(replace(reason, member=ordinal))
    reasons += _check_group_consistency(seen, groups)
    reasons += find_content_differences(seen)
    reasons += _check_unfinished_snapshots(seen, groups, limits)

    beside = [
        *find_health_warnings(seen),
        *_warn_about_different_leaders(seen, groups),
        *warn_if_content_not_compared(seen),
    ]
    unproven = find_unverified_content(seen)
    if limits.require_verified_content:
        reasons += unproven
    else:
        beside += unproven

    if has_only_empty_separate_clusters(seen):
        text = "each member has founded a cluster of its own, and nothing was ever written to any"
        others = [r for r in reasons if r.code != "split_brain"]
        reasons = [Reason("founded_apart", text), *others]

    reasons.sort(key=lambda r: get_rule(r.code).sort_rank)
    doubtful = _find_unreliable_ordinals(seen, reasons)
    restarts = tuple(_evaluate_restart_safety(m, seen, groups, limits, doubtful) for m in seen.members)
    return Health(not reasons, tuple(reasons), groups, restarts, tuple(beside))


def _list_group_names(seen: Observation) -> list[str]:
    """The groups that anybody tells of, and those that there must be beside them: one of which nobody tells
    has no leader.
    """
    told = {name for m in seen.members for name in m.raft or {}}
    profile = PROFILES.get(seen.profile)
    if told and profile:
        told |= set(profile.raft_groups)
    return sorted(told)


def _find_unreliable_ordinals(seen: Observation, reasons: list[Reason]) -> set[int | None]:
    """Ordinals that do not count while another member restarts."""
    without_room = {r.member for r in reasons if get_rule(r.code).unsafe_for_writes}
    without_claim = {m.ordinal for m in seen.members if m.pvc is None}
    return without_room | without_claim


def with_reasons(verdict: Health, more: t.Sequence[Reason]) -> Health:
    """The verdict with further reasons against health."""
    return replace(verdict, healthy=verdict.healthy and not more, reasons=verdict.reasons + tuple(more))


def without_reasons(verdict: Health, codes: t.Container[str]) -> Health:
    """The verdict as an operation needs it that is itself the cause of these."""
    left = tuple(r for r in verdict.reasons if r.code not in codes)
    return replace(verdict, reasons=left, healthy=not left)


def with_concern(verdict: Health, more: Reason) -> Health:
    """The verdict with something else worth knowing."""
    return replace(verdict, concerns=(*verdict.concerns, more))


def without_concern(verdict: Health, code: str) -> Health:
    """The verdict without what is known to have passed."""
    return replace(verdict, concerns=tuple(r for r in verdict.concerns if r.code != code))


def find_stuck_reason_code(verdict: Health) -> str:
    """The code of a state that seldom mends by itself, or an empty string. A pod without its volume has no
    node either: the claim says why.
    """
    hopeless = [r for r in verdict.reasons if is_permanent_provisioning_failure(r)]
    hopeless += [r for r in verdict.reasons if get_rule(r.code).is_stuck]
    return next((r.code for r in hopeless), "")


def is_only_waiting_for_volume_stats(seen: Observation, verdict: Health) -> bool:
    """Does nothing speak against health but that kubelets, which may be asked, have not measured volumes
    yet?
    """
    if not verdict.reasons:
        return False
    silent = {m.ordinal for m in seen.members if m.pvc is not None and m.pvc.usage is None}
    return all(r.code == "free_space_unknown" and r.member in silent for r in verdict.reasons)


def compute_max_lag(m: Member, seen: Observation, verdict: Health) -> int | None:
    """The most entries that a member is behind in any group, as far as it is known; None where nothing is."""
    views = m.raft or {}
    known = []
    for group, head in get_leader_views(seen, verdict).items():
        entries = compute_lag(views.get(group), head)
        if entries is not None:
            known.append(entries)
    return max(known, default=None)


def _evaluate_restart_safety(
    target: Member,
    seen: Observation,
    verdicts: tuple[GroupHealth, ...],
    limits: HealthLimits,
    doubtful: set[int | None],
) -> RestartSafety:
    """The counterfactual: every group keeps a majority of caught-up voters that can write while ``target`` is
    away, and it can come back.
    """
    if not verdicts:
        return RestartSafety(target.ordinal, False, "no raft group could be read")

    others = [
        m for m in seen.members if m.id != target.id and m.ordinal not in doubtful and _is_ready_and_alive(m)
    ]
    for verdict in verdicts:
        against = _explain_quorum_loss(verdict, _get_group_views(seen, verdict.name), others, limits)
        if against:
            return RestartSafety(target.ordinal, False, against)

    if target.ordinal in seen.unschedulable_reasons:
        return RestartSafety(
            target.ordinal, False, seen.unschedulable_reasons[target.ordinal], "nowhere_to_go"
        )
    return RestartSafety(target.ordinal, True, "every group keeps a majority of caught-up voters")


def _explain_quorum_loss(
    verdict: GroupHealth,
    views: t.Mapping[int, RaftGroupView],
    others: t.Iterable[Member],
    limits: HealthLimits,
) -> str:
    """Why one group could not write with the ``others`` alone; empty where it could."""
    name = verdict.name
    head = views.get(verdict.leader) if verdict.leader is not None else None
    split = any(r.code == "split_brain" for r in verdict.reasons)
    if head is None or split:
        return f"{name} has no single leader"
    if not verdict.writes_possible:
        return f"{name}: no majority follows its leader now"

    fit = {m.id for m in others if is_caught_up(m.id, views.get(m.id), verdict.leader, head, limits)}
    if not has_quorum(head.voters, fit):
        return f"{name}: without it only {sorted(fit)} of voters {list(verdict.voters)} are caught up"
    return ""


def _is_ready_and_alive(m: Member) -> bool:
    """Ready to Kubernetes, which notices late, and to itself."""
    if m.pod is None or not m.pod.ready or m.pod.terminating:
        return False
    return m.ready.ok is not False and m.alive.ok is not False


def _get_group_views(seen: Observation, group: str) -> dict[int, RaftGroupView]:
    return {m.id: m.raft[group] for m in seen.members if m.raft and group in m.raft}


def _check_group_consistency(seen: Observation, verdicts: tuple[GroupHealth, ...]) -> t.Iterator[Reason]:
    for m in seen.members:
        if m.raft is None:
            continue
        for verdict in verdicts:
            if verdict.name not in m.raft:
                text = f"member {m.id} does not run {verdict.name}"
                yield Reason("group_missing", text, m.ordinal, verdict.name)

    led = [v for v in verdicts if v.leader is not None]
    if len({v.voters for v in led}) > 1:
        said = "; ".join(f"{v.name} {list(v.voters)}" for v in led)
        yield Reason("membership_differs", f"voters differ between groups: {said}")

    leaders = {v.leader for v in verdicts}
    if len(leaders) > 1 and _has_absent_member(seen, verdicts):
        said = "; ".join(f"{v.name} by {v.leader}" for v in verdicts)
        text = f"joining needs one leader for all groups, but they are led apart: {said}"
        yield Reason("join_blocked", text)


def _check_unfinished_snapshots(
    seen: Observation, verdicts: tuple[GroupHealth, ...], limits: HealthLimits
) -> t.Iterator[Reason]:
    """Members that only a snapshot brings on, where a large one never ends (measured on RobustMQ v0.1.28)."""
    if seen.snapshot_behavior.completeness != SNAPSHOT_KEEPS_DELETED:
        return
    for verdict in verdicts:
        views = _get_group_views(seen, verdict.name)
        head = views.get(verdict.leader or 0)
        if head is None:
            continue
        for m in seen.members:
            view = views.get(m.id)
            behind = compute_lag(view, head)
            if view is None or behind is None or behind <= limits.max_lag:
                continue
            if is_following_leader(m.id, view, verdict.leader, head) and needs_leader_snapshot(view, head):
                text = (
                    f"{verdict.name}: member {m.ordinal} is {behind} entries behind and waits for a snapshot"
                    " of its leader; a large one never ends on this server"
                )
                yield Reason("snapshot_unfinished", text, m.ordinal, verdict.name)


def _warn_about_different_leaders(seen: Observation, verdicts: tuple[GroupHealth, ...]) -> t.Iterator[Reason]:
    """Nobody misses anything while all serve; what it would forbid is told before it is needed."""
    ordinals = {m.id: m.ordinal for m in seen.members}
    led: dict[int, list[str]] = {}
    for verdict in verdicts:
        if verdict.leader is not None:
            leader = ordinals.get(verdict.leader, verdict.leader)
            led.setdefault(leader, []).append(verdict.name)

    if len(led) < 2 or _has_absent_member(seen, verdicts):
        return  # the latter is join_blocked, which stands in the way already
    said = "; ".join(f"{', '.join(names)} by {ordinal}" for ordinal, names in sorted(led.items()))
    yield Reason(
        "leaders_apart",
        f"different members lead the raft groups ({said}): while they do, no member can join or leave",
    )


def _has_absent_member(seen: Observation, verdicts: tuple[GroupHealth, ...]) -> bool:
    """Is there a member that would have to join, or may have to?"""
    return any(r.code == "voter_missing" for v in verdicts for r in v.reasons) or any(
        m.raft is None for m in seen.members
    )
