# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What one pass leaves for the next: gain, waits and holds, and how long nothing has changed. Pure.

The time of a step counts from the last *gain*: a fact that this run had not seen before. A write is no
gain, and a fact that comes back is none either. Every operation names its facts out of a finite set, so
each of them is done one day, or holds: after ``step_timeout`` without a gain, or after so many writes. A
plan that begins anew is none of that: its rounds are counted, and there are at most ``ROUNDS``.

Nothing here outlives the run: a relaunch starts with an empty memory, which only ever waits longer.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

from ..cluster.content import WriteRate, measure_write_rate
from ..cluster.evaluation import find_stuck_reason_code
from ..cluster.model import Health, Member, Observation, Reason
from ..cluster.raft import get_leader_views
from ..reasons import get_rule

MAX_PLAN_ATTEMPTS = 2  # how often a plan may begin, the first time included
MAX_STALLED_WRITES = 50  # without a gain; a step needs a handful


ProgressFact: t.TypeAlias = t.Hashable


class StallTracker(t.NamedTuple):
    """How an operation goes on; seconds and writes count from the last gain."""

    known_facts: frozenset[ProgressFact] = frozenset()  # all that this run has seen
    stalled_seconds: float = 0.0
    stalled_writes: int = 0


def update_stall_tracker(
    before: StallTracker, facts: t.Iterable[ProgressFact], passed: float, wrote: bool
) -> StallTracker:
    """The state after a look. :param passed: seconds since the look before. :param wrote: the action after
    that look was a write.
    """
    known = before.known_facts | frozenset(facts)
    if len(known) > len(before.known_facts):
        return StallTracker(known)
    return StallTracker(known, before.stalled_seconds + passed, before.stalled_writes + wrote)


def check_for_stall(gain: StallTracker, seconds: float) -> Hold | None:
    """Why a further write may not be; None while it may. :param seconds: how long a step may last."""
    if gain.stalled_writes < MAX_STALLED_WRITES and gain.stalled_seconds < seconds:
        return None
    text = f"{gain.stalled_writes} writes in {gain.stalled_seconds:.0f} s, and nothing was gained by them"
    return Hold.from_reasons(Reason("no_progress", text))


def compute_effective_step_timeout(asked: float, cut_off: float, stable: float) -> float:
    """Seconds that a step may last: no fewer than a member needs that is back and cut off, of which nothing
    can be seen.

    :param asked: the operator's. :param cut_off: the profile's; 0 where it does not happen. :param stable:
        the window that follows.
    """
    return max(asked, cut_off + stable) if cut_off else asked


def wait_or_time_out(gain: StallTracker, seconds: float, reasons: tuple[Reason, ...]) -> Wait | Hold:
    """Wait for it, not for ever."""
    return (
        build_timeout_hold(gain.stalled_seconds, reasons)
        if gain.stalled_seconds >= seconds
        else Wait(reasons)
    )


def wait_for_stable_window(
    gain: StallTracker, seconds: float, proven: float, stable: float, how: str = "healthy"
) -> Wait | Hold:
    """Wait for the stable window; one that never comes to its end is no gain either.

    :param proven: seconds of it that have passed. :param stable: how long it is.
    """
    reason = Reason("not_stable", f"{how}, and {stable - proven:.0f} s of the stable window to go")
    return wait_or_time_out(gain, seconds + stable, (reason,))


@dataclass(frozen=True)
class Wait:
    """Look again; why is the first reason."""

    reasons: tuple[Reason, ...]


@dataclass(frozen=True)
class Hold:
    """Stop here and leave the cluster as it is: no member is down by our doing that was not before."""

    reasons: tuple[Reason, ...]

    @classmethod
    def from_reasons(cls, *reasons: Reason) -> Hold:
        """For these reasons, the first of which is told."""
        return cls(reasons)


def build_timeout_hold(waited: float, reasons: tuple[Reason, ...]) -> Hold:
    """Nothing has moved for too long. :param waited: seconds."""
    last = reasons[0]
    text = f"no progress for {waited:.0f} s; last: {last.code}: {last.message}"
    return Hold.from_reasons(Reason("step_timeout", text, last.member), *reasons)


# Time between two looks proves nothing beyond so many seconds: nobody watched.
MAX_COUNTED_GAP_SECONDS = 10.0


def extend_observed_duration(before: float, passed: float) -> float:
    """Seconds for which something has held, after a look at which it holds. The time before the first such
    look proves nothing, and none does that nobody watched.

    :param before: as of the look before, 0 where it did not hold. :param passed: seconds since that look.
    """
    return before + min(passed, MAX_COUNTED_GAP_SECONDS) if before else 0.001


# (ordinal, pod UID, restarts, group) -> the leader's last index when this process was first seen to follow it
CatchUpTargets = t.Mapping[tuple[int, str, int, str], int]


