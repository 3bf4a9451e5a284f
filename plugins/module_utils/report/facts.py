# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Receipts and backups as facts to draw, whatever a file may say. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..aliases import ReadOnlyDict
from ..server.versions import parse_image_tag
from .parse import (
    Led,
    Phase,
    changes,
    items,
    leads,
    moment,
    number,
    numbers,
    phases,
    reached,
    rows,
    table,
    text,
    whole,
)


class Held(t.NamedTuple):
    """A reason that held a step up."""

    code: str
    message: str
    member: int | None


class Claim(t.NamedTuple):
    """A claim that was to grow; ``seconds`` from being asked to having the size."""

    name: str
    ordinal: int | None
    before: str
    after: str
    seconds: float | None


class Backup(t.NamedTuple):
    """A backup, as it is told; times are Unix seconds."""

    id: str
    created: float | None
    grade: str
    level: int
    method: str
    where: str
    bytes: float
    counts: bool
    reason: str
    proven: float | None


@dataclass(frozen=True)
class Step:
    """One member's turn; ``start`` and ``end`` in seconds since the operation began."""

    ordinal: int
    start: float
    end: float
    phases: tuple[Phase, ...]
    before: str
    after: str
    lag: tuple[tuple[float, int | None], ...] = ()
    holds: tuple[Held, ...] = ()
    led: tuple[str, ...] = ()
    elections: int | None = None
    away_ms: float | None = None
    gap_ms: float | None = None
    latency: t.Mapping[str, float] = field(default_factory=dict)

    @property
    def done(self) -> bool:
        """It came to its end."""
        return not any(phase.kind == "stuck" for phase in self.phases)

    @property
    def most_behind(self) -> int | None:
        """Entries that it was behind at the worst; None where it never said."""
        return max((entries for _at, entries in self.lag if entries is not None), default=None)


@dataclass(frozen=True)
class Operation:
    """All that is drawn of one receipt; ``started`` is Unix time, what is unknown None or absent."""

    id: str
    kind: str
    namespace: str
    name: str
    state: str
    reason: str
    started: float
    seconds: float | None
    members: tuple[int, ...] = ()
    steps: tuple[Step, ...] = ()
    leads: tuple[Led, ...] = ()
    stops: tuple[tuple[float, float], ...] = ()  # when writes stopped, and for how long
    writer: t.Mapping[str, float] = field(default_factory=dict)
    unverified: bool = False  # what was written could not be read back
    latency: t.Mapping[str, float] = field(default_factory=dict)
    forecast: t.Mapping[str, float] = field(default_factory=dict)
    measured: t.Mapping[str, float] = field(default_factory=dict)
    claims: tuple[Claim, ...] = ()
    notes: tuple[str, ...] = ()
    about: str = ""  # the member or backup that an operation was about which does not go member by member

    @property
    def end(self) -> float:
        """Where the picture ends: nothing that is known lies behind it."""
        known = [
            *(step.end for step in self.steps),
            *(at + length for at, length in self.stops),
            *(claim.seconds or 0.0 for claim in self.claims),
        ]
        return max([self.seconds or 0.0, *known, 1.0])

    @property
    def moved(self) -> int:
        """How many members have come to the end of a step."""
        return len({step.ordinal for step in self.steps if step.done})

    @property
    def holds(self) -> tuple[Held, ...]:
        """Those of all steps, in their order."""
        return tuple(hold for step in self.steps for hold in step.holds)


def operation(said: t.Any) -> Operation | None:
    """The facts of a receipt; None where it is none."""
    receipt = table(said)
    name = text(receipt.get("operation"))
    state = text(receipt.get("state"))
    started = moment(receipt.get("started"))
    ended = moment(receipt.get("ended"))
    if not name or not state or started is None:
        return None
    seconds = None if ended is None else max(0.0, ended - started)

    told = [step for step in rows(receipt.get("steps")) if (whole(step.get("ordinal")) or 0) >= 0]
    steps = tuple(_step(step, started, seconds) for step in told)
    leaders = [change for row, step in zip(told, steps) for change in changes(row, step.start, step.end)]
    end = max([seconds or 0.0, *(step.end for step in steps)])
    led = leads(leaders, end)

    writer = table(receipt.get("writer"))
    facts = table(receipt.get("facts"))
    figures = numbers(writer)
    return Operation(
        id=name,
        kind=name.partition("-")[0],
        namespace=text(receipt.get("namespace")),
        name=text(receipt.get("name")),
        state=state,
        reason=text(receipt.get("reason")),
        started=started,
        seconds=seconds,
        members=_members(receipt, steps, led),
        steps=steps,
        leads=led,
        stops=_stops(writer, steps[0].start if steps else 0.0),
        writer=figures,
        unverified="lost" in writer and "lost" not in figures,
        latency=numbers(writer.get("latency_ms")),
        forecast=numbers(receipt.get("forecast")),
        measured=numbers(receipt.get("measured")),
        claims=_claims(facts),
        about=text(facts.get("member") or facts.get("cluster")) or text(table(facts.get("backup")).get("id")),
        notes=tuple(filter(None, map(text, items(receipt.get("notes"))))),
    )


