# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The loop of a replacement: look, decide, act with a precondition, look again. It decides nothing itself."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..cluster import evaluation as cluster_verdict
from ..cluster import members, names, shard_loss
from ..cluster.content import WriteRate
from ..cluster.model import Member, Observation, Pvc, Reason
from ..cluster.names import (
    GUARD_FINALIZER,
    PHASE_DONE,
    PHASE_HELD,
    PHASE_RELEASED,
    PHASE_SEEDED,
    REPLACING_FINALIZER,
    ReplacementRecord,
)
from ..cluster.observe import Observer
from ..cluster.shard_loss import MessageLoss
from ..cluster.shard_survey import survey_shards
from ..copies.file_clone import FileCopier, estimate_bytes_to_copy
from ..copies.pod_blocker import PodBlocker
from ..copies.snapshot_clone import SeedVolume, VolumeCopier
from ..copies.verification import UNSYNCED_DISK_CODES
from ..deploy.active_config import has_shard_failover
from ..errors import Conflict, PcError, Refused, Unreachable, call_or_describe_error, raise_first
from ..k8s.client import Kube, require_statefulset
from ..k8s.volume_specs import build_reclaim_policy_patch
from ..k8s.volumes import ClaimRef, make_claim_ref_matcher, patch_owned_pv
from ..operation.model import Stability
from ..operation.raft_membership import ignore_operation_reasons
from ..operation.reconcile import Iteration, Operation
from ..server import calls, protocol
from ..volumes.model import PersistentVolumeView, parse_persistent_volume
from . import decide, messages, pause, seed, steps
from .model import (
    Action,
    AddFinalizer,
    CopyVolume,
    DeleteClaim,
    DiscardCopy,
    Done,
    EndHold,
    Goal,
    HandOver,
    Join,
    Keep,
    Leave,
    LiftFence,
    MakeClaim,
    MakePod,
    Memory,
    RemoveFinalizer,
    State,
    Stop,
    WriteNote,
)
from .progress import Reported, progress_lines

LOOK_SECONDS = 0.5


