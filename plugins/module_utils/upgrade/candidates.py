# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the member to replace next. Pure."""

from __future__ import annotations

import typing as t

from ..cluster.claim_findings import awaits_node
from ..cluster.members import on_delete, outdated, released, returning, serves, updated
from ..cluster.model import Member, Observation, SetView, Verdict
from ..cluster.raft import follows, heads, majorities
from ..operation.model import Stability
from ..reasons import get_rule


def uneventful(before: Observation, seen: Observation, ordinal: int) -> bool:
    """Since ``before``, did nothing happen that the next decision waits for? The member on its way is not
    back, and all others are where they were.
    """
    if before.set is None or seen.set is None or asked_of(before.set) != asked_of(seen.set):
        return False
    for then, m in zip(before.members, seen.members, strict=True):
        if m.ordinal != ordinal:
            if _place(then) != _place(m):
                return False
            continue

        trouble = m.pod.trouble if m.pod else ""
        if trouble and (then.pod is None or then.pod.trouble != trouble):
            return False
        if serves(m) and updated(m, seen.set):
            return False
    return True


def asked_of(sts: SetView) -> tuple[object, ...]:
    """All that people and this collection ask of a set."""
    return sts.template, sts.strategy, sts.partition, sts.replicas, dict(sts.annotations)


def _place(m: Member) -> tuple[object, ...] | None:
    return (m.pod.uid, m.pod.restarts, serves(m)) if m.pod else None


def led(seen: Observation, sts: SetView) -> list[Member]:
    """Members of another revision that the controller may take at any moment and has not taken yet."""
    waiting = [m for m in outdated(seen, sts) if released(m, sts)]
    return [m for m in waiting if m.pod and not m.pod.terminating]


def moving(seen: Observation, sts: SetView, memory: Stability) -> list[Member]:
    """Members that are away, or told to go, or back and not yet what they were."""
    return [m for m in seen.members if _moves(m, sts, memory)]


def _moves(m: Member, sts: SetView, memory: Stability) -> bool:
    if m.pod is None or m.pod.terminating:
        return True
    if not updated(m, sts):
        return released(m, sts)
    return not m.pod.ready or m.ordinal in memory.behind


def following(
    verdict: Verdict, sts: SetView, waiting: t.Sequence[Member], leader_last: bool, back: bool
) -> Member:
    """Who of ``waiting`` goes next: by the partition the highest ordinal; by hand the broken first, then
    leaders last or the newest first.
    """
    if not on_delete(sts) and not sts.restarting:
        return waiting[-1]

    broken = [m for m in waiting if not serves(m)]
    first = broken or waiting
    leaders = [group.leader for group in verdict.groups if leader_last]

    def by_creation(m: Member) -> tuple[str, int]:
        created = m.pod.created if m.pod else ""
        return created, -m.ordinal

    def by_leadership(m: Member) -> tuple[int, int]:
        return leaders.count(m.id), -m.ordinal

    if back or (returning(sts) and not sts.restarting):
        return max(first, key=by_creation)
    return min(first, key=by_leadership)


def only_it_is_broken(verdict: Verdict, m: Member) -> bool:
    """All that speaks against health is its own and curable by a new pod, or follows from its absence."""
    causes = [reason for reason in verdict.reasons if not get_rule(reason.code).is_side_effect]
    for cause in causes:
        mounts = cause.code == "claim_resizing" and m.claim is not None and awaits_node(m.claim)
        if cause.member != m.ordinal or not (mounts or get_rule(cause.code).fixable_by_new_pod):
            return False
    return bool(causes)


def broken_member(seen: Observation, verdict: Verdict, sts: SetView) -> Member | None:
    """The lowest member that does not serve, if it is of another revision, nothing goes with its pod, and the
    controller would make it anew.
    """
    m = next((m for m in seen.members if not serves(m)), None)
    if m is None or m.pod is None or m.pod.terminating or updated(m, sts):
        return None

    if seen.unknown:  # never on half a picture
        return None
    if any(_comes(other, sts) for other in seen.members):
        return None
    if not all(get_rule(r.code).fixable_by_new_pod for r in verdict.reasons if r.member == m.ordinal):
        return None
    if m.pod.started and not _spare(m, seen, verdict):
        return None
    return m


def _comes(m: Member, sts: SetView) -> bool:
    """It is on its way. One that has no pod is not: the controller makes pods in order, each when all below
    are Ready, so it may be waiting for the broken one.
    """
    if m.pod is None or serves(m):
        return False
    return m.pod.terminating or updated(m, sts)


def _spare(m: Member, seen: Observation, verdict: Verdict) -> bool:
    """In every group the others are a majority of voters against whose part nothing is said, whether
    Kubernetes calls them Ready or not.
    """
    leaders = heads(seen, verdict)
    for group in verdict.groups:
        if group.name not in leaders or not group.writes_possible:
            return False
        head = leaders[group.name]
        against = {r.member for r in verdict.reasons if r.group == group.name}

        voting = set()
        for other in seen.members:
            view = (other.raft or {}).get(group.name)
            if view is None or other is m or other.ordinal in against:
                continue
            if follows(other.id, view, group.leader, head):
                voting.add(other.id)

        if not majorities(head.voters, voting):
            return False
    return bool(verdict.groups)
