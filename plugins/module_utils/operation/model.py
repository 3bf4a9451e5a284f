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

ROUNDS = 2  # how often a plan may begin, the first time included
WRITES = 50  # without a gain; a step needs a handful


Fact: t.TypeAlias = t.Hashable


class Gain(t.NamedTuple):
    """How an operation goes on; seconds and writes count from the last gain."""

    facts: frozenset[Fact] = frozenset()  # all that this run has seen
    waited: float = 0.0
    writes: int = 0


def counted(before: Gain, facts: t.Iterable[Fact], passed: float, wrote: bool) -> Gain:
    """The state after a look. :param passed: seconds since the look before. :param wrote: the action after
    that look was a write.
    """
    known = before.facts | frozenset(facts)
    if len(known) > len(before.facts):
        return Gain(known)
    return Gain(known, before.waited + passed, before.writes + wrote)


def barred(gain: Gain, seconds: float) -> Hold | None:
    """Why a further write may not be; None while it may. :param seconds: how long a step may last."""
    if gain.writes < WRITES and gain.waited < seconds:
        return None
    text = f"{gain.writes} writes in {gain.waited:.0f} s, and nothing was gained by them"
    return Hold.of(Reason("no_progress", text))


def lasting(asked: float, cut_off: float, stable: float) -> float:
    """Seconds that a step may last: no fewer than a member needs that is back and cut off, of which nothing
    can be seen.

    :param asked: the operator's. :param cut_off: the profile's; 0 where it does not happen. :param stable:
        the window that follows.
    """
    return max(asked, cut_off + stable) if cut_off else asked


def patiently(gain: Gain, seconds: float, reasons: tuple[Reason, ...]) -> Wait | Hold:
    """Wait for it, not for ever."""
    return timed_out(gain.waited, reasons) if gain.waited >= seconds else Wait(reasons)


def steadily(gain: Gain, seconds: float, proven: float, stable: float, how: str = "healthy") -> Wait | Hold:
    """Wait for the stable window; one that never comes to its end is no gain either.

    :param proven: seconds of it that have passed. :param stable: how long it is.
    """
    reason = Reason("not_stable", f"{how}, and {stable - proven:.0f} s of the stable window to go")
    return patiently(gain, seconds + stable, (reason,))


@dataclass(frozen=True)
class Wait:
    """Look again; why is the first reason."""

    reasons: tuple[Reason, ...]


@dataclass(frozen=True)
class Hold:
    """Stop here and leave the cluster as it is: no member is down by our doing that was not before."""

    reasons: tuple[Reason, ...]

    @classmethod
    def of(cls, *reasons: Reason) -> Hold:
        """For these reasons, the first of which is told."""
        return cls(reasons)


def timed_out(waited: float, reasons: tuple[Reason, ...]) -> Hold:
    """Nothing has moved for too long. :param waited: seconds."""
    last = reasons[0]
    text = f"no progress for {waited:.0f} s; last: {last.code}: {last.message}"
    return Hold.of(Reason("step_timeout", text, last.member), *reasons)


# Time between two looks proves nothing beyond so many seconds: nobody watched.
UNWATCHED = 10.0


def watched(before: float, passed: float) -> float:
    """Seconds for which something has held, after a look at which it holds. The time before the first such
    look proves nothing, and none does that nobody watched.

    :param before: as of the look before, 0 where it did not hold. :param passed: seconds since that look.
    """
    return before + min(passed, UNWATCHED) if before else 0.001


# (ordinal, pod UID, restarts, group) -> the leader's last index when this process was first seen to follow it
Joined = t.Mapping[tuple[int, str, int, str], int]


@dataclass(frozen=True)
class Stability:
    """Durations in seconds, ages of the newest look."""

    at: float | None = None
    healthy_for: float = 0.0
    stuck_for: float = 0.0
    gain: Gain = field(default_factory=Gain)  # how long nothing was gained
    behind: frozenset[int] = frozenset()  # have not applied what their leader had when they joined
    stuck_code: str = ""
    # ordinal -> UID and restarts at the last look
    processes: t.Mapping[int, tuple[str, int]] = field(default_factory=dict)
    terms: tuple[tuple[str, int | None], ...] = ()  # of every group: an election breaks a window too
    # ordinal -> how long nothing has spoken against it; absent: something does
    steady: t.Mapping[int, float] = field(default_factory=dict)
    joined: Joined = field(default_factory=dict)
    pace: WriteRate = field(default_factory=WriteRate)


def track(before: Stability, seen: Observation, verdict: Health) -> Stability:
    """The memory after this look, but for what was gained, which each operation knows itself."""
    passed = 0.0 if before.at is None else max(0.0, seen.timestamp - before.at)
    processes = {m.ordinal: (m.pod.uid, m.pod.restart_count) for m in seen.members if m.pod}
    terms = tuple((group.name, group.term) for group in verdict.groups)
    joined = _joined(before.joined, seen, verdict)
    behind = frozenset(m.ordinal for m in seen.members if m.pod and _behind(m, verdict, joined))

    steady = dict.fromkeys(_well(seen, verdict) - behind, 0.0)
    if terms == before.terms:  # an election breaks every window
        for ordinal in steady.keys() & before.steady.keys():
            if processes[ordinal] == before.processes[ordinal]:
                steady[ordinal] = before.steady[ordinal] + min(passed, UNWATCHED)

    healthy_for = 0.0
    if verdict.healthy and not behind:
        healthy_for = min(steady.values(), default=0.0)

    code = find_stuck_reason_code(verdict)
    stuck_for = 0.0
    if code and code == before.stuck_code:
        stuck_for = before.stuck_for + passed

    return Stability(
        at=seen.timestamp,
        healthy_for=healthy_for,
        stuck_for=stuck_for,
        gain=before.gain,
        behind=behind,
        stuck_code=code,
        processes=processes,
        terms=terms,
        steady=steady,
        joined=joined,
        pace=measure_write_rate(before.pace, seen, verdict),
    )


def gained(before: Stability, now: Stability, facts: t.Iterable[Fact], wrote: bool) -> Stability:
    """The memory with what this look has gained; ``wrote``: the action after the look before was a write."""
    passed = 0.0
    if before.at is not None and now.at is not None:
        passed = max(0.0, now.at - before.at)
    gain = counted(before.gain, facts, passed, wrote)
    return replace(now, gain=gain)


def _well(seen: Observation, verdict: Health) -> frozenset[int]:
    """Ordinals against which nothing is said; what is said of no member in particular is said of all."""
    against = {r.member for r in verdict.reasons if not get_rule(r.code).is_side_effect}
    if None in against:
        return frozenset()
    return frozenset(m.ordinal for m in seen.members if m.pod and m.ordinal not in against)


def _joined(before: Joined, seen: Observation, verdict: Health) -> Joined:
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


def _behind(m: Member, verdict: Health, joined: Joined) -> bool:
    """Is there a group of which it has not applied that much, or of which that is unknown?"""
    if m.pod is None or not verdict.groups:
        return True

    for group in verdict.groups:
        mark = joined.get((m.ordinal, m.pod.uid, m.pod.restart_count, group.name))
        view = (m.raft or {}).get(group.name)
        if mark is None or view is None or view.applied is None or view.applied < mark:
            return True
    return False
