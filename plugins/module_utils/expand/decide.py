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

MAX_WARNING_AGE_SECONDS = 60  # a warning that is older may be of an attempt before this one
KUBELET_RESIZE_WAIT_SECONDS = 180  # within which a kubelet has tried to grow a file system that is mounted
NEARLY_FULL_FREE_PERCENT = 5  # a member with less free may be ill of it, and growth is the cure
RESIZE_NEEDED, RESIZE_IN_PROGRESS, RESIZE_FAILED, RESIZE_UNVERIFIED, RESIZE_COMPLETE = (
    "small",
    "growing",
    "failed",
    "unmeasured",
    "grown",
)


@dataclass(frozen=True)
class ExpandOptions(Timing):
    """How large, and how patiently; times in seconds."""

    size: str
    measure_filesystem: bool = (
        True  # the kubelet's own figure is asked for, else the claim's status is believed
    )
    restarted_ordinals: frozenset[int] = frozenset()  # ordinals, by this run, so that their file systems grow


@dataclass(frozen=True)
class ExpandHistory:
    """What looks before this one have left."""

    observed_at: float | None = None
    # claim -> bytes of its file system before it was asked to grow
    original_filesystem_bytes: t.Mapping[str, int] = field(default_factory=dict)
    stall: model.StallTracker = field(default_factory=model.StallTracker)  # how long nothing was gained
    failing_seconds: float = 0.0
    healthy_seconds: float = 0.0
    has_written: bool = False


@dataclass(frozen=True)
class ExpandState:
    """One look at claims and members, and the memory after it."""

    storage: StorageObservation
    observation: Observation
    health: Health
    history: ExpandHistory = ExpandHistory()

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""
        return self.history.observed_at


@dataclass(frozen=True)
class RequestResize:
    """Ask for the new size of one claim."""

    pvc: Pvc


@dataclass(frozen=True)
class RecreateStatefulSet:
    """All claims have grown: bring the claim template up to date."""


@dataclass(frozen=True)
class Done:
    """Every claim, its file system and the template have the size."""


Action: t.TypeAlias = RequestResize | RecreateStatefulSet | Wait | Hold | Done


def decide(look: ExpandState, goal: ExpandOptions) -> Action:
    """The next action; a write only as long as writes gain anything."""
    action = _choose_next_action(look, goal)
    if isinstance(action, (RequestResize, RecreateStatefulSet)):
        return model.check_for_stall(look.history.stall, goal.step_timeout + goal.stable_seconds) or action
    return action


def _choose_next_action(look: ExpandState, goal: ExpandOptions) -> Action:
    template = find_data_pvc_template(look.storage)
    if template is None:
        return Hold((Reason("set_missing", "the StatefulSet, or its claim template, does not exist"),))

    todo = []
    for claim in list_pvcs_in_resize_order(look.storage):
        where = get_resize_status(claim, look, goal)
        if where in (RESIZE_IN_PROGRESS, RESIZE_FAILED, RESIZE_UNVERIFIED):
            return _decide_during_resize(claim, where, look, goal)
        if where == RESIZE_NEEDED:
            todo.append(claim)
    stale = parse_quantity(template.size) != parse_quantity(goal.size)
    if not (todo or stale or look.history.has_written):
        return Done()

    against = find_expansion_blockers(look)
    if against:
        return _wait_or_time_out(against, look, goal)
    healthy_for = look.history.healthy_seconds
    if healthy_for < goal.stable_seconds:
        return model.wait_for_stable_window(
            look.history.stall, goal.step_timeout, healthy_for, goal.stable_seconds
        )

    if todo:
        return RequestResize(todo[0])
    return RecreateStatefulSet() if stale else Done()


def find_data_pvc_template(seen: StorageObservation) -> PvcTemplate | None:
    """The template whose claims grow: the one with the members' data."""
    if seen.sts is None:
        return None
    data = seen.sts.data_template_name
    return next((each for each in seen.sts.pvc_templates if each.name == data), None)


