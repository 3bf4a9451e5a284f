# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operations and backups in plain words, as the page and the picture say them. Pure."""

from __future__ import annotations

import typing as t
from datetime import datetime

from ..compat import UTC
from ..reasons import get_rule
from .model import BackupSummary, MemberStep, OperationReport
from .parse import LeadershipPeriod

OPERATION_TITLES = {
    "update": "Update",
    "rollback": "Rollback",
    "restart": "Restart",
    "drain": "Drain",
    "expand": "Growth of the volumes",
    "replace_member": "New volume",
    "node_off": "Dead node",
    "restore": "Restore",
    "scale": "Number of members",
    "gather": "Leaders gathered",
    "hibernate": "Hibernation",
    "wake": "Waking",
    "fence": "Fence",
    "unfence": "Fence lifted",
    "recover": "Recovery",
    "resize": "Resize in place",
}
# What a kind that does not go member by member says once it is done; {} is what it was about.
COMPLETION_MESSAGES = {
    "replace_member": "{} serves from a new volume.",
    "node_off": "{} has left a node that is out of service.",
    "restore": "The members serve from backup {}.",
    "scale": "{} has as many members as were asked for.",
    "gather": "Leaders of {} have given up their groups.",
    "hibernate": "{} is asleep.",
    "wake": "{} is awake.",
    "fence": "A member of {} is kept from starting.",
    "unfence": "Every member of {} serves again.",
    "recover": "The members of {} that are left have their volumes.",
    "resize": "Pods of {} have other resources, without a restart.",
}
# What a state is called, and what it means for whoever looks: good, bad or note.
STATE_BADGES = {
    "done": ("Done", "good"),
    "canary": ("One member first", "note"),
    "paused": ("Paused", "note"),
    "undone": ("Undone", "note"),
    "rolled_back": ("Undone", "note"),
    "held": ("Held", "bad"),
    "failed": ("Failed", "bad"),
    "rolling": ("Did not end", "bad"),
}
SEVERITY_SYMBOLS = {"good": "✓", "bad": "!", "note": "-"}
# What a member does until the phase of that name is reached.
PHASE_LABELS = {
    "gate": "waits",
    "gone": "stops",
    "created": "pod is made",
    "joined": "starts, joins",
    "caught_up": "catches up",
    "ready": "gets Ready",
    "stable": "proves itself",
}
BACKUP_GRADE_LABELS = {
    "A": "a member that had stopped",
    "B": "a snapshot",
    "C": "files that were being written",
}
VERIFICATION_LEVEL_LABELS = (
    "not verified",
    "every file was read back",
    "the server has opened it",
    "a cluster was restored from it",
)
BYTE_UNITS = ("bytes", "KiB", "MiB", "GiB", "TiB")


def get_state_badge(op: OperationReport) -> tuple[str, str]:
    """The state's word and its meaning."""
    return STATE_BADGES.get(op.state, (op.state, "note"))


def format_title(op: OperationReport) -> str:
    """What it was, and from which version to which."""
    kind = OPERATION_TITLES.get(op.kind, op.kind)
    if op.pvcs:
        size = op.pvcs[0].size_after
        return f"{kind} to {size}" if size else kind

    if op.target_name:
        return f"{kind}: {op.target_name}"
    before = _format_versions(step.version_before for step in op.steps)
    after = _format_versions(step.version_after for step in op.steps)
    if before and after and before != after:
        return f"{kind} {before} → {after}"
    only = after or before
    return f"{kind} of {only}" if only else kind


def _format_versions(found: t.Iterable[str]) -> str:
    """Each of them once."""
    return ", ".join(sorted({version for version in found if version}))


