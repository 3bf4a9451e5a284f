# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the growth of the claims does next: one look and a goal in, one action out. Pure; time is a field of
what was seen.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

from ..cluster.model import Health, Observation, Pvc, Reason, VolumeUsage
from ..cluster.pvc_findings import (
    check_resize,
    check_space_measurable,
    mark_usage_unavailable,
    needs_remount_to_resize,
)
from ..k8s.quantities import parse_quantity
from ..operation import model
from ..operation.model import Hold, Wait
from ..timing import Timing
from ..volumes import findings
from ..volumes.model import PvcTemplate, StorageObservation

FRESH_SECONDS = 60  # a warning that is older may be of an attempt before this one
KUBELET_SECONDS = 180  # within which a kubelet has tried to grow a file system that is mounted
FULL_PERCENT = 5  # a member with less free may be ill of it, and growth is the cure
SMALL, GROWING, FAILED, UNMEASURED, GROWN = "small", "growing", "failed", "unmeasured", "grown"


@dataclass(frozen=True)
class Goal(Timing):
    """How large, and how patiently; times in seconds."""

    size: str
    measure: bool = True  # the kubelet's own figure is asked for, else the claim's status is believed
    restarted: frozenset[int] = frozenset()  # ordinals, by this run, so that their file systems grow


@dataclass(frozen=True)
class Memory:
    """What looks before this one have left."""

    at: float | None = None
    # claim -> bytes of its file system before it was asked to grow
    before: t.Mapping[str, int] = field(default_factory=dict)
    gain: model.StallTracker = field(default_factory=model.StallTracker)  # how long nothing was gained
    failed_for: float = 0.0
    healthy_for: float = 0.0
    wrote: bool = False


@dataclass(frozen=True)
class State:
    """One look at claims and members, and the memory after it."""

    claims: StorageObservation
    seen: Observation
    verdict: Health
    memory: Memory = Memory()

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""
        return self.memory.at


@dataclass(frozen=True)
class Ask:
    """Ask for the new size of one claim."""

    claim: Pvc


@dataclass(frozen=True)
class Recreate:
    """All claims have grown: bring the claim template up to date."""


@dataclass(frozen=True)
class Done:
    """Every claim, its file system and the template have the size."""


Action: t.TypeAlias = Ask | Recreate | Wait | Hold | Done


def decide(look: State, goal: Goal) -> Action:
    """The next action; a write only as long as writes gain anything."""
    action = _next(look, goal)
    if isinstance(action, (Ask, Recreate)):
        return model.check_for_stall(look.memory.gain, goal.step_timeout + goal.stable_seconds) or action
    return action


def _next(look: State, goal: Goal) -> Action:
    template = chosen(look.claims)
    if template is None:
        return Hold((Reason("set_missing", "the StatefulSet, or its claim template, does not exist"),))

    todo = []
    for claim in ordered(look.claims):
        where = place(claim, look, goal)
        if where in (GROWING, FAILED, UNMEASURED):
            return _under_way(claim, where, look, goal)
        if where == SMALL:
            todo.append(claim)
    stale = parse_quantity(template.size) != parse_quantity(goal.size)
    if not (todo or stale or look.memory.wrote):
        return Done()

    against = blockers(look)
    if against:
        return _patiently(against, look, goal)
    healthy_for = look.memory.healthy_for
    if healthy_for < goal.stable_seconds:
        return model.wait_for_stable_window(
            look.memory.gain, goal.step_timeout, healthy_for, goal.stable_seconds
        )

    if todo:
        return Ask(todo[0])
    return Recreate() if stale else Done()


def chosen(seen: StorageObservation) -> PvcTemplate | None:
    """The template whose claims grow: the one with the members' data."""
    if seen.sts is None:
        return None
    data = seen.sts.data_template_name
    return next((each for each in seen.sts.pvc_templates if each.name == data), None)


def expected(seen: StorageObservation) -> list[str]:
    """The names of the claims that are to have the size."""
    template = chosen(seen)
    slots = findings.list_expected_pvcs(seen.sts) if seen.sts else []
    return [slot.pvc for slot in slots if slot.template == template]


def whole(seen: StorageObservation) -> bool:
    """Are they all there? Of one that is not, or of no member at all, nobody can say that it has grown."""
    names = expected(seen)
    return bool(names) and all(name in seen.pvcs for name in names)


def ordered(seen: StorageObservation) -> list[Pvc]:
    """The claims that grow, those first whose volume is full, then the highest ordinal."""
    names = expected(seen)
    mine = [seen.pvcs[name] for name in names if name in seen.pvcs]
    ill = full(seen)
    return sorted(mine, key=lambda c: (c.ordinal not in ill, -c.ordinal))


def full(seen: StorageObservation) -> set[int]:
    """Ordinals whose volume has hardly anything free."""
    return {
        c.ordinal
        for c in seen.pvcs.values()
        if isinstance(c.usage, VolumeUsage) and c.usage.free_percent < FULL_PERCENT
    }


def blockers(look: State) -> tuple[Reason, ...]:
    """What speaks against going on; not what a full volume does to its member, since growth is the cure."""
    ill = full(look.claims)
    if 2 * len(ill) > len(expected(look.claims)):  # nobody is well before a majority has room again
        return tuple(r for r in look.verdict.reasons if r.code == "split_brain")
    return tuple(
        r
        for r in look.verdict.reasons
        if r.code != "claim_resizing" and (r.member is None or r.member not in ill)
    )


