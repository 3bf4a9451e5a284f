# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text about operations and backups that the HTML page and the SVG image share. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime

from ...base.compat import UTC
from ...base.hint_steps import strip_backticks
from ...base.reasons import get_rule
from ...records.receipts import NOT_READ_BACK
from .model import BackupSummary, MemberRestart, OperationReport
from .phases import LeadershipPeriod

OPERATION_TITLES = {
    "update": "Update",
    "rollback": "Rollback",
    "restart": "Restart",
    "drain": "Drain",
    "expand": "Volume expansion",
    "replace_member": "Volume replacement",
    "node_off": "Moving a member off a dead node",
    "restore": "Restore",
    "scale": "Scaling",
    "gather": "Leadership transfer",
    "hibernate": "Hibernation",
    "wake": "Wake from hibernation",
    "fence": "Member fencing",
    "unfence": "Member unfencing",
    "recover": "Recovery",
    "resize": "In-place resize",
    "broker": "Broker restart",
    "offline_upgrade": "Offline upgrade",
    "offline_rollback": "Offline rollback",
}
# Headlines of completed operations that have no per-member steps. {} is the operation's ``target_name``.
COMPLETION_MESSAGES = {
    "replace_member": "Member {} is serving from a new volume.",
    "node_off": "Member {} was moved off a node that is out of service.",
    "restore": "The cluster was restored from backup {} and is serving.",
    "scale": "Cluster {} has the requested number of members.",
    "gather": "Raft leadership in cluster {} was moved to one member.",
    "hibernate": "Cluster {} is hibernated.",
    "wake": "Cluster {} is running again after hibernation.",
    "fence": "A member of cluster {} is fenced: it is prevented from starting.",
    "unfence": "Every member of cluster {} is serving again.",
    "recover": "The surviving volumes of cluster {} are assigned to their members again.",
    "broker": "The broker in pod {} is serving again.",
    "resize": "The resources of the pods in cluster {} were changed without a restart.",
}
# How to continue an operation that stopped on request, by its state.
RESUME_HINTS = {
    "canary": "To continue, run the same upgrade again with pc_canary=false.",
    "paused": "To remove the pause, run the pause playbook with pc_paused=false. Then repeat the operation.",
}
# Each state's label and severity. The severity is "good", "bad" or "note", and is also a CSS class.
STATE_BADGES = {
    "done": ("Done", "good"),
    "canary": ("Canary updated", "note"),
    "paused": ("Paused", "note"),
    "undone": ("Rolled back", "note"),
    "rolled_back": ("Rolled back", "note"),
    "held": ("Stopped", "bad"),
    "failed": ("Failed", "bad"),
    "rolling": ("Not finished", "bad"),
}
SEVERITY_SYMBOLS = {"good": "✓", "bad": "!", "note": "-"}
# What a member is doing until it reaches each phase. Keep these short: they are drawn inside the bars.
PHASE_LABELS = {
    "gate": "waiting",
    "gone": "stopping",
    "created": "creating pod",
    "joined": "start and join",
    "caught_up": "catching up",
    "ready": "getting Ready",
    "stable": "stability check",
}
BACKUP_GRADE_LABELS = {
    "A": "copy of a stopped member",
    "B": "volume snapshot",
    "C": "files copied during writes",
}
VERIFICATION_LEVEL_LABELS = (
    "not verified",
    "every file was read back",
    "opened by the server",
    "a cluster was restored from it",
)
BYTE_UNITS = ("bytes", "KiB", "MiB", "GiB", "TiB")


def get_state_badge(operation: OperationReport) -> tuple[str, str]:
    """Return the label and severity for the operation's status badge, such as ("Done", "good")."""
    return STATE_BADGES.get(operation.state, (operation.state, "note"))


def format_operation_title(operation: OperationReport) -> str:
    """Return a title such as "Update 0.3.0 → 0.4.0" or "Volume expansion to 40Gi"."""
    kind = OPERATION_TITLES.get(operation.kind, operation.kind)
    if operation.pvcs:
        size = operation.pvcs[0].size_after
        return f"{kind} to {size}" if size else kind

    if operation.target_name:
        return f"{kind}: {operation.target_name}"
    before = _format_versions(step.version_before for step in operation.steps)
    after = _format_versions(step.version_after for step in operation.steps)
    if before and after and before != after:
        return f"{kind} {before} → {after}"
    version = after or before
    return f"{kind} (version {version})" if version else kind


def _format_versions(versions: Iterable[str]) -> str:
    """Return the distinct versions as a sorted, comma-separated list."""
    return ", ".join(sorted({version for version in versions if version}))


