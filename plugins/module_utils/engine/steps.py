# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state, actions and shared rules of stepwise operations, whose actions are single writes. Pure.

A rule returns the write as a value, with its precondition and its progress line. ``stepwise`` carries the
write out.
"""

from __future__ import annotations

import typing as t
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ..base.aliases import Object
from ..base.reasons import get_rule
from ..base.timing import Timing
from ..cluster import members
from ..cluster.health.evaluation import compute_max_lag
from ..cluster.health.raft import HealthLimits
from ..cluster.model import Health, Observation, Reason, StatefulSetView
from ..cluster.names import build_finalizer_removal_patch, is_terminating, set_first_ordinal_on_profile
from ..k8s.objects import get_owner_uids
from ..render.pod_specs import REVISION_LABEL
from ..server.profiles import PROFILES, Profile
from ..server.protocol import GrpcCall
from . import model
from .model import Hold, Stability, Wait

PVC_KIND, PV_KIND = "PersistentVolumeClaim", "PersistentVolume"
SCHEDULING_GRACE_SECONDS = 2.0  # time for the scheduler to place a pod after the pod is unblocked


@dataclass(frozen=True)
class StepOptions(Timing):
    """The timeouts (in seconds) and health limits of an operation that makes one API write per step."""

    health_limits: HealthLimits = field(default_factory=HealthLimits)


@dataclass(frozen=True)
class WriteAction:
    """The base class of actions that change the cluster. ``description`` is logged as a progress line."""

    description: str


@dataclass(frozen=True)
class Patch(WriteAction):
    """A merge patch that applies only if the target still has the observed resourceVersion."""

    target: Object
    patch: Object


@dataclass(frozen=True)
class Create(WriteAction):
    """A request to create an object that does not exist yet."""

    desired: Object


@dataclass(frozen=True)
class Delete(WriteAction):
    """A request to delete an object, provided that it still has the observed UID."""

    target: Object


@dataclass(frozen=True)
class CreateMemberPod(WriteAction):
    """A request to create a member's pod without waiting for the StatefulSet controller.

    The controller would not create the pod while a pod with a lower ordinal is not Ready.
    """

    ordinal: int


@dataclass(frozen=True)
class ChangeVoters(WriteAction):
    """A request to the raft leader to change which members are voters."""

    leader_ordinal: int
    call: GrpcCall


@dataclass(frozen=True)
class Done:
    """The final action: the operation is complete, and ``summary`` describes the result."""

    summary: str


Action: t.TypeAlias = WriteAction | Wait | Hold | Done


@dataclass(frozen=True)
class StepState:
    """The state of a stepwise operation: the latest observation and the history of this run."""

    observation: Observation
    health: Health
    statefulset: Object  # the raw API object
    objects: Mapping[tuple[str, str], Object]  # pods, PVCs and extra objects, by (kind, name)
    options: StepOptions = field(default_factory=StepOptions)
    stability: Stability = field(default_factory=Stability)
    completed_writes: tuple[WriteAction, ...] = ()  # the writes that this run has made

    @property
    def at(self) -> float:
        """Unix time of the observation."""
        return self.observation.timestamp

    @property
    def sts(self) -> StatefulSetView:
        """The parsed view of the StatefulSet."""
        return t.cast(StatefulSetView, self.observation.sts)

    @property
    def namespace(self) -> str:
        """The StatefulSet's namespace."""
        return str(self.statefulset["metadata"]["namespace"])

    @property
    def profile(self) -> Profile:
        """The server profile, which contains the settings that depend on the RobustMQ version.

        The profile is adjusted for the ordinal at which the StatefulSet starts.
        """
        return set_first_ordinal_on_profile(PROFILES[self.observation.profile], self.statefulset)

    @property
    def can_accept_writes(self) -> bool:
        """Whether every raft group can accept writes. False if no raft group could be read."""
        return bool(self.health.groups) and all(group.writes_possible for group in self.health.groups)

    @property
    def pvcs(self) -> list[Object]:
        """All PVCs in the namespace."""
        return [pvc for (kind, _name), pvc in self.objects.items() if kind == PVC_KIND]

    def get_pod_name(self, ordinal: int) -> str:
        """Return the name of a member's pod."""
        return f"{self.sts.name}-{ordinal}"

    def find_pod(self, ordinal: int) -> Object | None:
        """Return the StatefulSet's pod with this ordinal, or None if there is no such pod.

        The ordinal may be outside the StatefulSet's current replica range.
        """
        pod = self.objects.get(("Pod", self.get_pod_name(ordinal)))
        return pod if pod and self.sts.uid in get_owner_uids(pod) else None

    def find_pvc(self, ordinal: int) -> Object | None:
        """Return the member PVC with this ordinal, or None if there is no such PVC.

        The ordinal may be outside the StatefulSet's current replica range.
        """
        return self.objects.get((PVC_KIND, self.sts.pvc_name(ordinal)))

    def find_bound_volume(self, ordinal: int) -> Object | None:
        """Return the PersistentVolume that is bound to a member's PVC.

        Return None if the PVC is missing or unbound, or if the PersistentVolume was not read. A PVC can name
        any volume, so the volume counts as bound only if its ``claimRef`` points back to the PVC.
        """
        pvc = self.find_pvc(ordinal)
        if pvc is None:
            return None
        volume = self.objects.get((PV_KIND, pvc["spec"].get("volumeName", "")))
        is_bound = volume and (volume["spec"].get("claimRef") or {}).get("uid") == pvc["metadata"]["uid"]
        return volume if is_bound else None


