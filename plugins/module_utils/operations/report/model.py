# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data that a report shows, parsed from untrusted receipts and backup listings. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field

from ...base.timestamps import parse_timestamp
from ...base.untrusted import read_record
from ...records.receipts import (
    BrokerSummary,
    ClientProbeSummary,
    Integer,
    Number,
    OperationFacts,
    StopReason,
    StoredReceipt,
    StoredStep,
    Text,
    WriteProbeSummary,
)
from ...server.versions import parse_image_tag
from .phases import (
    LeadershipPeriod,
    RestartPhase,
    build_leadership_periods,
    get_phase_end_times,
    list_leader_changes,
    split_restart_into_phases,
)


class PvcExpansion(t.NamedTuple):
    """The expansion of one PVC.

    ``duration_seconds`` is the time from the resize request until the PVC had its new size, or None if the
    receipt does not record that time.
    """

    name: str
    ordinal: int | None
    size_before: str
    size_after: str  # as requested
    duration_seconds: float | None
    capacity: str = ""  # when the operation ended
    error: str = ""  # of a failed expansion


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
    is_signature_checked: bool = True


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
    write_latency_ms: Mapping[str, float] = field(default_factory=dict)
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
    write_probe: WriteProbeSummary = field(default_factory=WriteProbeSummary)
    write_latency_ms: Mapping[str, float] = field(default_factory=dict)
    forecast: Mapping[str, float] = field(default_factory=dict)
    measured: Mapping[str, float] = field(default_factory=dict)
    pvcs: tuple[PvcExpansion, ...] = ()
    notes: tuple[str, ...] = ()
    # The member, cluster or backup that the operation acted on. Empty if it went member by member.
    target_name: str = ""
    client_probe: ClientProbeSummary = field(default_factory=ClientProbeSummary)
    outage_seconds: float | None = None  # of a restart of the broker
    user: str = ""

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
        """The reasons why the operation stopped, from all member restarts and expansions in order."""
        failures = [StopReason(code="resize_failed", message=pvc.error) for pvc in self.pvcs if pvc.error]
        return (*(hold for step in self.steps for hold in step.hold_reasons), *failures)


def build_operation_report(receipt: StoredReceipt) -> OperationReport | None:
    """Return what the report shows of a receipt; None if it lacks the operation, its state or its start."""
    started_at, ended_at = parse_timestamp(receipt.started), parse_timestamp(receipt.ended)
    if not receipt.operation or not receipt.state or started_at is None:
        return None
    duration_seconds = None if ended_at is None else max(0.0, ended_at - started_at)

    stored_steps = [step for step in receipt.steps if step.ordinal >= 0]
    steps = tuple(_build_member_restart(step, started_at, duration_seconds) for step in stored_steps)
    leader_changes = [
        change
        for stored_step, step in zip(stored_steps, steps)
        for change in list_leader_changes(stored_step, step.start_seconds, step.end_seconds)
    ]
    end_seconds = max([duration_seconds or 0.0, *(step.end_seconds for step in steps)])
    periods = build_leadership_periods(leader_changes, end_seconds)
    ordinals = {*receipt.members, *(step.ordinal for step in steps), *(period.member for period in periods)}

    probe_start_seconds = steps[0].start_seconds if steps else 0.0
    notes = (
        *receipt.notes,
        _build_note_on_restart(receipt.broker),
        _build_note_on_clients(receipt.clients),
        _build_note_on_broker(receipt.broker.failed_writes),
    )
    return OperationReport(
        id=receipt.operation,
        kind=receipt.operation.partition("-")[0],
        namespace=receipt.namespace,
        cluster_name=receipt.name,
        state=receipt.state,
        reason=receipt.reason,
        started_at=started_at,
        duration_seconds=duration_seconds,
        member_ordinals=tuple(sorted(ordinal for ordinal in ordinals if ordinal >= 0)),
        steps=steps,
        leadership_periods=periods,
        write_gaps=tuple(
            (probe_start_seconds + gap.after_ms / 1000, gap.ms / 1000)
            for gap in receipt.writer.stops
            if gap.ms > 0
        ),
        write_probe=receipt.writer,
        write_latency_ms=receipt.writer.latency_ms,
        forecast=receipt.forecast,
        measured=receipt.measured,
        pvcs=_list_pvc_expansions(receipt.facts),
        target_name=receipt.facts.member or receipt.facts.cluster or receipt.facts.backup.id,
        notes=tuple(filter(None, notes)),
        client_probe=receipt.clients,
        outage_seconds=receipt.broker.outage_seconds,
        user=receipt.user,
    )


