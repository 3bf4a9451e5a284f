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
    NARROW,
    OPEN,
    Action,
    AdmitClients,
    Copy,
    CreateObject,
    DeleteSet,
    Discard,
    Done,
    Goal,
    IsolateClients,
    LabelKeptVolume,
    RecordAdmission,
    RecordEnd,
    RecordRollback,
    RecordStopping,
    RemoveLeftover,
    RetainVolume,
    Scale,
    State,
    UnmarkCopy,
    WriteJournal,
    bind,
    in_place,
    not_ours,
    patiently,
    remove_claim,
    running,
    stop,
)


def decide(look: State, goal: Goal) -> Action:
    """The next action; a write only as long as writes gain anything."""
    action = _next(look, goal)
    if isinstance(action, (Done, Hold, Wait)):
        return action
    return model.check_for_stall(look.memory.gain, goal.step_timeout + goal.stable_seconds) or action


def _next(look: State, goal: Goal) -> Action:
    journal = look.journal
    if journal is not None and journal.ended and journal.run == goal.run:
        return Done(journal.ended)
    if journal is None or journal.ended:
        return WriteJournal()
    if journal.opened:
        return _ended(look, journal)
    foreign = not_ours(look, goal.back or journal.back)
    if foreign is not None:
        return Hold.from_reasons(foreign)
    if journal.back:
        return decide_rollback(look, journal, goal)
    if goal.back:
        return RecordRollback()

    for part in (_kept, _copied, _stopped, _exchanged, _made, _started):
        action = part(look, journal, goal)
        if action is not None:
            return action
    return RecordAdmission()


def _ended(look: State, journal: Journal) -> Action:
    """Clients may write: what members live on is no copy any more that a restore could delete."""
    if look.policy == NARROW:
        return AdmitClients()
    marked = sorted(look.copies.intersection(journal.new.values()))
    return UnmarkCopy(marked[0]) if marked else RecordEnd(DONE)


def _kept(look: State, journal: Journal, _goal: Goal) -> Action | None:
    """The volumes of before come first: whatever happens, they stay."""
    if not journal.stopped and not look.fresh:
        return WriteJournal()
    for old in journal.old.values():
        found = look.volumes.get(old.volume)
        if found is not None and found.reclaim_policy != "Retain":
            return RetainVolume(old.volume)
    return None


def _copied(look: State, journal: Journal, _goal: Goal) -> Action | None:
    todo = tuple(ordinal for ordinal in journal.ordinals if ordinal not in journal.new)
    if todo:
        return Copy(todo)
    if look.tools:
        return RemoveLeftover(look.tools[0])

    for ordinal, volume in journal.new.items():
        found = look.volumes.get(volume)
        if found is None or found.terminating:
            text = f"volume {volume}, which has the copy for {journal.claim(ordinal)}, is gone"
            return Hold.from_reasons(Reason("volume_gone", text, ordinal))
        if found.reclaim_policy != "Retain":
            return RetainVolume(volume)
    return None


def _stopped(look: State, journal: Journal, goal: Goal) -> Action | None:
    """Clients are kept away first, so that what the members tell last is the last that there is."""
    if in_place(look, journal, journal.new):
        return None
    if goal.recovery and look.serving and not journal.stopped:
        return Hold.from_reasons(
            Reason("quorum_lives", "the members take writes again, which the copy lacks")
        )
    if running(look) and goal.guard and look.policy == OPEN:
        return IsolateClients()
    if not journal.stopped:
        return RecordStopping()

    # Where clients cannot be kept away there is always something newer: it is noted again once no more
    # members are to be.
    going = look.set is not None and look.set.replicas > 0
    newer = any(last > journal.newest.get(group, 0) for group, last in look.newest.items())
    if newer and not going:
        return RecordStopping()
    return stop(look, goal)


def _exchanged(look: State, journal: Journal, goal: Goal) -> Action | None:
    for ordinal, volume in journal.new.items():
        action = _exchange_claim(look, journal, goal, ordinal, volume)
        if action is not None:
            return action

    for ordinal, old in journal.old.items():
        if old.volume in look.volumes and old.volume not in look.kept:
            return LabelKeptVolume(old.volume, ordinal)
    return None


def _exchange_claim(look: State, journal: Journal, goal: Goal, ordinal: int, volume: str) -> Action | None:
    """One member's claim: the copy's own claim goes, then the old one, then there is one for the volume."""
    copy = journal.copy(ordinal)
    if copy in look.claims:
        return remove_claim(look, goal, copy, ordinal)

    name = journal.claim(ordinal)
    claim = look.claims.get(name)
    old = journal.old.get(ordinal)
    if claim is not None and old is not None and claim.uid == old.uid:
        return remove_claim(look, goal, name, ordinal)
    return bind(look, goal, ordinal, name, volume)


def _made(look: State, _journal: Journal, _goal: Goal) -> Action | None:
    return CreateObject(look.missing[0]) if look.missing else None


