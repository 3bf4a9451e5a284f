# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts the phases of a member's restart and the raft leaders' changes on one time axis. Pure."""

from __future__ import annotations

import itertools
import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...engine.receipts.receipt import STEP_PHASES
from ...records.receipts import MemberState, StoredStep

NEVER_REACHED = float("inf")
# The order in which a member usually reaches the phases.
PHASE_ORDER = ("gate", "gone", "created", "joined", "caught_up", "ready", "stable")


class RestartPhase(t.NamedTuple):
    """One phase of a member's restart. It is named after the event that ends it, such as ``joined``.

    ``kind`` selects the style in the chart:

    - ``away``: the member is out of its raft groups.
    - ``back``: the member has rejoined them, but its stability check has not started.
    - ``proof``: the stability check is running.
    - ``stuck``: the phase never ended.
    """

    name: str
    kind: str
    start_seconds: float
    end_seconds: float


class LeadershipPeriod(t.NamedTuple):
    """A time span in which one member is the leader of an unchanged set of raft groups.

    ``groups`` has a (group name, raft term) pair for each group.
    """

    member: int
    start_seconds: float
    end_seconds: float
    groups: tuple[tuple[str, int | None], ...]


class LeaderChange(t.NamedTuple):
    """A change of a raft group's leader at the time ``at_seconds``.

    ``member`` is the new leader, or None if the group has no leader.
    """

    at_seconds: float
    group: str
    member: int | None
    term: int | None


def get_phase_end_times(step: StoredStep) -> dict[str, float]:
    """Return when each phase of a member's restart ended, in seconds since the restart began.

    Older receipts (operation records) have only the duration of each phase. For these, the end times are
    calculated from the durations.
    """
    reached = step.reached
    end_times = {phase: reached[phase] for phase in STEP_PHASES if phase in reached and reached[phase] >= 0}
    return end_times or _derive_end_times_from_durations(step)


def _derive_end_times_from_durations(step: StoredStep) -> dict[str, float]:
    durations = step.durations
    downtime_ms = step.away_ms

    end_times: dict[str, float] = {}
    elapsed_seconds = 0.0
    for phase in STEP_PHASES:
        if phase in durations:
            elapsed_seconds += max(0.0, durations[phase])
            end_times[phase] = elapsed_seconds

    # The durations list "joined" after "ready", but a member usually joins before it is Ready.
    if downtime_ms is not None and "joined" in end_times:
        end_times["joined"] = min(end_times["joined"], max(0.0, downtime_ms / 1000))

    # They also list "caught_up" after "ready". If it took no time there, its real time is unknown.
    if "stable" in end_times and end_times.get("caught_up") == end_times.get("ready"):
        end_times.pop("caught_up", None)
    return end_times


def split_restart_into_phases(
    start: float, end: float, phase_ends: Mapping[str, float]
) -> tuple[RestartPhase, ...]:
    """Split a member's restart into consecutive phases.

    If the restart did not finish, the last phase has the kind ``stuck``.

    :param phase_ends: when each phase ended, on the same time axis as ``start`` and ``end``.
    """
    joined_at = phase_ends.get("joined", NEVER_REACHED)
    phases = []
    phase_start = start
    for name in sorted(phase_ends, key=lambda phase: (phase_ends[phase], PHASE_ORDER.index(phase))):
        phase_end = phase_ends[name]
        if phase_end <= phase_start:
            continue

        kind = "away" if phase_end <= joined_at else "back"
        if name == "stable":
            kind = "proof"
        phases.append(RestartPhase(name, kind, phase_start, phase_end))
        phase_start = phase_end

    if "stable" not in phase_ends and end > phase_start:
        pending_phase = next(name for name in PHASE_ORDER if name not in phase_ends)
        phases.append(RestartPhase(pending_phase, "stuck", phase_start, end))
    return tuple(phases)


def list_leader_changes(step: StoredStep, start: float, end: float) -> list[LeaderChange]:
    """Return the raft leader changes during one member's restart.

    Older receipts (operation records) have only the leaders before and after the restart.
    """
    if not step.leaders:
        return [*_list_leaders(step.before, start), *_list_leaders(step.after or MemberState(), end)]
    return [LeaderChange(start + each.at, each.group, each.member, each.term) for each in step.leaders]


def _list_leaders(state: MemberState, at_seconds: float) -> Iterator[LeaderChange]:
    for group, status in state.groups.items():
        member = None if status.leader is None else status.leader - 1  # a raft ID is the ordinal + 1
        yield LeaderChange(at_seconds, group, member, status.term)


class SingleGroupLeadershipPeriod(t.NamedTuple):
    """A period in which a member leads one raft group in one term."""

    start_seconds: float
    end_seconds: float
    group_and_term: tuple[str, int | None]


def build_leadership_periods(changes: Iterable[LeaderChange], end: float) -> tuple[LeadershipPeriod, ...]:
    """Turn a list of leader changes into the time spans in which each member was a raft leader.

    A new span starts whenever the groups that the member leads, or their raft terms, change.
    """
    leaderships_by_member: dict[int, list[SingleGroupLeadershipPeriod]] = {}
    ordered = sorted(changes, key=lambda change: (change.group, change.at_seconds))
    for change, next_change in zip(ordered, [*ordered[1:], None]):
        until = end
        if next_change and next_change.group == change.group:
            until = next_change.at_seconds
        if change.member is not None and until > change.at_seconds:
            leadership = SingleGroupLeadershipPeriod(change.at_seconds, until, (change.group, change.term))
            leaderships_by_member.setdefault(change.member, []).append(leadership)

    periods: list[LeadershipPeriod] = []
    for member in sorted(leaderships_by_member):
        periods += _merge_leadership_periods(member, leaderships_by_member[member])
    return tuple(periods)


def _merge_leadership_periods(
    member: int, leaderships: Sequence[SingleGroupLeadershipPeriod]
) -> list[LeadershipPeriod]:
    """Merge one member's leadership spans, which are per raft group, into a single timeline.

    A new period starts whenever the groups that the member leads, or their raft terms, change.
    """
    starts = {span.start_seconds for span in leaderships}
    ends = {span.end_seconds for span in leaderships}
    periods: list[LeadershipPeriod] = []
    for start, end in itertools.pairwise(sorted(starts | ends)):
        led_groups = [
            span.group_and_term
            for span in leaderships
            if span.start_seconds <= start and end <= span.end_seconds
        ]
        groups = tuple(sorted(led_groups, key=str))

        if periods and periods[-1].groups == groups:
            periods[-1] = periods[-1]._replace(end_seconds=end)
        else:
            periods.append(LeadershipPeriod(member, start, end, groups))

    return [period for period in periods if period.groups]