def _build_note_on_restart(broker: BrokerSummary) -> str:
    """Return the cause and the images of the broker's restart; empty for another operation."""
    images = " → ".join(dict.fromkeys((broker.image_before, broker.image)))
    return f"Cause: {broker.cause}. Image: {images}." if broker.cause else ""


def _build_note_on_broker(count: float | None) -> str:
    """Return a note if the broker has, or may have, failed to store messages; otherwise nothing."""
    if count is None:
        return "It is unknown whether the broker failed to store messages."
    text = f"The broker failed to store {count:,.0f} message(s). Those from MQTT 3.1.1 clients are lost."
    return text if count else ""


def _build_note_on_clients(clients: ClientProbeSummary) -> str:
    """Return why the figures for MQTT clients are missing or incomplete, or "" if there is no such note."""
    if clients.measured is False:
        return f"The effect on MQTT clients was not measured. {clients.reason}".strip()
    if clients.flowing is False:
        return (
            "MQTT messages were still not flowing when the operation ended, so clients waited longer than"
            " this report shows."
        )
    return ""


def _build_member_restart(
    step: StoredStep, operation_started_at: float, operation_seconds: float | None
) -> MemberRestart:
    """Return one member's restart on the operation's time axis.

    An unfinished restart is treated as lasting until the end of the operation.

    :param operation_started_at: the operation's start, as a Unix time.
    :param operation_seconds: the operation's duration, or None if it is unknown.
    """
    step_started_at = parse_timestamp(step.begun) or operation_started_at
    start = max(0.0, step_started_at - operation_started_at)
    phase_ends = {phase: start + offset for phase, offset in get_phase_end_times(step).items()}
    latest = max([operation_seconds or 0.0, start, *phase_ends.values()])
    end = phase_ends.get("stable", latest)

    return MemberRestart(
        ordinal=step.ordinal,
        start_seconds=start,
        end_seconds=end,
        phases=split_restart_into_phases(start, end, phase_ends),
        version_before=parse_image_tag(step.before.image),
        version_after=parse_image_tag(step.after.image if step.after else ""),
        lag_samples=tuple((start + offset, lag) for offset, lag in step.lag if min(offset, lag or 0) >= 0),
        hold_reasons=step.holds,
        groups_led_before=step.led,
        elections=sum(step.elections.values()) if step.elections else None,
        downtime_ms=step.away_ms,
        write_gap_ms=step.write_gap_ms,
        write_latency_ms=step.write_latency_ms,
        publish_gap_ms=step.publish_gap_ms,
        delivery_delay_ms=step.delivery_delay_ms,
    )


def _list_pvc_expansions(facts: OperationFacts) -> tuple[PvcExpansion, ...]:
    old_sizes = {pvc.claim: pvc.size_before for pvc in facts.plan}
    return tuple(
        PvcExpansion(
            pvc.claim,
            pvc.ordinal,
            old_sizes.get(pvc.claim, ""),
            pvc.size,
            pvc.seconds,
            pvc.capacity,
            pvc.error,
        )
        for pvc in facts.claims
    )


@dataclass(frozen=True)
class _BackupRow:
    id: Text = ""
    created: Text = ""
    grade: Text = ""
    level: Integer = 0
    method: Text = ""
    where: Text = ""
    bytes: Number = 0.0
    counts: bool = False
    reason: Text = ""
    proven: Text = ""
    signature_checked: bool = True


def parse_backup(value: t.Any) -> BackupSummary:
    """Return the summary of one backup from the list that ``pc_backup_info`` returns."""
    row = read_record(_BackupRow, value if isinstance(value, dict) else {}, skips_damage=True)
    return BackupSummary(
        id=row.id,
        created_at=parse_timestamp(row.created),
        grade=row.grade,
        verification_level=row.level,
        method=row.method,
        location=row.where,
        size_bytes=row.bytes,
        is_usable=row.counts,
        reason=row.reason,
        restore_tested_at=parse_timestamp(row.proven),
        is_signature_checked=row.signature_checked,
    )