def format_operation_result(operation: OperationReport) -> str:
    """Return a short text that says how the operation ended."""
    if operation.state == "done" and operation.pvcs:
        return f"Every PVC now has a size of {operation.pvcs[0].size_after}."
    if operation.target_name or operation.pvcs:
        return _format_non_rolling_operation_result(operation)

    restarted_members = format_count(operation.completed_member_count, "member")
    if operation.state == "done":
        check_result = (
            "Each member passed its stability check before the next was restarted."
            if operation.completed_member_count > 1
            else "The stability check passed."
        )
        return f"Restarted {restarted_members}. {check_result}"
    if operation.state in RESUME_HINTS:
        resume_hint = RESUME_HINTS[operation.state]
        return f"The operation stopped as requested after restarting {restarted_members}. {resume_hint}"

    unfinished_step = next((step for step in reversed(operation.steps) if not step.is_done), None)
    when = (
        f"while restarting member {unfinished_step.ordinal}"
        if unfinished_step
        else "before it reached the next member"
    )
    stopped = f"The operation stopped {when} (reason: {operation.reason or 'not recorded'})."
    if operation.completed_member_count:
        return f"{stopped} It had already restarted {restarted_members}."
    return f"{stopped} No other member was changed." if unfinished_step else stopped


def _format_non_rolling_operation_result(operation: OperationReport) -> str:
    """Return how an operation ended that did not restart members one by one, such as a restore."""
    if operation.state == "done":
        return COMPLETION_MESSAGES.get(operation.kind, "The operation on {} is complete.").format(
            operation.target_name
        )
    if operation.state in ("undone", "rolled_back"):
        reason_suffix = f" (reason: {operation.reason})" if operation.reason else ""
        return f"The operation was rolled back{reason_suffix}. All of its changes were undone."
    return f"The operation stopped (reason: {operation.reason or 'not recorded'})."


def get_hint_for_reason_code(code: str) -> str:
    """Return the hint for a reason code as plain text, or "" if the code has no hint."""
    return strip_backticks(get_rule(code).hint)


def list_key_metrics(operation: OperationReport) -> list[tuple[str, str]]:
    """Return the (label, value) pairs that are shown above an operation's charts."""
    metrics = [("Duration", format_duration(operation.duration_seconds))]
    if operation.pvcs:
        expanded_count = sum(pvc.duration_seconds is not None for pvc in operation.pvcs)
        return [*metrics, ("PVCs expanded", f"{expanded_count} of {len(operation.pvcs)}")]
    if operation.outage_seconds is not None:
        metrics.append(("MQTT outage", format_duration(operation.outage_seconds)))
    if operation.target_name:
        return metrics

    metrics.append(
        ("Members restarted", f"{operation.completed_member_count} of {len(operation.member_ordinals)}")
    )
    clients, writes = operation.client_probe, operation.write_probe
    for label, milliseconds in (
        ("MQTT publish gap", clients.publish_gap_ms),
        ("MQTT delivery delay", clients.delivery_delay_ms),
        ("Longest write gap", writes.longest_gap_ms),
    ):
        if milliseconds is not None:
            metrics.append((label, format_milliseconds(milliseconds)))
    if writes.acknowledged is not None:
        metrics.append(("Acknowledged writes", f"{writes.acknowledged:,.0f}{_format_lost_writes(operation)}"))
    if "median" in operation.write_latency_ms:
        metrics.append(("Median write latency", format_milliseconds(operation.write_latency_ms["median"])))
    if "elections" in operation.measured:
        metrics.append(("Leader elections", f"{operation.measured['elections']:g}"))

    peak_lags = [step.max_lag_entries for step in operation.steps if step.max_lag_entries is not None]
    if peak_lags:
        metrics.append(("Peak raft lag", format_count(max(peak_lags), "entry", "entries")))
    return metrics


def _format_lost_writes(operation: OperationReport) -> str:
    """Return a suffix such as " (0 lost)" for the number of acknowledged test writes.

    The suffix is empty if the operation did not try to read its test writes back.
    """
    lost_key_count = operation.write_probe.lost
    if lost_key_count is None:
        return " (not checked for loss)"
    if lost_key_count == NOT_READ_BACK:
        return ""
    return f" (losses in {format_count(int(lost_key_count), 'key')})" if lost_key_count else " (0 lost)"


class ForecastComparison(t.NamedTuple):
    """The predicted and the measured value of one metric.

    ``unit`` is "s" for a duration, and empty for a count.
    """

    name: str
    forecast: float | None
    measured: float | None
    unit: str

    @property
    def formatted_values(self) -> tuple[str, str]:
        """The forecast and the measured value as text."""
        return _format_duration_or_count(self.forecast, self.unit), _format_duration_or_count(
            self.measured, self.unit
        )


def list_forecast_comparisons(operation: OperationReport) -> list[ForecastComparison]:
    """Return a comparison for each metric that has a forecast or a measured value."""
    comparisons = []
    for name, key, unit, divisor in (
        ("Total write gap", "write_gap_ms", "s", 1000.0),
        ("Leader elections", "elections", "", 1.0),
    ):
        if key in operation.forecast or key in operation.measured:
            forecast = operation.forecast[key] / divisor if key in operation.forecast else None
            measured = operation.measured[key] / divisor if key in operation.measured else None
            comparisons.append(ForecastComparison(name, forecast, measured, unit))

    return comparisons