def format_headline(op: OperationReport) -> str:
    """What happened, in a sentence or two."""
    if op.state == "done" and op.pvcs:
        return f"Every claim has {op.pvcs[0].size_after}."
    if op.target_name:
        return _format_single_target_headline(op)

    moved = format_count(op.completed_member_count, "member")
    if op.state == "done":
        proof = "each proven before the next" if op.completed_member_count > 1 else "and has proven itself"
        return f"{moved} went and came back, {proof}."
    if op.state in ("canary", "paused"):
        return f"It stopped after {moved}, as it was told to. Run it again to go on."

    stuck = next((step for step in reversed(op.steps) if not step.is_done), None)
    where = f"with member {stuck.ordinal} on its way" if stuck else "before the next member"
    stopped = f"It stopped {where}: {op.reason or 'no reason was noted'}."
    if op.completed_member_count:
        return f"{stopped} {moved} had gone before."
    return f"{stopped} It touched no other member." if stuck else stopped


def _format_single_target_headline(op: OperationReport) -> str:
    """What happened in an operation on one thing."""
    if op.state == "done":
        return COMPLETION_MESSAGES.get(op.kind, "{} is done.").format(op.target_name)
    if op.state in ("undone", "rolled_back"):
        why = f": {op.reason}" if op.reason else ""
        return f"It was undone{why}. Everything is as it was."
    return f"It stopped: {op.reason or 'no reason was noted'}."


def get_hint(code: str) -> str:
    """What to do about a reason code; nothing where no more is known than the code says."""
    return get_rule(code).next.replace("``", "")


def list_key_metrics(op: OperationReport) -> list[tuple[str, str]]:
    """The numbers that are looked for first: name and value."""
    found = [("Took", format_duration(op.duration_seconds))]
    if op.pvcs:
        grown = sum(claim.duration_seconds is not None for claim in op.pvcs)
        return [*found, ("Claims grown", f"{grown} of {len(op.pvcs)}")]
    if op.target_name:
        return found

    found.append(("Members", f"{op.completed_member_count} of {len(op.member_ordinals)} moved"))
    if "longest_gap_ms" in op.write_probe_stats:
        found.append(("Longest write gap", format_milliseconds(op.write_probe_stats["longest_gap_ms"])))
    if "acknowledged" in op.write_probe_stats:
        found.append(("Writes", f"{op.write_probe_stats['acknowledged']:,.0f}{_format_lost_writes(op)}"))
    if "median" in op.write_latency_ms:
        found.append(("Median of a write", format_milliseconds(op.write_latency_ms["median"])))
    if "elections" in op.measured:
        found.append(("Elections", f"{op.measured['elections']:g}"))

    behind = [step.max_lag_entries for step in op.steps if step.max_lag_entries is not None]
    if behind:
        found.append(("Most behind", format_count(max(behind), "entry", "entries")))
    return found


def _format_lost_writes(op: OperationReport) -> str:
    """What reading back has shown; nothing where nobody tried."""
    if op.has_unverified_writes:
        return ", not read back"
    lost = op.write_probe_stats.get("lost")
    if lost is None:
        return ""
    return f", lost in {format_count(int(lost), 'key')}" if lost else ", 0 lost"


class ForecastComparison(t.NamedTuple):
    """One figure, as it was forecast and as it came; ``unit`` is ``s`` or nothing."""

    name: str
    forecast: float | None
    measured: float | None
    unit: str

    @property
    def formatted_values(self) -> tuple[str, str]:
        """Both in words."""
        return _format_amount(self.forecast, self.unit), _format_amount(self.measured, self.unit)


def list_forecast_comparisons(op: OperationReport) -> list[ForecastComparison]:
    """Forecast beside measured, where one of them is known."""
    found = []
    for name, key, unit, size in (
        ("Writes waited in all", "write_gap_ms", "s", 1000.0),
        ("Elections", "elections", "", 1.0),
    ):
        if key in op.forecast or key in op.measured:
            forecast = op.forecast[key] / size if key in op.forecast else None
            measured = op.measured[key] / size if key in op.measured else None
            found.append(ForecastComparison(name, forecast, measured, unit))

    return found


def _format_amount(value: float | None, unit: str) -> str:
    """A number with its unit; unknown is said."""
    return format_duration(value) if value is None or unit == "s" else f"{value:g}"