def list_expected_pvc_names(seen: StorageObservation) -> list[str]:
    """The names of the claims that are to have the size."""
    template = find_data_pvc_template(seen)
    slots = findings.list_expected_pvcs(seen.sts) if seen.sts else []
    return [slot.pvc for slot in slots if slot.template == template]


def has_all_pvcs(seen: StorageObservation) -> bool:
    """Are they all there? Of one that is not, or of no member at all, nobody can say that it has grown."""
    names = list_expected_pvc_names(seen)
    return bool(names) and all(name in seen.pvcs for name in names)


def list_pvcs_in_resize_order(seen: StorageObservation) -> list[Pvc]:
    """The claims that grow, those first whose volume is full, then the highest ordinal."""
    names = list_expected_pvc_names(seen)
    mine = [seen.pvcs[name] for name in names if name in seen.pvcs]
    ill = find_ordinals_with_full_volumes(seen)
    return sorted(mine, key=lambda c: (c.ordinal not in ill, -c.ordinal))


def find_ordinals_with_full_volumes(seen: StorageObservation) -> set[int]:
    """Ordinals whose volume has hardly anything free."""
    return {
        c.ordinal
        for c in seen.pvcs.values()
        if isinstance(c.usage, VolumeUsage) and c.usage.free_percent < NEARLY_FULL_FREE_PERCENT
    }


def find_expansion_blockers(look: ExpandState) -> tuple[Reason, ...]:
    """What speaks against going on; not what a full volume does to its member, since growth is the cure."""
    ill = find_ordinals_with_full_volumes(look.storage)
    if 2 * len(ill) > len(
        list_expected_pvc_names(look.storage)
    ):  # nobody is well before a majority has room again
        return tuple(r for r in look.health.reasons if r.code == "split_brain")
    return tuple(
        r
        for r in look.health.reasons
        if r.code != "claim_resizing" and (r.member is None or r.member not in ill)
    )


def get_resize_status(claim: Pvc, look: ExpandState, goal: ExpandOptions) -> str:
    """How far a claim is."""
    if parse_quantity(claim.requested_size) != parse_quantity(goal.size):
        return RESIZE_NEEDED
    now = look.storage.observed_at
    codes = {reason.code for reason in check_resize(claim)}
    if codes:
        failed = "resize_failed" in codes or _has_recent_resize_warning(claim, now)
        return RESIZE_FAILED if failed else RESIZE_IN_PROGRESS

    believed = not goal.measure_filesystem or any(check_space_measurable(mark_usage_unavailable(claim, now)))
    return RESIZE_COMPLETE if believed or _has_filesystem_grown(claim, look) else RESIZE_UNVERIFIED


def _has_recent_resize_warning(claim: Pvc, now: float) -> bool:
    """A driver that says it may yet succeed leaves no condition on the claim, only a warning at each
    attempt.
    """
    if claim.resize_status.startswith("Node") or "FileSystemResizePending" in claim.conditions:
        return False  # the volume has grown since; a node's failure is a condition
    lately = claim.event_timestamp is not None and now - claim.event_timestamp <= MAX_WARNING_AGE_SECONDS
    return lately and claim.event_message.startswith(("VolumeResizeFailed", "FileSystemResizeFailed"))


def _has_filesystem_grown(claim: Pvc, look: ExpandState) -> bool:
    """Has the file system itself the size? It keeps a part for itself, the same before and after as far as is
    known.
    """
    used = claim.usage
    before = look.history.original_filesystem_bytes.get(claim.name)
    if not isinstance(used, VolumeUsage):
        return False
    size = parse_quantity(claim.requested_size)
    if before is None:  # asked by a run before this one
        return used.capacity_bytes >= size * 85 / 100
    return used.capacity_bytes > before and used.capacity_bytes >= size * 85 / 100


