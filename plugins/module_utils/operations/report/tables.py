# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables of the HTML page, which show the charts' data as text. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from . import formatting
from .model import BackupSummary, MemberRestart, OperationReport
from .phases import PHASE_ORDER, LeadershipPeriod

# The width of a table on the narrowest screen that does not stack a row's cells vertically.
MAX_TABLE_WIDTH_PX = 920
CHAR_WIDTH_PX = 8


class Table(t.NamedTuple):
    """A table's caption, column names and rows. The first cell of a row is the row's header."""

    caption: str
    columns: tuple[str, ...]
    rows: tuple[tuple[str, ...], ...]

    @property
    def is_too_wide(self) -> bool:
        """Whether the table is wider than the page even if its cells wrap at every space.

        The first cell of each row is assumed not to wrap.
        """
        char_count = max((len(row[0]) for row in self.rows), default=0)
        columns = list(zip(*self.rows))
        for column in columns[1:]:
            words = [word for cell in column for word in cell.split(" ")]
            char_count += max(map(len, words))

        width_px = 16 * len(self.columns) + CHAR_WIDTH_PX * char_count
        return width_px > MAX_TABLE_WIDTH_PX


def build_operation_tables(operation: OperationReport) -> list[Table]:
    """Return tables with all the data that the operation's charts show."""
    tables = []
    if operation.steps:
        tables += [_build_members_table(operation), _build_phases_table(operation)]
    if any(step.publish_gap_ms is not None for step in operation.steps):
        tables.append(_build_clients_table(operation))
    if operation.pvcs:
        tables.append(_build_pvc_table(operation))
    if operation.leadership_periods:
        leader_rows = [_build_leader_row(operation, period) for period in operation.leadership_periods]
        tables.append(
            Table(
                "Raft leaders (times since the operation started)",
                ("Member", "Raft groups", "From", "To"),
                tuple(leader_rows),
            )
        )
    if operation.write_gaps:
        gap_rows = [
            (formatting.format_duration(start), formatting.format_duration(duration))
            for start, duration in operation.write_gaps
        ]
        tables.append(
            Table("Write gaps (no write acknowledged)", ("Started after", "Duration"), tuple(gap_rows))
        )

    forecast_rows = [
        (comparison.name, *comparison.formatted_values)
        for comparison in formatting.list_forecast_comparisons(operation)
    ]
    if forecast_rows:
        tables.append(
            Table("Forecast and measured values", ("Metric", "Forecast", "Measured"), tuple(forecast_rows))
        )
    return tables


def _build_clients_table(operation: OperationReport) -> Table:
    rows = tuple(
        (
            f"{operation.cluster_name}-{step.ordinal}",
            formatting.format_milliseconds(step.publish_gap_ms),
            formatting.format_milliseconds(step.delivery_delay_ms),
        )
        for step in operation.steps
    )
    return Table("MQTT clients", ("Restarted member", "Longest publish gap", "Longest delivery delay"), rows)


def _build_pvc_table(operation: OperationReport) -> Table:
    rows = []
    for pvc in operation.pvcs:
        old_size = pvc.size_before or "unknown"
        new_size = pvc.capacity or pvc.size_after or "unknown"
        rows.append((pvc.name, old_size, new_size, formatting.format_duration(pvc.duration_seconds)))
    return Table("PVCs", ("PVC", "Old size", "New size", "Duration"), tuple(rows))


def _build_leader_row(operation: OperationReport, period: LeadershipPeriod) -> tuple[str, ...]:
    name = f"{operation.cluster_name}-{period.member}"
    groups = formatting.format_raft_leader_label(period).removeprefix("leads ")
    start = formatting.format_duration(period.start_seconds)
    end = formatting.format_duration(period.end_seconds)
    return name, groups, start, end


def _build_members_table(operation: OperationReport) -> Table:
    columns = (
        "Member",
        "Version",
        "Downtime",
        "Longest write gap",
        "Write latency",
        "Peak raft lag",
        "Leader elections",
        "Groups led before restart",
    )
    return Table("Members", columns, tuple(_build_member_row(operation, step) for step in operation.steps))