def list_progress_facts(state: StepState) -> Iterator[model.ProgressFact]:
    """Yield values that describe the operation's current state, for detecting a stall.

    A value that is new in this run counts as progress. Writes with the same description count only once, so
    repeating a write is not progress.
    """
    step_count = len({write.description for write in state.completed_writes})
    yield step_count, state.health.healthy, len(state.stability.healthy_seconds_by_ordinal)
    for member in state.observation.members:
        lag = (
            compute_max_lag(member, state.observation, state.health)
            if member.ordinal in state.stability.lagging_ordinals
            else 0
        )
        yield step_count, member.ordinal, members.get_pod_lifecycle_stage(member), (lag or 0).bit_length()


def build_statefulset_patch(
    state: StepState, description: str, annotations: Mapping[str, str | None], **spec: t.Any
) -> Patch:
    """Return one Patch that sets both annotations and ``spec`` fields of the StatefulSet."""
    return Patch(
        description, state.statefulset, {"metadata": {"annotations": dict(annotations)}, "spec": spec}
    )


def decide_wait_or_stop(state: StepState, *reasons: Reason) -> Wait | Hold:
    """Return a Wait action for these problems, or a Hold (stop action) once the timeout has expired.

    The timeout is normally ``step_timeout``. The shorter ``stuck_timeout`` applies to problems that rarely
    clear by themselves.
    """
    persistent_reasons = [
        reason
        for reason in reasons
        if get_rule(reason.code).is_stuck or get_rule(reason.code).needs_intervention
    ]
    if persistent_reasons and state.stability.stall.stalled_seconds >= state.options.stuck_timeout:
        return Hold(tuple(dict.fromkeys([*persistent_reasons, *reasons])))
    return model.decide_wait_or_timeout(state.stability.stall, state.options.step_timeout, reasons)


def list_health_problems(state: StepState, ignored_ordinals: Container[int | None] = ()) -> list[Reason]:
    """Return the cluster's health problems, leaving out those of the members in ``ignored_ordinals``.

    Problems that are only side effects of a member being down are also left out.
    """
    return [
        reason
        for reason in state.health.reasons
        if reason.member not in ignored_ordinals and not get_rule(reason.code).is_side_effect
    ]


