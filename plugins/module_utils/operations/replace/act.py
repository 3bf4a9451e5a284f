# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out the actions of a volume replacement."""

from __future__ import annotations

import typing as t
from collections.abc import Callable
from dataclasses import dataclass, replace

from ...base.aliases import Object
from ...base.errors import Conflict, PcError, Refused, Unreachable, raise_first
from ...cluster import members, names, views
from ...cluster.model import Member, Observation, Pvc
from ...cluster.names import GUARD_FINALIZER, REPLACING_FINALIZER
from ...cluster.observe import Observer
from ...cluster.volumes import shard_loss
from ...cluster.volumes.model import PersistentVolumeView
from ...cluster.volumes.shard_loss import MessageLoss
from ...cluster.volumes.shard_survey import read_shards_with_offsets
from ...copies import jobs
from ...copies.job_names import shorten_job_name
from ...copies.live_clone import choose_nodes_for_new_volume
from ...copies.snapshot_clone import VolumeCopier
from ...engine.pods.empty_start import PermitAction
from ...engine.pods.member_pods import change_permit
from ...engine.volumes.data_annotations_act import try_retain_volumes
from ...k8s.client import Kube, require_statefulset
from ...k8s.storage import locations
from ...k8s.storage.pvc_deletion import discard_volume_being_provisioned, has_newly_provisioned_volume
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...k8s.storage.volumes import ClaimRef, make_claim_ref_matcher, patch_pv_after_owner_check
from ...records.state_annotations import (
    PHASE_DONE,
    PHASE_HELD,
    PHASE_LEFT,
    PHASE_RELEASED,
    PHASE_SEEDED,
    ReplacementRecord,
)
from ...render.active_config import has_shard_failover
from ...server import calls, protocol
from . import decide, message_shards, steps
from .model import (
    Action,
    AddFinalizer,
    CopyVolume,
    DeleteMemberPvc,
    DiscardCopy,
    JoinRaftGroups,
    LeaveRaftGroups,
    LiftFence,
    RemoveFinalizer,
    ReplaceOptions,
    ReplaceState,
    ReserveClonedVolume,
    RetainVolume,
    SaveReplacementRecord,
    StopMember,
)