def _decide_during_resize(claim: Pvc, where: str, look: ExpandState, goal: ExpandOptions) -> Action:
    if where == RESIZE_UNVERIFIED:
        return _wait_or_time_out((_build_unverified_size_reason(claim),), look, goal)

    if needs_remount_to_resize(claim) and claim.ordinal not in goal.restarted_ordinals:
        return _wait_for_online_resize(claim, look, goal)

    reasons = tuple(check_resize(claim))
    if where == RESIZE_FAILED:
        reasons = tuple(replace(r, code="resize_failed") for r in reasons)
        if look.history.failing_seconds >= goal.stuck_timeout:
            return Hold(reasons)
    return _wait_or_time_out(reasons, look, goal)


def _wait_for_online_resize(claim: Pvc, look: ExpandState, goal: ExpandOptions) -> Wait | Hold:
    """Its node is given time to grow the file system under the member."""
    begun = claim.resize_status == "NodeResizeInProgress"
    if look.history.stall.stalled_seconds < max(
        goal.stuck_timeout, 0 if begun else KUBELET_RESIZE_WAIT_SECONDS
    ):
        return _wait_or_time_out(tuple(check_resize(claim)), look, goal)
    text = f"the file system of {claim.name} does not grow while it is mounted"
    return Hold.from_reasons(Reason("resize_offline", text, claim.ordinal), *check_resize(claim))


def _build_unverified_size_reason(claim: Pvc) -> Reason:
    """It has grown, and its file system is not known to have."""
    used = claim.usage
    code, has = "resize_pending", "not measured yet"
    if isinstance(used, VolumeUsage):
        has = f"{used.capacity_bytes} bytes"
    elif used is not None:
        code, has = used.code, used.message
    return Reason(code, f"{claim.name} has {claim.capacity}; its file system: {has}", claim.ordinal)


def _wait_or_time_out(reasons: tuple[Reason, ...], look: ExpandState, goal: ExpandOptions) -> Wait | Hold:
    return model.wait_or_time_out(look.history.stall, goal.step_timeout, reasons)


def update_history(
    before: ExpandHistory, look: ExpandState, goal: ExpandOptions, wrote: bool = False
) -> ExpandHistory:
    """The memory after a look; ``wrote`` is whether something was written since the one before."""
    now = look.storage.observed_at
    passed = 0.0 if before.observed_at is None else now - before.observed_at

    claims = list_pvcs_in_resize_order(look.storage)
    places = {c.name: get_resize_status(c, look, goal) for c in claims}
    failing = RESIZE_FAILED in places.values()
    sizes = dict(before.original_filesystem_bytes)
    for claim in claims:
        if places[claim.name] == RESIZE_NEEDED and isinstance(claim.usage, VolumeUsage):
            sizes[claim.name] = claim.usage.capacity_bytes

    well = not find_expansion_blockers(look)
    healthy_for = (
        model.extend_observed_duration(before.healthy_seconds, passed) if well and not wrote else 0.0
    )
    stable = healthy_for >= goal.stable_seconds if well else None
    facts = _list_progress_facts(look, goal, places, stable)
    return ExpandHistory(
        observed_at=now,
        original_filesystem_bytes=sizes,
        stall=model.update_stall_tracker(before.stall, facts, passed, wrote),
        failing_seconds=before.failing_seconds + passed if failing else 0.0,
        healthy_seconds=healthy_for,
        has_written=before.has_written or wrote,
    )


def _list_progress_facts(
    look: ExpandState, goal: ExpandOptions, places: t.Mapping[str, str], stable: bool | None
) -> t.Iterator[model.ProgressFact]:
    """How far the growth is. :param stable: the stable window has passed; None where something speaks against
    the members.
    """
    template = find_data_pvc_template(look.storage)
    done = (
        sum(where == RESIZE_COMPLETE for where in places.values()),
        template is not None and parse_quantity(template.size) == parse_quantity(goal.size),
    )
    yield "grown", done
    if stable is not None:
        yield "well", done, stable

    for claim in list_pvcs_in_resize_order(look.storage):
        yield "claim", claim.name, places[claim.name], claim.resize_status, claim.capacity
