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
POLICY_OPEN, POLICY_RESTRICTED, POLICY_MISSING = "open", "narrow", "none"
# A look that lasted longer is one behind a copy, which is no waiting.
MAX_STALL_SECONDS_PER_POLL = 30.0


@dataclass(frozen=True)
class RestoreRunOptions(Timing):
    """What this run is for; times in seconds."""

    run_id: str
    rollback: bool = False
    can_isolate_clients: bool = True  # clients can be kept away
    is_quorum_recovery: bool = False  # it stands on a quorum that is lost
    start_first_ordinals: tuple[int, ...] = ()  # ordinals that must catch up before the other members start


@dataclass(frozen=True)
class RestoreHistory:
    """What looks before this one have left."""

    observed_at: float | None = None
    stall: model.StallTracker = field(default_factory=model.StallTracker)  # how long nothing was gained
    verified_seconds: float = 0.0
    scaled_to_zero: bool = False  # this run has scaled the set to zero


@dataclass(frozen=True)
class RestoreState:
    """One look."""

    at: float
    journal: Journal | None
    sts: StatefulSetView | None = None
    pvcs: t.Mapping[str, Pvc] = field(default_factory=dict)
    volumes: t.Mapping[str, PersistentVolumeView] = field(default_factory=dict)
    pod_names: tuple[str, ...] = ()  # of the set
    pods_by_pvc: t.Mapping[str, tuple[str, ...]] = field(default_factory=dict)  # claim -> pods
    attached_volumes: frozenset[str] = frozenset()  # volumes
    retained_volumes: frozenset[str] = frozenset()  # volumes that are marked as kept
    disposable_volumes: frozenset[str] = (
        frozenset()
    )  # volumes that have nothing but a copy, and may be deleted
    foreign_volumes: frozenset[str] = (
        frozenset()
    )  # volumes that the journal names and that are not this cluster's
    temporary_objects: tuple[
        str, ...
    ] = ()  # kind/name of Jobs, and of what they read, that this restore has made
    network_policy_state: str = POLICY_MISSING
    is_journal_current: bool = True  # the journal tells what was there before as it still is
    missing_objects: tuple[str, ...] = ()  # kind/name of objects that are to be made again
    # raft group -> last log index that a member tells
    last_log_indexes: t.Mapping[str, int] = field(default_factory=dict)
    # why the restored members are not yet what they must be; None: they were not asked
    verification_failures: tuple[Reason, ...] | None = None
    history: RestoreHistory = RestoreHistory()
    unready_pods: tuple[Pod, ...] = ()  # of the set, and not yet being deleted
    first_members_caught_up: bool = False  # the members that start first have the longest restored logs
    old_members_accept_writes: bool = False  # the members of before take writes, with all of them as voters


def has_pods_or_replicas(look: RestoreState) -> bool:
    """Is there a member, or is one to come?"""
    return bool(look.pod_names) or (look.sts is not None and look.sts.replicas > 0)


def are_pvcs_bound_to(look: RestoreState, journal: Journal, volumes: t.Mapping[int, str]) -> bool:
    """Has every one of these ordinals its claim, bound to that volume?"""
    for ordinal, volume in volumes.items():
        claim = look.pvcs.get(journal.member_pvc_name(ordinal))
        if claim is None or claim.volume != volume or claim.phase != "Bound" or claim.terminating:
            return False
    return True


def restored_cluster_exists(look: RestoreState, journal: Journal) -> bool:
    """Is the cluster there that a restore has made? Its journal outlives it where somebody deletes the
    rest.
    """
    claims = {journal.member_pvc_name(ordinal) for ordinal in journal.ordinals}
    return look.sts is not None and not look.sts.terminating and claims <= look.pvcs.keys()


def build_pvc_record_annotation(look: RestoreState, journal: Journal) -> dict[str, str]:
    """The set's record of the members' claims, when they start: what is on their volumes was compared file by
    file, or is what they had before.
    """
    members = {journal.member_pvc_name(ordinal) for ordinal in journal.ordinals}
    own = [claim for name, claim in look.pvcs.items() if name in members]
    annotations = look.sts.annotations if look.sts else {}
    return pvc_findings.build_pvc_record_annotation(annotations, pvc_findings.collect_pvc_bindings(own))


def check_for_foreign_volumes(look: RestoreState, back: bool) -> Reason | None:
    """Why a journal is not followed: it would move a volume that somebody else has. One of before that was
    given away is only missed on the way ``back``.
    """
    journal = look.journal
    if journal is None or journal.ended or journal.opened:
        return None
    named = set(journal.new.values())
    if back:
        named.update(old.volume for old in journal.old.values())
    wrong = sorted(named & look.foreign_volumes)
    if not wrong:
        return None
    where = f"{journal.namespace}/{journal.name}"
    text = f"the journal of the restore names {', '.join(wrong)}, which no claim of {where} has had"
    return Reason("volume_foreign", text)


def wait_with_timeout(look: RestoreState, goal: RestoreRunOptions, *reasons: Reason) -> Wait | Hold:
    """Wait for it, not for ever."""
    return model.wait_or_time_out(look.history.stall, goal.step_timeout, reasons)