def check_health_before_next_step(
    state: StepState, ignored_ordinals: Container[int | None] = ()
) -> Wait | Hold | None:
    """Return None if the members are healthy enough for the next step.

    Otherwise return a Wait action, or a Hold (stop action) once the timeout has expired.

    Every member that is not ignored must have been healthy and caught up for ``stable_seconds`` without
    interruption. Its data must also have been compared with the other members' data.
    """
    if reasons := list_health_problems(state, ignored_ordinals):
        return decide_wait_or_stop(state, *reasons)

    checked_ordinals = [
        member.ordinal for member in state.observation.members if member.ordinal not in ignored_ordinals
    ]
    for ordinal in checked_ordinals:
        if ordinal not in state.stability.healthy_seconds_by_ordinal:
            return decide_wait_or_stop(
                state,
                Reason("not_caught_up", f"Member {ordinal} has not caught up with the leader yet.", ordinal),
            )

    options = state.options
    healthy_seconds = min(
        (state.stability.healthy_seconds_by_ordinal[ordinal] for ordinal in checked_ordinals), default=0.0
    )
    if healthy_seconds < options.stable_seconds:
        return model.decide_wait_until_stable(
            state.stability.stall, options.step_timeout, healthy_seconds, options.stable_seconds
        )
    return None


def plan_pod_or_pvc_deletion(state: StepState, target: Object | None, description: str) -> Action | None:
    """Return the next action that deletes a pod or a PVC, or None once the object no longer exists."""
    if target is None:
        return None
    if not is_terminating(target):
        return Delete(description, target)

    code = "pod_terminating" if target["kind"] == "Pod" else "claim_terminating"
    return decide_wait_or_stop(
        state, Reason(code, f"{target['kind']} {target['metadata']['name']} is still terminating.")
    )


def plan_pvc_deletion(state: StepState, ordinal: int) -> Action | None:
    """Return the next action that deletes a member's PVC, or None once it no longer exists.

    The collection's protective finalizer is removed first.
    """
    pvc, description = state.find_pvc(ordinal), f"{state.get_pod_name(ordinal)}  deleting the member's PVC"
    if pvc and (finalizer_patch := build_finalizer_removal_patch(pvc)):
        return Patch(description, pvc, finalizer_patch)
    return plan_pod_or_pvc_deletion(state, pvc, description)


def plan_next_pod_creation(state: StepState, ordinals: Iterable[int]) -> WriteAction | None:
    """Return the action that creates a pod for the first of these members that has no pod.

    Return None if no pod can be created now. A pod is created even if the earlier pods are not Ready yet.
    """
    for ordinal in ordinals if state.sts.generation_observed else ():
        if state.find_pod(ordinal) is None and (pvc := state.find_pvc(ordinal)) and not is_terminating(pvc):
            return CreateMemberPod(f"{state.get_pod_name(ordinal)}  creating the member's pod", ordinal)
    return None


def plan_start_of_unblocked_members(state: StepState, ordinals: Sequence[int]) -> WriteAction | None:
    """Return the next action that starts members after a scheduling block on their pods was removed.

    Return None if there is nothing to do now. Some schedulers do not notice that the block has ended
    (kubernetes/kubernetes#134393), so a pod that is still unscheduled is deleted and recreated.
    """
    for ordinal in ordinals:
        pod = state.find_pod(ordinal)
        description = f"{state.get_pod_name(ordinal)}  recreating the pod, which is still not scheduled"
        already_recreated = any(write.description == description for write in state.completed_writes[-2:])
        if (
            pod
            and not pod["spec"].get("nodeName")
            and not already_recreated
            and state.stability.stall.stalled_seconds >= SCHEDULING_GRACE_SECONDS
        ):
            return Delete(description, pod)
    return plan_next_pod_creation(state, ordinals)


def build_revision_label_patch(state: StepState, pod: Object) -> Patch:
    """Return a Patch that labels a pod with the update revision, so the controller does not replace it."""
    revision = state.sts.update_revision
    description = f"{pod['metadata']['name']}  labelling the pod as revision {revision}, without a restart"
    return Patch(description, pod, {"metadata": {"labels": {REVISION_LABEL: revision}}})
