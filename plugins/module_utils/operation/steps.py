# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What operations share whose every action is one plain write: the look, the writes, and the gate. Pure.

Their rules return the write itself, with its precondition and its line; ``stepper`` carries it out.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..aliases import Object
from ..cluster import members
from ..cluster.evaluation import compute_max_lag
from ..cluster.model import Health, Observation, Reason, StatefulSetView
from ..cluster.names import apply_first_ordinal, build_finalizer_removal_patch, is_pvc_terminating
from ..cluster.raft import HealthLimits
from ..k8s.objects import get_owner_uids
from ..reasons import get_rule
from ..server.profiles import PROFILES, Profile
from ..server.protocol import GrpcCall
from ..timing import Timing
from . import model
from .model import Hold, Stability, Wait
from .pod_specs import REVISION_LABEL

PVC_KIND, PV_KIND = "PersistentVolumeClaim", "PersistentVolume"
SCHEDULING_GRACE_SECONDS = 2.0  # for the scheduler, once nothing keeps a pod from its node


@dataclass(frozen=True)
class StepOptions(Timing):
    """How patiently an operation goes, in seconds, and what it takes for healthy."""

    health_limits: HealthLimits = field(default_factory=HealthLimits)


@dataclass(frozen=True)
class WriteAction:
    """An action; ``line`` is what people are told of it."""

    description: str


@dataclass(frozen=True)
class Patch(WriteAction):
    """Merge this into an object, under the version that was read."""

    target: Object
    patch: Object


@dataclass(frozen=True)
class Create(WriteAction):
    """Make an object that is not there."""

    desired: Object


@dataclass(frozen=True)
class Delete(WriteAction):
    """Delete an object, under its UID."""

    target: Object


@dataclass(frozen=True)
class MakePod(WriteAction):
    """Make a member's pod, which the controller would not while a lower ordinal is not Ready."""

    ordinal: int


@dataclass(frozen=True)
class Ask(WriteAction):
    """Have the leader, by its ordinal, change who votes."""

    leader_ordinal: int
    call: GrpcCall


@dataclass(frozen=True)
class Done:
    """Nothing is left to do; ``summary`` says how it is now."""

    summary: str


Action: t.TypeAlias = WriteAction | Wait | Hold | Done


@dataclass(frozen=True)
class StepState:
    """One pass, and what those before it have left."""

    observation: Observation
    health: Health
    statefulset: Object  # the StatefulSet
    objects: t.Mapping[tuple[str, str], Object]  # by kind and name: pods, claims, and what else was read
    options: StepOptions = field(default_factory=StepOptions)
    stability: Stability = field(default_factory=Stability)
    completed_writes: tuple[WriteAction, ...] = ()  # by this run

    @property
    def at(self) -> float:
        """Unix time of the observation."""
        return self.observation.timestamp

    @property
    def sts(self) -> StatefulSetView:
        """The StatefulSet as the model has it."""
        return t.cast(StatefulSetView, self.observation.sts)

    @property
    def namespace(self) -> str:
        """Where it lives."""
        return str(self.statefulset["metadata"]["namespace"])

    @property
    def profile(self) -> Profile:
        """The server's generation."""
        return apply_first_ordinal(PROFILES[self.observation.profile], self.statefulset)

    @property
    def can_accept_writes(self) -> bool:
        """Does every group?"""
        return bool(self.health.groups) and all(group.writes_possible for group in self.health.groups)

    @property
    def pvcs(self) -> list[Object]:
        """All of the namespace."""
        return [each for (kind, _name), each in self.objects.items() if kind == PVC_KIND]

    def get_pod_name(self, ordinal: int) -> str:
        """That of a member's pod."""
        return f"{self.sts.name}-{ordinal}"

    def find_pod(self, ordinal: int) -> Object | None:
        """The pod of an ordinal, also of one that the set does not have."""
        found = self.objects.get(("Pod", self.get_pod_name(ordinal)))
        return found if found and self.sts.uid in get_owner_uids(found) else None

    def find_pvc(self, ordinal: int) -> Object | None:
        """The same of its claim."""
        return self.objects.get((PVC_KIND, self.sts.pvc_name(ordinal)))

    def find_bound_volume(self, ordinal: int) -> Object | None:
        """What is behind that, where it was read. A claim may name any volume: that says whose it is."""
        claim = self.find_pvc(ordinal)
        if claim is None:
            return None
        found = self.objects.get((PV_KIND, claim["spec"].get("volumeName", "")))
        bound = found and (found["spec"].get("claimRef") or {}).get("uid") == claim["metadata"]["uid"]
        return found if bound else None


