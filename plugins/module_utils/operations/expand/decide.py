# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides the next action of a volume expansion from the observed state and the options.

The functions are pure. They take the current time from the observation.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from ...base.errors import end_sentence
from ...base.timing import Timing
from ...cluster.model import Health, Observation, Pvc, Reason, VolumeUsage
from ...cluster.volumes import findings
from ...cluster.volumes.model import PvcTemplate, StorageObservation
from ...cluster.volumes.pvc_findings import (
    KUBELET_RESIZE_WAIT_SECONDS,
    check_pvc_resize_finished,
    check_space_measurable,
    is_resize_failing,
    mark_usage_unavailable,
    needs_remount_to_resize,
)
from ...engine import model
from ...engine.model import Hold, Wait
from ...k8s.quantities import parse_quantity

NEARLY_FULL_FREE_PERCENT = 5  # less free space can make a member unhealthy, which the expansion fixes
RESIZE_NEEDED, RESIZE_IN_PROGRESS, RESIZE_FAILED, RESIZE_UNVERIFIED, RESIZE_COMPLETE = (
    "small",
    "growing",
    "failed",
    "unmeasured",
    "grown",
)


@dataclass(frozen=True)
class ExpandOptions(Timing):
    """The target size and the timeouts of a volume expansion. Times are in seconds."""

    size: str
    measure_filesystem: bool = True  # confirm the size with kubelet statistics; False trusts the PVC status
    restarted_ordinals: frozenset[int] = frozenset()  # members that this run restarted for an offline resize


@dataclass(frozen=True)
class ExpandHistory:
    """What the expansion remembers from earlier observations."""

    observed_at: float | None = None
    # PVC name -> size of its file system before the resize was requested
    original_filesystem_bytes: Mapping[str, int] = field(default_factory=dict)
    stall: model.StallTracker = field(default_factory=model.StallTracker)  # time since the last progress
    failing_seconds: float = 0.0
    healthy_seconds: float = 0.0
    has_written: bool = False


@dataclass(frozen=True)
class ExpandState:
    """One observation of the PVCs and members, with the history up to and including that observation."""

    storage: StorageObservation
    observation: Observation
    health: Health
    history: ExpandHistory = ExpandHistory()


@dataclass(frozen=True)
class RequestResize:
    """The action that sets one PVC's storage request to the new size."""

    pvc: Pvc


@dataclass(frozen=True)
class RecreateStatefulSet:
    """The action that updates the volumeClaimTemplate after all PVCs have been resized."""


@dataclass(frozen=True)
class Expanded:
    """The final action: every PVC, its file system and the volumeClaimTemplate have the new size."""


Action: t.TypeAlias = RequestResize | RecreateStatefulSet | Wait | Hold | Expanded


def decide(state: ExpandState, options: ExpandOptions) -> Action:
    """Return the next action of the volume expansion.

    If that action is a write and earlier writes made no progress, return a Hold (stop action) instead.
    """
    action = _choose_next_action(state, options)
    if isinstance(action, (RequestResize, RecreateStatefulSet)):
        return (
            model.check_for_stall(state.history.stall, options.step_timeout + options.stable_seconds)
            or action
        )
    return action


def _choose_next_action(state: ExpandState, options: ExpandOptions) -> Action:
    template = find_data_pvc_template(state.storage)
    if template is None:
        text = "Cannot expand the volumes: the StatefulSet or its volumeClaimTemplate does not exist."
        return Hold((Reason("set_missing", text),))

    pvcs_to_resize = []
    for pvc in list_pvcs_in_resize_order(state.storage):
        status = get_resize_status(pvc, state, options)
        if status in (RESIZE_IN_PROGRESS, RESIZE_FAILED, RESIZE_UNVERIFIED):
            return _choose_action_for_resizing_pvc(pvc, status, state, options)
        if status == RESIZE_NEEDED:
            pvcs_to_resize.append(pvc)
    is_template_outdated = parse_quantity(template.size) != parse_quantity(options.size)
    if not (pvcs_to_resize or is_template_outdated or state.history.has_written):
        return Expanded()

    blockers = find_expansion_blockers(state)
    if blockers:
        return _decide_wait_or_timeout(blockers, state, options)
    healthy_seconds = state.history.healthy_seconds
    if healthy_seconds < options.stable_seconds:
        return model.decide_wait_until_stable(
            state.history.stall, options.step_timeout, healthy_seconds, options.stable_seconds
        )

    if pvcs_to_resize:
        return RequestResize(pvcs_to_resize[0])
    return RecreateStatefulSet() if is_template_outdated else Expanded()


