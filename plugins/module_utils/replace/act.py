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
from . import decide, message_shards, seed, steps, write_pause
from .model import (
    Action,
    AddFinalizer,
    CopyVolume,
    CreatePod,
    CreatePvc,
    DeleteClaim,
    DiscardCopy,
    Done,
    EndHold,
    HandOver,
    JoinRaftGroups,
    LeaveRaftGroups,
    LiftFence,
    RemoveFinalizer,
    ReplaceOptions,
    ReplaceState,
    RetainVolume,
    RunHistory,
    Stop,
    WriteNote,
)
from .progress import LoggedProgress, build_progress_lines

POLL_SECONDS = 0.5


@dataclass
class Replacement(Operation[ReplaceState]):
    """The replacement of one member's volume, as ``reconcile`` carries it out."""

    kube: Kube
    observer: Observer
    copier: VolumeCopier
    options: ReplaceOptions
    fill_mode: str = seed.FILL_AUTO
    write_rate: WriteRate = field(default_factory=WriteRate)  # as it was measured for the plan
    blocked_source_ordinal: int | None = None  # the source for which this run has made a hold
    logged_progress: LoggedProgress = field(default_factory=LoggedProgress)
    last_call_error: str = (
        ""  # the words of a leader that has refused the last call, or of the silence after it
    )
    auto_chose_seed: bool | None = None  # where nobody asked for a copy or against it; None: not yet decided
    final_action_types = (Done,)
    poll_interval_seconds = POLL_SECONDS

    @property
    def pod_blocker(self) -> PodBlocker:
        """Who stops the source of a copy."""
        return PodBlocker(self.kube, self.observer, self.options.ordinal, self.options.step_timeout)

    def observe(self, before: Iteration[ReplaceState] | None) -> ReplaceState:
        """One look, judged and remembered."""
        if before is None:
            return self.observe_once(RunHistory(Stability(write_rate=self.write_rate)))
        state = self.observe_once(before.state.history, before.did_write, self.last_call_error)
        self.last_call_error = ""
        return state

    def observe_once(self, memory: RunHistory, wrote: bool = False, refused: str = "") -> ReplaceState:
        """One look, judged and remembered."""
        seen = self.observer.observe()
        verdict = ignore_operation_reasons(cluster_verdict.evaluate_health(seen, self.options.health_limits))
        m = members.find_member(seen, self.options.ordinal)
        note = names.read_replacement(seen.sts.annotations) if seen.sts else None
        look = ReplaceState(
            seen,
            verdict,
            self._read_volume(m.pvc.volume if m and m.pvc else ""),
            memory,
            self._read_volume(note.seed if note else ""),
            self.pod_blocker.find_blocker_pod() if note and note.source is not None else None,
        )

        stopped = m is not None and m.pod is None and message_shards.can_stay_stopped(m)
        if (
            m
            and stopped
            and note
            and (note.ordinal, note.phase, note.source) == (m.ordinal, PHASE_HELD, None)
        ):
            look = replace(look, shard_placement=survey_shards(self.observer, seen, [m.id]))

        by_copy = self._should_use_seed(look)
        goes_on = (
            memory.stability.observed_at is None
            and note is not None
            and note.by_copy
            and note.phase != PHASE_DONE
        )
        if (by_copy and not self.options.use_seed) or goes_on:
            sizes = [estimate_bytes_to_copy(self.copier, source) for source in self._list_seed_sources(look)]
            self.options = replace(self.options, file_copy_bytes=max(filter(None, sizes), default=None))
        self.options = replace(self.options, use_seed=by_copy)
        return replace(look, history=decide.update_run_history(memory, look, self.options, wrote, refused))

    def _should_use_seed(self, look: ReplaceState) -> bool:
        """Whether a replacement that begins now begins with a copy."""
        case = decide.find_target_member(look, self.options)
        if case is None:
            return False
        chosen = seed.should_use_seed(self.fill_mode, case.membership, look.observation, look.health)
        if chosen is None and self.auto_chose_seed is None:
            self.auto_chose_seed = self._is_seed_useful_and_possible(look, case.membership.member)
        return bool(self.auto_chose_seed if chosen is None else chosen)

    def _is_seed_useful_and_possible(self, look: ReplaceState, m: Member) -> bool:
        """Is a copy worth it, and there all that one needs?"""
        if self.observer.profile.identity_files:  # it starts on its own data alone
            return False
        if seed.is_choice_size_dependent(m, look.observation, look.health) and self._is_data_small(look, m):
            return False

        against = {refused.reason for refused in self.copier.dry_run(look, m)}
        return not against or (against == {"no_snapshot_class"} and self.options.max_write_pause_seconds > 0)

    def _list_seed_sources(self, look: ReplaceState) -> list[Member]:
        """Whose volume may be copied."""
        others = [m for m in look.observation.members if m.ordinal != self.options.ordinal and m.pvc]
        return [m for m in others if self.options.source_ordinal in (None, m.ordinal)]

    def _is_data_small(self, look: ReplaceState, m: Member) -> bool:
        """Do the others say that they hold little?"""
        observer = self.observer
        for other in look.observation.members:
            if other.ordinal != m.ordinal and other.pod and other.raft:
                found = calls.measure_record_bytes(
                    self.kube, observer.namespace, other.pod.name, observer.profile
                )
                return found is not None and found < seed.LARGE_DATA_BYTES
        return False

    def _read_volume(self, name: str) -> PersistentVolumeView | Reason | None:
        """A PersistentVolume; None where there is none."""
        found = call_or_describe_error(Reason, self.kube.get, "PersistentVolume", name) if name else None
        return parse_persistent_volume(found) if isinstance(found, dict) else found

    def decide(self, state: ReplaceState) -> Action:
        """The next action."""
        return decide.decide(state, self.options)

    def format_progress_lines(self, state: ReplaceState, action: Action) -> t.Iterable[str]:
        """What is news of the member."""
        self.logged_progress, lines = build_progress_lines(self.logged_progress, state, self.options, action)
        return lines

    def wait_for_next_iteration(self, done: Iteration[ReplaceState]) -> Iteration[ReplaceState]:
        """Until a pod changes."""
        if not done.did_write:
            self.kube.wait_for_change(
                "Pod", self.observer.namespace, done.state.observation.pods_resource_version, POLL_SECONDS
            )
        return done

    def act(self, action: Action, state: ReplaceState) -> bool:
        """One write, or one call to the leader."""
        if isinstance(action, (WriteNote, DiscardCopy)) and _is_start_of_new_attempt(action.record, state):
            self._check_message_loss(state)
        try:
            if isinstance(action, (LeaveRaftGroups, JoinRaftGroups)):
                return self._send_membership_change(action, state)
            if isinstance(action, (CopyVolume, HandOver, DiscardCopy)):
                self._run_seed_action(action, state)
                return True
            self._write_to_kubernetes(action, state, dry_run=False)
        except Unreachable as silence:
            self.last_call_error = str(silence)
            return False
        return True

    def _check_message_loss(self, state: ReplaceState) -> None:
        """Check again just before a volume is given up: messages may have arrived since the plan was made."""
        m = self._get_target_member(state)
        loss = find_message_loss(self.observer, state.observation, m)
        refusals = message_shards.check_message_loss(loss, m, state.observation, self.options)
        raise_first([Refused(reason.code, reason.message) for reason in refusals])

    def _run_seed_action(self, action: CopyVolume | HandOver | DiscardCopy, look: ReplaceState) -> None:
        if isinstance(action, CopyVolume):
            self._create_seed(action, look)
        elif isinstance(action, HandOver):
            self.copier.reserve_volume_for_pvc(action.volume_name, action.pvc)
        else:
            self.copier.discard_seed(action.volume_name, action.pvc)
            self._update_record(decide.read_replacement_record(look), action.record)

    def _create_seed(self, action: CopyVolume, look: ReplaceState) -> None:
        note = decide.read_replacement_record(look)
        if action.max_stop_seconds:
            made = self._stop_and_copy_source(action, look, note)
            note = note._replace(source=action.source.ordinal)
        else:
            made = self._copy_running_source(action.source, look, note)

        seeded = note._replace(
            phase=PHASE_SEEDED, seed=made.volume, marks=made.log_ends, seeds=note.seeds + 1
        )
        self._update_record(note, seeded)

    def _copy_running_source(self, source: Member, look: ReplaceState, note: ReplacementRecord) -> SeedVolume:
        try:
            return self.copier.clone_running_member(source, look, note)
        except Refused as failed:
            why = write_pause.explain_recommended_pause(look, self.options)
            if (
                failed.reason in UNSYNCED_DISK_CODES
                and why
                and (way_out := write_pause.check_pause_allowed(look, self.options, why))
            ):
                failed.hint = way_out.message
            raise

    def _stop_and_copy_source(
        self, action: CopyVolume, look: ReplaceState, note: ReplacementRecord
    ) -> SeedVolume:
        """The source is still held when this is back."""
        source = action.source
        by_files = self.options.file_copy_bytes is not None
        self.copier.prepare_source(source, look, note)
        if by_files:
            FileCopier(self.copier).dry_run(source, self._get_target_member(look), look)
            FileCopier(self.copier).pre_pull_image(source)

        self._update_record(note, note._replace(source=source.ordinal))
        self.blocked_source_ordinal = source.ordinal
        hold = self.pod_blocker.start_blocking(source, action.max_stop_seconds)
        pod = write_pause.require_stoppable_source_pod(
            source, replace(look, observation=self.observer.observe())
        )
        self.copier.waiter.check()
        self.options = replace(self.options, max_write_pause_seconds=0)  # it was allowed once
        self.pod_blocker.recreate_pod(source.ordinal, pod)

        copier = replace(
            self.copier,
            waiter=self.copier.waiter.with_check(self.pod_blocker.build_still_blocked_check(source)),
        )
        if by_files:
            made = FileCopier(copier).create_seed(source, look, note, hold)
        else:
            made = copier.clone_stopped_member(source, look, note)
        self.pod_blocker.require_still_blocked(source)
        return made

    def end_write_pause(self) -> None:
        """However this run ends, nobody waits for the hold's own deadline."""
        if self.blocked_source_ordinal is not None:
            with contextlib.suppress(PcError):
                self.pod_blocker.stop_blocking(self.blocked_source_ordinal)

    def _get_target_member(self, look: ReplaceState) -> Member:
        """The one that an action was decided on."""
        return t.cast(Member, members.find_member(look.observation, self.options.ordinal))

    def _update_record(self, before: ReplacementRecord, said: ReplacementRecord) -> None:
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

    def _write_to_kubernetes(self, action: Action, look: ReplaceState, dry_run: bool) -> None:
        """One write to Kubernetes, under the version or the UID that was looked at."""
        kube = self.kube
        namespace = self.observer.namespace
        sts = look.observation.sts

        if isinstance(action, WriteNote) and sts is not None:
            patch = steps.build_record_patch(sts, action.record, look.observation.members)
            kube.merge_patch("StatefulSet", namespace, sts.name, patch, dry_run)
        elif isinstance(action, RetainVolume):
            owner = t.cast(Pvc, self._get_target_member(look).pvc)
            ours = make_claim_ref_matcher(ClaimRef(namespace, owner.name, owner.uid))
            patch = build_reclaim_policy_patch("Retain", action.volume.resource_version)
            patch_owned_pv(kube, action.name, patch, ours, dry_run)
        elif isinstance(action, (AddFinalizer, RemoveFinalizer)):
            hold = isinstance(action, AddFinalizer)
            patch = _build_finalizer_patch(action.pvc, hold)
            kube.merge_patch("PersistentVolumeClaim", namespace, action.pvc.name, patch, dry_run)
        elif isinstance(action, DeleteClaim):
            claim = _build_object_reference(
                "PersistentVolumeClaim", namespace, action.pvc.name, action.pvc.uid
            )
            kube.delete(claim, dry_run)
        elif isinstance(action, Stop):
            pod = _build_object_reference("Pod", namespace, action.pod.name, action.pod.uid)
            kube.delete(pod, dry_run)
        elif isinstance(action, EndHold):
            self.pod_blocker.stop_blocking(action.source_ordinal)
        elif isinstance(action, LiftFence):
            self.pod_blocker.remove_fence()
        elif isinstance(action, CreatePod):
            self.pod_blocker.create_member_pod(action.ordinal)
        elif isinstance(action, CreatePvc):
            self.pod_blocker.create_member_pvc()

    def _send_membership_change(self, action: LeaveRaftGroups | JoinRaftGroups, look: ReplaceState) -> bool:
        """Asks the leader; False where it refuses."""
        observer = self.observer
        leader = next(m for m in look.observation.members if m.id == action.leader_id)
        pod = f"{observer.name}-{leader.ordinal}"
        said = calls.request_membership_change(
            self.kube, observer.namespace, pod, observer.profile, self._build_membership_call(action, look)
        )
        self.last_call_error = "" if said.acknowledged else said.message
        return said.acknowledged

    def _build_membership_call(
        self, action: LeaveRaftGroups | JoinRaftGroups, look: ReplaceState
    ) -> protocol.GrpcCall:
        profile = self.observer.profile
        member = profile.member_id(self.options.ordinal)
        voters = {voter for group in look.health.groups for voter in group.voters}
        if isinstance(action, LeaveRaftGroups):
            return protocol.build_leave_call(profile, member, voters)

        if action.as_learner:
            return protocol.build_add_learner_call(profile, member, action.address)
        return protocol.build_join_call(profile, member, action.address, voters)

    def dry_run(self, look: ReplaceState) -> list[Refused]:
        """What the API server would say to the writes that are to come, where they can be tried now.

        :raises Unreachable: it cannot be asked.
        """
        case = decide.find_target_member(look, self.options)
        if case is None or (case.record and case.record.source is not None):
            return []
        m = case.membership.member
        released = case.record is not None and case.record.phase == PHASE_RELEASED

        begun = steps.build_initial_record(m, look, self.options)
        trials: list[Action] = [WriteNote(begun)]
        claim = m.pvc
        volume = look.volume
        if claim and not released:
            if isinstance(volume, PersistentVolumeView) and volume.reclaim_policy != "Retain":
                trials.append(RetainVolume(claim.volume, volume))
            if not claim.terminating:
                trials.append(AddFinalizer(claim))
                trials.append(DeleteClaim(claim))
            if m.pod:
                trials.append(Stop(m.pod))

        refusals = [_catch_dry_run_error(self._write_to_kubernetes, action, look, True) for action in trials]
        note = names.read_unfinished_replacement(case.sts.annotations) or begun
        if note.by_copy and note.phase == PHASE_HELD:
            refusals += self._dry_run_copy(look, m)
        return [refused for refused in refusals if refused is not None]

    def _dry_run_copy(self, look: ReplaceState, m: Member) -> t.Iterator[Refused | None]:
        sources = [source for source in self._list_seed_sources(look) if source.pod]
        if self.options.file_copy_bytes is None:
            yield from self.copier.dry_run(look, m)
        else:
            yield from (
                _catch_dry_run_error(FileCopier(self.copier).dry_run, source, m, look) for source in sources
            )

        if sources and write_pause.explain_planned_pause(look, self.options):
            yield _catch_dry_run_error(self.pod_blocker.dry_run, sources[0])