@dataclass
class ReplacementExecutor:
    """Sends the API writes and the raft requests of one member's volume replacement."""

    kube: Kube
    observer: Observer
    copier: VolumeCopier
    options: ReplaceOptions
    last_call_error: str = ""  # the leader's rejection of the last request, or the connection error
    pvc_with_successor: str = ""  # the UID of the old PVC for whose name this run has reserved a new folder

    def apply(self, action: Action, state: ReplaceState) -> bool:
        """Carry out one write or one request to the raft leader. Return False if the request failed."""
        if _deletes_old_pvc_unconfirmed(action, state) or (
            isinstance(action, (SaveReplacementRecord, DiscardCopy))
            and _is_start_of_new_attempt(action.record, state)
        ):
            self._check_message_loss(state)
        try:
            if isinstance(action, (LeaveRaftGroups, JoinRaftGroups)):
                return self._send_membership_change(action, state)
            if isinstance(action, (CopyVolume, ReserveClonedVolume, DiscardCopy)):
                self._apply_volume_clone_action(action, state)
                return True
            if isinstance(action, PermitAction):
                change_permit(self.kube, self.observer.namespace, action)
                return True
            if (
                isinstance(action, SaveReplacementRecord)
                and action.record
                and action.record.phase == PHASE_DONE
            ):
                try_retain_volumes(self.observer)  # after this write, a repeated run has nothing to do
            if isinstance(action, RemoveFinalizer):
                self._reserve_new_folder(action.pvc, state)
            self._write_to_kubernetes(action, state, dry_run=False)
        except Unreachable as error:
            self.last_call_error = str(error)
            return False
        return True

    def _reserve_new_folder(self, pvc: Pvc, state: ReplaceState) -> None:
        """Provision the member's empty volume under a new PVC name, if its own name selects a used folder."""
        record, copier = decide.read_replacement_record(state), self.copier
        if record.phase != PHASE_LEFT or not pvc.volume or pvc.uid == self.pvc_with_successor:
            return
        volume = self.kube.get("PersistentVolume", pvc.volume)
        if volume and locations.may_reuse_folders(volume):
            with copier.clone_pvc_name_with_cleanup(record) as name:
                self.kube.create(copier.build_pvc(name, copier.read_statefulset(), pvc))
                task = jobs.build_rclone_task(shorten_job_name(name), "version", pvc=name)
                affinity = choose_nodes_for_new_volume(copier, state, record.ordinal)
                copier.runner.run_or_raise(task._replace(affinity=affinity))
                copier.reserve_volume_for_pvc(copier.wait_for_bound_volume(name), pvc.name)
            self.pvc_with_successor = pvc.uid

    def _check_message_loss(self, state: ReplaceState) -> None:
        """Raise Refused if replacing the volume would lose messages and the user has not accepted that.

        The same check ran during planning. Messages may have arrived since then, so it is repeated at the
        start of each attempt, and before the PVC is deleted.
        """
        member = self._get_member_to_replace(state)
        loss = find_message_loss(self.observer, state.observation, member)
        refusals = message_shards.check_message_loss(loss, member, state.observation, self.options)
        raise_first([reason.to_error() for reason in refusals])

    def _apply_volume_clone_action(
        self, action: CopyVolume | ReserveClonedVolume | DiscardCopy, state: ReplaceState
    ) -> None:
        if isinstance(action, CopyVolume):
            self._clone_healthy_volume(action, state)
        elif isinstance(action, ReserveClonedVolume):
            self.copier.reserve_volume_for_pvc(action.volume_name, action.pvc)
        else:
            self.copier.delete_unused_clone(action.volume_name, action.pvc)
            self._update_progress_annotation(decide.read_replacement_record(state), action.record)

    def _clone_healthy_volume(self, action: CopyVolume, state: ReplaceState) -> None:
        record = decide.read_replacement_record(state)
        new_seed = self.copier.clone_running_member(action.source, state, record)
        seeded_record = replace(
            record, phase=PHASE_SEEDED, seed=new_seed.volume, marks=new_seed.log_ends, seeds=record.seeds + 1
        )
        self._update_progress_annotation(record, seeded_record)

    def _get_member_to_replace(self, state: ReplaceState) -> Member:
        """Return the member whose volume is replaced.

        Call this only while carrying out an action, when the member is known to exist.
        """
        return t.cast(Member, members.find_member(state.observation, self.options.ordinal))

    def _update_progress_annotation(
        self, expected_record: ReplacementRecord, new_record: ReplacementRecord
    ) -> None:
        """Store the replacement's progress in the StatefulSet's annotation, after a step that took long.

        The StatefulSet is read again first, because every change of its status changes its resourceVersion.

        :raises Conflict: the annotation no longer contains ``expected_record``.
        """
        statefulset = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        metadata = statefulset["metadata"]
        stored_record = names.parse_replacement_annotation(metadata.get("annotations") or {})
        if stored_record != expected_record:
            raise Conflict(
                "Cannot save the progress of the volume replacement: another user or program changed the"
                f" progress annotation on StatefulSet {self.observer.name}."
            )

        patch = names.build_replacement_annotation_patch(metadata["resourceVersion"], new_record)
        self.kube.merge_patch("StatefulSet", self.observer.namespace, self.observer.name, patch)

    def _write_to_kubernetes(self, action: Action, state: ReplaceState, dry_run: bool) -> None:
        """Send one write to the API server, with the observed resourceVersion or UID as its precondition."""
        kube = self.kube
        namespace = self.observer.namespace
        sts = state.observation.sts

        if isinstance(action, SaveReplacementRecord) and sts is not None:
            patch = steps.build_progress_annotation_patch(sts, action.record, state.observation.members)
            kube.merge_patch("StatefulSet", namespace, sts.name, patch, dry_run)
        elif isinstance(action, RetainVolume):
            pvc = t.cast(Pvc, self._get_member_to_replace(state).pvc)
            is_member_pvc = make_claim_ref_matcher(ClaimRef(namespace, pvc.name, pvc.uid))
            patch = build_reclaim_policy_patch("Retain", action.volume.resource_version)
            patch_pv_after_owner_check(kube, action.name, patch, is_member_pvc, dry_run)
        elif isinstance(action, (AddFinalizer, RemoveFinalizer)):
            should_add = isinstance(action, AddFinalizer)
            pvc = action.pvc if should_add else self._discard_volume_being_provisioned(action.pvc)
            patch = _build_finalizer_patch(pvc, should_add)
            kube.merge_patch("PersistentVolumeClaim", namespace, action.pvc.name, patch, dry_run)
        elif isinstance(action, DeleteMemberPvc):
            pvc_reference = _build_object_reference(
                "PersistentVolumeClaim", namespace, action.pvc.name, action.pvc.uid
            )
            kube.delete(pvc_reference, dry_run)
        elif isinstance(action, StopMember):
            pod_reference = _build_object_reference("Pod", namespace, action.pod.name, action.pod.uid)
            kube.delete(pod_reference, dry_run)
        elif isinstance(action, LiftFence):
            self._lift_fence()

    def _lift_fence(self) -> None:
        """Remove the pod and the annotation that kept the member stopped. Its PVC does that from now on."""
        namespace, name = self.observer.namespace, self.observer.name
        if fence_pod := self.kube.get("Pod", names.get_fencing_pod_name(name), namespace):
            self.kube.delete(fence_pod)
        patch = {"metadata": {"annotations": {names.FENCED_ANNOTATION: None}}}
        self.kube.merge_patch("StatefulSet", namespace, name, patch)

    def _discard_volume_being_provisioned(self, pvc: Pvc) -> Pvc:
        """Make sure that a deleted PVC that was never bound leaves no disk. Return the PVC to patch."""
        if pvc.volume or not pvc.terminating:
            return pvc
        for obj in self.kube.list_objects("PersistentVolumeClaim", self.observer.namespace).items:
            if obj["metadata"]["uid"] == pvc.uid and (
                current := discard_volume_being_provisioned(self.kube, obj)
            ):
                parsed = views.parse_pvc(current, self.options.ordinal)
                # If the PVC has just been bound to the copy, the old resourceVersion makes the write fail.
                return parsed if not parsed.volume or has_newly_provisioned_volume(current) else pvc
        return pvc

    def _send_membership_change(self, action: LeaveRaftGroups | JoinRaftGroups, state: ReplaceState) -> bool:
        """Send the leave or join request to the raft leader. Return False if the leader rejects it."""
        observer = self.observer
        leader = next(member for member in state.observation.members if member.id == action.leader_id)
        leader_pod_name = f"{observer.name}-{leader.ordinal}"
        response = calls.request_membership_change(
            self.kube,
            observer.namespace,
            leader_pod_name,
            observer.profile,
            self._build_membership_change_request(action, state),
        )
        self.last_call_error = "" if response.acknowledged else response.message
        return response.acknowledged

    def _build_membership_change_request(
        self, action: LeaveRaftGroups | JoinRaftGroups, state: ReplaceState
    ) -> protocol.GrpcCall:
        profile = self.observer.profile
        member_id = profile.member_id(self.options.ordinal)
        voters = {voter for group in state.health.groups for voter in group.voters}
        if isinstance(action, LeaveRaftGroups):
            return protocol.build_remove_member_request(profile, member_id, voters)

        if action.as_learner:
            return protocol.build_add_learner_request(profile, member_id, action.address)
        return protocol.build_join_cluster_request(profile, member_id, action.address, voters)

    def dry_run(self, state: ReplaceState) -> list[Refused]:
        """Test the replacement's writes with server-side dry runs, and return the errors.

        Writes that depend on an earlier step cannot be tested yet and are skipped.

        :raises Unreachable: the API server is unreachable.
        """
        target = decide.find_member_to_replace(state, self.options)
        if target is None:
            return []
        member = target.membership.member
        is_old_pvc_released = target.record is not None and target.record.phase == PHASE_RELEASED

        initial_record = steps.build_initial_replacement_record(member, state, self.options)
        actions: list[Action] = [SaveReplacementRecord(initial_record)]
        pvc = member.pvc
        volume = state.volume
        if pvc and not is_old_pvc_released:
            if isinstance(volume, PersistentVolumeView) and volume.reclaim_policy != "Retain":
                actions.append(RetainVolume(pvc.volume, volume))
            if not pvc.terminating:
                actions.append(AddFinalizer(pvc))
                actions.append(DeleteMemberPvc(pvc))
            if member.pod:
                actions.append(StopMember(member.pod))

        refusals = [
            _catch_dry_run_error(self._write_to_kubernetes, action, state, True) for action in actions
        ]
        record = names.read_unfinished_replacement(target.sts.annotations) or initial_record
        if record.by_copy and record.phase == PHASE_HELD:
            refusals += self.copier.dry_run(state, member)
        return [refusal for refusal in refusals if refusal is not None]