def _format_duration_or_count(value: float | None, unit: str) -> str:
    """Return the number with its unit, or "unknown" for None."""
    return format_duration(value) if value is None or unit == "s" else f"{value:g}"


def format_latency(latency_ms: Mapping[str, float]) -> str:
    """Return the recorded median, p99 and maximum latency as text, or "unknown" if none is recorded."""
    parts = [
        f"{name} {format_milliseconds(latency_ms[name])}"
        for name in ("median", "p99", "max")
        if name in latency_ms
    ]
    return ", ".join(parts) or "unknown"


def format_raft_leader_label(period: LeadershipPeriod) -> str:
    """Return a label such as "leads metadata_0 (term 4)"."""
    groups = [f"{group} (term {'?' if term is None else term})" for group, term in period.groups]
    return f"leads {', '.join(groups)}"


def format_version_change(step: MemberRestart) -> str:
    """Return a label such as "0.3.0 → 0.4.0", with "?" for an unknown version."""
    return _use_nonbreaking_spaces(f"{step.version_before or '?'} → {step.version_after or '?'}")


def format_downtime(step: MemberRestart) -> str:
    """Return a label that says how long the member was out of its raft groups."""
    return (
        "did not rejoin" if step.downtime_ms is None else f"down for {format_milliseconds(step.downtime_ms)}"
    )


def format_duration(seconds: float | None) -> str:
    """Return a rounded duration such as "2.9 s" or "3 min 4 s", or "unknown" for None."""
    return "unknown" if seconds is None else _use_nonbreaking_spaces(_format_seconds(seconds))


def format_milliseconds(ms: float | None) -> str:
    """Return a duration in milliseconds as rounded text, or "unknown" for None."""
    return format_duration(None if ms is None else ms / 1000)


def _format_seconds(seconds: float) -> str:
    if seconds < 0.9995:
        ms = 1000 * seconds
        return f"{ms:.1f} ms" if 0 < ms < 9.95 else f"{ms:.0f} ms"
    if seconds < 9.95:
        return f"{seconds:.1f} s"
    rounded_seconds = round(seconds)
    if rounded_seconds < 60:
        return f"{rounded_seconds} s"
    minutes, extra_seconds = divmod(rounded_seconds, 60)
    if minutes < 60:
        return f"{minutes} min {extra_seconds} s" if extra_seconds else f"{minutes} min"
    hours, minutes = divmod(minutes, 60)
    return f"{hours} h {minutes} min" if minutes else f"{hours} h"


def _use_nonbreaking_spaces(text: str) -> str:
    """Replace spaces so that a line cannot break between a number and its unit."""
    return text.replace(" ", "\u00a0")


def format_timestamp(unix_time: float) -> str:
    """Return a Unix time as a date and time in UTC."""
    return f"{datetime.fromtimestamp(unix_time, UTC):%Y-%m-%d %H:%M:%S} UTC"


def format_age(created_at: float | None, now: float) -> str:
    """Return an age in whole hours or days, or "unknown" for None.

    A finer unit would change the report on every run.
    """
    if created_at is None:
        return "unknown"
    hours = max(0, int((now - created_at) // 3600))
    if not hours:
        return "under an hour"
    return format_count(hours, "hour") if hours < 48 else format_count(hours // 24, "day")


def format_bytes(size: float) -> str:
    """Return a size with a binary unit, such as "3.2 GiB"."""
    unit_index = 0
    while size >= 1024 and unit_index < len(BYTE_UNITS) - 1:
        size /= 1024
        unit_index += 1
    if not unit_index:
        return f"{size:.0f} {BYTE_UNITS[0]}"
    return f"{size:.1f} {BYTE_UNITS[unit_index]}"


def format_count(count: int, singular: str, plural: str = "") -> str:
    """Return a count with its noun, such as "3 members". The default plural adds an "s"."""
    plural_form = plural or f"{singular}s"
    return f"{count:,} {singular if count == 1 else plural_form}"


def summarize_newest_backup(backups: Sequence[BackupSummary], now: float) -> tuple[str, str]:
    """Return a line of text about the backups, and its severity ("good", "note" or "bad").

    The text describes the newest usable backup and says when a restore was last tested.
    """
    usable_backups = [backup for backup in backups if backup.is_usable]
    if not usable_backups:
        return "No usable backup was found.", "bad"

    newest = max(usable_backups, key=lambda backup: backup.created_at or 0.0)
    summary = (
        f"Newest usable backup: {format_age(newest.created_at, now)} old,"
        f" grade {newest.grade}, verification level {newest.verification_level}/3"
    )

    restore_test_times = [
        backup.restore_tested_at for backup in backups if backup.restore_tested_at is not None
    ]
    if not restore_test_times:
        return f"{summary}. No restore test has passed yet.", "note"
    return f"{summary}. Restore last tested {format_age(max(restore_test_times), now)} ago.", "good"
