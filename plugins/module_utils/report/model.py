# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data that a report shows, parsed from untrusted receipts and backup listings. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..aliases import ReadOnlyDict
from ..server.versions import parse_image_tag
from .parse import (
    LeadershipPeriod,
    RestartPhase,
    build_leadership_periods,
    parse_dict,
    parse_dict_list,
    parse_int,
    parse_leader_changes,
    parse_list,
    parse_number,
    parse_number_dict,
    parse_phase_end_times,
    parse_text,
    parse_timestamp,
    split_restart_into_phases,
)


class StopReason(t.NamedTuple):
    """A reason why the operation stopped while it was restarting a member."""

    code: str
    message: str
    member: int | None


class PvcExpansion(t.NamedTuple):
    """The expansion of one PVC.

    ``duration_seconds`` is the time from the resize request until the PVC had its new size, or None if the
    receipt does not record that time.
    """

    name: str
    ordinal: int | None
    size_before: str
    size_after: str
    duration_seconds: float | None


class BackupSummary(t.NamedTuple):
    """One backup, as the report shows it. Times are Unix seconds."""

    id: str
    created_at: float | None
    grade: str
    verification_level: int
    method: str
    location: str
    size_bytes: float
    is_usable: bool
    reason: str
    restore_tested_at: float | None


@dataclass(frozen=True)
class MemberRestart:
    """The restart of one member, which is one step of a rolling operation.

    Start and end are in seconds since the operation started.
    """

    ordinal: int
    start_seconds: float
    end_seconds: float
    phases: tuple[RestartPhase, ...]
    version_before: str
    version_after: str
    lag_samples: tuple[tuple[float, int | None], ...] = ()
    hold_reasons: tuple[StopReason, ...] = ()
    groups_led_before: tuple[str, ...] = ()
    elections: int | None = None
    downtime_ms: float | None = None
    write_gap_ms: float | None = None
    write_latency_ms: t.Mapping[str, float] = field(default_factory=dict)
    publish_gap_ms: float | None = None
    delivery_delay_ms: float | None = None

    @property
    def is_done(self) -> bool:
        """Whether every phase of the member's restart finished."""
        return not any(phase.kind == "stuck" for phase in self.phases)

    @property
    def max_lag_entries(self) -> int | None:
        """The member's highest lag in raft log entries; None if the member never reported its lag."""
        return max((entries for _at, entries in self.lag_samples if entries is not None), default=None)


@dataclass(frozen=True)
class OperationReport:
    """Everything that the report shows about one operation, parsed from its receipt (operation record).

    ``started_at`` is a Unix time. An unknown value is None, or is absent from its mapping.
    """

    id: str
    kind: str
    namespace: str
    cluster_name: str
    state: str
    reason: str
    started_at: float
    duration_seconds: float | None
    member_ordinals: tuple[int, ...] = ()
    steps: tuple[MemberRestart, ...] = ()
    leadership_periods: tuple[LeadershipPeriod, ...] = ()
    write_gaps: tuple[tuple[float, float], ...] = ()  # (start, duration) in seconds
    write_probe_stats: t.Mapping[str, float] = field(default_factory=dict)
    has_unverified_writes: bool = False  # the write probe could not read its keys back
    write_latency_ms: t.Mapping[str, float] = field(default_factory=dict)
    forecast: t.Mapping[str, float] = field(default_factory=dict)
    measured: t.Mapping[str, float] = field(default_factory=dict)
    pvcs: tuple[PvcExpansion, ...] = ()
    notes: tuple[str, ...] = ()
    # The member, cluster or backup that the operation acted on. Empty if it went member by member.
    target_name: str = ""
    client_probe_stats: t.Mapping[str, float] = field(default_factory=dict)

    @property
    def timeline_end_seconds(self) -> float:
        """The end of the time axis: the latest recorded time, and at least 1 second."""
        end_times = [
            *(step.end_seconds for step in self.steps),
            *(start + duration for start, duration in self.write_gaps),
            *(pvc.duration_seconds or 0.0 for pvc in self.pvcs),
        ]
        return max([self.duration_seconds or 0.0, *end_times, 1.0])

    @property
    def completed_member_count(self) -> int:
        """The number of members whose restart finished."""
        return len({step.ordinal for step in self.steps if step.is_done})

    @property
    def hold_reasons(self) -> tuple[StopReason, ...]:
        """The reasons why the operation stopped, from all member restarts in order."""
        return tuple(hold for step in self.steps for hold in step.hold_reasons)


