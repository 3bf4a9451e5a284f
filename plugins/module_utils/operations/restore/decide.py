# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides the next action of a restore or of its rollback. Pure.

A restore has these steps:

1. Write the journal, which records the original PVCs and volumes (see ``journal.py``).
2. Set the reclaim policy of the original volumes to Retain.
3. Restore the backup to a new volume for each member, through a temporary staging PVC, and verify every
   file. The original members keep serving.
4. Stop the managed broker, block clients and stop the original members.
5. Recreate the members' PVCs in parallel, each bound to its restored volume.
6. Recreate missing objects, such as the StatefulSet, from the backup manifest.
7. Start the restored members and verify them. While they are watched, start the broker without clients.
8. Unblock clients. Until this step, the restore can be rolled back.

The original volumes are never written to, and they stay until an administrator deletes them.

No run remembers which step it is in. Each call of ``decide`` goes through the steps from the top, compares
the journal with a new observation of the cluster, and returns one action for the first step that is not
done. A step function returns None if its step is done. A run that follows a killed run therefore needs no
recovery code: it reads the same journal, skips the steps that are done, and continues at the same place.

For example, a run is killed in step 5, just after it deleted the original PVC of member 1. The next run finds
that the original volumes have the Retain policy, that the journal lists all restored volumes, that no member
is running, and that member 0 has its new PVC. Member 1 has no PVC, so the run reserves that member's restored
volume and creates the PVC.

