# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a page says beside its pictures: the same facts as rows of words. Pure."""

from __future__ import annotations

import typing as t

from . import words
from .facts import Backup, Operation, Step
from .parse import ORDER, Led

ROOM, LETTER = 920, 8  # pixels: of the narrowest screen on which rows are rows, and of a letter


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

        needed = 16 * len(self.columns) + LETTER * letters
        return needed > ROOM


def of(op: Operation) -> list[Table]:
    """All that the pictures of an operation show."""
    found = []
    if op.steps:
        found += [_members(op), _phases(op)]
    if op.claims:
        found.append(_claims(op))
    if op.leads:
        leads = [_lead(op, led) for led in op.leads]
        found.append(Table("Leaders", ("Member", "Leads", "From", "To"), tuple(leads)))
    if op.stops:
        stops = [(words.duration(at), words.duration(long)) for at, long in op.stops]
        found.append(Table("Writes stopped", ("After", "For"), tuple(stops)))

    compared = [(each.name, *each.said) for each in words.compared(op)]
    if compared:
        found.append(Table("Forecast and measured", ("What", "Forecast", "Measured"), tuple(compared)))
    return found


def _claims(op: Operation) -> Table:
    rows = []
    for claim in op.claims:
        before = claim.before or "unknown"
        after = claim.after or "unknown"
        rows.append((claim.name, before, after, words.duration(claim.seconds)))
    return Table("Claims", ("Claim", "From", "To", "Took"), tuple(rows))


def _lead(op: Operation, led: Led) -> tuple[str, ...]:
    name = f"{op.name}-{led.member}"
    groups = words.leads(led).removeprefix("leads ")
    start = words.duration(led.start)
    end = words.duration(led.end)
    return name, groups, start, end


def _members(op: Operation) -> Table:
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
    return Table("Members", columns, tuple(_step(op, step) for step in op.steps))


def _phases(op: Operation) -> Table:
    """How long each took."""
    names = ORDER[1:]
    columns = ["Member", "Begun after"]
    for name in names:
        called = words.PHASES[name]
        columns.append(f"{called[0].upper()}{called[1:]}")

    rows = []
    for step in op.steps:
        took = dict.fromkeys(names, "-")
        for phase in step.phases:
            unfinished = ", not over" if phase.kind == "stuck" else ""
            took[phase.name] = f"{words.duration(phase.end - phase.start)}{unfinished}"
        cells = (took[name] for name in names)
        rows.append((f"{op.name}-{step.ordinal}", words.duration(step.start), *cells))
    return Table("Phases", tuple(columns), tuple(rows))


def _step(op: Operation, step: Step) -> tuple[str, ...]:
    most = step.most_behind
    return (
        f"{op.name}-{step.ordinal}",
        words.stage(step),
        "not back" if step.away_ms is None else words.milliseconds(step.away_ms),
        words.milliseconds(step.gap_ms),
        words.latency(step.latency),
        "unknown" if most is None else words.many(most, "entry", "entries"),
        "unknown" if step.elections is None else str(step.elections),
        ", ".join(step.led) or "none",
    )


def backups(known: t.Sequence[Backup], now: float) -> Table:
    """Every backup, with what it is worth."""
    columns = ("Backup", "Made", "Age", "Grade", "Level", "Restore proven", "Kept", "Size", "Counts")
    return Table("Backups", columns, tuple(_backup(backup, now) for backup in known))


def _backup(backup: Backup, now: float) -> tuple[str, ...]:
    grade = "unknown"
    if backup.grade in words.GRADES:
        grade = f"{backup.grade}: {words.GRADES[backup.grade]}"
    level = str(backup.level)
    if 0 <= backup.level < len(words.LEVELS):
        level = f"{level}: {words.LEVELS[backup.level]}"

    return (
        backup.id,
        "unknown" if backup.created is None else words.moment(backup.created),
        words.age(backup.created, now),
        grade,
        level,
        "never" if backup.proven is None else words.moment(backup.proven),
        ", ".join(filter(None, (backup.method, backup.where))),
        words.size(backup.bytes),
        "yes" if backup.counts else f"no: {backup.reason or 'unknown'}",
    )


def overview(ops: t.Sequence[Operation]) -> list[tuple[str, ...]]:
    """A row for each operation - when, how long, gap, elections, holds - and one for all together."""
    rows = [(words.moment(op.started), words.duration(op.seconds), *_cost(op)) for op in ops]
    took = [op.seconds for op in ops if op.seconds is not None]
    gaps = [op.writer["longest_gap_ms"] for op in ops if "longest_gap_ms" in op.writer]
    elections = [op.measured["elections"] for op in ops if "elections" in op.measured]
    holds = [len(op.holds) for op in ops]

    last = (
        "",
        words.duration(sum(took)),
        words.milliseconds(max(gaps, default=None)),
        f"{sum(elections):g}" if elections else "unknown",
        str(sum(holds)),
    )
    return [*rows, last]


def _cost(op: Operation) -> tuple[str, str, str]:
    elections = op.measured.get("elections")
    return (
        words.milliseconds(op.writer.get("longest_gap_ms")),
        "unknown" if elections is None else f"{elections:g}",
        str(len(op.holds)),
    )