@dataclass
class Replacement(Operation[State]):
    """The replacement of one member's volume, as ``reconcile`` carries it out."""

    kube: Kube
    observer: Observer
    copier: VolumeCopier
    options: Goal
    fill: str = seed.AUTO
    pace: WriteRate = field(default_factory=WriteRate)  # as it was measured for the plan
    held: int | None = None  # the source for which this run has made a hold
    reported: Reported = field(default_factory=Reported)
    refused: str = ""  # the words of a leader that has refused the last call, or of the silence after it
    copied: bool | None = None  # where nobody asked for a copy or against it; None: not yet decided
    final_action_types = (Done,)
    poll_interval_seconds = LOOK_SECONDS

    @property
    def holder(self) -> PodBlocker:
        """Who stops the source of a copy."""
        return PodBlocker(self.kube, self.observer, self.options.ordinal, self.options.step_timeout)

    def observe(self, before: Iteration[State] | None) -> State:
        """One look, judged and remembered."""
        if before is None:
            return self.look(Memory(Stability(write_rate=self.pace)))
        state = self.look(before.state.memory, before.did_write, self.refused)
        self.refused = ""
        return state

    def look(self, memory: Memory, wrote: bool = False, refused: str = "") -> State:
        """One look, judged and remembered."""
        seen = self.observer.observe()
        verdict = ignore_operation_reasons(cluster_verdict.evaluate_health(seen, self.options.limits))
        m = members.find_member(seen, self.options.ordinal)
        note = names.read_replacement(seen.sts.annotations) if seen.sts else None
        look = State(
            seen,
            verdict,
            self._volume(m.pvc.volume if m and m.pvc else ""),
            memory,
            self._volume(note.seed if note else ""),
            self.holder.find_blocker_pod() if note and note.source is not None else None,
        )

        stopped = m is not None and m.pod is None and messages.can_stay_stopped(m)
        if (
            m
            and stopped
            and note
            and (note.ordinal, note.phase, note.source) == (m.ordinal, PHASE_HELD, None)
        ):
            look = replace(look, placement=survey_shards(self.observer, seen, [m.id]))

        by_copy = self._by_copy(look)
        goes_on = (
            memory.roll.observed_at is None and note is not None and note.by_copy and note.phase != PHASE_DONE
        )
        if (by_copy and not self.options.by_copy) or goes_on:
            sizes = [estimate_bytes_to_copy(self.copier, source) for source in self._sources(look)]
            self.options = replace(self.options, file_bytes=max(filter(None, sizes), default=None))
        self.options = replace(self.options, by_copy=by_copy)
        return replace(look, memory=decide.remember(memory, look, self.options, wrote, refused))

    def _by_copy(self, look: State) -> bool:
        """Whether a replacement that begins now begins with a copy."""
        case = decide.case_of(look, self.options)
        if case is None:
            return False
        chosen = seed.chosen(self.fill, case.membership, look.seen, look.verdict)
        if chosen is None and self.copied is None:
            self.copied = self._may_copy(look, case.membership.member)
        return bool(self.copied if chosen is None else chosen)

    def _may_copy(self, look: State, m: Member) -> bool:
        """Is a copy worth it, and there all that one needs?"""
        if self.observer.profile.identity_files:  # it starts on its own data alone
            return False
        if seed.by_size(m, look.seen, look.verdict) and self._small(look, m):
            return False

        against = {refused.reason for refused in self.copier.dry_run(look, m)}
        return not against or (against == {"no_snapshot_class"} and self.options.pause_seconds > 0)

    def _sources(self, look: State) -> list[Member]:
        """Whose volume may be copied."""
        others = [m for m in look.seen.members if m.ordinal != self.options.ordinal and m.pvc]
        return [m for m in others if self.options.source in (None, m.ordinal)]

    def _small(self, look: State, m: Member) -> bool:
        """Do the others say that they hold little?"""
        observer = self.observer
        for other in look.seen.members:
            if other.ordinal != m.ordinal and other.pod and other.raft:
                found = calls.measure_record_bytes(
                    self.kube, observer.namespace, other.pod.name, observer.profile
                )
                return found is not None and found < seed.LARGE
        return False

    def _volume(self, name: str) -> PersistentVolumeView | Reason | None:
        """A PersistentVolume; None where there is none."""
        found = call_or_describe_error(Reason, self.kube.get, "PersistentVolume", name) if name else None
        return parse_persistent_volume(found) if isinstance(found, dict) else found

    def decide(self, state: State) -> Action:
        """The next action."""
        return decide.decide(state, self.options)

    def format_progress_lines(self, state: State, action: Action) -> t.Iterable[str]:
        """What is news of the member."""
        self.reported, lines = progress_lines(self.reported, state, self.options, action)
        return lines

    def wait_for_next_iteration(self, done: Iteration[State]) -> Iteration[State]:
        """Until a pod changes."""
        if not done.did_write:
            self.kube.wait_for_change(
                "Pod", self.observer.namespace, done.state.seen.pods_resource_version, LOOK_SECONDS
            )
        return done

    def act(self, action: Action, state: State) -> bool:
        """One write, or one call to the leader."""
        if isinstance(action, (WriteNote, DiscardCopy)) and _begins_round(action.note, state):
            self._check_messages(state)
        try:
            if isinstance(action, (Leave, Join)):
                return self._call(action, state)
            if isinstance(action, (CopyVolume, HandOver, DiscardCopy)):
                self._seed(action, state)
                return True
            self._write(action, state, dry_run=False)
        except Unreachable as silence:
            self.refused = str(silence)
            return False
        return True

    def _check_messages(self, state: State) -> None:
        """Check again just before a volume is given up: messages may have arrived since the plan was made."""
        m = self._member(state)
        loss = find_message_loss(self.observer, state.seen, m)
        refusals = messages.check_loss(loss, m, state.seen, self.options)
        raise_first([Refused(reason.code, reason.message) for reason in refusals])

    def _seed(self, action: CopyVolume | HandOver | DiscardCopy, look: State) -> None:
        if isinstance(action, CopyVolume):
            self._copy(action, look)
        elif isinstance(action, HandOver):
            self.copier.reserve_volume_for_pvc(action.volume, action.claim)
        else:
            self.copier.discard_seed(action.volume, action.claim)
            self._note(decide.note_of(look), action.note)

    def _copy(self, action: CopyVolume, look: State) -> None:
        note = decide.note_of(look)
        if action.hold_seconds:
            made = self._copy_stopped(action, look, note)
            note = note._replace(source=action.source.ordinal)
        else:
            made = self._copy_serving(action.source, look, note)

        seeded = note._replace(
            phase=PHASE_SEEDED, seed=made.volume, marks=made.log_ends, seeds=note.seeds + 1
        )
        self._note(note, seeded)

    def _copy_serving(self, source: Member, look: State, note: ReplacementRecord) -> SeedVolume:
        try:
            return self.copier.clone_running_member(source, look, note)
        except Refused as failed:
            why = pause.wanted(look, self.options)
            if (
                failed.reason in UNSYNCED_DISK_CODES
                and why
                and (way_out := pause.refused(look, self.options, why))
            ):
                failed.hint = way_out.message
            raise

    def _copy_stopped(self, action: CopyVolume, look: State, note: ReplacementRecord) -> SeedVolume:
        """The source is still held when this is back."""
        source = action.source
        by_files = self.options.file_bytes is not None
        self.copier.prepare_source(source, look, note)
        if by_files:
            FileCopier(self.copier).dry_run(source, self._member(look), look)
            FileCopier(self.copier).pre_pull_image(source)

        self._note(note, note._replace(source=source.ordinal))
        self.held = source.ordinal
        hold = self.holder.start_blocking(source, action.hold_seconds)
        pod = pause.pod_to_stop(source, replace(look, seen=self.observer.observe()))
        self.copier.waiter.check()
        self.options = replace(self.options, pause_seconds=0)  # it was allowed once
        self.holder.recreate_pod(source.ordinal, pod)

        copier = replace(
            self.copier, waiter=self.copier.waiter.with_check(self.holder.build_still_blocked_check(source))
        )
        if by_files:
            made = FileCopier(copier).create_seed(source, look, note, hold)
        else:
            made = copier.clone_stopped_member(source, look, note)
        self.holder.require_still_blocked(source)
        return made

    def end_pause(self) -> None:
        """However this run ends, nobody waits for the hold's own deadline."""
        if self.held is not None:
            with contextlib.suppress(PcError):
                self.holder.stop_blocking(self.held)

    def _member(self, look: State) -> Member:
        """The one that an action was decided on."""
        return t.cast(Member, members.find_member(look.seen, self.options.ordinal))

    def _note(self, before: ReplacementRecord, said: ReplacementRecord) -> None:
        """Write the note after something that has lasted: the set has another version after every change of
        its status.

        :raises Conflict: the note is another by now.
        """
        live = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        meta = live["metadata"]
        now = names.read_replacement(meta.get("annotations") or {})
        if now != before:
            raise Conflict("the note of this replacement was changed by somebody")

        patch = names.build_replacement_patch(meta["resourceVersion"], said)
        self.kube.merge_patch("StatefulSet", self.observer.namespace, self.observer.name, patch)

    def _write(self, action: Action, look: State, dry_run: bool) -> None:
        """One write to Kubernetes, under the version or the UID that was looked at."""
        kube = self.kube
        namespace = self.observer.namespace
        sts = look.seen.sts

        if isinstance(action, WriteNote) and sts is not None:
            patch = steps.note_patch(sts, action.note, look.seen.members)
            kube.merge_patch("StatefulSet", namespace, sts.name, patch, dry_run)
        elif isinstance(action, Keep):
            owner = t.cast(Pvc, self._member(look).pvc)
            ours = make_claim_ref_matcher(ClaimRef(namespace, owner.name, owner.uid))
            patch = build_reclaim_policy_patch("Retain", action.volume.resource_version)
            patch_owned_pv(kube, action.name, patch, ours, dry_run)
        elif isinstance(action, (AddFinalizer, RemoveFinalizer)):
            hold = isinstance(action, AddFinalizer)
            patch = _finalizers(action.claim, hold)
            kube.merge_patch("PersistentVolumeClaim", namespace, action.claim.name, patch, dry_run)
        elif isinstance(action, DeleteClaim):
            claim = _object("PersistentVolumeClaim", namespace, action.claim.name, action.claim.uid)
            kube.delete(claim, dry_run)
        elif isinstance(action, Stop):
            pod = _object("Pod", namespace, action.pod.name, action.pod.uid)
            kube.delete(pod, dry_run)
        elif isinstance(action, EndHold):
            self.holder.stop_blocking(action.source)
        elif isinstance(action, LiftFence):
            self.holder.remove_fence()
        elif isinstance(action, MakePod):
            self.holder.create_member_pod(action.ordinal)
        elif isinstance(action, MakeClaim):
            self.holder.create_member_pvc()

    def _call(self, action: Leave | Join, look: State) -> bool:
        """Asks the leader; False where it refuses."""
        observer = self.observer
        leader = next(m for m in look.seen.members if m.id == action.leader)
        pod = f"{observer.name}-{leader.ordinal}"
        said = calls.request_membership_change(
            self.kube, observer.namespace, pod, observer.profile, self._request(action, look)
        )
        self.refused = "" if said.acknowledged else said.message
        return said.acknowledged

    def _request(self, action: Leave | Join, look: State) -> protocol.GrpcCall:
        profile = self.observer.profile
        member = profile.member_id(self.options.ordinal)
        voters = {voter for group in look.verdict.groups for voter in group.voters}
        if isinstance(action, Leave):
            return protocol.build_leave_call(profile, member, voters)

        if action.new:
            return protocol.build_add_learner_call(profile, member, action.address)
        return protocol.build_join_call(profile, member, action.address, voters)

    def rehearse(self, look: State) -> list[Refused]:
        """What the API server would say to the writes that are to come, where they can be tried now.

        :raises Unreachable: it cannot be asked.
        """
        case = decide.case_of(look, self.options)
        if case is None or (case.note and case.note.source is not None):
            return []
        m = case.membership.member
        released = case.note is not None and case.note.phase == PHASE_RELEASED

        begun = steps.begun(m, look, self.options)
        trials: list[Action] = [WriteNote(begun)]
        claim = m.pvc
        volume = look.volume
        if claim and not released:
            if isinstance(volume, PersistentVolumeView) and volume.reclaim_policy != "Retain":
                trials.append(Keep(claim.volume, volume))
            if not claim.terminating:
                trials.append(AddFinalizer(claim))
                trials.append(DeleteClaim(claim))
            if m.pod:
                trials.append(Stop(m.pod))

        refusals = [_tried(self._write, action, look, True) for action in trials]
        note = names.read_unfinished_replacement(case.sts.annotations) or begun
        if note.by_copy and note.phase == PHASE_HELD:
            refusals += self._rehearse_copy(look, m)
        return [refused for refused in refusals if refused is not None]

    def _rehearse_copy(self, look: State, m: Member) -> t.Iterator[Refused | None]:
        sources = [source for source in self._sources(look) if source.pod]
        if self.options.file_bytes is None:
            yield from self.copier.dry_run(look, m)
        else:
            yield from (_tried(FileCopier(self.copier).dry_run, source, m, look) for source in sources)

        if sources and pause.planned(look, self.options):
            yield _tried(self.holder.dry_run, sources[0])