A killed run loses only its ``RestoreProgressTracker``, so the timeouts and the stable window start again. A
rollback has its own list of steps (``choose_next_rollback_action``) and is resumed in the same way.
"""

from __future__ import annotations

from ...backups.gaps import format_member_list
from ...cluster.model import Reason, StatefulSetView
from ...engine import model
from ...engine.model import Hold, Wait
from ...records.journal import DONE, ROLLED_BACK, RestoreJournal
from ...server.broker_volume import BROKER_ID
from . import verify
from .model import (
    POLICY_OPEN,
    POLICY_RESTRICTED,
    Action,
    BlockClients,
    CreateMemberPods,
    DeleteRestoredVolume,
    DeleteStatefulSet,
    DeleteTemporaryObject,
    MarkMembersStopping,
    MarkRestoreEnded,
    MarkRestoreIrreversible,
    MarkRollbackStarted,
    RecreateMissingObject,
    RemoveRestoreLabels,
    RestoreEnded,
    RestoreRunOptions,
    RestoreState,
    RestoreVolumes,
    RetainVolume,
    SaveOriginalState,
    ScaleStatefulSet,
    StartHeldBroker,
    StopBroker,
    UnblockClients,
    UpdateOriginalVolumeLabels,
    are_pvcs_bound_to_volumes,
    check_volumes_belong_to_cluster,
    decide_how_to_bind_volume,
    decide_how_to_delete_pvc,
    decide_how_to_stop_members,
    has_running_or_desired_pods,
    wait_with_timeout,
)


def decide(state: RestoreState, options: RestoreRunOptions) -> Action:
    """Return the next action of the restore or of its rollback.

    If earlier API writes have made no progress, return a Hold, which stops the run, instead of another write.
    """
    action = _choose_next_action(state, options)
    if isinstance(action, (RestoreEnded, Hold, Wait)):
        return action
    return model.check_for_stall(state.history.stall, options.step_timeout + options.stable_seconds) or action


def _choose_next_action(state: RestoreState, options: RestoreRunOptions) -> Action:
    journal = state.journal
    if journal is not None and journal.ended and journal.run == options.run_id:
        return RestoreEnded(journal.ended)
    if journal is None or journal.ended:  # an ended journal with another run ID is from an earlier restore
        return SaveOriginalState()
    if journal.opened:  # clients may have written, so the restore can only be finished
        return _decide_how_to_finish_restore(state, journal)
    foreign_volume_reason = check_volumes_belong_to_cluster(state, options.rollback or journal.back)
    if foreign_volume_reason is not None:
        return Hold.from_reasons(foreign_volume_reason)
    if journal.back:
        return choose_next_rollback_action(state, journal, options)
    if options.rollback:  # recorded first, so that no later run continues a half-reverted restore
        return MarkRollbackStarted()

    for decide_step in (
        _decide_how_to_retain_old_volumes,
        _decide_how_to_restore_volumes,
        _decide_how_to_stop_old_members,
        _decide_how_to_replace_all_pvcs,
        _choose_missing_object_to_recreate,
        _decide_how_to_start_and_verify_members,
    ):
        action = decide_step(state, journal, options)
        if action is not None:
            return action
    return MarkRestoreIrreversible()


def _decide_how_to_finish_restore(state: RestoreState, journal: RestoreJournal) -> Action:
    """Return the next of the three final actions of a restore.

    1. Unblock the clients.
    2. Remove the restore's labels from the restored volumes. These labels mark a volume as safe to delete,
       which is no longer true once clients can write to the volume.
    3. Mark the restore as finished in the journal.
    """
    if state.network_policy_state == POLICY_RESTRICTED:
        return UnblockClients()
    labelled_volumes = sorted(state.disposable_volumes.intersection(journal.new.values()))
    return RemoveRestoreLabels(labelled_volumes[0]) if labelled_volumes else MarkRestoreEnded(DONE)


def _decide_how_to_retain_old_volumes(
    state: RestoreState, journal: RestoreJournal, _options: RestoreRunOptions
) -> Action | None:
    """Return the next action that sets an original volume's reclaim policy to Retain; None when done.

    Until the members are stopped, the original PVCs, replica count and NetworkPolicy can still change, for
    example between two runs. After such a change, the action updates the restore journal first.
    """
    if not journal.stopped and not state.is_journal_current:
        return SaveOriginalState()
    for original in journal.old.values():
        volume = state.volumes.get(original.volume)
        if volume is not None and volume.reclaim_policy != "Retain":
            return RetainVolume(original.volume)
    return None


def _decide_how_to_restore_volumes(
    state: RestoreState, journal: RestoreJournal, _options: RestoreRunOptions
) -> Action | None:
    """Return the next action that restores the backup to new volumes; None when done.

    The step is done when every member has a restored volume that exists and has the reclaim policy Retain.

    Jobs and ConfigMaps that a killed run left behind are deleted only after all volumes are restored, because
    an interrupted copy needs those objects to continue.
    """
    pending_ordinals = tuple(ordinal for ordinal in journal.volume_ordinals if ordinal not in journal.new)
    if pending_ordinals:
        return RestoreVolumes(pending_ordinals)
    if state.temporary_objects:
        return DeleteTemporaryObject(state.temporary_objects[0])

    for ordinal, volume_name in journal.new.items():
        volume = state.volumes.get(volume_name)
        if volume is None or volume.terminating:
            message = (
                f"PersistentVolume {volume_name}, which contains the restored data for PVC"
                f" {journal.member_pvc_name(ordinal)}, no longer exists or is being deleted."
            )
            return Hold.from_reasons(Reason("volume_gone", message, ordinal))
        if volume.reclaim_policy != "Retain":
            return RetainVolume(volume_name)
    return None


def _decide_how_to_stop_old_members(
    state: RestoreState, journal: RestoreJournal, options: RestoreRunOptions
) -> Action | None:
    """Return the next action that stops the original members; None when they are stopped.

    The restore blocks clients, saves the last raft log indexes in the journal, and then stops the members.
    Clients are blocked first, so that the saved indexes include every write that the restore discards.
    """
    if are_pvcs_bound_to_volumes(state, journal, journal.new):  # any running member is already a restored one
        return None
    if options.is_quorum_recovery and state.old_members_accept_writes and not journal.stopped:
        message = (
            "Cannot continue the recovery: the cluster has regained its quorum and accepts writes again."
            " Restoring the backup would discard those writes."
        )
        hint = "Run the ``status`` playbook, which names each member that still needs a repair."
        return Hold.from_reasons(Reason("quorum_lives", message, hint=hint))
    if state.obstacles and not journal.stopped:
        return Hold(state.obstacles)
    if state.is_broker_running:
        return StopBroker()
    if has_running_or_desired_pods(state) and state.network_policy_state == POLICY_OPEN:
        return BlockClients()
    if not journal.stopped:
        return MarkMembersStopping()

    # If clients cannot be blocked, every observation shows newer indexes, and recording them each time would
    # never end. They are therefore recorded again only after the StatefulSet is scaled to zero.
    has_replicas = state.sts is not None and state.sts.replicas > 0
    has_newer_indexes = any(
        index > journal.newest.get(group, 0) for group, index in state.last_log_indexes.items()
    )
    if has_newer_indexes and not has_replicas:
        return MarkMembersStopping()
    return decide_how_to_stop_members(state, options)


def _decide_how_to_replace_all_pvcs(
    state: RestoreState, journal: RestoreJournal, options: RestoreRunOptions
) -> Action | None:
    """Return the next action that switches the members' PVCs to the restored volumes; None when done.

    Each PVC has to wait for Kubernetes, so no PVC also waits for another. After all PVCs are switched,
    the original volumes are labelled as retained.
    """
    actions = [
        action
        for ordinal, volume_name in journal.new.items()
        if (action := _decide_how_to_replace_member_pvc(state, journal, options, ordinal, volume_name))
        is not None
    ]
    if actions:
        return next((action for action in actions if not isinstance(action, Wait)), actions[0])

    for ordinal, original in journal.old.items():
        if original.volume in state.volumes and original.volume not in state.retained_volumes:
            return UpdateOriginalVolumeLabels(original.volume, ordinal)
    return None


def _decide_how_to_replace_member_pvc(
    state: RestoreState,
    journal: RestoreJournal,
    options: RestoreRunOptions,
    ordinal: int,
    restored_volume: str,
) -> Action | None:
    """Return the next action that switches one member's PVC to the restored volume; None when done.

    1. Delete the temporary (staging) PVC into which the data was restored.
    2. Delete the member's original PVC.
    3. Create a new PVC for the restored volume.

    The original PVC and the new PVC have the same name. The UID in the restore journal tells them apart.
    """
    staging_pvc_name = journal.staging_pvc_name(ordinal)
    if staging_pvc_name in state.pvcs:
        return decide_how_to_delete_pvc(state, options, staging_pvc_name, ordinal)

    pvc_name = journal.member_pvc_name(ordinal)
    pvc = state.pvcs.get(pvc_name)
    original = journal.old.get(ordinal)
    if pvc is not None and original is not None and pvc.uid == original.uid:
        return decide_how_to_delete_pvc(state, options, pvc_name, ordinal)
    return decide_how_to_bind_volume(state, options, ordinal, pvc_name, restored_volume)


def _choose_missing_object_to_recreate(
    state: RestoreState, _journal: RestoreJournal, _options: RestoreRunOptions
) -> Action | None:
    return RecreateMissingObject(state.missing_objects[0]) if state.missing_objects else None


def _decide_how_to_start_and_verify_members(
    state: RestoreState, journal: RestoreJournal, options: RestoreRunOptions
) -> Action | None:
    """Return the next action that starts or verifies the restored members. Clients stay blocked meanwhile.

    Return None once the members have passed every check for ``stable_seconds`` without interruption.
    """
    if state.sts is None:
        message = (
            f"StatefulSet {journal.name} does not exist and cannot be recreated, because it is not in the"
            " backup manifest."
        )
        return Hold.from_reasons(Reason("set_missing", message))
    if state.sts.replicas not in (0, len(options.start_first_ordinals), journal.replicas):
        message = (
            f"StatefulSet {journal.name} was scaled to {state.sts.replicas} during the restore, but the"
            f" backup needs a replica count of {journal.replicas}."
        )
        return Hold.from_reasons(Reason("scaled_back", message))
    if state.network_policy_state == POLICY_OPEN:
        return BlockClients()
    if missing_ordinals := _list_members_to_start(state, state.sts):
        return CreateMemberPods(missing_ordinals)
    if state.sts.replicas != journal.replicas:
        return _decide_how_to_start_first_members(state, state.sts, options) or ScaleStatefulSet(
            journal.replicas
        )
    return _decide_how_to_verify_members(state, journal, options)


def _decide_how_to_verify_members(
    state: RestoreState, journal: RestoreJournal, options: RestoreRunOptions
) -> Action | None:
    if state.verification_failures is None:
        return Wait((Reason("unknown_fact", "The restored members have not been checked yet."),))
    if any(failure.code == verify.CONTENT_LOST_CODE for failure in state.verification_failures):
        # The members have applied their entire raft log, so waiting cannot bring the records back.
        return Hold(state.verification_failures)
    if state.verification_failures:
        return wait_with_timeout(state, options, *state.verification_failures)
    verified_seconds = state.history.verified_seconds
    if verified_seconds < options.stable_seconds:
        # Only on a restored volume, because a rollback needs the original one unchanged.
        can_start = options.starts_broker and BROKER_ID in journal.new and not state.is_broker_running
        if can_start and not state.history.has_tried_broker_start:
            return StartHeldBroker()
        return model.decide_wait_until_stable(
            state.history.stall, options.step_timeout, verified_seconds, options.stable_seconds, "verified"
        )
    return None


def _list_members_to_start(state: RestoreState, sts: StatefulSetView) -> tuple[int, ...]:
    """Return the ordinals whose pods the StatefulSet has yet to create. A run tries each ordinal once."""
    ordinals = range(sts.first_ordinal, sts.first_ordinal + sts.replicas) if sts.generation_observed else ()
    return tuple(
        ordinal
        for ordinal in ordinals
        if f"{sts.name}-{ordinal}" not in state.pod_names and ordinal not in state.history.started_ordinals
    )


def _decide_how_to_start_first_members(
    state: RestoreState, sts: StatefulSetView, options: RestoreRunOptions
) -> Action | None:
    """Return the next action that starts the members which must run before all others.

    One of these members has the longest restored raft log. Return None once they have all caught up with that
    log, or if the backup needs no start order.
    """
    first_ordinals = options.start_first_ordinals
    if not first_ordinals:
        return None
    if (sts.replicas, sts.first_ordinal) != (len(first_ordinals), first_ordinals[0]):
        return ScaleStatefulSet(len(first_ordinals), first_ordinals[0])
    if state.first_members_caught_up:
        return None
    message = (
        f"The restore is waiting for {format_member_list(first_ordinals)} to catch up with each other,"
        " because only some of the restored volumes have the newest raft log entries. The other members are"
        " started only after that."
    )
    return wait_with_timeout(state, options, Reason("not_caught_up", message))


def choose_next_rollback_action(
    state: RestoreState, journal: RestoreJournal, options: RestoreRunOptions
) -> Action:
    """Return the next action of the rollback.

    When all rollback steps are done, the action marks the restore as rolled back in the journal.
    """
    for decide_step in (
        _choose_temporary_object_to_delete,
        _decide_how_to_delete_staging_pvcs,
        _decide_how_to_rebind_original_volumes,
        _choose_leftover_volume_to_delete,
        _choose_original_volume_to_unlabel,
        _decide_how_to_revert_statefulset,
    ):
        action = decide_step(state, journal, options)
        if action is not None:
            return action
    return MarkRestoreEnded(ROLLED_BACK)


def _choose_temporary_object_to_delete(
    state: RestoreState, _journal: RestoreJournal, _options: RestoreRunOptions
) -> Action | None:
    return DeleteTemporaryObject(state.temporary_objects[0]) if state.temporary_objects else None


def _decide_how_to_delete_staging_pvcs(
    state: RestoreState, journal: RestoreJournal, options: RestoreRunOptions
) -> Action | None:
    """Return the next action that deletes a temporary (staging) PVC and its volume; None if none is left.

    No member mounts a staging PVC, so no member has to stop.
    """
    for ordinal in journal.volume_ordinals:
        if journal.staging_pvc_name(ordinal) in state.pvcs:
            return _decide_how_to_delete_restored_pvc(
                state, options, journal.staging_pvc_name(ordinal), ordinal
            )
    return None


def _decide_how_to_delete_restored_pvc(
    state: RestoreState, options: RestoreRunOptions, pvc_name: str, ordinal: int
) -> Action:
    """Return the next action that deletes a PVC which the restore created.

    The PVC's volume is deleted too, but only if the volume is known to contain nothing but backup data.
    """
    volume_name = state.pvcs[pvc_name].volume
    volume = state.volumes.get(volume_name)
    desired_policy = "Delete" if volume_name in state.disposable_volumes else "Retain"
    if volume is not None and volume.reclaim_policy != desired_policy:
        return DeleteRestoredVolume(volume_name) if desired_policy == "Delete" else RetainVolume(volume_name)
    return decide_how_to_delete_pvc(state, options, pvc_name, ordinal)


def _decide_how_to_rebind_original_volumes(
    state: RestoreState, journal: RestoreJournal, options: RestoreRunOptions
) -> Action | None:
    """Return the next action that binds the members' PVCs to the original volumes again; None when done.

    The members are stopped first. No member is stopped if all PVCs are still bound to their original volumes.
    """
    if not journal.stopped:  # any change of the PVCs since then is not the restore's
        return None
    original_volumes = _find_original_volumes(state, journal)
    swapped_ordinals = []
    for ordinal, restored_volume in journal.new.items():
        pvc = state.pvcs.get(journal.member_pvc_name(ordinal))
        if pvc and pvc.volume == restored_volume:
            swapped_ordinals.append(ordinal)
    if are_pvcs_bound_to_volumes(state, journal, original_volumes) and not swapped_ordinals:
        return None

    action = decide_how_to_stop_members(state, options)
    if action is not None:
        return action
    if swapped_ordinals:
        return _decide_how_to_delete_restored_pvc(
            state, options, journal.member_pvc_name(swapped_ordinals[0]), swapped_ordinals[0]
        )

    for ordinal, volume_name in sorted(original_volumes.items()):
        pvc_name = journal.member_pvc_name(ordinal)
        if pvc_name in state.pvcs and state.pvcs[pvc_name].terminating:
            return decide_how_to_delete_pvc(state, options, pvc_name, ordinal)
        action = decide_how_to_bind_volume(state, options, ordinal, pvc_name, volume_name)
        if action is not None:
            return action
    return None


def _find_original_volumes(state: RestoreState, journal: RestoreJournal) -> dict[int, str]:
    """Return the names of the original volumes that still exist, by member ordinal."""
    return {
        ordinal: original.volume
        for ordinal, original in journal.old.items()
        if original.volume in state.volumes
    }


def _choose_leftover_volume_to_delete(
    state: RestoreState, _journal: RestoreJournal, _options: RestoreRunOptions
) -> Action | None:
    """Return the next action that deletes a restored volume whose PVC is gone; None if none is left."""
    for volume_name, volume in state.volumes.items():
        if volume_name in state.disposable_volumes and (
            volume.reclaim_policy != "Delete" or not volume.pvc_uid
        ):
            return DeleteRestoredVolume(volume_name)
    return None


def _choose_original_volume_to_unlabel(
    state: RestoreState, journal: RestoreJournal, _options: RestoreRunOptions
) -> Action | None:
    for ordinal, original in journal.old.items():
        if original.volume in state.retained_volumes:
            return UpdateOriginalVolumeLabels(original.volume, ordinal, is_retained=False)
    return None


def _decide_how_to_revert_statefulset(
    state: RestoreState, journal: RestoreJournal, _options: RestoreRunOptions
) -> Action | None:
    """Return the next action that puts the StatefulSet back as it was before the restore; None when done.

    A StatefulSet that the restore created is deleted. Any other StatefulSet is scaled back up. Clients are
    unblocked last.
    """
    if journal.stopped and journal.before is None and state.sts is not None:
        return DeleteStatefulSet()

    # If an original volume is missing, the StatefulSet stays at zero: that member would start without data.
    original_volumes = _find_original_volumes(state, journal)
    has_all_volumes = all(journal.first + index in original_volumes for index in range(journal.before or 0))
    if journal.stopped and journal.before and has_all_volumes and state.sts and state.sts.replicas == 0:
        return ScaleStatefulSet(journal.before)
    return UnblockClients() if state.network_policy_state == POLICY_RESTRICTED else None