def _started(look: State, journal: Journal, goal: Goal) -> Action | None:
    """The restored members start among themselves, and are proven before anybody else may reach them."""
    if look.set is None:
        return Hold.from_reasons(
            Reason("set_missing", "the StatefulSet does not exist, and the manifest has none")
        )
    if look.set.replicas not in (0, len(goal.start_first), journal.replicas):
        text = f"{journal.name} was scaled to {look.set.replicas}, the copy knows {journal.replicas} members"
        return Hold.from_reasons(Reason("scaled_back", text))
    if goal.guard and look.policy == OPEN:
        return IsolateClients()
    if look.set.replicas != journal.replicas:
        return _start_first_members(look, look.set, goal) or Scale(journal.replicas)

    if look.unproven is None:
        return Wait((Reason("unknown_fact", "the restored members were not asked yet"),))
    if any(r.code == verify.LOST for r in look.unproven):
        return Hold(look.unproven)  # they have applied everything: no wait brings it
    if look.unproven:
        return patiently(look, goal, *look.unproven)
    proven = look.memory.proven_for
    if proven < goal.stable_seconds:
        return model.wait_for_stable_window(
            look.memory.gain, goal.step_timeout, proven, goal.stable_seconds, "proven"
        )
    return None


def _start_first_members(look: State, statefulset: StatefulSetView, goal: Goal) -> Action | None:
    """Run only the members that must start first, until they have caught up. None: all members may start."""
    first = goal.start_first
    if not first:
        return None
    if (statefulset.replicas, statefulset.first_ordinal) != (len(first), first[0]):
        return Scale(len(first), first[0])
    if look.first_caught_up:
        return None
    text = (
        f"{format_member_list(first)} must have the longest restored raft log before the other members start"
    )
    return patiently(look, goal, Reason("not_caught_up", text))


def decide_rollback(look: State, journal: Journal, goal: Goal) -> Action:
    """The next action."""
    for part in (_tools, _copies, _claims, _left_over, _marks, _set):
        action = part(look, journal, goal)
        if action is not None:
            return action
    return RecordEnd(ROLLED_BACK)


def _tools(look: State, _journal: Journal, _goal: Goal) -> Action | None:
    return RemoveLeftover(look.tools[0]) if look.tools else None


def _copies(look: State, journal: Journal, goal: Goal) -> Action | None:
    """Claims that only ever held a copy; no member mounts them."""
    for ordinal in journal.ordinals:
        if journal.copy(ordinal) in look.claims:
            return _dropped(look, goal, journal.copy(ordinal), ordinal)
    return None


def _dropped(look: State, goal: Goal, name: str, ordinal: int) -> Action:
    """The step by which a claim goes with its volume; one that is not known to have a copy alone stays."""
    volume = look.claims[name].volume
    found = look.volumes.get(volume)
    wanted = "Delete" if volume in look.copies else "Retain"
    if found is not None and found.reclaim_policy != wanted:
        return Discard(volume) if wanted == "Delete" else RetainVolume(volume)
    return remove_claim(look, goal, name, ordinal)


def _claims(look: State, journal: Journal, goal: Goal) -> Action | None:
    """Members' claims; nothing is stopped where all are still those of before."""
    before = _before(look, journal)
    changed = []
    for ordinal, copy in journal.new.items():
        claim = look.claims.get(journal.claim(ordinal))
        if claim and claim.volume == copy:
            changed.append(ordinal)
    if in_place(look, journal, before) and not changed:
        return None

    action = stop(look, goal)
    if action is not None:
        return action
    if changed:
        return _dropped(look, goal, journal.claim(changed[0]), changed[0])

    for ordinal, volume in sorted(before.items()):
        name = journal.claim(ordinal)
        if name in look.claims and look.claims[name].terminating:
            return remove_claim(look, goal, name, ordinal)
        action = bind(look, goal, ordinal, name, volume)
        if action is not None:
            return action
    return None


def _before(look: State, journal: Journal) -> dict[int, str]:
    """The volumes of before that are still there."""
    return {o: old.volume for o, old in journal.old.items() if old.volume in look.volumes}


def _left_over(look: State, _journal: Journal, _goal: Goal) -> Action | None:
    """Volumes with a copy whose claim is gone already."""
    for volume, found in look.volumes.items():
        if volume in look.copies and (found.reclaim_policy != "Delete" or not found.pvc_uid):
            return Discard(volume)
    return None


def _marks(look: State, journal: Journal, _goal: Goal) -> Action | None:
    for ordinal, old in journal.old.items():
        if old.volume in look.kept:
            return LabelKeptVolume(old.volume, ordinal, on=False)
    return None


def _set(look: State, journal: Journal, _goal: Goal) -> Action | None:
    if journal.before is None and look.set is not None:
        return DeleteSet()

    # Where a volume of before is gone, a member would begin on an empty one.
    there = _before(look, journal)
    whole = all(journal.first + index in there for index in range(journal.before or 0))
    if journal.before and whole and look.set is not None and look.set.replicas == 0:
        return Scale(journal.before)
    return AdmitClients() if look.policy == NARROW else None