def find_message_loss(observer: Observer, seen: Observation, m: Member) -> MessageLoss:
    """Return which messages are lost if this member gets a new volume."""
    placement = survey_shards(observer, seen, [m.id])
    has_failover = has_shard_failover(observer.kube, observer.profile, observer.namespace, observer.name)
    hands_over = has_failover and messages.can_stay_stopped(m)
    return shard_loss.find_replacement_loss(placement, {m.id: m.ordinal}, hands_over)


def _begins_round(note: ReplacementRecord | None, state: State) -> bool:
    """Return whether writing this note starts the replacement of a volume that was not given up before."""
    before = names.read_unfinished_replacement(state.seen.sts.annotations) if state.seen.sts else None
    return note is not None and note.phase == PHASE_HELD and (before is None or note.rounds > before.rounds)


def _tried(rehearsal: t.Callable[..., None], *given: t.Any) -> Refused | None:
    try:
        rehearsal(*given)
    except Conflict:
        return None  # it has changed meanwhile, and the loop looks again before it writes
    except Unreachable:
        raise
    except PcError as exc:
        return Refused(exc.reason, str(exc), exc.hint or None)
    return None


def _finalizers(claim: Pvc, hold: bool) -> Object:
    """The patch that adds ours, or takes it away, from a claim in deletion together with its guard."""
    ours = {REPLACING_FINALIZER, GUARD_FINALIZER} if claim.terminating and not hold else {REPLACING_FINALIZER}
    left = [finalizer for finalizer in claim.finalizers if finalizer not in ours]
    if hold:
        left.append(REPLACING_FINALIZER)
    return {"metadata": {"resourceVersion": claim.resource_version, "finalizers": left or None}}


def _object(kind: str, namespace: str, name: str, uid: str) -> Object:
    return {"kind": kind, "metadata": {"name": name, "namespace": namespace, "uid": uid}}