def _build_phases_table(operation: OperationReport) -> Table:
    """Return a table of how long each member spent in each phase of its restart."""
    phase_names = PHASE_ORDER[1:]
    columns = ["Member", "Started after"]
    for name in phase_names:
        label = formatting.PHASE_LABELS[name]
        columns.append(f"{label[0].upper()}{label[1:]}")

    rows = []
    for step in operation.steps:
        durations = dict.fromkeys(phase_names, "-")
        for phase in step.phases:
            suffix = ", not finished" if phase.kind == "stuck" else ""
            durations[phase.name] = (
                f"{formatting.format_duration(phase.end_seconds - phase.start_seconds)}{suffix}"
            )
        cells = (durations[name] for name in phase_names)
        rows.append(
            (
                f"{operation.cluster_name}-{step.ordinal}",
                formatting.format_duration(step.start_seconds),
                *cells,
            )
        )
    return Table("Time in each phase", tuple(columns), tuple(rows))


def _build_member_row(operation: OperationReport, step: MemberRestart) -> tuple[str, ...]:
    peak_lag = step.max_lag_entries
    return (
        f"{operation.cluster_name}-{step.ordinal}",
        formatting.format_version_change(step),
        "did not rejoin" if step.downtime_ms is None else formatting.format_milliseconds(step.downtime_ms),
        formatting.format_milliseconds(step.write_gap_ms),
        formatting.format_latency(step.write_latency_ms),
        "unknown" if peak_lag is None else formatting.format_count(peak_lag, "entry", "entries"),
        "unknown" if step.elections is None else str(step.elections),
        ", ".join(step.groups_led_before) or "none",
    )


def build_backups_table(backups: Sequence[BackupSummary], now: float) -> Table:
    """Return a table with one row per backup, including its verification level and whether it is usable."""
    columns = (
        "Backup",
        "Created",
        "Age",
        "Grade",
        "Verification level",
        "Restore tested",
        "Method, location",
        "Size",
        "Usable",
    )
    return Table("Backups", columns, tuple(_build_backup_row(backup, now) for backup in backups))


def _build_backup_row(backup: BackupSummary, now: float) -> tuple[str, ...]:
    grade = "unknown"
    if backup.grade in formatting.BACKUP_GRADE_LABELS:
        grade = f"{backup.grade}: {formatting.BACKUP_GRADE_LABELS[backup.grade]}"
    level = str(backup.verification_level)
    if 0 <= backup.verification_level < len(formatting.VERIFICATION_LEVEL_LABELS):
        level = f"{level}: {formatting.VERIFICATION_LEVEL_LABELS[backup.verification_level]}"

    usable = "yes" if backup.is_signature_checked else "yes, but the signature was not checked"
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
        usable if backup.is_usable else f"no: {backup.reason or 'unknown'}",
    )


def build_overview_rows(operations: Sequence[OperationReport]) -> list[tuple[str, ...]]:
    """Return one row for each operation, and a last row for all operations together.

    The cells are start time, duration, longest write gap, leader elections and number of stop reasons.
    """
    rows = [
        (
            formatting.format_timestamp(operation.started_at),
            formatting.format_duration(operation.duration_seconds),
            *_format_client_impact_cells(operation),
        )
        for operation in operations
    ]
    durations = [
        operation.duration_seconds for operation in operations if operation.duration_seconds is not None
    ]
    longest_gaps_ms = [
        operation.write_probe.longest_gap_ms
        for operation in operations
        if operation.write_probe.longest_gap_ms is not None
    ]
    elections = [
        operation.measured["elections"] for operation in operations if "elections" in operation.measured
    ]
    hold_counts = [len(operation.hold_reasons) for operation in operations]

    totals_row = (
        "",
        formatting.format_duration(sum(durations)),
        formatting.format_milliseconds(max(longest_gaps_ms, default=None)),
        f"{sum(elections):g}" if elections else "unknown",
        str(sum(hold_counts)),
    )
    return [*rows, totals_row]


def _format_client_impact_cells(operation: OperationReport) -> tuple[str, str, str]:
    elections = operation.measured.get("elections")
    return (
        formatting.format_milliseconds(operation.write_probe.longest_gap_ms),
        "unknown" if elections is None else f"{elections:g}",
        str(len(operation.hold_reasons)),
    )
