# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore's observation and its actions. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..cluster import names, pvc_findings
from ..cluster.model import Pod, Pvc, Reason, StatefulSetView
from ..operation import model
from ..operation.model import Hold, Wait
from ..timing import Timing
from ..volumes.model import PersistentVolumeView
from .journal import Journal

# How a network policy stands: as the operator has it, for peers alone, or there is none.
OPEN, NARROW, NONE = "open", "narrow", "none"
# A look that lasted longer is one behind a copy, which is no waiting.
LOOK_LASTS = 30.0


@dataclass(frozen=True)
class Goal(Timing):
    """What this run is for; times in seconds."""

    run: str
    back: bool = False
    guard: bool = True  # clients can be kept away
    recovery: bool = False  # it stands on a quorum that is lost
    start_first: tuple[int, ...] = ()  # ordinals that must catch up before the other members start


@dataclass(frozen=True)
class Memory:
    """What looks before this one have left."""

    at: float | None = None
    gain: model.StallTracker = field(default_factory=model.StallTracker)  # how long nothing was gained
    proven_for: float = 0.0
    stopped: bool = False  # this run has scaled the set to zero


@dataclass(frozen=True)
class State:
    """One look."""

    at: float
    journal: Journal | None
    set: StatefulSetView | None = None
    claims: t.Mapping[str, Pvc] = field(default_factory=dict)
    volumes: t.Mapping[str, PersistentVolumeView] = field(default_factory=dict)
    pods: tuple[str, ...] = ()  # of the set
    mounted: t.Mapping[str, tuple[str, ...]] = field(default_factory=dict)  # claim -> pods
    attached: frozenset[str] = frozenset()  # volumes
    kept: frozenset[str] = frozenset()  # volumes that are marked as kept
    copies: frozenset[str] = frozenset()  # volumes that have nothing but a copy, and may be deleted
    foreign: frozenset[str] = frozenset()  # volumes that the journal names and that are not this cluster's
    tools: tuple[str, ...] = ()  # kind/name of Jobs, and of what they read, that this restore has made
    policy: str = NONE
    fresh: bool = True  # the journal tells what was there before as it still is
    missing: tuple[str, ...] = ()  # kind/name of objects that are to be made again
    # raft group -> last log index that a member tells
    newest: t.Mapping[str, int] = field(default_factory=dict)
    # why the restored members are not yet what they must be; None: they were not asked
    unproven: tuple[Reason, ...] | None = None
    memory: Memory = Memory()
    unready: tuple[Pod, ...] = ()  # of the set, and not yet being deleted
    first_caught_up: bool = False  # the members that start first have the longest restored logs
    serving: bool = False  # the members of before take writes, with all of them as voters


def running(look: State) -> bool:
    """Is there a member, or is one to come?"""
    return bool(look.pods) or (look.set is not None and look.set.replicas > 0)


def in_place(look: State, journal: Journal, volumes: t.Mapping[int, str]) -> bool:
    """Has every one of these ordinals its claim, bound to that volume?"""
    for ordinal, volume in volumes.items():
        claim = look.claims.get(journal.claim(ordinal))
        if claim is None or claim.volume != volume or claim.phase != "Bound" or claim.terminating:
            return False
    return True


def stands(look: State, journal: Journal) -> bool:
    """Is the cluster there that a restore has made? Its journal outlives it where somebody deletes the
    rest.
    """
    claims = {journal.claim(ordinal) for ordinal in journal.ordinals}
    return look.set is not None and not look.set.terminating and claims <= look.claims.keys()


def recorded_claims(look: State, journal: Journal) -> dict[str, str]:
    """The set's record of the members' claims, when they start: what is on their volumes was compared file by
    file, or is what they had before.
    """
    members = {journal.claim(ordinal) for ordinal in journal.ordinals}
    own = [claim for name, claim in look.claims.items() if name in members]
    annotations = look.set.annotations if look.set else {}
    return pvc_findings.build_pvc_record_annotation(annotations, pvc_findings.collect_pvc_bindings(own))