def parse_receipt(value: t.Any) -> OperationReport | None:
    """Parse a receipt (operation record) for the report. Return None if it is not a valid receipt."""
    receipt = parse_dict(value)
    operation_id = parse_text(receipt.get("operation"))
    state = parse_text(receipt.get("state"))
    started_at = parse_timestamp(receipt.get("started"))
    ended_at = parse_timestamp(receipt.get("ended"))
    if not operation_id or not state or started_at is None:
        return None
    duration_seconds = None if ended_at is None else max(0.0, ended_at - started_at)

    raw_steps = [
        step for step in parse_dict_list(receipt.get("steps")) if (parse_int(step.get("ordinal")) or 0) >= 0
    ]
    steps = tuple(_parse_member_restart(step, started_at, duration_seconds) for step in raw_steps)
    leader_changes = [
        change
        for raw_step, step in zip(raw_steps, steps)
        for change in parse_leader_changes(raw_step, step.start_seconds, step.end_seconds)
    ]
    end_seconds = max([duration_seconds or 0.0, *(step.end_seconds for step in steps)])
    periods = build_leadership_periods(leader_changes, end_seconds)

    write_probe = parse_dict(receipt.get("writer"))
    facts = parse_dict(receipt.get("facts"))
    clients = parse_dict(receipt.get("clients"))
    notes = [*map(parse_text, parse_list(receipt.get("notes"))), _build_note_on_clients(clients)]
    notes.append(_build_note_on_broker(parse_dict(receipt.get("broker"))))
    probe_stats = parse_number_dict(write_probe)
    return OperationReport(
        id=operation_id,
        kind=operation_id.partition("-")[0],
        namespace=parse_text(receipt.get("namespace")),
        cluster_name=parse_text(receipt.get("name")),
        state=state,
        reason=parse_text(receipt.get("reason")),
        started_at=started_at,
        duration_seconds=duration_seconds,
        member_ordinals=_collect_member_ordinals(receipt, steps, periods),
        steps=steps,
        leadership_periods=periods,
        write_gaps=_parse_write_gaps(write_probe, steps[0].start_seconds if steps else 0.0),
        write_probe_stats=probe_stats,
        has_unverified_writes="lost" in write_probe and "lost" not in probe_stats,
        write_latency_ms=parse_number_dict(write_probe.get("latency_ms")),
        forecast=parse_number_dict(receipt.get("forecast")),
        measured=parse_number_dict(receipt.get("measured")),
        pvcs=_parse_pvc_expansions(facts),
        target_name=parse_text(facts.get("member") or facts.get("cluster"))
        or parse_text(parse_dict(facts.get("backup")).get("id")),
        notes=tuple(filter(None, notes)),
        client_probe_stats=parse_number_dict(clients),
    )


def _build_note_on_broker(broker: ReadOnlyDict) -> str:
    """Return a note if the broker has, or may have, failed to store messages; otherwise nothing."""
    count = parse_number(broker.get("failed_writes", 0))
    if count is None:
        return "It is unknown whether the broker failed to store messages."
    text = f"The broker failed to store {count:,.0f} message(s). Those from MQTT 3.1.1 clients are lost."
    return text if count else ""


def _build_note_on_clients(clients: ReadOnlyDict) -> str:
    """Return why the figures for MQTT clients are missing or incomplete, or "" if there is no such note."""
    if clients.get("measured") is False:
        return f"The effect on MQTT clients was not measured. {parse_text(clients.get('reason'))}".strip()
    if clients.get("flowing") is False:
        return (
            "MQTT messages were still not flowing when the operation ended, so clients waited longer than"
            " this report shows."
        )
    return ""


def _collect_member_ordinals(
    receipt: ReadOnlyDict, steps: t.Sequence[MemberRestart], periods: t.Sequence[LeadershipPeriod]
) -> tuple[int, ...]:
    """Return the sorted ordinals of all members that the receipt (operation record) mentions.

    A member counts if it is in the member list, was restarted, or was a raft leader.
    """
    candidates = {parse_int(ordinal) for ordinal in parse_list(receipt.get("members"))}
    candidates |= {step.ordinal for step in steps}
    candidates |= {period.member for period in periods}
    ordinals = [ordinal for ordinal in candidates if ordinal is not None and ordinal >= 0]
    return tuple(sorted(ordinals))


def _parse_write_gaps(
    write_probe: ReadOnlyDict, probe_start_seconds: float
) -> tuple[tuple[float, float], ...]:
    """Return (start, duration) in seconds for each period in which no test write was acknowledged.

    :param probe_start_seconds: when the test writes began, which is the start of the first member restart.
    """
    gaps = []
    for gap in parse_dict_list(write_probe.get("stops")):
        offset_ms = parse_number(gap.get("after_ms"))
        duration_ms = parse_number(gap.get("ms"))
        if offset_ms is not None and duration_ms is not None and offset_ms >= 0 and duration_ms > 0:
            gaps.append((probe_start_seconds + offset_ms / 1000, duration_ms / 1000))
    return tuple(gaps)


