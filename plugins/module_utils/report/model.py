# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Receipts and backups as facts to draw, whatever a file may say. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..aliases import ReadOnlyDict
from ..server.versions import parse_image_tag
from .parse import (
    LeadershipPeriod,
    Phase,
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
    split_into_phases,
)


class HoldReason(t.NamedTuple):
    """A reason that held a step up."""

    code: str
    message: str
    member: int | None


class PvcExpansion(t.NamedTuple):
    """A claim that was to grow; ``seconds`` from being asked to having the size."""

    name: str
    ordinal: int | None
    size_before: str
    size_after: str
    duration_seconds: float | None


class BackupSummary(t.NamedTuple):
    """A backup, as it is told; times are Unix seconds."""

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
class MemberStep:
    """One member's turn; ``start`` and ``end`` in seconds since the operation began."""

    ordinal: int
    start_seconds: float
    end_seconds: float
    phases: tuple[Phase, ...]
    version_before: str
    version_after: str
    lag_samples: tuple[tuple[float, int | None], ...] = ()
    hold_reasons: tuple[HoldReason, ...] = ()
    groups_led_before: tuple[str, ...] = ()
    elections: int | None = None
    downtime_ms: float | None = None
    write_gap_ms: float | None = None
    write_latency_ms: t.Mapping[str, float] = field(default_factory=dict)

    @property
    def is_done(self) -> bool:
        """It came to its end."""
        return not any(phase.kind == "stuck" for phase in self.phases)

    @property
    def max_lag_entries(self) -> int | None:
        """Entries that it was behind at the worst; None where it never said."""
        return max((entries for _at, entries in self.lag_samples if entries is not None), default=None)


@dataclass(frozen=True)
class OperationReport:
    """All that is drawn of one receipt; ``started`` is Unix time, what is unknown None or absent."""

    id: str
    kind: str
    namespace: str
    cluster_name: str
    state: str
    reason: str
    started_at: float
    duration_seconds: float | None
    member_ordinals: tuple[int, ...] = ()
    steps: tuple[MemberStep, ...] = ()
    leadership_periods: tuple[LeadershipPeriod, ...] = ()
    write_gaps: tuple[tuple[float, float], ...] = ()  # when writes stopped, and for how long
    write_probe_stats: t.Mapping[str, float] = field(default_factory=dict)
    has_unverified_writes: bool = False  # what was written could not be read back
    write_latency_ms: t.Mapping[str, float] = field(default_factory=dict)
    forecast: t.Mapping[str, float] = field(default_factory=dict)
    measured: t.Mapping[str, float] = field(default_factory=dict)
    pvcs: tuple[PvcExpansion, ...] = ()
    notes: tuple[str, ...] = ()
    target_name: str = (
        ""  # the member or backup that an operation was about which does not go member by member
    )

    @property
    def timeline_end_seconds(self) -> float:
        """Where the picture ends: nothing that is known lies behind it."""
        known = [
            *(step.end_seconds for step in self.steps),
            *(at + length for at, length in self.write_gaps),
            *(claim.duration_seconds or 0.0 for claim in self.pvcs),
        ]
        return max([self.duration_seconds or 0.0, *known, 1.0])

    @property
    def completed_member_count(self) -> int:
        """How many members have come to the end of a step."""
        return len({step.ordinal for step in self.steps if step.is_done})

    @property
    def hold_reasons(self) -> tuple[HoldReason, ...]:
        """Those of all steps, in their order."""
        return tuple(hold for step in self.steps for hold in step.hold_reasons)


def parse_receipt(said: t.Any) -> OperationReport | None:
    """The facts of a receipt; None where it is none."""
    receipt = parse_dict(said)
    name = parse_text(receipt.get("operation"))
    state = parse_text(receipt.get("state"))
    started = parse_timestamp(receipt.get("started"))
    ended = parse_timestamp(receipt.get("ended"))
    if not name or not state or started is None:
        return None
    seconds = None if ended is None else max(0.0, ended - started)

    told = [
        step for step in parse_dict_list(receipt.get("steps")) if (parse_int(step.get("ordinal")) or 0) >= 0
    ]
    steps = tuple(_parse_step(step, started, seconds) for step in told)
    leaders = [
        change
        for row, step in zip(told, steps)
        for change in parse_leader_changes(row, step.start_seconds, step.end_seconds)
    ]
    end = max([seconds or 0.0, *(step.end_seconds for step in steps)])
    led = build_leadership_periods(leaders, end)

    writer = parse_dict(receipt.get("writer"))
    facts = parse_dict(receipt.get("facts"))
    figures = parse_number_dict(writer)
    return OperationReport(
        id=name,
        kind=name.partition("-")[0],
        namespace=parse_text(receipt.get("namespace")),
        cluster_name=parse_text(receipt.get("name")),
        state=state,
        reason=parse_text(receipt.get("reason")),
        started_at=started,
        duration_seconds=seconds,
        member_ordinals=_collect_member_ordinals(receipt, steps, led),
        steps=steps,
        leadership_periods=led,
        write_gaps=_parse_write_gaps(writer, steps[0].start_seconds if steps else 0.0),
        write_probe_stats=figures,
        has_unverified_writes="lost" in writer and "lost" not in figures,
        write_latency_ms=parse_number_dict(writer.get("latency_ms")),
        forecast=parse_number_dict(receipt.get("forecast")),
        measured=parse_number_dict(receipt.get("measured")),
        pvcs=_parse_pvc_expansions(facts),
        target_name=parse_text(facts.get("member") or facts.get("cluster"))
        or parse_text(parse_dict(facts.get("backup")).get("id")),
        notes=tuple(filter(None, map(parse_text, parse_list(receipt.get("notes"))))),
    )


