# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides the next action of a restore, forward and back. Pure.

The copy is brought to new volumes and compared while the old members still serve. They are stopped only
for the exchange of the claims; their volumes are never written to, and are there until somebody deletes
them.
"""

from __future__ import annotations

from ..backup.gaps import format_member_list
from ..cluster.model import Reason, StatefulSetView
from ..operation import model
from ..operation.model import Hold, Wait
from . import verify
from .journal import DONE, ROLLED_BACK, Journal
from .model import (
    POLICY_OPEN,
    POLICY_RESTRICTED,
    Action,
    AdmitClients,
    Copy,
    CreateObject,
    DeleteSet,
    Discard,
    Done,
    IsolateClients,
    LabelKeptVolume,
    RecordAdmission,
    RecordEnd,
    RecordRollback,
    RecordStopping,
    RemoveLeftover,
    RestoreRunOptions,
    RestoreState,
    RetainVolume,
    Scale,
    UnmarkCopy,
    WriteJournal,
    are_pvcs_bound_to,
    check_for_foreign_volumes,
    decide_bind_volume,
    decide_delete_pvc,
    decide_stop_members,
    has_pods_or_replicas,
    wait_with_timeout,
)


def decide(look: RestoreState, goal: RestoreRunOptions) -> Action:
    """The next action; a write only as long as writes gain anything."""
    action = _choose_next_action(look, goal)
    if isinstance(action, (Done, Hold, Wait)):
        return action
    return model.check_for_stall(look.history.stall, goal.step_timeout + goal.stable_seconds) or action


def _choose_next_action(look: RestoreState, goal: RestoreRunOptions) -> Action:
    journal = look.journal
    if journal is not None and journal.ended and journal.run == goal.run_id:
        return Done(journal.ended)
    if journal is None or journal.ended:
        return WriteJournal()
    if journal.opened:
        return _decide_finish_restore(look, journal)
    foreign = check_for_foreign_volumes(look, goal.rollback or journal.back)
    if foreign is not None:
        return Hold.from_reasons(foreign)
    if journal.back:
        return decide_rollback(look, journal, goal)
    if goal.rollback:
        return RecordRollback()

    for part in (
        _decide_retain_old_volumes,
        _decide_restore_volumes,
        _decide_stop_old_members,
        _decide_swap_all_pvcs,
        _decide_recreate_missing_object,
        _decide_start_and_verify_members,
    ):
        action = part(look, journal, goal)
        if action is not None:
            return action
    return RecordAdmission()


def _decide_finish_restore(look: RestoreState, journal: Journal) -> Action:
    """Clients may write: what members live on is no copy any more that a restore could delete."""
    if look.network_policy_state == POLICY_RESTRICTED:
        return AdmitClients()
    marked = sorted(look.disposable_volumes.intersection(journal.new.values()))
    return UnmarkCopy(marked[0]) if marked else RecordEnd(DONE)


def _decide_retain_old_volumes(
    look: RestoreState, journal: Journal, _goal: RestoreRunOptions
) -> Action | None:
    """The volumes of before come first: whatever happens, they stay."""
    if not journal.stopped and not look.is_journal_current:
        return WriteJournal()
    for old in journal.old.values():
        found = look.volumes.get(old.volume)
        if found is not None and found.reclaim_policy != "Retain":
            return RetainVolume(old.volume)
    return None


def _decide_restore_volumes(look: RestoreState, journal: Journal, _goal: RestoreRunOptions) -> Action | None:
    todo = tuple(ordinal for ordinal in journal.ordinals if ordinal not in journal.new)
    if todo:
        return Copy(todo)
    if look.temporary_objects:
        return RemoveLeftover(look.temporary_objects[0])

    for ordinal, volume in journal.new.items():
        found = look.volumes.get(volume)
        if found is None or found.terminating:
            text = f"volume {volume}, which has the copy for {journal.member_pvc_name(ordinal)}, is gone"
            return Hold.from_reasons(Reason("volume_gone", text, ordinal))
        if found.reclaim_policy != "Retain":
            return RetainVolume(volume)
    return None


def _decide_stop_old_members(look: RestoreState, journal: Journal, goal: RestoreRunOptions) -> Action | None:
    """Clients are kept away first, so that what the members tell last is the last that there is."""
    if are_pvcs_bound_to(look, journal, journal.new):
        return None
    if goal.is_quorum_recovery and look.old_members_accept_writes and not journal.stopped:
        return Hold.from_reasons(
            Reason("quorum_lives", "the members take writes again, which the copy lacks")
        )
    if has_pods_or_replicas(look) and goal.can_isolate_clients and look.network_policy_state == POLICY_OPEN:
        return IsolateClients()
    if not journal.stopped:
        return RecordStopping()

    # Where clients cannot be kept away there is always something newer: it is noted again once no more
    # members are to be.
    going = look.sts is not None and look.sts.replicas > 0
    newer = any(last > journal.newest.get(group, 0) for group, last in look.last_log_indexes.items())
    if newer and not going:
        return RecordStopping()
    return decide_stop_members(look, goal)


def _decide_swap_all_pvcs(look: RestoreState, journal: Journal, goal: RestoreRunOptions) -> Action | None:
    for ordinal, volume in journal.new.items():
        action = _decide_swap_member_pvc(look, journal, goal, ordinal, volume)
        if action is not None:
            return action

    for ordinal, old in journal.old.items():
        if old.volume in look.volumes and old.volume not in look.retained_volumes:
            return LabelKeptVolume(old.volume, ordinal)
    return None


def _decide_swap_member_pvc(
    look: RestoreState, journal: Journal, goal: RestoreRunOptions, ordinal: int, volume: str
) -> Action | None:
    """One member's claim: the copy's own claim goes, then the old one, then there is one for the volume."""
    copy = journal.staging_pvc_name(ordinal)
    if copy in look.pvcs:
        return decide_delete_pvc(look, goal, copy, ordinal)

    name = journal.member_pvc_name(ordinal)
    claim = look.pvcs.get(name)
    old = journal.old.get(ordinal)
    if claim is not None and old is not None and claim.uid == old.uid:
        return decide_delete_pvc(look, goal, name, ordinal)
    return decide_bind_volume(look, goal, ordinal, name, volume)


def _decide_recreate_missing_object(
    look: RestoreState, _journal: Journal, _goal: RestoreRunOptions
) -> Action | None:
    return CreateObject(look.missing_objects[0]) if look.missing_objects else None


def _decide_start_and_verify_members(
    look: RestoreState, journal: Journal, goal: RestoreRunOptions
) -> Action | None:
    """The restored members start among themselves, and are proven before anybody else may reach them."""
    if look.sts is None:
        return Hold.from_reasons(
            Reason("set_missing", "the StatefulSet does not exist, and the manifest has none")
        )
    if look.sts.replicas not in (0, len(goal.start_first_ordinals), journal.replicas):
        text = f"{journal.name} was scaled to {look.sts.replicas}, the copy knows {journal.replicas} members"
        return Hold.from_reasons(Reason("scaled_back", text))
    if goal.can_isolate_clients and look.network_policy_state == POLICY_OPEN:
        return IsolateClients()
    if look.sts.replicas != journal.replicas:
        return _decide_start_first_members(look, look.sts, goal) or Scale(journal.replicas)

    if look.verification_failures is None:
        return Wait((Reason("unknown_fact", "the restored members were not asked yet"),))
    if any(r.code == verify.CONTENT_LOST_CODE for r in look.verification_failures):
        return Hold(look.verification_failures)  # they have applied everything: no wait brings it
    if look.verification_failures:
        return wait_with_timeout(look, goal, *look.verification_failures)
    proven = look.history.verified_seconds
    if proven < goal.stable_seconds:
        return model.wait_for_stable_window(
            look.history.stall, goal.step_timeout, proven, goal.stable_seconds, "proven"
        )
    return None


def _decide_start_first_members(
    look: RestoreState, statefulset: StatefulSetView, goal: RestoreRunOptions
) -> Action | None:
    """Run only the members that must start first, until they have caught up. None: all members may start."""
    first = goal.start_first_ordinals
    if not first:
        return None
    if (statefulset.replicas, statefulset.first_ordinal) != (len(first), first[0]):
        return Scale(len(first), first[0])
    if look.first_members_caught_up:
        return None
    text = (
        f"{format_member_list(first)} must have the longest restored raft log before the other members start"
    )
    return wait_with_timeout(look, goal, Reason("not_caught_up", text))


def decide_rollback(look: RestoreState, journal: Journal, goal: RestoreRunOptions) -> Action:
    """The next action."""
    for part in (
        _decide_delete_temporary_objects,
        _decide_delete_staging_pvcs,
        _decide_rebind_original_volumes,
        _decide_discard_leftover_volumes,
        _decide_remove_retained_labels,
        _decide_revert_statefulset,
    ):
        action = part(look, journal, goal)
        if action is not None:
            return action
    return RecordEnd(ROLLED_BACK)


def _decide_delete_temporary_objects(
    look: RestoreState, _journal: Journal, _goal: RestoreRunOptions
) -> Action | None:
    return RemoveLeftover(look.temporary_objects[0]) if look.temporary_objects else None


def _decide_delete_staging_pvcs(
    look: RestoreState, journal: Journal, goal: RestoreRunOptions
) -> Action | None:
    """Claims that only ever held a copy; no member mounts them."""
    for ordinal in journal.ordinals:
        if journal.staging_pvc_name(ordinal) in look.pvcs:
            return _decide_discard_restored_pvc(look, goal, journal.staging_pvc_name(ordinal), ordinal)
    return None


def _decide_discard_restored_pvc(
    look: RestoreState, goal: RestoreRunOptions, name: str, ordinal: int
) -> Action:
    """The step by which a claim goes with its volume; one that is not known to have a copy alone stays."""
    volume = look.pvcs[name].volume
    found = look.volumes.get(volume)
    wanted = "Delete" if volume in look.disposable_volumes else "Retain"
    if found is not None and found.reclaim_policy != wanted:
        return Discard(volume) if wanted == "Delete" else RetainVolume(volume)
    return decide_delete_pvc(look, goal, name, ordinal)


def _decide_rebind_original_volumes(
    look: RestoreState, journal: Journal, goal: RestoreRunOptions
) -> Action | None:
    """Members' claims; nothing is stopped where all are still those of before."""
    before = _find_original_volumes(look, journal)
    changed = []
    for ordinal, copy in journal.new.items():
        claim = look.pvcs.get(journal.member_pvc_name(ordinal))
        if claim and claim.volume == copy:
            changed.append(ordinal)
    if are_pvcs_bound_to(look, journal, before) and not changed:
        return None

    action = decide_stop_members(look, goal)
    if action is not None:
        return action
    if changed:
        return _decide_discard_restored_pvc(look, goal, journal.member_pvc_name(changed[0]), changed[0])

    for ordinal, volume in sorted(before.items()):
        name = journal.member_pvc_name(ordinal)
        if name in look.pvcs and look.pvcs[name].terminating:
            return decide_delete_pvc(look, goal, name, ordinal)
        action = decide_bind_volume(look, goal, ordinal, name, volume)
        if action is not None:
            return action
    return None