def _parse_member_restart(
    raw_step: ReadOnlyDict, operation_started_at: float, operation_seconds: float | None
) -> MemberRestart:
    """Parse the record of one member restart.

    An unfinished restart is treated as lasting until the end of the operation.

    :param operation_started_at: the operation's start, as a Unix time.
    :param operation_seconds: the operation's duration, or None if it is unknown.
    """
    step_started_at = parse_timestamp(raw_step.get("begun")) or operation_started_at
    start = max(0.0, step_started_at - operation_started_at)
    phase_ends = {phase: start + offset for phase, offset in parse_phase_end_times(raw_step).items()}
    latest = max([operation_seconds or 0.0, start, *phase_ends.values()])
    end = phase_ends.get("stable", latest)

    elections_by_group = parse_dict(raw_step.get("elections"))
    elections = [count for count in map(parse_int, elections_by_group.values()) if count is not None]
    before = parse_dict(raw_step.get("before"))
    after = parse_dict(raw_step.get("after"))

    return MemberRestart(
        ordinal=parse_int(raw_step.get("ordinal")) or 0,
        start_seconds=start,
        end_seconds=end,
        phases=split_restart_into_phases(start, end, phase_ends),
        version_before=parse_image_tag(parse_text(before.get("image"))),
        version_after=parse_image_tag(parse_text(after.get("image"))),
        lag_samples=_parse_lag_samples(raw_step, start),
        hold_reasons=tuple(map(_parse_stop_reason, parse_dict_list(raw_step.get("holds")))),
        groups_led_before=tuple(map(parse_text, parse_list(raw_step.get("led")))),
        elections=sum(elections) if elections else None,
        downtime_ms=parse_number(raw_step.get("away_ms")),
        write_gap_ms=parse_number(raw_step.get("write_gap_ms")),
        write_latency_ms=parse_number_dict(raw_step.get("write_latency_ms")),
        publish_gap_ms=parse_number(raw_step.get("publish_gap_ms")),
        delivery_delay_ms=parse_number(raw_step.get("delivery_delay_ms")),
    )


def _parse_lag_samples(raw_step: ReadOnlyDict, step_start: float) -> tuple[tuple[float, int | None], ...]:
    """Return a member's raft lag over time, as (seconds, log entries) pairs.

    Seconds count from the start of the operation. The lag is None if the member did not answer.
    """
    samples = []
    for point in parse_list(raw_step.get("lag")):
        if not isinstance(point, (list, tuple)) or len(point) != 2:
            continue

        offset = parse_number(point[0])
        entries = parse_int(point[1])
        if offset is not None and offset >= 0 and (entries is None or entries >= 0):
            samples.append((step_start + offset, entries))
    return tuple(samples)


def _parse_stop_reason(hold: ReadOnlyDict) -> StopReason:
    code = parse_text(hold.get("code"))
    message = parse_text(hold.get("message"))
    return StopReason(code, message, parse_int(hold.get("member")))


def _parse_pvc_expansions(facts: ReadOnlyDict) -> tuple[PvcExpansion, ...]:
    old_size_by_pvc = {
        parse_text(planned.get("claim")): parse_text(planned.get("from"))
        for planned in parse_dict_list(facts.get("plan"))
    }
    expansions = []
    for pvc in parse_dict_list(facts.get("claims")):
        name = parse_text(pvc.get("claim"))
        expansions.append(
            PvcExpansion(
                name=name,
                ordinal=parse_int(pvc.get("ordinal")),
                size_before=old_size_by_pvc.get(name, ""),
                size_after=parse_text(pvc.get("size")),
                duration_seconds=parse_number(pvc.get("seconds")),
            )
        )
    return tuple(expansions)


def parse_backup(value: t.Any) -> BackupSummary:
    """Return the summary of one backup from the list that ``pc_backup_info`` returns."""
    row = parse_dict(value)
    return BackupSummary(
        id=parse_text(row.get("id")),
        created_at=parse_timestamp(row.get("created")),
        grade=parse_text(row.get("grade")),
        verification_level=parse_int(row.get("level")) or 0,
        method=parse_text(row.get("method")),
        location=parse_text(row.get("where")),
        size_bytes=parse_number(row.get("bytes")) or 0.0,
        is_usable=row.get("counts") is True,
        reason=parse_text(row.get("reason")),
        restore_tested_at=parse_timestamp(row.get("proven")),
    )