def format_latency(found: t.Mapping[str, float]) -> str:
    """The middle one, and the slow ones."""
    known = [
        f"{name} {format_milliseconds(found[name])}" for name in ("median", "p99", "max") if name in found
    ]
    return ", ".join(known) or "unknown"


def format_leadership(led: LeadershipPeriod) -> str:
    """Which groups, and in which term."""
    groups = [f"{group} (term {'?' if term is None else term})" for group, term in led.groups]
    return f"leads {', '.join(groups)}"


def format_version_change(step: MemberStep) -> str:
    """From which version to which, as far as it came."""
    return _use_nonbreaking_spaces(f"{step.version_before or '?'} → {step.version_after or '?'}")


def format_downtime(step: MemberStep) -> str:
    """How long it was out of its groups."""
    return "not back" if step.downtime_ms is None else f"away {format_milliseconds(step.downtime_ms)}"


def format_duration(seconds: float | None) -> str:
    """As exactly as it is read; unknown is said."""
    return "unknown" if seconds is None else _use_nonbreaking_spaces(_format_seconds(seconds))


def format_milliseconds(ms: float | None) -> str:
    """The same of what a receipt tells in milliseconds."""
    return format_duration(None if ms is None else ms / 1000)


def _format_seconds(seconds: float) -> str:
    if seconds < 0.9995:
        ms = 1000 * seconds
        return f"{ms:.1f} ms" if 0 < ms < 9.95 else f"{ms:.0f} ms"
    if seconds < 9.95:
        return f"{seconds:.1f} s"
    whole = round(seconds)
    if whole < 60:
        return f"{whole} s"
    minutes, rest = divmod(whole, 60)
    if minutes < 60:
        return f"{minutes} min {rest} s" if rest else f"{minutes} min"
    hours, minutes = divmod(minutes, 60)
    return f"{hours} h {minutes} min" if minutes else f"{hours} h"


def _use_nonbreaking_spaces(words: str) -> str:
    """A line never breaks between a number and its unit."""
    return words.replace(" ", "\u00a0")


def format_timestamp(at: float) -> str:
    """A time that everybody reads alike."""
    return f"{datetime.fromtimestamp(at, UTC):%Y-%m-%d %H:%M:%S} UTC"


def format_age(created: float | None, now: float) -> str:
    """How old, in hours or days: what changes with every second would make every page another."""
    if created is None:
        return "unknown"
    hours = max(0, int((now - created) // 3600))
    if not hours:
        return "under an hour"
    return format_count(hours, "hour") if hours < 48 else format_count(hours // 24, "day")


def format_bytes(number: float) -> str:
    """Bytes for people."""
    unit = 0
    while number >= 1024 and unit < len(BYTE_UNITS) - 1:
        number /= 1024
        unit += 1
    if not unit:
        return f"{number:.0f} {BYTE_UNITS[0]}"
    return f"{number:.1f} {BYTE_UNITS[unit]}"


def format_count(number: int, one: str, more: str = "") -> str:
    """A number and what it counts."""
    several = more or f"{one}s"
    return f"{number:,} {one if number == 1 else several}"


def summarize_newest_backup(backups: t.Sequence[BackupSummary], now: float) -> tuple[str, str]:
    """The backup that would be restored: a sentence, and whether that is good."""
    counts = [backup for backup in backups if backup.is_usable]
    if not counts:
        return "No backup that counts is known.", "bad"

    first = max(counts, key=lambda backup: backup.created_at or 0.0)
    said = (
        f"The newest backup that counts is {format_age(first.created_at, now)} old,"
        f" grade {first.grade}, level {first.verification_level}"
    )

    proofs = [backup.restore_tested_at for backup in backups if backup.restore_tested_at is not None]
    if not proofs:
        return f"{said}; no restore was ever proven.", "note"
    return f"{said}; the last proven restore is {format_age(max(proofs), now)} old.", "good"
