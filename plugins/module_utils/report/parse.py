# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a receipt: values of the types that are expected, and times on one axis. Pure."""

from __future__ import annotations

import itertools
import typing as t
from datetime import datetime

from ..aliases import ReadOnlyDict
from ..compat import UTC
from ..operation.receipt import STEP_PHASES
from ..redact import sanitize_line

MOST = 60  # of anything
LONGEST = 600  # characters of a text
LARGEST = 1e15  # of a number


def text(value: t.Any) -> str:
    """One line of a string; nothing of anything else."""
    if not isinstance(value, str):
        return ""
    return sanitize_line(" ".join(value[: 4 * LONGEST].split()), LONGEST)


def number(value: t.Any) -> float | None:
    """A number of a size that can be drawn."""
    if isinstance(value, bool) or not isinstance(value, (int, float)):
        return None
    return float(value) if -LARGEST < value < LARGEST else None


def whole(value: t.Any) -> int | None:
    """A whole number."""
    return value if isinstance(value, int) and number(value) is not None else None


def table(value: t.Any) -> ReadOnlyDict:
    """A table, by text."""
    if not isinstance(value, dict):
        return {}
    first = itertools.islice(value.items(), MOST)
    return {key: each for key, each in first if isinstance(key, str)}


def items(value: t.Any) -> list[t.Any]:
    """A list's items."""
    return list(value[:MOST]) if isinstance(value, (list, tuple)) else []


def rows(value: t.Any) -> list[ReadOnlyDict]:
    """A list's tables."""
    return [table(row) for row in items(value) if isinstance(row, dict)]


def numbers(value: t.Any) -> dict[str, float]:
    """What is a number in a table."""
    found = {}
    for name, each in table(value).items():
        said = number(each)
        if said is not None:
            found[name] = said
    return found


def moment(value: t.Any) -> float | None:
    """Unix time of what a receipt or a manifest writes; None where it is no such time."""
    try:
        at = datetime.fromisoformat(text(value).replace("Z", "+00:00"))
        return at.replace(tzinfo=at.tzinfo or UTC).timestamp()
    except (ValueError, OverflowError):
        return None


NEVER = float("inf")
ORDER = ("gate", "gone", "created", "joined", "caught_up", "ready", "stable")  # as they mostly come


class Phase(t.NamedTuple):
    """Part of a step, named after what ends it; ``kind`` is away, back, proof, or (never ended) stuck."""

    name: str
    kind: str
    start: float
    end: float


class Led(t.NamedTuple):
    """A member leads these groups, each in its term."""

    member: int
    start: float
    end: float
    groups: tuple[tuple[str, int | None], ...]


class Change(t.NamedTuple):
    """From then on this member leads the group; None is nobody."""

    at: float
    group: str
    member: int | None
    term: int | None


def reached(step: ReadOnlyDict) -> dict[str, float]:
    """Seconds into the step at which phases ended; an older receipt says how long each took."""
    told = numbers(step.get("reached"))
    found = {phase: told[phase] for phase in STEP_PHASES if phase in told and told[phase] >= 0}
    return found or _added_up(step)


def _added_up(step: ReadOnlyDict) -> dict[str, float]:
    took = numbers(step.get("durations"))
    away = number(step.get("away_ms"))

    found: dict[str, float] = {}
    passed = 0.0
    for phase in STEP_PHASES:
        if phase in took:
            passed += max(0.0, took[phase])
            found[phase] = passed

    # Durations have it behind readiness, though it mostly comes before.
    if away is not None and "joined" in found:
        found["joined"] = min(found["joined"], max(0.0, away / 1000))

    # So they have this, and when it was is not told.
    if "stable" in found and found.get("caught_up") == found.get("ready"):
        found.pop("caught_up", None)
    return found


def phases(start: float, end: float, ends: t.Mapping[str, float]) -> tuple[Phase, ...]:
    """The step cut at the ``ends`` of its phases, which are counted like its start and end."""
    joined = ends.get("joined", NEVER)
    found = []
    at = start
    for name in sorted(ends, key=lambda phase: (ends[phase], ORDER.index(phase))):
        until = ends[name]
        if until <= at:
            continue

        kind = "away" if until <= joined else "back"
        if name == "stable":
            kind = "proof"
        found.append(Phase(name, kind, at, until))
        at = until

    if "stable" not in ends and end > at:
        pending = next(name for name in ORDER if name not in ends)
        found.append(Phase(pending, "stuck", at, end))
    return tuple(found)


def changes(step: ReadOnlyDict, start: float, end: float) -> list[Change]:
    """Who leads from when on; a receipt that is older than that tells it of the step's begin and end."""
    told = rows(step.get("leaders"))
    if not told:
        return [*_leaders(step, "before", start), *_leaders(step, "after", end)]

    found = []
    for change in told:
        at = number(change.get("at"))
        if at is not None:
            member = whole(change.get("member"))
            term = whole(change.get("term"))
            found.append(Change(start + at, text(change.get("group")), member, term))
    return found


def _leaders(step: ReadOnlyDict, side: str, at: float) -> t.Iterator[Change]:
    """Of one side of an older receipt's step, which names them by raft id."""
    groups = table(step.get(side)).get("groups")
    for group, said in table(groups).items():
        facts = table(said)
        leader = whole(facts.get("leader"))
        term = whole(facts.get("term"))
        member = None if leader is None else leader - 1
        yield Change(at, text(group), member, term)


class Span(t.NamedTuple):
    """For so long a member leads this one group in this term."""

    start: float
    end: float
    group: tuple[str, int | None]


def leads(told: t.Iterable[Change], end: float) -> tuple[Led, ...]:
    """Per member, the spans in which it leads the same groups in the same terms."""
    spans: dict[int, list[Span]] = {}
    ordered = sorted(told, key=lambda change: (change.group, change.at))
    for change, after in zip(ordered, [*ordered[1:], None]):
        until = end
        if after and after.group == change.group:
            until = after.at
        if change.member is not None and until > change.at:
            span = Span(change.at, until, (change.group, change.term))
            spans.setdefault(change.member, []).append(span)

    found: list[Led] = []
    for member in sorted(spans):
        found += _merged(member, spans[member])
    return tuple(found)


def _merged(member: int, spans: t.Sequence[Span]) -> list[Led]:
    """One for as long as its groups stay the same."""
    starts = {span.start for span in spans}
    ends = {span.end for span in spans}
    found: list[Led] = []
    for start, end in itertools.pairwise(sorted(starts | ends)):
        led = [span.group for span in spans if span.start <= start and end <= span.end]
        groups = tuple(sorted(led, key=str))

        if found and found[-1].groups == groups:
            found[-1] = found[-1]._replace(end=end)
        else:
            found.append(Led(member, start, end, groups))

    return [span for span in found if span.groups]
