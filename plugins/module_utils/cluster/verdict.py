# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Healthy, caught up, may restart: an Observation in, a Verdict out. Unknown is never healthy."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..reasons import get_rule
from ..server.metrics import RaftGroupView
from ..server.profiles import PROFILES, SNAPSHOT_KEEPS_DELETED
from .claim_findings import refused
from .content import awaits_snapshot, differences, doubts, never_written, unseen
from .findings import concerns, findings
from .model import GroupVerdict, Member, Observation, Reason, RestartVerdict, Verdict
from .raft import Limits, caught_up, follows, heads, judge_group, lag, majorities


def judge(seen: Observation, limits: Limits) -> Verdict:
    """The whole answer of one pass; healthy means that there is nothing to say."""
    if seen.set is None:
        text = "the StatefulSet does not exist"
        if seen.foreign_pods:
            text += f"; its pods run on without it: {', '.join(seen.foreign_pods)}"
        return Verdict(False, (Reason("set_missing", text),), (), ())

    ordinals = {m.id: m.ordinal for m in seen.members}
    groups = tuple(
        judge_group(name, _views(seen, name), set(ordinals), limits) for name in _group_names(seen)
    )

    reasons = list(findings(seen, seen.set, limits.min_free_percent))
    for group in groups:
        for reason in group.reasons:
            ordinal = ordinals.get(reason.member or 0)
            reasons.append(replace(reason, member=ordinal))
    reasons += _across_groups(seen, groups)
    reasons += differences(seen)
    reasons += _held_up(seen, groups, limits)

    beside = [*concerns(seen), *_apart(seen, groups), *unseen(seen)]
    unproven = doubts(seen)
    if limits.proof:
        reasons += unproven
    else:
        beside += unproven

    if never_written(seen):
        text = "each member has founded a cluster of its own, and nothing was ever written to any"
        others = [r for r in reasons if r.code != "split_brain"]
        reasons = [Reason("founded_apart", text), *others]

    reasons.sort(key=lambda r: get_rule(r.code).sort_rank)
    doubtful = _doubtful(seen, reasons)
    restarts = tuple(_may_restart(m, seen, groups, limits, doubtful) for m in seen.members)
    return Verdict(not reasons, tuple(reasons), groups, restarts, tuple(beside))


def _group_names(seen: Observation) -> list[str]:
    """The groups that anybody tells of, and those that there must be beside them: one of which nobody tells
    has no leader.
    """
    told = {name for m in seen.members for name in m.raft or {}}
    profile = PROFILES.get(seen.profile)
    if told and profile:
        told |= set(profile.raft_groups)
    return sorted(told)


def _doubtful(seen: Observation, reasons: list[Reason]) -> set[int | None]:
    """Ordinals that do not count while another member restarts."""
    without_room = {r.member for r in reasons if get_rule(r.code).unsafe_for_writes}
    without_claim = {m.ordinal for m in seen.members if m.claim is None}
    return without_room | without_claim


def with_reasons(verdict: Verdict, more: t.Sequence[Reason]) -> Verdict:
    """The verdict with further reasons against health."""
    return replace(verdict, healthy=verdict.healthy and not more, reasons=verdict.reasons + tuple(more))


def without_reasons(verdict: Verdict, codes: t.Container[str]) -> Verdict:
    """The verdict as an operation needs it that is itself the cause of these."""
    left = tuple(r for r in verdict.reasons if r.code not in codes)
    return replace(verdict, reasons=left, healthy=not left)


def with_concern(verdict: Verdict, more: Reason) -> Verdict:
    """The verdict with something else worth knowing."""
    return replace(verdict, concerns=(*verdict.concerns, more))


def without_concern(verdict: Verdict, code: str) -> Verdict:
    """The verdict without what is known to have passed."""
    return replace(verdict, concerns=tuple(r for r in verdict.concerns if r.code != code))


def stuck(verdict: Verdict) -> str:
    """The code of a state that seldom mends by itself, or an empty string. A pod without its volume has no
    node either: the claim says why.
    """
    hopeless = [r for r in verdict.reasons if refused(r)]
    hopeless += [r for r in verdict.reasons if get_rule(r.code).is_stuck]
    return next((r.code for r in hopeless), "")


def unmeasured(seen: Observation, verdict: Verdict) -> bool:
    """Does nothing speak against health but that kubelets, which may be asked, have not measured volumes
    yet?
    """
    if not verdict.reasons:
        return False
    silent = {m.ordinal for m in seen.members if m.claim is not None and m.claim.usage is None}
    return all(r.code == "free_space_unknown" and r.member in silent for r in verdict.reasons)


def behind(m: Member, seen: Observation, verdict: Verdict) -> int | None:
    """The most entries that a member is behind in any group, as far as it is known; None where nothing is."""
    views = m.raft or {}
    known = []
    for group, head in heads(seen, verdict).items():
        entries = lag(views.get(group), head)
        if entries is not None:
            known.append(entries)
    return max(known, default=None)