def place(claim: Pvc, look: State, goal: Goal) -> str:
    """How far a claim is."""
    if parse_quantity(claim.requested_size) != parse_quantity(goal.size):
        return SMALL
    now = look.claims.observed_at
    codes = {reason.code for reason in check_resize(claim)}
    if codes:
        failed = "resize_failed" in codes or _warned(claim, now)
        return FAILED if failed else GROWING

    believed = not goal.measure or any(check_space_measurable(mark_usage_unavailable(claim, now)))
    return GROWN if believed or _measured(claim, look) else UNMEASURED


def _warned(claim: Pvc, now: float) -> bool:
    """A driver that says it may yet succeed leaves no condition on the claim, only a warning at each
    attempt.
    """
    if claim.resize_status.startswith("Node") or "FileSystemResizePending" in claim.conditions:
        return False  # the volume has grown since; a node's failure is a condition
    lately = claim.event_timestamp is not None and now - claim.event_timestamp <= FRESH_SECONDS
    return lately and claim.event_message.startswith(("VolumeResizeFailed", "FileSystemResizeFailed"))


def _measured(claim: Pvc, look: State) -> bool:
    """Has the file system itself the size? It keeps a part for itself, the same before and after as far as is
    known.
    """
    used = claim.usage
    before = look.memory.before.get(claim.name)
    if not isinstance(used, VolumeUsage):
        return False
    size = parse_quantity(claim.requested_size)
    if before is None:  # asked by a run before this one
        return used.capacity_bytes >= size * 85 / 100
    return used.capacity_bytes > before and used.capacity_bytes >= size * 85 / 100


def _under_way(claim: Pvc, where: str, look: State, goal: Goal) -> Action:
    if where == UNMEASURED:
        return _patiently((_unmeasured(claim),), look, goal)

    if needs_remount_to_resize(claim) and claim.ordinal not in goal.restarted:
        return _mounted(claim, look, goal)

    reasons = tuple(check_resize(claim))
    if where == FAILED:
        reasons = tuple(replace(r, code="resize_failed") for r in reasons)
        if look.memory.failed_for >= goal.stuck_timeout:
            return Hold(reasons)
    return _patiently(reasons, look, goal)


def _mounted(claim: Pvc, look: State, goal: Goal) -> Wait | Hold:
    """Its node is given time to grow the file system under the member."""
    begun = claim.resize_status == "NodeResizeInProgress"
    if look.memory.gain.stalled_seconds < max(goal.stuck_timeout, 0 if begun else KUBELET_SECONDS):
        return _patiently(tuple(check_resize(claim)), look, goal)
    text = f"the file system of {claim.name} does not grow while it is mounted"
    return Hold.from_reasons(Reason("resize_offline", text, claim.ordinal), *check_resize(claim))


def _unmeasured(claim: Pvc) -> Reason:
    """It has grown, and its file system is not known to have."""
    used = claim.usage
    code, has = "resize_pending", "not measured yet"
    if isinstance(used, VolumeUsage):
        has = f"{used.capacity_bytes} bytes"
    elif used is not None:
        code, has = used.code, used.message
    return Reason(code, f"{claim.name} has {claim.capacity}; its file system: {has}", claim.ordinal)


def _patiently(reasons: tuple[Reason, ...], look: State, goal: Goal) -> Wait | Hold:
    return model.wait_or_time_out(look.memory.gain, goal.step_timeout, reasons)


def remember(before: Memory, look: State, goal: Goal, wrote: bool = False) -> Memory:
    """The memory after a look; ``wrote`` is whether something was written since the one before."""
    now = look.claims.observed_at
    passed = 0.0 if before.at is None else now - before.at

    claims = ordered(look.claims)
    places = {c.name: place(c, look, goal) for c in claims}
    failing = FAILED in places.values()
    sizes = dict(before.before)
    for claim in claims:
        if places[claim.name] == SMALL and isinstance(claim.usage, VolumeUsage):
            sizes[claim.name] = claim.usage.capacity_bytes

    well = not blockers(look)
    healthy_for = model.extend_observed_duration(before.healthy_for, passed) if well and not wrote else 0.0
    stable = healthy_for >= goal.stable_seconds if well else None
    facts = _facts(look, goal, places, stable)
    return Memory(
        at=now,
        before=sizes,
        gain=model.update_stall_tracker(before.gain, facts, passed, wrote),
        failed_for=before.failed_for + passed if failing else 0.0,
        healthy_for=healthy_for,
        wrote=before.wrote or wrote,
    )


def _facts(
    look: State, goal: Goal, places: t.Mapping[str, str], stable: bool | None
) -> t.Iterator[model.ProgressFact]:
    """How far the growth is. :param stable: the stable window has passed; None where something speaks against
    the members.
    """
    template = chosen(look.claims)
    done = (
        sum(where == GROWN for where in places.values()),
        template is not None and parse_quantity(template.size) == parse_quantity(goal.size),
    )
    yield "grown", done
    if stable is not None:
        yield "well", done, stable

    for claim in ordered(look.claims):
        yield "claim", claim.name, places[claim.name], claim.resize_status, claim.capacity
