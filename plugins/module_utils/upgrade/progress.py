# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress of an upgrade: lines for people, and what goes into its receipt. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

from ..cluster.evaluation import compute_max_lag
from ..cluster.members import find_member, is_up_to_date
from ..cluster.model import Health, Member, Observation
from ..operation.member_progress import MEMBER_DOWN_STATES, describe_member_state, format_elapsed_time
from ..operation.model import Hold, Stability, Wait
from ..operation.receipt import (
    MemberStatus,
    RaftLeaderChange,
    StepReceipt,
    append_lag_point,
    collect_group_statuses,
)
from ..reasons import get_rule
from ..server.versions import parse_image_tag
from .decide import Action, Done, ReachedTarget, ReplacePod, RestoreStrategy


@dataclass(frozen=True)
class LoggedProgress:
    """What was said last, so that only news is said; ``since`` is when each member began to move."""

    member_phases: t.Mapping[int, str] = field(default_factory=dict)
    restart_started_at: t.Mapping[int, float] = field(default_factory=dict)
    initial_versions: t.Mapping[int, str] = field(
        default_factory=dict
    )  # ordinal -> the version that it ran at first
    last_wait_line: str = ""


def build_progress_lines(
    told: LoggedProgress, seen: Observation, verdict: Health, memory: Stability, action: Action
) -> tuple[LoggedProgress, list[str]]:
    """The lines to say now, and what has been said after them."""
    sts = seen.sts
    if sts is None:
        return told, []

    phases = dict(told.member_phases)
    since = dict(told.restart_started_at)
    before = {m.ordinal: parse_image_tag(m.pod.image) for m in seen.members if m.pod}
    before |= told.initial_versions

    lines: list[str] = []
    for m in seen.members:
        if isinstance(action, ReplacePod) and action.ordinal == m.ordinal:
            phase = "goes"
            detail = action.reason
        else:
            phase, detail = describe_member_state(m, sts, verdict, memory, seen)

        if phase == "goes" or (phase in MEMBER_DOWN_STATES and m.ordinal not in since):
            since[m.ordinal] = seen.timestamp
        if m.ordinal in since and phase not in ("old", phases.get(m.ordinal)):
            was, will = before.get(m.ordinal, "?"), parse_image_tag(sts.image)
            versions = will if was == will else f"{was} -> {will}"
            passed = format_elapsed_time(seen.timestamp - since[m.ordinal])
            lines.append(f"{sts.name}-{m.ordinal}  {versions}  {detail}, {passed}")

        if phase == "whole":
            since.pop(m.ordinal, None)
        phases[m.ordinal] = phase

    waiting = "" if since and not isinstance(action, Hold) else _format_wait_line(action)
    if waiting and waiting != told.last_wait_line:
        lines.append(waiting)
    return LoggedProgress(phases, since, before, waiting), lines


def _format_wait_line(action: Action) -> str:
    """Why nothing is done now, where no member's own line says it."""
    if not isinstance(action, (Hold, Wait)) or not action.reasons:
        return ""

    first = action.reasons[0]
    if isinstance(action, Hold):
        return f"holds: {first.code}: {first.message}"
    if first.member is not None or "upgrade" in get_rule(first.code).silent_in_operations:
        return ""
    return f"waits: {first.code}: {first.message}"


StepReceipts = tuple[StepReceipt, ...]


def update_step_receipts(
    steps: StepReceipts, seen: Observation, verdict: Health, memory: Stability, action: Action
) -> StepReceipts:
    """The steps after this look and the action that follows it."""
    if steps:
        steps = (*steps[:-1], _record_milestones(steps[-1], seen, verdict, memory, action))

    if not isinstance(action, ReplacePod):
        return steps
    if steps and steps[-1].ordinal == action.ordinal and "stable" not in steps[-1].phase_reached_at:
        return steps  # it goes once more
    return (*steps, _start_step_receipt(action.ordinal, seen, verdict))


def _start_step_receipt(ordinal: int, seen: Observation, verdict: Health) -> StepReceipt:
    m = find_member(seen, ordinal)
    begun = StepReceipt(
        ordinal=ordinal,
        started_at=seen.timestamp,
        before=_capture_member_state(m, seen, verdict),
        phase_reached_at={"gate": seen.timestamp},
        led_groups=tuple(group.name for group in verdict.groups if m and group.leader == m.id),
    )
    return _record_lag_and_leaders(begun, seen, verdict)


def _record_lag_and_leaders(step: StepReceipt, seen: Observation, verdict: Health) -> StepReceipt:
    """What is drawn over time: how far the member is behind, and who leads."""
    m = find_member(seen, step.ordinal)
    late = compute_max_lag(m, seen, verdict) if m else None
    step = replace(step, lag_series=append_lag_point(step.lag_series, seen.timestamp, late))

    ordinals = {m.id: m.ordinal for m in seen.members}
    leaders = []
    for group in verdict.groups:
        leader = ordinals.get(group.leader or 0)
        leaders.append(RaftLeaderChange(seen.timestamp, group.name, leader, group.term))
    return step.record_leaders(leaders)


def _capture_member_state(m: Member | None, seen: Observation, verdict: Health) -> MemberStatus:
    facts = collect_group_statuses(seen, verdict)
    if m is None or m.pod is None:
        return MemberStatus("", "", facts)
    return MemberStatus(m.pod.revision, m.pod.image, facts)


def _record_milestones(
    step: StepReceipt, seen: Observation, verdict: Health, memory: Stability, action: Action
) -> StepReceipt:
    if "stable" in step.phase_reached_at:
        return step
    step = _record_lag_and_leaders(step, seen, verdict)
    if isinstance(action, Hold):
        step = step.record_delay_reasons(*action.reasons)

    m = find_member(seen, step.ordinal)
    if m is None or m.pod is None:
        return step.record_phase("gone", seen.timestamp)
    if m.pod.terminating or seen.sts is None or not is_up_to_date(m, seen.sts):
        return step

    step = step.record_phase("gone", seen.timestamp).record_phase("created", seen.timestamp)
    if m.pod.ready:
        step = step.record_phase("ready", seen.timestamp)
    votes = bool(verdict.groups) and all(m.id in group.voters for group in verdict.groups)
    if m.raft and votes:
        step = step.record_phase("joined", seen.timestamp)
    if "joined" in step.phase_reached_at and m.ordinal not in memory.lagging_ordinals:
        step = step.record_phase("caught_up", seen.timestamp)

    another = isinstance(action, ReplacePod) and action.ordinal != step.ordinal
    if another or isinstance(action, (Done, ReachedTarget, RestoreStrategy)):
        step = step.record_phase("stable", seen.timestamp)
    return replace(step, after=_capture_member_state(m, seen, verdict))