def _find_original_volumes(look: RestoreState, journal: Journal) -> dict[int, str]:
    """The volumes of before that are still there."""
    return {o: old.volume for o, old in journal.old.items() if old.volume in look.volumes}


def _decide_discard_leftover_volumes(
    look: RestoreState, _journal: Journal, _goal: RestoreRunOptions
) -> Action | None:
    """Volumes with a copy whose claim is gone already."""
    for volume, found in look.volumes.items():
        if volume in look.disposable_volumes and (found.reclaim_policy != "Delete" or not found.pvc_uid):
            return Discard(volume)
    return None


def _decide_remove_retained_labels(
    look: RestoreState, journal: Journal, _goal: RestoreRunOptions
) -> Action | None:
    for ordinal, old in journal.old.items():
        if old.volume in look.retained_volumes:
            return LabelKeptVolume(old.volume, ordinal, is_retained=False)
    return None


def _decide_revert_statefulset(
    look: RestoreState, journal: Journal, _goal: RestoreRunOptions
) -> Action | None:
    if journal.before is None and look.sts is not None:
        return DeleteSet()

    # Where a volume of before is gone, a member would begin on an empty one.
    there = _find_original_volumes(look, journal)
    whole = all(journal.first + index in there for index in range(journal.before or 0))
    if journal.before and whole and look.sts is not None and look.sts.replicas == 0:
        return Scale(journal.before)
    return AdmitClients() if look.network_policy_state == POLICY_RESTRICTED else None
