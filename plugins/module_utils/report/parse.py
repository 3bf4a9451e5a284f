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

MAX_ITEMS = 60  # of anything
MAX_TEXT_CHARS = 600  # characters of a text
MAX_NUMBER = 1e15  # of a number


def parse_text(value: t.Any) -> str:
    """One line of a string; nothing of anything else."""
    if not isinstance(value, str):
        return ""
    return sanitize_line(" ".join(value[: 4 * MAX_TEXT_CHARS].split()), MAX_TEXT_CHARS)


def parse_number(value: t.Any) -> float | None:
    """A number of a size that can be drawn."""
    if isinstance(value, bool) or not isinstance(value, (int, float)):
        return None
    return float(value) if -MAX_NUMBER < value < MAX_NUMBER else None


def parse_int(value: t.Any) -> int | None:
    """A whole number."""
    return value if isinstance(value, int) and parse_number(value) is not None else None


def parse_dict(value: t.Any) -> ReadOnlyDict:
    """A table, by text."""
    if not isinstance(value, dict):
        return {}
    first = itertools.islice(value.items(), MAX_ITEMS)
    return {key: each for key, each in first if isinstance(key, str)}


def parse_list(value: t.Any) -> list[t.Any]:
    """A list's items."""
    return list(value[:MAX_ITEMS]) if isinstance(value, (list, tuple)) else []


def parse_dict_list(value: t.Any) -> list[ReadOnlyDict]:
    """A list's tables."""
    return [parse_dict(row) for row in parse_list(value) if isinstance(row, dict)]


def parse_number_dict(value: t.Any) -> dict[str, float]:
    """What is a number in a table."""
    found = {}
    for name, each in parse_dict(value).items():
        said = parse_number(each)
        if said is not None:
            found[name] = said
    return found


def parse_timestamp(value: t.Any) -> float | None:
    """Unix time of what a receipt or a manifest writes; None where it is no such time."""
    try:
        at = datetime.fromisoformat(parse_text(value).replace("Z", "+00:00"))
        return at.replace(tzinfo=at.tzinfo or UTC).timestamp()
    except (ValueError, OverflowError):
        return None


NEVER_REACHED = float("inf")
PHASE_ORDER = ("gate", "gone", "created", "joined", "caught_up", "ready", "stable")  # as they mostly come


class Phase(t.NamedTuple):
    """Part of a step, named after what ends it; ``kind`` is away, back, proof, or (never ended) stuck."""

    name: str
    kind: str
    start_seconds: float
    end_seconds: float


class LeadershipPeriod(t.NamedTuple):
    """A member leads these groups, each in its term."""

    member: int
    start_seconds: float
    end_seconds: float
    groups: tuple[tuple[str, int | None], ...]


class LeaderChange(t.NamedTuple):
    """From then on this member leads the group; None is nobody."""

    at_seconds: float
    group: str
    member: int | None
    term: int | None


def parse_phase_end_times(step: ReadOnlyDict) -> dict[str, float]:
    """Seconds into the step at which phases ended; an older receipt says how long each took."""
    told = parse_number_dict(step.get("reached"))
    found = {phase: told[phase] for phase in STEP_PHASES if phase in told and told[phase] >= 0}
    return found or _derive_end_times_from_durations(step)


def _derive_end_times_from_durations(step: ReadOnlyDict) -> dict[str, float]:
    took = parse_number_dict(step.get("durations"))
    away = parse_number(step.get("away_ms"))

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


def split_into_phases(start: float, end: float, ends: t.Mapping[str, float]) -> tuple[Phase, ...]:
    """The step cut at the ``ends`` of its phases, which are counted like its start and end."""
    joined = ends.get("joined", NEVER_REACHED)
    found = []
    at = start
    for name in sorted(ends, key=lambda phase: (ends[phase], PHASE_ORDER.index(phase))):
        until = ends[name]
        if until <= at:
            continue

        kind = "away" if until <= joined else "back"
        if name == "stable":
            kind = "proof"
        found.append(Phase(name, kind, at, until))
        at = until

    if "stable" not in ends and end > at:
        pending = next(name for name in PHASE_ORDER if name not in ends)
        found.append(Phase(pending, "stuck", at, end))
    return tuple(found)


def parse_leader_changes(step: ReadOnlyDict, start: float, end: float) -> list[LeaderChange]:
    """Who leads from when on; a receipt that is older than that tells it of the step's begin and end."""
    told = parse_dict_list(step.get("leaders"))
    if not told:
        return [*_parse_legacy_leaders(step, "before", start), *_parse_legacy_leaders(step, "after", end)]

    found = []
    for change in told:
        at = parse_number(change.get("at"))
        if at is not None:
            member = parse_int(change.get("member"))
            term = parse_int(change.get("term"))
            found.append(LeaderChange(start + at, parse_text(change.get("group")), member, term))
    return found


def _parse_legacy_leaders(step: ReadOnlyDict, side: str, at: float) -> t.Iterator[LeaderChange]:
    """Of one side of an older receipt's step, which names them by raft id."""
    groups = parse_dict(step.get(side)).get("groups")
    for group, said in parse_dict(groups).items():
        facts = parse_dict(said)
        leader = parse_int(facts.get("leader"))
        term = parse_int(facts.get("term"))
        member = None if leader is None else leader - 1
        yield LeaderChange(at, parse_text(group), member, term)


class GroupLeadership(t.NamedTuple):
    """For so long a member leads this one group in this term."""

    start_seconds: float
    end_seconds: float
    group_and_term: tuple[str, int | None]


def build_leadership_periods(told: t.Iterable[LeaderChange], end: float) -> tuple[LeadershipPeriod, ...]:
    """Per member, the spans in which it leads the same groups in the same terms."""
    spans: dict[int, list[GroupLeadership]] = {}
    ordered = sorted(told, key=lambda change: (change.group, change.at_seconds))
    for change, after in zip(ordered, [*ordered[1:], None]):
        until = end
        if after and after.group == change.group:
            until = after.at_seconds
        if change.member is not None and until > change.at_seconds:
            span = GroupLeadership(change.at_seconds, until, (change.group, change.term))
            spans.setdefault(change.member, []).append(span)

    found: list[LeadershipPeriod] = []
    for member in sorted(spans):
        found += _merge_group_leaderships(member, spans[member])
    return tuple(found)


def _merge_group_leaderships(member: int, spans: t.Sequence[GroupLeadership]) -> list[LeadershipPeriod]:
    """One for as long as its groups stay the same."""
    starts = {span.start_seconds for span in spans}
    ends = {span.end_seconds for span in spans}
    found: list[LeadershipPeriod] = []
    for start, end in itertools.pairwise(sorted(starts | ends)):
        led = [
            span.group_and_term for span in spans if span.start_seconds <= start and end <= span.end_seconds
        ]
        groups = tuple(sorted(led, key=str))

        if found and found[-1].groups == groups:
            found[-1] = found[-1]._replace(end_seconds=end)
        else:
            found.append(LeadershipPeriod(member, start, end, groups))

    return [span for span in found if span.groups]