def list_progress_facts(look: StepState) -> t.Iterator[model.ProgressFact]:
    """How far an operation is. Its lines are few, so that a write which is repeated gains nothing."""
    step = len({each.description for each in look.completed_writes})
    yield step, look.health.healthy, len(look.stability.healthy_seconds_by_ordinal)
    for m in look.observation.members:
        left = (
            compute_max_lag(m, look.observation, look.health)
            if m.ordinal in look.stability.lagging_ordinals
            else 0
        )
        yield step, m.ordinal, members.describe_pod_stage(m), (left or 0).bit_length()


def build_statefulset_patch(
    look: StepState, line: str, annotations: t.Mapping[str, str | None], **spec: t.Any
) -> Patch:
    """Notes and fields of the StatefulSet, in one write."""
    return Patch(line, look.statefulset, {"metadata": {"annotations": dict(annotations)}, "spec": spec})


def wait_or_stop(look: StepState, *reasons: Reason) -> Wait | Hold:
    """Wait, but less long for what seldom mends by itself."""
    lasting = [r for r in reasons if get_rule(r.code).is_stuck or get_rule(r.code).needs_intervention]
    if lasting and look.stability.stall.stalled_seconds >= look.options.stuck_timeout:
        return Hold(tuple(dict.fromkeys([*lasting, *reasons])))
    return model.wait_or_time_out(look.stability.stall, look.options.step_timeout, reasons)


def list_health_problems(look: StepState, but: t.Container[int | None] = ()) -> list[Reason]:
    """What speaks against health, but for these ordinals and what follows from their absence."""
    return [r for r in look.health.reasons if r.member not in but and not get_rule(r.code).is_side_effect]


def check_health_gate(look: StepState, but: t.Container[int | None] = ()) -> Wait | Hold | None:
    """The gate: None once all other members were well, caught up and compared for the stable window."""
    if reasons := list_health_problems(look, but):
        return wait_or_stop(look, *reasons)

    others = [m.ordinal for m in look.observation.members if m.ordinal not in but]
    for ordinal in others:
        if ordinal not in look.stability.healthy_seconds_by_ordinal:
            return wait_or_stop(
                look, Reason("not_caught_up", f"member {ordinal} is not yet caught up", ordinal)
            )

    times = look.options
    proven = min((look.stability.healthy_seconds_by_ordinal[ordinal] for ordinal in others), default=0.0)
    if proven < times.stable_seconds:
        return model.wait_for_stable_window(
            look.stability.stall, times.step_timeout, proven, times.stable_seconds
        )
    return None


def plan_deletion(look: StepState, live: Object | None, line: str) -> Action | None:
    """The steps by which a pod or a claim goes; None once it is gone."""
    if live is None:
        return None
    if not is_pvc_terminating(live):
        return Delete(line, live)

    code = "pod_terminating" if live["kind"] == "Pod" else "claim_terminating"
    return wait_or_stop(look, Reason(code, f"{live['metadata']['name']} is being deleted"))


def plan_pvc_deletion(look: StepState, ordinal: int) -> Action | None:
    """The same of a member's claim, whose guard goes first."""
    claim, line = look.find_pvc(ordinal), f"{look.get_pod_name(ordinal)}  its claim goes"
    if claim and (unguarded := build_finalizer_removal_patch(claim)):
        return Patch(line, claim, unguarded)
    return plan_deletion(look, claim, line)


def plan_next_pod_creation(look: StepState, ordinals: t.Iterable[int]) -> WriteAction | None:
    """The next pod of these members that is missing; none waits for the readiness of another."""
    for ordinal in ordinals if look.sts.generation_observed else ():
        if (
            look.find_pod(ordinal) is None
            and (claim := look.find_pvc(ordinal))
            and not is_pvc_terminating(claim)
        ):
            return MakePod(f"{look.get_pod_name(ordinal)}  gets its pod", ordinal)
    return None


def plan_start_after_unblocking(look: StepState, ordinals: t.Sequence[int]) -> WriteAction | None:
    """The same after a hold, whose end some schedulers miss (kubernetes/kubernetes#134393)."""
    for ordinal in ordinals:
        pod = look.find_pod(ordinal)
        line = f"{look.get_pod_name(ordinal)}  has no node yet: its pod is made anew"
        tried = any(each.description == line for each in look.completed_writes[-2:])
        if (
            pod
            and not pod["spec"].get("nodeName")
            and not tried
            and look.stability.stall.stalled_seconds >= SCHEDULING_GRACE_SECONDS
        ):
            return Delete(line, pod)
    return plan_next_pod_creation(look, ordinals)


def build_revision_label_patch(look: StepState, pod: Object) -> Patch:
    """Have a pod count as one of the newest revision, so that the controller leaves it alone."""
    revision = look.sts.update_revision
    line = f"{pod['metadata']['name']}  counts as revision {revision}, without a restart"
    return Patch(line, pod, {"metadata": {"labels": {REVISION_LABEL: revision}}})