def find_data_pvc_template(storage: StorageObservation) -> PvcTemplate | None:
    """Return the volumeClaimTemplate for the members' data.

    Return None if the StatefulSet does not exist or has no such template.
    """
    if storage.sts is None:
        return None
    data_template_name = storage.sts.data_template_name
    return next(
        (template for template in storage.sts.pvc_templates if template.name == data_template_name), None
    )


def list_expected_pvc_names(storage: StorageObservation) -> list[str]:
    """Return the names of the PVCs that must have the new size."""
    template = find_data_pvc_template(storage)
    expected_pvcs = findings.list_expected_pvcs(storage.sts) if storage.sts else []
    return [expected.pvc for expected in expected_pvcs if expected.template == template]


def has_pvc_for_every_member(storage: StorageObservation) -> bool:
    """Return whether the cluster has at least one member and every member's PVC exists."""
    names = list_expected_pvc_names(storage)
    return bool(names) and all(name in storage.pvcs for name in names)


def list_pvcs_in_resize_order(storage: StorageObservation) -> list[Pvc]:
    """Return the PVCs to resize: nearly full volumes first, then from the highest ordinal down."""
    names = list_expected_pvc_names(storage)
    pvcs = [storage.pvcs[name] for name in names if name in storage.pvcs]
    full_ordinals = find_ordinals_with_nearly_full_volumes(storage)
    return sorted(pvcs, key=lambda pvc: (pvc.ordinal not in full_ordinals, -pvc.ordinal))


def find_ordinals_with_nearly_full_volumes(storage: StorageObservation) -> set[int]:
    """Return the ordinals of the members whose volume is nearly full."""
    return {
        pvc.ordinal
        for pvc in storage.pvcs.values()
        if isinstance(pvc.usage, VolumeUsage) and pvc.usage.free_percent < NEARLY_FULL_FREE_PERCENT
    }


def find_expansion_blockers(state: ExpandState) -> tuple[Reason, ...]:
    """Return the health problems that block the expansion.

    Problems of a member with a full volume are ignored, because the expansion fixes them.
    """
    full_ordinals = find_ordinals_with_nearly_full_volumes(state.storage)
    # No member can be healthy until a majority has free space again.
    if 2 * len(full_ordinals) > len(list_expected_pvc_names(state.storage)):
        return tuple(reason for reason in state.health.reasons if reason.code == "split_brain")
    return tuple(
        reason
        for reason in state.health.reasons
        if reason.code != "claim_resizing" and (reason.member is None or reason.member not in full_ordinals)
    )


def get_resize_status(pvc: Pvc, state: ExpandState, options: ExpandOptions) -> str:
    """Return how far the resize of a PVC has progressed, as one of the ``RESIZE_*`` constants."""
    if parse_quantity(pvc.requested_size) != parse_quantity(options.size):
        return RESIZE_NEEDED
    now = state.storage.observed_at
    if any(check_pvc_resize_finished(pvc)):
        return RESIZE_FAILED if is_resize_failing(pvc, now) else RESIZE_IN_PROGRESS

    trusts_pvc_status = not options.measure_filesystem or any(
        check_space_measurable(mark_usage_unavailable(pvc, now))
    )
    return RESIZE_COMPLETE if trusts_pvc_status or _has_filesystem_grown(pvc, state) else RESIZE_UNVERIFIED


def _has_filesystem_grown(pvc: Pvc, state: ExpandState) -> bool:
    """Return whether the file system on the PVC has grown to the requested size.

    A file system is always somewhat smaller than its volume, so 85% of the requested size is enough. This
    assumes that a resize does not change the share of the volume that the file system reserves.
    """
    usage = pvc.usage
    original_bytes = state.history.original_filesystem_bytes.get(pvc.name)
    if not isinstance(usage, VolumeUsage):
        return False
    size = parse_quantity(pvc.requested_size)
    if original_bytes is None:  # an earlier run requested the resize
        return usage.capacity_bytes >= size * 85 / 100
    return usage.capacity_bytes > original_bytes and usage.capacity_bytes >= size * 85 / 100


def _choose_action_for_resizing_pvc(
    pvc: Pvc, status: str, state: ExpandState, options: ExpandOptions
) -> Action:
    if status == RESIZE_UNVERIFIED:
        return _decide_wait_or_timeout((_explain_unconfirmed_filesystem_size(pvc),), state, options)

    if needs_remount_to_resize(pvc) and pvc.ordinal not in options.restarted_ordinals:
        return _decide_wait_for_online_resize(pvc, state, options)

    reasons = tuple(check_pvc_resize_finished(pvc))
    if status == RESIZE_FAILED:
        reasons = tuple(replace(reason, code="resize_failed") for reason in reasons)
        if state.history.failing_seconds >= options.stuck_timeout:
            return Hold(reasons)
    return _decide_wait_or_timeout(reasons, state, options)