def _members(receipt: ReadOnlyDict, steps: t.Sequence[Step], led: t.Sequence[Led]) -> tuple[int, ...]:
    """All of them where the receipt tells them, else those of which it tells something."""
    named = {whole(ordinal) for ordinal in items(receipt.get("members"))}
    named |= {step.ordinal for step in steps}
    named |= {lead.member for lead in led}
    ordinals = [ordinal for ordinal in named if ordinal is not None and ordinal >= 0]
    return tuple(sorted(ordinals))


def _stops(writer: ReadOnlyDict, first: float) -> tuple[tuple[float, float], ...]:
    """When writes stopped and for how long, in seconds; the writer begins with the ``first`` step."""
    found = []
    for stop in rows(writer.get("stops")):
        after = number(stop.get("after_ms"))
        lasted = number(stop.get("ms"))
        if after is not None and lasted is not None and after >= 0 and lasted > 0:
            found.append((first + after / 1000, lasted / 1000))
    return tuple(found)


def _step(said: ReadOnlyDict, started: float, seconds: float | None) -> Step:
    """:param started: of the operation, in Unix time. :param seconds: how long that took."""
    begun = moment(said.get("begun")) or started
    start = max(0.0, begun - started)
    ends = {phase: start + at for phase, at in reached(said).items()}
    latest = max([seconds or 0.0, start, *ends.values()])
    end = ends.get("stable", latest)

    counts = table(said.get("elections"))
    elections = [n for n in map(whole, counts.values()) if n is not None]
    before = table(said.get("before"))
    after = table(said.get("after"))

    return Step(
        ordinal=whole(said.get("ordinal")) or 0,
        start=start,
        end=end,
        phases=phases(start, end, ends),
        before=parse_image_tag(text(before.get("image"))),
        after=parse_image_tag(text(after.get("image"))),
        lag=_lag(said, start),
        holds=tuple(map(_held, rows(said.get("holds")))),
        led=tuple(map(text, items(said.get("led")))),
        elections=sum(elections) if elections else None,
        away_ms=number(said.get("away_ms")),
        gap_ms=number(said.get("write_gap_ms")),
        latency=numbers(said.get("write_latency_ms")),
    )


def _lag(said: ReadOnlyDict, start: float) -> tuple[tuple[float, int | None], ...]:
    """How far the member was behind, by seconds since the operation began."""
    found = []
    for point in items(said.get("lag")):
        if not isinstance(point, (list, tuple)) or len(point) != 2:
            continue

        at = number(point[0])
        entries = whole(point[1])
        if at is not None and at >= 0 and (entries is None or entries >= 0):
            found.append((start + at, entries))
    return tuple(found)


def _held(hold: ReadOnlyDict) -> Held:
    code = text(hold.get("code"))
    message = text(hold.get("message"))
    return Held(code, message, whole(hold.get("member")))


def _claims(facts: ReadOnlyDict) -> tuple[Claim, ...]:
    before = {text(planned.get("claim")): text(planned.get("from")) for planned in rows(facts.get("plan"))}
    found = []
    for claim in rows(facts.get("claims")):
        name = text(claim.get("claim"))
        found.append(
            Claim(
                name=name,
                ordinal=whole(claim.get("ordinal")),
                before=before.get(name, ""),
                after=text(claim.get("size")),
                seconds=number(claim.get("seconds")),
            )
        )
    return tuple(found)


def backup(said: t.Any) -> Backup:
    """One row of what is known of backups."""
    row = table(said)
    return Backup(
        id=text(row.get("id")),
        created=moment(row.get("created")),
        grade=text(row.get("grade")),
        level=whole(row.get("level")) or 0,
        method=text(row.get("method")),
        where=text(row.get("where")),
        bytes=number(row.get("bytes")) or 0.0,
        counts=row.get("counts") is True,
        reason=text(row.get("reason")),
        proven=moment(row.get("proven")),
    )