def find_message_loss(observer: Observer, observation: Observation, member: Member) -> MessageLoss:
    """Return which messages are lost if this member gets a new volume."""
    placement = read_shards_with_offsets(observer, observation, [member.id])
    has_failover = has_shard_failover(observer.kube, observer.profile, observer.namespace, observer.name)
    shards_can_fail_over = has_failover and message_shards.can_keep_member_stopped(member)
    return shard_loss.predict_message_loss_on_replacement(
        placement, {member.id: member.ordinal}, shards_can_fail_over
    )


def _deletes_old_pvc_unconfirmed(action: Action, state: ReplaceState) -> bool:
    """Return whether the action deletes the old PVC in an attempt that has not accepted message loss."""
    if not isinstance(action, DeleteMemberPvc):
        return False
    record = decide.read_replacement_record(state)
    return record.phase == PHASE_HELD and not record.discard_messages


def _is_start_of_new_attempt(record: ReplacementRecord | None, state: ReplaceState) -> bool:
    """Return whether storing this replacement record would start a first attempt or a retry."""
    stored_record = names.read_unfinished_replacement(state.observation.annotations)
    return (
        record is not None
        and record.phase == PHASE_HELD
        and (stored_record is None or record.rounds > stored_record.rounds)
    )


def _catch_dry_run_error(dry_run: Callable[..., None], *args: t.Any) -> Refused | None:
    try:
        dry_run(*args)
    except Conflict:
        return None  # the object has changed, but the loop observes again before it writes
    except Unreachable:
        raise
    except PcError as error:
        return Refused(error.reason, str(error), error.hint or None)
    return None


def _build_finalizer_patch(pvc: Pvc, should_add: bool) -> Object:
    """Return the PVC patch that adds or removes the finalizer used during a volume replacement.

    If the PVC is terminating, the removal also drops this collection's other finalizer, which guards PVCs
    against deletion.
    """
    to_remove = (
        {REPLACING_FINALIZER, GUARD_FINALIZER}
        if pvc.terminating and not should_add
        else {REPLACING_FINALIZER}
    )
    finalizers = [finalizer for finalizer in pvc.finalizers if finalizer not in to_remove]
    if should_add:
        finalizers.append(REPLACING_FINALIZER)
    return {"metadata": {"resourceVersion": pvc.resource_version, "finalizers": finalizers or None}}


def _build_object_reference(kind: str, namespace: str, name: str, uid: str) -> Object:
    return {"kind": kind, "metadata": {"name": name, "namespace": namespace, "uid": uid}}
