# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the progress lines of a rolling update, and the steps of its receipt. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ...cluster.health.evaluation import compute_max_lag
from ...cluster.members import find_member, is_up_to_date
from ...cluster.model import Health, Member, Observation
from ...engine.model import Hold, Stability, Wait
from ...engine.receipts.receipt import (
    MemberRestartRecord,
    MemberStatus,
    RaftLeaderChange,
    append_replication_lag_point,
    collect_raft_group_statuses,
)
from ...engine.restarts.member_progress import (
    MEMBER_DOWN_STATES,
    describe_member_state,
    format_elapsed_time,
    format_wait_or_stop_line,
)
from ...server.versions import parse_image_tag
from .decide import Action, ReachedTarget, Restart, RestoreStrategy, SwitchImage, Updated


@dataclass(frozen=True)
class LoggedProgress:
    """What has been logged about each member so far, by ordinal. It prevents repeated progress lines."""

    member_phases: Mapping[int, str] = field(default_factory=dict)
    restart_started_at: Mapping[int, float] = field(default_factory=dict)
    initial_versions: Mapping[int, str] = field(default_factory=dict)  # image tags before the update
    last_wait_line: str = ""


def build_progress_lines(
    logged: LoggedProgress, observation: Observation, health: Health, stability: Stability, action: Action
) -> tuple[LoggedProgress, list[str]]:
    """Return an updated copy of ``logged``, and the progress lines that have not been logged yet."""
    sts = observation.sts
    if sts is None:
        return logged, []

    phases = dict(logged.member_phases)
    started_at = dict(logged.restart_started_at)
    initial_versions = {
        member.ordinal: parse_image_tag(member.pod.image) for member in observation.members if member.pod
    }
    initial_versions |= logged.initial_versions

    lines: list[str] = []
    for member in observation.members:
        if isinstance(action, Restart) and action.ordinal == member.ordinal:
            phase = "goes"
            detail = action.reason
        else:
            phase, detail = describe_member_state(member, sts, health, stability, observation)

        if phase == "goes" or (phase in MEMBER_DOWN_STATES and member.ordinal not in started_at):
            started_at[member.ordinal] = observation.timestamp
        if member.ordinal in started_at and phase not in ("old", phases.get(member.ordinal)):
            old_version, new_version = initial_versions.get(member.ordinal, "?"), parse_image_tag(sts.image)
            versions = new_version if old_version == new_version else f"{old_version} -> {new_version}"
            elapsed = format_elapsed_time(observation.timestamp - started_at[member.ordinal])
            lines.append(f"{sts.name}-{member.ordinal}  {versions}  {detail}, {elapsed}")

        if phase == "whole":
            started_at.pop(member.ordinal, None)
        phases[member.ordinal] = phase

    has_member_line = isinstance(action, Wait) and (bool(started_at) or _is_about_stopped_member(action))
    wait_line = "" if has_member_line else format_wait_or_stop_line(action, "upgrade")
    if wait_line and wait_line != logged.last_wait_line:
        lines.append(wait_line)
    return LoggedProgress(phases, started_at, initial_versions, wait_line), lines


def _is_about_stopped_member(wait: Wait) -> bool:
    # A member that waits for a lower write rate is still serving, so that member has no line of its own.
    return any(reason.member is not None and reason.code != "log_window" for reason in wait.reasons[:1])


StepReceipts = tuple[MemberRestartRecord, ...]


def update_member_restart_records(
    steps: StepReceipts, observation: Observation, health: Health, stability: Stability, action: Action
) -> StepReceipts:
    """Return the steps of the receipt (operation record), updated with the latest observation and action.

    Each step records the restart of one member.
    """
    if steps:
        steps = (*steps[:-1], _record_restart_milestones(steps[-1], observation, health, stability, action))

    if not isinstance(action, Restart):
        return steps
    if steps and steps[-1].ordinal == action.ordinal and "stable" not in steps[-1].phase_reached_at:
        return steps  # the same member is restarted again within its step
    step = _build_member_restart_record(action.ordinal, observation, health)
    return (*steps, replace(step, in_place=isinstance(action, SwitchImage)))


def _build_member_restart_record(
    ordinal: int, observation: Observation, health: Health
) -> MemberRestartRecord:
    member = find_member(observation, ordinal)
    step = MemberRestartRecord(
        ordinal=ordinal,
        started_at=observation.timestamp,
        before=_capture_member_state(member, observation, health),
        phase_reached_at={"gate": observation.timestamp},
        led_groups=tuple(group.name for group in health.groups if member and group.leader == member.id),
        stop_delay_seconds=member.pod.stop_delay_seconds if member and member.pod and member.raft else 0,
    )
    return _record_lag_and_leaders(step, observation, health)


def _record_lag_and_leaders(
    step: MemberRestartRecord, observation: Observation, health: Health
) -> MemberRestartRecord:
    """Return a copy of the step that also records the member's current raft lag and the current leaders."""
    member = find_member(observation, step.ordinal)
    lag = compute_max_lag(member, observation, health) if member else None
    step = replace(step, lag_series=append_replication_lag_point(step.lag_series, observation.timestamp, lag))

    ordinal_by_id = {member.id: member.ordinal for member in observation.members}
    leaders = []
    for group in health.groups:
        leader = ordinal_by_id.get(group.leader or 0)
        leaders.append(RaftLeaderChange(observation.timestamp, group.name, leader, group.term))
    return step.record_leader_changes(leaders)


def _capture_member_state(member: Member | None, observation: Observation, health: Health) -> MemberStatus:
    group_statuses = collect_raft_group_statuses(observation, health)
    if member is None or member.pod is None:
        return MemberStatus("", "", group_statuses)
    return MemberStatus(member.pod.revision, member.pod.image, group_statuses)


def _record_restart_milestones(
    step: MemberRestartRecord, observation: Observation, health: Health, stability: Stability, action: Action
) -> MemberRestartRecord:
    if "stable" in step.phase_reached_at:
        return step
    step = _record_lag_and_leaders(step, observation, health)
    if isinstance(action, Hold):
        step = step.record_delay_reasons(*action.reasons)

    member = find_member(observation, step.ordinal)
    if member is None or member.pod is None:
        return step.record_phase_reached("gone", observation.timestamp)
    if member.pod.terminating or observation.sts is None or not is_up_to_date(member, observation.sts):
        return step

    step = step.record_phase_reached("gone", observation.timestamp).record_phase_reached(
        "created", observation.timestamp
    )
    if member.pod.ready:
        step = step.record_phase_reached("ready", observation.timestamp)
    is_voter = bool(health.groups) and all(member.id in group.voters for group in health.groups)
    if member.raft and is_voter:
        step = step.record_phase_reached("joined", observation.timestamp)
    if "joined" in step.phase_reached_at and member.ordinal not in stability.lagging_ordinals:
        step = step.record_phase_reached("caught_up", observation.timestamp)

    starts_next_member = isinstance(action, Restart) and action.ordinal != step.ordinal
    if starts_next_member or isinstance(action, (Updated, ReachedTarget, RestoreStrategy)):
        step = step.record_phase_reached("stable", observation.timestamp)
    return replace(step, after=_capture_member_state(member, observation, health))