def _may_restart(
    target: Member,
    seen: Observation,
    verdicts: tuple[GroupVerdict, ...],
    limits: Limits,
    doubtful: set[int | None],
) -> RestartVerdict:
    """The counterfactual: every group keeps a majority of caught-up voters that can write while ``target`` is
    away, and it can come back.
    """
    if not verdicts:
        return RestartVerdict(target.ordinal, False, "no raft group could be read")

    others = [m for m in seen.members if m.id != target.id and m.ordinal not in doubtful and _serves(m)]
    for verdict in verdicts:
        against = _would_stop(verdict, _views(seen, verdict.name), others, limits)
        if against:
            return RestartVerdict(target.ordinal, False, against)

    if target.ordinal in seen.nowhere_to_go:
        return RestartVerdict(target.ordinal, False, seen.nowhere_to_go[target.ordinal], "nowhere_to_go")
    return RestartVerdict(target.ordinal, True, "every group keeps a majority of caught-up voters")


def _would_stop(
    verdict: GroupVerdict, views: t.Mapping[int, RaftGroupView], others: t.Iterable[Member], limits: Limits
) -> str:
    """Why one group could not write with the ``others`` alone; empty where it could."""
    name = verdict.name
    head = views.get(verdict.leader) if verdict.leader is not None else None
    split = any(r.code == "split_brain" for r in verdict.reasons)
    if head is None or split:
        return f"{name} has no single leader"
    if not verdict.writes_possible:
        return f"{name}: no majority follows its leader now"

    fit = {m.id for m in others if caught_up(m.id, views.get(m.id), verdict.leader, head, limits)}
    if not majorities(head.voters, fit):
        return f"{name}: without it only {sorted(fit)} of voters {list(verdict.voters)} are caught up"
    return ""


def _serves(m: Member) -> bool:
    """Ready to Kubernetes, which notices late, and to itself."""
    if m.pod is None or not m.pod.ready or m.pod.terminating:
        return False
    return m.ready.ok is not False and m.alive.ok is not False


def _views(seen: Observation, group: str) -> dict[int, RaftGroupView]:
    return {m.id: m.raft[group] for m in seen.members if m.raft and group in m.raft}


def _across_groups(seen: Observation, verdicts: tuple[GroupVerdict, ...]) -> t.Iterator[Reason]:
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
    if len(leaders) > 1 and _somebody_is_away(seen, verdicts):
        said = "; ".join(f"{v.name} by {v.leader}" for v in verdicts)
        text = f"joining needs one leader for all groups, but they are led apart: {said}"
        yield Reason("join_blocked", text)


def _held_up(seen: Observation, verdicts: tuple[GroupVerdict, ...], limits: Limits) -> t.Iterator[Reason]:
    """Members that only a snapshot brings on, where a large one never ends (measured on RobustMQ v0.1.28)."""
    if seen.snapshots.completeness != SNAPSHOT_KEEPS_DELETED:
        return
    for verdict in verdicts:
        views = _views(seen, verdict.name)
        head = views.get(verdict.leader or 0)
        if head is None:
            continue
        for m in seen.members:
            view = views.get(m.id)
            behind = lag(view, head)
            if view is None or behind is None or behind <= limits.max_lag:
                continue
            if follows(m.id, view, verdict.leader, head) and awaits_snapshot(view, head):
                text = (
                    f"{verdict.name}: member {m.ordinal} is {behind} entries behind and waits for a snapshot"
                    " of its leader; a large one never ends on this server"
                )
                yield Reason("snapshot_unfinished", text, m.ordinal, verdict.name)


def _apart(seen: Observation, verdicts: tuple[GroupVerdict, ...]) -> t.Iterator[Reason]:
    """Nobody misses anything while all serve; what it would forbid is told before it is needed."""
    ordinals = {m.id: m.ordinal for m in seen.members}
    led: dict[int, list[str]] = {}
    for verdict in verdicts:
        if verdict.leader is not None:
            leader = ordinals.get(verdict.leader, verdict.leader)
            led.setdefault(leader, []).append(verdict.name)

    if len(led) < 2 or _somebody_is_away(seen, verdicts):
        return  # the latter is join_blocked, which stands in the way already
    said = "; ".join(f"{', '.join(names)} by {ordinal}" for ordinal, names in sorted(led.items()))
    yield Reason(
        "leaders_apart",
        f"different members lead the raft groups ({said}): while they do, no member can join or leave",
    )


def _somebody_is_away(seen: Observation, verdicts: tuple[GroupVerdict, ...]) -> bool:
    """Is there a member that would have to join, or may have to?"""
    return any(r.code == "voter_missing" for v in verdicts for r in v.reasons) or any(
        m.raft is None for m in seen.members
    )