def find_message_loss(observer: Observer, seen: Observation, m: Member) -> MessageLoss:
    """Return which messages are lost if this member gets a new volume."""
    placement = survey_shards(observer, seen, [m.id])
    has_failover = has_shard_failover(observer.kube, observer.profile, observer.namespace, observer.name)
    hands_over = has_failover and message_shards.can_stay_stopped(m)
    return shard_loss.find_replacement_loss(placement, {m.id: m.ordinal}, hands_over)


def _is_start_of_new_attempt(note: ReplacementRecord | None, state: ReplaceState) -> bool:
    """Return whether writing this note starts the replacement of a volume that was not given up before."""
    before = (
        names.read_unfinished_replacement(state.observation.sts.annotations)
        if state.observation.sts
        else None
    )
    return note is not None and note.phase == PHASE_HELD and (before is None or note.rounds > before.rounds)


def _catch_dry_run_error(rehearsal: t.Callable[..., None], *given: t.Any) -> Refused | None:
    try:
        rehearsal(*given)
    except Conflict:
        return None  # it has changed meanwhile, and the loop looks again before it writes
    except Unreachable:
        raise
    except PcError as exc:
        return Refused(exc.reason, str(exc), exc.hint or None)
    return None


def _build_finalizer_patch(claim: Pvc, hold: bool) -> Object:
    """The patch that adds ours, or takes it away, from a claim in deletion together with its guard."""
    ours = {REPLACING_FINALIZER, GUARD_FINALIZER} if claim.terminating and not hold else {REPLACING_FINALIZER}
    left = [finalizer for finalizer in claim.finalizers if finalizer not in ours]
    if hold:
        left.append(REPLACING_FINALIZER)
    return {"metadata": {"resourceVersion": claim.resource_version, "finalizers": left or None}}


def _build_object_reference(kind: str, namespace: str, name: str, uid: str) -> Object:
    return {"kind": kind, "metadata": {"name": name, "namespace": namespace, "uid": uid}}