@dataclass(frozen=True)
class Stability:
    """Durations in seconds, ages of the newest look."""

    observed_at: float | None = None
    healthy_seconds: float = 0.0
    stuck_seconds: float = 0.0
    stall: StallTracker = field(default_factory=StallTracker)  # how long nothing was gained
    lagging_ordinals: frozenset[int] = frozenset()  # have not applied what their leader had when they joined
    stuck_reason_code: str = ""
    # ordinal -> UID and restarts at the last look
    process_identities: t.Mapping[int, tuple[str, int]] = field(default_factory=dict)
    raft_terms: tuple[tuple[str, int | None], ...] = ()  # of every group: an election breaks a window too
    # ordinal -> how long nothing has spoken against it; absent: something does
    healthy_seconds_by_ordinal: t.Mapping[int, float] = field(default_factory=dict)
    catch_up_targets: CatchUpTargets = field(default_factory=dict)
    write_rate: WriteRate = field(default_factory=WriteRate)


def update_stability(before: Stability, seen: Observation, verdict: Health) -> Stability:
    """The memory after this look, but for what was gained, which each operation knows itself."""
    passed = 0.0 if before.observed_at is None else max(0.0, seen.timestamp - before.observed_at)
    processes = {m.ordinal: (m.pod.uid, m.pod.restart_count) for m in seen.members if m.pod}
    terms = tuple((group.name, group.term) for group in verdict.groups)
    joined = _update_catch_up_targets(before.catch_up_targets, seen, verdict)
    behind = frozenset(m.ordinal for m in seen.members if m.pod and _is_catching_up(m, verdict, joined))

    steady = dict.fromkeys(_find_healthy_ordinals(seen, verdict) - behind, 0.0)
    if terms == before.raft_terms:  # an election breaks every window
        for ordinal in steady.keys() & before.healthy_seconds_by_ordinal.keys():
            if processes[ordinal] == before.process_identities[ordinal]:
                steady[ordinal] = before.healthy_seconds_by_ordinal[ordinal] + min(
                    passed, MAX_COUNTED_GAP_SECONDS
                )

    healthy_for = 0.0
    if verdict.healthy and not behind:
        healthy_for = min(steady.values(), default=0.0)

    code = find_stuck_reason_code(verdict)
    stuck_for = 0.0
    if code and code == before.stuck_reason_code:
        stuck_for = before.stuck_seconds + passed

    return Stability(
        observed_at=seen.timestamp,
        healthy_seconds=healthy_for,
        stuck_seconds=stuck_for,
        stall=before.stall,
        lagging_ordinals=behind,
        stuck_reason_code=code,
        process_identities=processes,
        raft_terms=terms,
        healthy_seconds_by_ordinal=steady,
        catch_up_targets=joined,
        write_rate=measure_write_rate(before.write_rate, seen, verdict),
    )


def record_progress(
    before: Stability, now: Stability, facts: t.Iterable[ProgressFact], wrote: bool
) -> Stability:
    """The memory with what this look has gained; ``wrote``: the action after the look before was a write."""
    passed = 0.0
    if before.observed_at is not None and now.observed_at is not None:
        passed = max(0.0, now.observed_at - before.observed_at)
    gain = update_stall_tracker(before.stall, facts, passed, wrote)
    return replace(now, stall=gain)


def _find_healthy_ordinals(seen: Observation, verdict: Health) -> frozenset[int]:
    """Ordinals against which nothing is said; what is said of no member in particular is said of all."""
    against = {r.member for r in verdict.reasons if not get_rule(r.code).is_side_effect}
    if None in against:
        return frozenset()
    return frozenset(m.ordinal for m in seen.members if m.pod and m.ordinal not in against)


def _update_catch_up_targets(before: CatchUpTargets, seen: Observation, verdict: Health) -> CatchUpTargets:
    """Marks of the processes that are there now; a new one for each that is seen to follow for the first
    time.

    A mark never exceeds the log of a leader with a majority behind it: entries that died with the leader
    before are not waited for.
    """
    leaders = get_leader_views(seen, verdict)
    found: dict[tuple[int, str, int, str], int] = {}

    for group in verdict.groups:
        last = leaders[group.name].last_log if group.name in leaders else None
        for m in seen.members:
            if m.pod is None:
                continue

            process = (m.ordinal, m.pod.uid, m.pod.restart_count, group.name)
            if process in before:
                found[process] = before[process]
                if last is not None and group.writes_possible:
                    found[process] = min(before[process], last)
                continue

            view = (m.raft or {}).get(group.name)
            if view and last is not None and (view.leader, view.term) == (group.leader, group.term):
                found[process] = last
    return found


def _is_catching_up(m: Member, verdict: Health, joined: CatchUpTargets) -> bool:
    """Is there a group of which it has not applied that much, or of which that is unknown?"""
    if m.pod is None or not verdict.groups:
        return True

    for group in verdict.groups:
        mark = joined.get((m.ordinal, m.pod.uid, m.pod.restart_count, group.name))
        view = (m.raft or {}).get(group.name)
        if mark is None or view is None or view.applied is None or view.applied < mark:
            return True
    return False