def _decide_wait_for_online_resize(pvc: Pvc, state: ExpandState, options: ExpandOptions) -> Wait | Hold:
    """Return a Wait action while the kubelet resizes the mounted file system.

    Return a Hold (stop action) instead if the resize takes too long.
    """
    has_started = pvc.resize_status == "NodeResizeInProgress"
    if state.history.stall.stalled_seconds < max(
        options.stuck_timeout, 0 if has_started else KUBELET_RESIZE_WAIT_SECONDS
    ):
        return _decide_wait_or_timeout(tuple(check_pvc_resize_finished(pvc)), state, options)
    text = f"The file system on PVC {pvc.name} does not grow while it is mounted."
    return Hold.from_reasons(Reason("resize_offline", text, pvc.ordinal), *check_pvc_resize_finished(pvc))


def _explain_unconfirmed_filesystem_size(pvc: Pvc) -> Reason:
    """Return a Reason which says that the PVC was resized, but its file system size is not confirmed yet."""
    usage = pvc.usage
    code, filesystem_size = "resize_pending", "the file system has not been measured yet"
    if isinstance(usage, VolumeUsage):
        filesystem_size = f"the kubelet reports {usage.capacity_bytes} bytes"
    elif usage is not None:
        code, filesystem_size = usage.code, usage.message
    return Reason(
        code,
        end_sentence(
            f"PVC {pvc.name} was resized to {pvc.capacity}, but the new size of its file system is"
            f" not confirmed: {filesystem_size}"
        ),
        pvc.ordinal,
    )


def _decide_wait_or_timeout(
    reasons: tuple[Reason, ...], state: ExpandState, options: ExpandOptions
) -> Wait | Hold:
    return model.decide_wait_or_timeout(state.history.stall, options.step_timeout, reasons)


def update_expansion_history(
    previous: ExpandHistory, state: ExpandState, options: ExpandOptions, did_write: bool = False
) -> ExpandHistory:
    """Return the history updated with a new observation.

    :param did_write: whether anything was written since the previous observation.
    """
    now = state.storage.observed_at
    elapsed_seconds = 0.0 if previous.observed_at is None else now - previous.observed_at

    pvcs = list_pvcs_in_resize_order(state.storage)
    status_by_pvc = {pvc.name: get_resize_status(pvc, state, options) for pvc in pvcs}
    is_failing = RESIZE_FAILED in status_by_pvc.values()
    original_sizes = dict(previous.original_filesystem_bytes)
    for pvc in pvcs:
        if status_by_pvc[pvc.name] == RESIZE_NEEDED and isinstance(pvc.usage, VolumeUsage):
            original_sizes[pvc.name] = pvc.usage.capacity_bytes

    is_healthy = not find_expansion_blockers(state)
    healthy_seconds = (
        model.update_condition_duration_seconds(previous.healthy_seconds, elapsed_seconds)
        if is_healthy and not did_write
        else 0.0
    )
    is_stable = healthy_seconds >= options.stable_seconds if is_healthy else None
    facts = _list_progress_facts(state, options, status_by_pvc, is_stable)
    return ExpandHistory(
        observed_at=now,
        original_filesystem_bytes=original_sizes,
        stall=model.update_stall_tracker(previous.stall, facts, elapsed_seconds, did_write),
        failing_seconds=previous.failing_seconds + elapsed_seconds if is_failing else 0.0,
        healthy_seconds=healthy_seconds,
        has_written=previous.has_written or did_write,
    )


def _list_progress_facts(
    state: ExpandState, options: ExpandOptions, status_by_pvc: Mapping[str, str], is_stable: bool | None
) -> Iterator[model.ProgressFact]:
    """Yield values that describe the expansion's current state, for detecting a stall.

    A value that is new in this run counts as progress.

    :param is_stable: whether the cluster has been healthy for long enough; None if the cluster is unhealthy.
    """
    template = find_data_pvc_template(state.storage)
    completion = (
        sum(status == RESIZE_COMPLETE for status in status_by_pvc.values()),
        template is not None and parse_quantity(template.size) == parse_quantity(options.size),
    )
    yield "grown", completion
    if is_stable is not None:
        yield "well", completion, is_stable

    for pvc in list_pvcs_in_resize_order(state.storage):
        yield "claim", pvc.name, status_by_pvc[pvc.name], pvc.resize_status, pvc.capacity
