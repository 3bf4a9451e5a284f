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
from .pods import REVISION

CLAIM, VOLUME = "PersistentVolumeClaim", "PersistentVolume"
PLACED_SECONDS = 2.0  # for the scheduler, once nothing keeps a pod from its node


@dataclass(frozen=True)
class Times(Timing):
    """How patiently an operation goes, in seconds, and what it takes for healthy."""

    limits: HealthLimits = field(default_factory=HealthLimits)


@dataclass(frozen=True)
class Write:
    """An action; ``line`` is what people are told of it."""

    line: str


@dataclass(frozen=True)
class Patch(Write):
    """Merge this into an object, under the version that was read."""

    live: Object
    patch: Object


@dataclass(frozen=True)
class Create(Write):
    """Make an object that is not there."""

    wanted: Object


@dataclass(frozen=True)
class Delete(Write):
    """Delete an object, under its UID."""

    live: Object


@dataclass(frozen=True)
class MakePod(Write):
    """Make a member's pod, which the controller would not while a lower ordinal is not Ready."""

    ordinal: int


@dataclass(frozen=True)
class Ask(Write):
    """Have the leader, by its ordinal, change who votes."""

    leader: int
    call: GrpcCall


@dataclass(frozen=True)
class Done:
    """Nothing is left to do; ``summary`` says how it is now."""

    summary: str


Action: t.TypeAlias = Write | Wait | Hold | Done


@dataclass(frozen=True)
class Look:
    """One pass, and what those before it have left."""

    seen: Observation
    verdict: Health
    live: Object  # the StatefulSet
    objects: t.Mapping[tuple[str, str], Object]  # by kind and name: pods, claims, and what else was read
    times: Times = field(default_factory=Times)
    roll: Stability = field(default_factory=Stability)
    written: tuple[Write, ...] = ()  # by this run

    @property
    def at(self) -> float:
        """Unix time of the observation."""
        return self.seen.timestamp

    @property
    def sts(self) -> StatefulSetView:
        """The StatefulSet as the model has it."""
        return t.cast(StatefulSetView, self.seen.sts)

    @property
    def namespace(self) -> str:
        """Where it lives."""
        return str(self.live["metadata"]["namespace"])

    @property
    def profile(self) -> Profile:
        """The server's generation."""
        return apply_first_ordinal(PROFILES[self.seen.profile], self.live)

    @property
    def takes_writes(self) -> bool:
        """Does every group?"""
        return bool(self.verdict.groups) and all(group.writes_possible for group in self.verdict.groups)

    @property
    def claims(self) -> list[Object]:
        """All of the namespace."""
        return [each for (kind, _name), each in self.objects.items() if kind == CLAIM]

    def name(self, ordinal: int) -> str:
        """That of a member's pod."""
        return f"{self.sts.name}-{ordinal}"

    def pod(self, ordinal: int) -> Object | None:
        """The pod of an ordinal, also of one that the set does not have."""
        found = self.objects.get(("Pod", self.name(ordinal)))
        return found if found and self.sts.uid in get_owner_uids(found) else None

    def claim(self, ordinal: int) -> Object | None:
        """The same of its claim."""
        return self.objects.get((CLAIM, self.sts.pvc_name(ordinal)))

    def volume(self, ordinal: int) -> Object | None:
        """What is behind that, where it was read. A claim may name any volume: that says whose it is."""
        claim = self.claim(ordinal)
        if claim is None:
            return None
        found = self.objects.get((VOLUME, claim["spec"].get("volumeName", "")))
        bound = found and (found["spec"].get("claimRef") or {}).get("uid") == claim["metadata"]["uid"]
        return found if bound else None


def facts(look: Look) -> t.Iterator[model.Fact]:
    """How far an operation is. Its lines are few, so that a write which is repeated gains nothing."""
    step = len({each.line for each in look.written})
    yield step, look.verdict.healthy, len(look.roll.steady)
    for m in look.seen.members:
        left = compute_max_lag(m, look.seen, look.verdict) if m.ordinal in look.roll.behind else 0
        yield step, m.ordinal, members.describe_pod_stage(m), (left or 0).bit_length()