def not_ours(look: State, back: bool) -> Reason | None:
    """Why a journal is not followed: it would move a volume that somebody else has. One of before that was
    given away is only missed on the way ``back``.
    """
    journal = look.journal
    if journal is None or journal.ended or journal.opened:
        return None
    named = set(journal.new.values())
    if back:
        named.update(old.volume for old in journal.old.values())
    wrong = sorted(named & look.foreign)
    if not wrong:
        return None
    where = f"{journal.namespace}/{journal.name}"
    text = f"the journal of the restore names {', '.join(wrong)}, which no claim of {where} has had"
    return Reason("volume_foreign", text)


def patiently(look: State, goal: Goal, *reasons: Reason) -> Wait | Hold:
    """Wait for it, not for ever."""
    return model.wait_or_time_out(look.memory.gain, goal.step_timeout, reasons)


def stop(look: State, goal: Goal) -> Action | None:
    """Whatever runs has to stop, and to let go of its volumes, before claims are exchanged."""
    if look.set is not None and look.set.replicas:
        if not look.memory.stopped:
            return Scale(0)
        name = look.journal.name if look.journal else "the set"
        text = f"somebody has scaled {name} to {look.set.replicas} while it is restored"
        return Hold.from_reasons(Reason("scaled_back", text))

    if len(look.unready) > 1 and look.set is not None and look.set.generation_observed:
        return StopPod(look.unready[-1])
    if look.pods:
        return patiently(look, goal, Reason("pod_terminating", f"{', '.join(look.pods)} still there"))
    if look.mounted:
        claim, pods = min(look.mounted.items())
        return patiently(look, goal, Reason("claim_mounted", f"{claim} is mounted by {', '.join(pods)}"))
    if look.attached:
        text = f"volume {min(look.attached)} is still attached to a node"
        return patiently(look, goal, Reason("volume_attached", text))
    return None


def remove_claim(look: State, goal: Goal, name: str, ordinal: int) -> Action:
    """The step by which a claim that is there goes."""
    claim = look.claims[name]
    if claim.terminating and not names.has_collection_finalizer(claim.finalizers):
        return patiently(look, goal, Reason("claim_terminating", f"{name} is being deleted", ordinal))
    return Remove(name)


def bind(look: State, goal: Goal, ordinal: int, name: str, volume: str) -> Action | None:
    """The steps by which a volume that has no claim any more becomes a member's."""
    claim = look.claims.get(name)
    if claim is not None:
        if claim.volume != volume:
            has = claim.volume or "nothing"
            text = f"{name} is bound to {has}, which was neither there before nor has the copy"
            return Hold.from_reasons(Reason("claim_unexpected", text, ordinal))
        if claim.phase != "Bound":
            text = f"{name} is not bound to {volume} yet"
            return patiently(look, goal, Reason("claim_pending", text, ordinal))
        return None

    found = look.volumes.get(volume)
    if found is None or found.terminating:
        text = f"volume {volume}, which was for {name}, is gone"
        return Hold.from_reasons(Reason("volume_gone", text, ordinal))
    if (found.pvc, found.pvc_uid) != (name, ""):
        return ReserveVolume(volume, name)
    return CreateClaim(ordinal, volume)


def remember(before: Memory, look: State, action: Action, wrote: bool = False) -> Memory:
    """The memory after a look and its action."""
    passed = 0.0 if before.at is None else look.at - before.at
    proven_for = 0.0
    if look.unproven == () and not wrote:
        proven_for = model.extend_observed_duration(before.proven_for, passed)
    stopped = before.stopped
    if wrote and isinstance(action, Scale):
        stopped = action.replicas == 0

    gain = model.update_stall_tracker(before.gain, _facts(look), min(passed, LOOK_LASTS), wrote)
    return Memory(look.at, gain, proven_for, stopped)