def _collect_member_ordinals(
    receipt: ReadOnlyDict, steps: t.Sequence[MemberStep], led: t.Sequence[LeadershipPeriod]
) -> tuple[int, ...]:
    """All of them where the receipt tells them, else those of which it tells something."""
    named = {parse_int(ordinal) for ordinal in parse_list(receipt.get("members"))}
    named |= {step.ordinal for step in steps}
    named |= {lead.member for lead in led}
    ordinals = [ordinal for ordinal in named if ordinal is not None and ordinal >= 0]
    return tuple(sorted(ordinals))


def _parse_write_gaps(writer: ReadOnlyDict, first: float) -> tuple[tuple[float, float], ...]:
    """When writes stopped and for how long, in seconds; the writer begins with the ``first`` step."""
    found = []
    for stop in parse_dict_list(writer.get("stops")):
        after = parse_number(stop.get("after_ms"))
        lasted = parse_number(stop.get("ms"))
        if after is not None and lasted is not None and after >= 0 and lasted > 0:
            found.append((first + after / 1000, lasted / 1000))
    return tuple(found)


def _parse_step(said: ReadOnlyDict, started: float, seconds: float | None) -> MemberStep:
    """:param started: of the operation, in Unix time. :param seconds: how long that took."""
    begun = parse_timestamp(said.get("begun")) or started
    start = max(0.0, begun - started)
    ends = {phase: start + at for phase, at in parse_phase_end_times(said).items()}
    latest = max([seconds or 0.0, start, *ends.values()])
    end = ends.get("stable", latest)

    counts = parse_dict(said.get("elections"))
    elections = [n for n in map(parse_int, counts.values()) if n is not None]
    before = parse_dict(said.get("before"))
    after = parse_dict(said.get("after"))

    return MemberStep(
        ordinal=parse_int(said.get("ordinal")) or 0,
        start_seconds=start,
        end_seconds=end,
        phases=split_into_phases(start, end, ends),
        version_before=parse_image_tag(parse_text(before.get("image"))),
        version_after=parse_image_tag(parse_text(after.get("image"))),
        lag_samples=_parse_lag_samples(said, start),
        hold_reasons=tuple(map(_parse_hold_reason, parse_dict_list(said.get("holds")))),
        groups_led_before=tuple(map(parse_text, parse_list(said.get("led")))),
        elections=sum(elections) if elections else None,
        downtime_ms=parse_number(said.get("away_ms")),
        write_gap_ms=parse_number(said.get("write_gap_ms")),
        write_latency_ms=parse_number_dict(said.get("write_latency_ms")),
    )


def _parse_lag_samples(said: ReadOnlyDict, start: float) -> tuple[tuple[float, int | None], ...]:
    """How far the member was behind, by seconds since the operation began."""
    found = []
    for point in parse_list(said.get("lag")):
        if not isinstance(point, (list, tuple)) or len(point) != 2:
            continue

        at = parse_number(point[0])
        entries = parse_int(point[1])
        if at is not None and at >= 0 and (entries is None or entries >= 0):
            found.append((start + at, entries))
    return tuple(found)


def _parse_hold_reason(hold: ReadOnlyDict) -> HoldReason:
    code = parse_text(hold.get("code"))
    message = parse_text(hold.get("message"))
    return HoldReason(code, message, parse_int(hold.get("member")))


def _parse_pvc_expansions(facts: ReadOnlyDict) -> tuple[PvcExpansion, ...]:
    before = {
        parse_text(planned.get("claim")): parse_text(planned.get("from"))
        for planned in parse_dict_list(facts.get("plan"))
    }
    found = []
    for claim in parse_dict_list(facts.get("claims")):
        name = parse_text(claim.get("claim"))
        found.append(
            PvcExpansion(
                name=name,
                ordinal=parse_int(claim.get("ordinal")),
                size_before=before.get(name, ""),
                size_after=parse_text(claim.get("size")),
                duration_seconds=parse_number(claim.get("seconds")),
            )
        )
    return tuple(found)


def parse_backup(said: t.Any) -> BackupSummary:
    """One row of what is known of backups."""
    row = parse_dict(said)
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