def patch_set(look: Look, line: str, annotations: t.Mapping[str, str | None], **spec: t.Any) -> Patch:
    """Notes and fields of the StatefulSet, in one write."""
    return Patch(line, look.live, {"metadata": {"annotations": dict(annotations)}, "spec": spec})


def patiently(look: Look, *reasons: Reason) -> Wait | Hold:
    """Wait, but less long for what seldom mends by itself."""
    lasting = [r for r in reasons if get_rule(r.code).is_stuck or get_rule(r.code).needs_intervention]
    if lasting and look.roll.gain.waited >= look.times.stuck_timeout:
        return Hold(tuple(dict.fromkeys([*lasting, *reasons])))
    return model.patiently(look.roll.gain, look.times.step_timeout, reasons)


def ill(look: Look, but: t.Container[int | None] = ()) -> list[Reason]:
    """What speaks against health, but for these ordinals and what follows from their absence."""
    return [r for r in look.verdict.reasons if r.member not in but and not get_rule(r.code).is_side_effect]


def unproven(look: Look, but: t.Container[int | None] = ()) -> Wait | Hold | None:
    """The gate: None once all other members were well, caught up and compared for the stable window."""
    if reasons := ill(look, but):
        return patiently(look, *reasons)

    others = [m.ordinal for m in look.seen.members if m.ordinal not in but]
    for ordinal in others:
        if ordinal not in look.roll.steady:
            return patiently(look, Reason("not_caught_up", f"member {ordinal} is not yet caught up", ordinal))

    times = look.times
    proven = min((look.roll.steady[ordinal] for ordinal in others), default=0.0)
    if proven < times.stable_seconds:
        return model.steadily(look.roll.gain, times.step_timeout, proven, times.stable_seconds)
    return None


def remove(look: Look, live: Object | None, line: str) -> Action | None:
    """The steps by which a pod or a claim goes; None once it is gone."""
    if live is None:
        return None
    if not is_pvc_terminating(live):
        return Delete(line, live)

    code = "pod_terminating" if live["kind"] == "Pod" else "claim_terminating"
    return patiently(look, Reason(code, f"{live['metadata']['name']} is being deleted"))


def remove_claim(look: Look, ordinal: int) -> Action | None:
    """The same of a member's claim, whose guard goes first."""
    claim, line = look.claim(ordinal), f"{look.name(ordinal)}  its claim goes"
    if claim and (unguarded := build_finalizer_removal_patch(claim)):
        return Patch(line, claim, unguarded)
    return remove(look, claim, line)


def start(look: Look, ordinals: t.Iterable[int]) -> Write | None:
    """The next pod of these members that is missing; none waits for the readiness of another."""
    for ordinal in ordinals if look.sts.generation_observed else ():
        if look.pod(ordinal) is None and (claim := look.claim(ordinal)) and not is_pvc_terminating(claim):
            return MakePod(f"{look.name(ordinal)}  gets its pod", ordinal)
    return None


def released(look: Look, ordinals: t.Sequence[int]) -> Write | None:
    """The same after a hold, whose end some schedulers miss (kubernetes/kubernetes#134393)."""
    for ordinal in ordinals:
        pod = look.pod(ordinal)
        line = f"{look.name(ordinal)}  has no node yet: its pod is made anew"
        tried = any(each.line == line for each in look.written[-2:])
        if pod and not pod["spec"].get("nodeName") and not tried and look.roll.gain.waited >= PLACED_SECONDS:
            return Delete(line, pod)
    return start(look, ordinals)


def relabel(look: Look, pod: Object) -> Patch:
    """Have a pod count as one of the newest revision, so that the controller leaves it alone."""
    revision = look.sts.update_revision
    line = f"{pod['metadata']['name']}  counts as revision {revision}, without a restart"
    return Patch(line, pod, {"metadata": {"labels": {REVISION: revision}}})