def decide_stop_members(look: RestoreState, goal: RestoreRunOptions) -> Action | None:
    """Whatever runs has to stop, and to let go of its volumes, before claims are exchanged."""
    if look.sts is not None and look.sts.replicas:
        if not look.history.scaled_to_zero:
            return Scale(0)
        name = look.journal.name if look.journal else "the set"
        text = f"somebody has scaled {name} to {look.sts.replicas} while it is restored"
        return Hold.from_reasons(Reason("scaled_back", text))

    if len(look.unready_pods) > 1 and look.sts is not None and look.sts.generation_observed:
        return StopPod(look.unready_pods[-1])
    if look.pod_names:
        return wait_with_timeout(
            look, goal, Reason("pod_terminating", f"{', '.join(look.pod_names)} still there")
        )
    if look.pods_by_pvc:
        claim, pods = min(look.pods_by_pvc.items())
        return wait_with_timeout(
            look, goal, Reason("claim_mounted", f"{claim} is mounted by {', '.join(pods)}")
        )
    if look.attached_volumes:
        text = f"volume {min(look.attached_volumes)} is still attached to a node"
        return wait_with_timeout(look, goal, Reason("volume_attached", text))
    return None


def decide_delete_pvc(look: RestoreState, goal: RestoreRunOptions, name: str, ordinal: int) -> Action:
    """The step by which a claim that is there goes."""
    claim = look.pvcs[name]
    if claim.terminating and not names.has_collection_finalizer(claim.finalizers):
        return wait_with_timeout(look, goal, Reason("claim_terminating", f"{name} is being deleted", ordinal))
    return Remove(name)


def decide_bind_volume(
    look: RestoreState, goal: RestoreRunOptions, ordinal: int, name: str, volume: str
) -> Action | None:
    """The steps by which a volume that has no claim any more becomes a member's."""
    claim = look.pvcs.get(name)
    if claim is not None:
        if claim.volume != volume:
            has = claim.volume or "nothing"
            text = f"{name} is bound to {has}, which was neither there before nor has the copy"
            return Hold.from_reasons(Reason("claim_unexpected", text, ordinal))
        if claim.phase != "Bound":
            text = f"{name} is not bound to {volume} yet"
            return wait_with_timeout(look, goal, Reason("claim_pending", text, ordinal))
        return None

    found = look.volumes.get(volume)
    if found is None or found.terminating:
        text = f"volume {volume}, which was for {name}, is gone"
        return Hold.from_reasons(Reason("volume_gone", text, ordinal))
    if (found.pvc, found.pvc_uid) != (name, ""):
        return ReserveVolume(volume, name)
    return CreateClaim(ordinal, volume)


def update_history(
    before: RestoreHistory, look: RestoreState, action: Action, wrote: bool = False
) -> RestoreHistory:
    """The memory after a look and its action."""
    passed = 0.0 if before.observed_at is None else look.at - before.observed_at
    proven_for = 0.0
    if look.verification_failures == () and not wrote:
        proven_for = model.extend_observed_duration(before.verified_seconds, passed)
    stopped = before.scaled_to_zero
    if wrote and isinstance(action, Scale):
        stopped = action.replicas == 0

    gain = model.update_stall_tracker(
        before.stall, _list_progress_facts(look), min(passed, MAX_STALL_SECONDS_PER_POLL), wrote
    )
    return RestoreHistory(look.at, gain, proven_for, stopped)


def _list_progress_facts(look: RestoreState) -> t.Iterator[model.ProgressFact]:
    """How far the restore is, in either direction; nothing here is a name or a number that is new at every
    turn.
    """
    journal = look.journal
    if journal is None:
        return
    way = (journal.back, journal.opened, journal.ended)
    yield "journal", way, journal.stopped, len(journal.new), look.is_journal_current
    replicas = look.sts.replicas if look.sts else None
    yield "set", way, replicas, len(look.pod_names), look.network_policy_state
    yield (
        "left",
        way,
        len(look.temporary_objects),
        len(look.missing_objects),
        len(look.pods_by_pvc),
        len(look.attached_volumes),
    )
    if look.verification_failures is not None:
        yield "unproven", way, len(look.verification_failures)

    copies = set(journal.new.values())
    before = {old.volume for old in journal.old.values()}
    for ordinal in journal.ordinals:
        for name in (journal.member_pvc_name(ordinal), journal.staging_pvc_name(ordinal)):
            claim = look.pvcs.get(name)
            yield "claim", way, name, *_summarize_pvc(claim, copies, before)

    for name in copies | before:
        volume = look.volumes.get(name)
        if volume is None:
            yield "volume", way, name in copies, False
            continue

        bound = volume.phase == "Bound"
        state = (volume.reclaim_policy, bound, name in look.retained_volumes, volume.terminating)
        yield "volume", way, name in copies, state

    policies = [volume.reclaim_policy for volume in look.volumes.values()]
    for what in ("Retain", "Delete"):
        yield what, way, policies.count(what)
    yield "kept", way, len(look.retained_volumes), len(look.disposable_volumes)


def _summarize_pvc(claim: Pvc | None, copies: set[str], before: set[str]) -> tuple[str, bool, bool]:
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
    first_ordinal: int | None = None  # the lowest ordinal; None is the cluster's usual one


class StopPod(t.NamedTuple):
    """Delete a member's pod: the controller takes none that is not Ready while a lower one is not either."""

    pod: Pod


class Remove(t.NamedTuple):
    """Delete a claim."""

    pvc: str


class ReserveVolume(t.NamedTuple):
    """Let a volume be for this claim and no other."""

    volume: str
    pvc: str


class CreateClaim(t.NamedTuple):
    """Make a member's claim for this volume."""

    ordinal: int
    volume: str


class LabelKeptVolume(t.NamedTuple):
    """Say on a volume that it was kept, or (``on`` false) that it no longer is."""

    volume: str
    ordinal: int
    is_retained: bool = True


class CreateObject(t.NamedTuple):
    """Make an object again."""

    kind_and_name: str


class RemoveLeftover(t.NamedTuple):
    """Take away a tool that a run which was killed has left."""

    kind_and_name: str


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


WriteAction: t.TypeAlias = (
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
Action: t.TypeAlias = WriteAction | Wait | Hold | Done
