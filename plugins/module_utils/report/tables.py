# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a page says beside its pictures: the same facts as rows of words. Pure."""

from __future__ import annotations

import typing as t

from . import formatting
from .model import BackupSummary, MemberStep, OperationReport
from .parse import PHASE_ORDER, LeadershipPeriod

MAX_TABLE_WIDTH_PX, CHAR_WIDTH_PX = (
    920,
    8,
)  # pixels: of the narrowest screen on which rows are rows, and of a letter


class Table(t.NamedTuple):
    """A caption, the names of its columns, and its rows; the first cell of a row names it."""

    caption: str
    columns: tuple[str, ...]
    rows: tuple[tuple[str, ...], ...]

    @property
    def crowded(self) -> bool:
        """Its words are too long to stand beside each other unbroken; a row's name is never broken."""
        letters = max((len(row[0]) for row in self.rows), default=0)
        columns = list(zip(*self.rows))
        for column in columns[1:]:
            parts = [part for cell in column for part in cell.split(" ")]
            letters += max(map(len, parts))

        needed = 16 * len(self.columns) + CHAR_WIDTH_PX * letters
        return needed > MAX_TABLE_WIDTH_PX


def build_operation_tables(op: OperationReport) -> list[Table]:
    """All that the pictures of an operation show."""
    found = []
    if op.steps:
        found += [_build_members_table(op), _build_phases_table(op)]
    if op.pvcs:
        found.append(_build_pvc_table(op))
    if op.leadership_periods:
        leads = [_build_leader_row(op, led) for led in op.leadership_periods]
        found.append(Table("Leaders", ("Member", "Leads", "From", "To"), tuple(leads)))
    if op.write_gaps:
        stops = [
            (formatting.format_duration(at), formatting.format_duration(long)) for at, long in op.write_gaps
        ]
        found.append(Table("Writes stopped", ("After", "For"), tuple(stops)))

    compared = [(each.name, *each.formatted_values) for each in formatting.list_forecast_comparisons(op)]
    if compared:
        found.append(Table("Forecast and measured", ("What", "Forecast", "Measured"), tuple(compared)))
    return found


def _build_pvc_table(op: OperationReport) -> Table:
    rows = []
    for claim in op.pvcs:
        before = claim.size_before or "unknown"
        after = claim.size_after or "unknown"
        rows.append((claim.name, before, after, formatting.format_duration(claim.duration_seconds)))
    return Table("Claims", ("Claim", "From", "To", "Took"), tuple(rows))


def _build_leader_row(op: OperationReport, led: LeadershipPeriod) -> tuple[str, ...]:
    name = f"{op.cluster_name}-{led.member}"
    groups = formatting.format_leadership(led).removeprefix("leads ")
    start = formatting.format_duration(led.start_seconds)
    end = formatting.format_duration(led.end_seconds)
    return name, groups, start, end


def _build_members_table(op: OperationReport) -> Table:
    columns = (
        "Member",
        "Version",
        "Away",
        "Longest write gap",
        "Write latency",
        "Most behind",
        "Elections",
        "Led before",
    )
    return Table("Members", columns, tuple(_build_member_row(op, step) for step in op.steps))


def _build_phases_table(op: OperationReport) -> Table:
    """How long each took."""
    names = PHASE_ORDER[1:]
    columns = ["Member", "Begun after"]
    for name in names:
        called = formatting.PHASE_LABELS[name]
        columns.append(f"{called[0].upper()}{called[1:]}")

    rows = []
    for step in op.steps:
        took = dict.fromkeys(names, "-")
        for phase in step.phases:
            unfinished = ", not over" if phase.kind == "stuck" else ""
            took[phase.name] = (
                f"{formatting.format_duration(phase.end_seconds - phase.start_seconds)}{unfinished}"
            )
        cells = (took[name] for name in names)
        rows.append(
            (f"{op.cluster_name}-{step.ordinal}", formatting.format_duration(step.start_seconds), *cells)
        )
    return Table("Phases", tuple(columns), tuple(rows))


def _build_member_row(op: OperationReport, step: MemberStep) -> tuple[str, ...]:
    most = step.max_lag_entries
    return (
        f"{op.cluster_name}-{step.ordinal}",
        formatting.format_version_change(step),
        "not back" if step.downtime_ms is None else formatting.format_milliseconds(step.downtime_ms),
        formatting.format_milliseconds(step.write_gap_ms),
        formatting.format_latency(step.write_latency_ms),
        "unknown" if most is None else formatting.format_count(most, "entry", "entries"),
        "unknown" if step.elections is None else str(step.elections),
        ", ".join(step.groups_led_before) or "none",
    )


def build_backups_table(known: t.Sequence[BackupSummary], now: float) -> Table:
    """Every backup, with what it is worth."""
    columns = ("Backup", "Made", "Age", "Grade", "Level", "Restore proven", "Kept", "Size", "Counts")
    return Table("Backups", columns, tuple(_build_backup_row(backup, now) for backup in known))


def _build_backup_row(backup: BackupSummary, now: float) -> tuple[str, ...]:
    grade = "unknown"
    if backup.grade in formatting.BACKUP_GRADE_LABELS:
        grade = f"{backup.grade}: {formatting.BACKUP_GRADE_LABELS[backup.grade]}"
    level = str(backup.verification_level)
    if 0 <= backup.verification_level < len(formatting.VERIFICATION_LEVEL_LABELS):
        level = f"{level}: {formatting.VERIFICATION_LEVEL_LABELS[backup.verification_level]}"

    return (
        backup.id,
        "unknown" if backup.created_at is None else formatting.format_timestamp(backup.created_at),
        formatting.format_age(backup.created_at, now),
        grade,
        level,
        "never"
        if backup.restore_tested_at is None
        else formatting.format_timestamp(backup.restore_tested_at),
        ", ".join(filter(None, (backup.method, backup.location))),
        formatting.format_bytes(backup.size_bytes),
        "yes" if backup.is_usable else f"no: {backup.reason or 'unknown'}",
    )


def build_overview_rows(ops: t.Sequence[OperationReport]) -> list[tuple[str, ...]]:
    """A row for each operation - when, how long, gap, elections, holds - and one for all together."""
    rows = [
        (
            formatting.format_timestamp(op.started_at),
            formatting.format_duration(op.duration_seconds),
            *_format_impact_cells(op),
        )
        for op in ops
    ]
    took = [op.duration_seconds for op in ops if op.duration_seconds is not None]
    gaps = [op.write_probe_stats["longest_gap_ms"] for op in ops if "longest_gap_ms" in op.write_probe_stats]
    elections = [op.measured["elections"] for op in ops if "elections" in op.measured]
    holds = [len(op.hold_reasons) for op in ops]

    last = (
        "",
        formatting.format_duration(sum(took)),
        formatting.format_milliseconds(max(gaps, default=None)),
        f"{sum(elections):g}" if elections else "unknown",
        str(sum(holds)),
    )
    return [*rows, last]


def _format_impact_cells(op: OperationReport) -> tuple[str, str, str]:
    elections = op.measured.get("elections")
    return (
        formatting.format_milliseconds(op.write_probe_stats.get("longest_gap_ms")),
        "unknown" if elections is None else f"{elections:g}",
        str(len(op.hold_reasons)),
    )