def _facts(look: State) -> t.Iterator[model.ProgressFact]:
    """How far the restore is, in either direction; nothing here is a name or a number that is new at every
    turn.
    """
    journal = look.journal
    if journal is None:
        return
    way = (journal.back, journal.opened, journal.ended)
    yield "journal", way, journal.stopped, len(journal.new), look.fresh
    replicas = look.set.replicas if look.set else None
    yield "set", way, replicas, len(look.pods), look.policy
    yield "left", way, len(look.tools), len(look.missing), len(look.mounted), len(look.attached)
    if look.unproven is not None:
        yield "unproven", way, len(look.unproven)

    copies = set(journal.new.values())
    before = {old.volume for old in journal.old.values()}
    for ordinal in journal.ordinals:
        for name in (journal.claim(ordinal), journal.copy(ordinal)):
            claim = look.claims.get(name)
            yield "claim", way, name, *_of_claim(claim, copies, before)

    for name in copies | before:
        volume = look.volumes.get(name)
        if volume is None:
            yield "volume", way, name in copies, False
            continue

        bound = volume.phase == "Bound"
        state = (volume.reclaim_policy, bound, name in look.kept, volume.terminating)
        yield "volume", way, name in copies, state

    policies = [volume.reclaim_policy for volume in look.volumes.values()]
    for what in ("Retain", "Delete"):
        yield what, way, policies.count(what)
    yield "kept", way, len(look.kept), len(look.copies)


def _of_claim(claim: Pvc | None, copies: set[str], before: set[str]) -> tuple[str, bool, bool]:
    """What a claim holds, whether it has that, and whether it goes."""
    if claim is None:
        return "nothing", False, False
    holds = "other"
    if claim.volume in copies:
        holds = "copy"
    elif claim.volume in before:
        holds = "before"
    return holds, claim.phase == "Bound", claim.terminating


class WriteJournal(t.NamedTuple):
    """Write down what is there, before anything is changed; or write it down anew, while nothing was."""


class RetainVolume(t.NamedTuple):
    """Let a volume outlive its claim."""

    volume: str


class Copy(t.NamedTuple):
    """Bring the copy to new volumes, and compare every file."""

    ordinals: tuple[int, ...]


class IsolateClients(t.NamedTuple):
    """Keep clients away."""


class RecordStopping(t.NamedTuple):
    """Note the newest that the old members told; the first of these is where their last word counts."""


class Scale(t.NamedTuple):
    """Set the number of members."""

    replicas: int
    first: int | None = None  # the lowest ordinal; None is the cluster's usual one


class StopPod(t.NamedTuple):
    """Delete a member's pod: the controller takes none that is not Ready while a lower one is not either."""

    pod: Pod


class Remove(t.NamedTuple):
    """Delete a claim."""

    claim: str


class ReserveVolume(t.NamedTuple):
    """Let a volume be for this claim and no other."""

    volume: str
    claim: str


class CreateClaim(t.NamedTuple):
    """Make a member's claim for this volume."""

    ordinal: int
    volume: str


class LabelKeptVolume(t.NamedTuple):
    """Say on a volume that it was kept, or (``on`` false) that it no longer is."""

    volume: str
    ordinal: int
    on: bool = True


class CreateObject(t.NamedTuple):
    """Make an object again."""

    what: str


class RemoveLeftover(t.NamedTuple):
    """Take away a tool that a run which was killed has left."""

    what: str


class UnmarkCopy(t.NamedTuple):
    """Say on a volume with a copy no longer that it may be deleted: members live on it now."""

    volume: str


class RecordRollback(t.NamedTuple):
    """Note that it is being undone."""


class Discard(t.NamedTuple):
    """Let a volume with a copy go with its claim, or at once where it has none."""

    volume: str


class DeleteSet(t.NamedTuple):
    """Delete the set that the restore has made."""


class RecordAdmission(t.NamedTuple):
    """Note that clients are let in: from here on there is no way back."""


class AdmitClients(t.NamedTuple):
    """Give the network policy back as it was."""


class RecordEnd(t.NamedTuple):
    """Note how it ended."""

    state: str


@dataclass(frozen=True)
class Done:
    """It has ended."""

    state: str


Write: t.TypeAlias = (
    WriteJournal
    | RetainVolume
    | Copy
    | IsolateClients
    | RecordStopping
    | Scale
    | StopPod
    | Remove
    | ReserveVolume
    | CreateClaim
    | LabelKeptVolume
    | CreateObject
    | RemoveLeftover
    | UnmarkCopy
    | RecordRollback
    | Discard
    | DeleteSet
    | RecordAdmission
    | AdmitClients
    | RecordEnd
)
Action: t.TypeAlias = Write | Wait | Hold | Done
