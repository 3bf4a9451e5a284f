# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides the next action of a replacement from one observation and a goal. Pure.

The old claim is deleted but held by a finalizer: a StatefulSet makes no pod while its claim is being
deleted, so nobody starts on an empty volume while the member still has a vote. Only when it votes nowhere, or
a seed waits for it, is the claim let go, and with it the way is free for a new one.
"""

from __future__ import annotations

import typing as t

from ..cluster import content, members, names
from ..cluster.evaluation import compute_max_lag
from ..cluster.model import Health, Member, Observation, Reason, StatefulSetView
from ..cluster.names import (
    PHASE_DONE,
    PHASE_HELD,
    PHASE_LEFT,
    PHASE_RELEASED,
    PHASE_SEEDED,
    REPLACING_FINALIZER,
    ReplacementRecord,
)
from ..operation import model, raft_membership
from ..operation.model import Hold, Wait, build_timeout_hold
from ..operation.raft_membership import (
    JOIN_AWAITING_ADMISSION,
    JOIN_OUTSIDE_CLUSTER,
    RaftMembership,
    build_raft_membership,
)
from ..reasons import get_rule
from ..volumes.model import PersistentVolumeView
from . import messages, pause, seed
from .model import (
    Action,
    Done,
    EndHold,
    Goal,
    Join,
    Leave,
    LiftFence,
    MakeClaim,
    MakePod,
    Memory,
    RemoveFinalizer,
    State,
    WriteNote,
)
from .steps import anew, begun, patiently, set_aside, stop


def decide(look: State, goal: Goal) -> Action:
    """The next action; a write only as long as writes gain anything."""
    action = _next(look, goal)
    if isinstance(action, (Done, Hold, Wait)):
        return action
    return model.check_for_stall(look.gain, goal.step_timeout + goal.stable_seconds) or action


def _next(look: State, goal: Goal) -> Action:
    case = case_of(look, goal)
    if case is None:
        code = "set_missing" if look.seen.sts is None else "ordinal_unknown"
        return Hold.from_reasons(Reason(code, f"there is no member {goal.ordinal}"))

    membership = case.membership
    note = case.note
    if note is None or note.phase == PHASE_DONE:
        return _at_rest(look, goal, membership, note)
    if note.ordinal != goal.ordinal:
        return Hold.from_reasons(unfinished(note))
    if note.source is not None:
        return _paused(look, goal, membership, note)
    if note.phase == PHASE_RELEASED:
        return _coming(look, goal, membership, note)
    compared = _compared(membership.member, look.seen)
    if (
        note.phase == PHASE_HELD
        and compared
        and not goal.discard
        and (given_back := _given_back(membership, note))
    ):
        return given_back

    against = raft_membership.find_replacement_blockers(
        membership, look.seen, look.verdict, goal.limits, keeps_vote=note.by_copy
    )
    if against:
        return patiently(look, goal, *against)
    if note.phase == PHASE_HELD:
        return _going(look, goal, membership, note)
    if note.phase == PHASE_SEEDED:
        return seed.hand_over(look, goal, membership.member, note)
    return _making_way(look, goal, membership, note)


class Case(t.NamedTuple):
    """What one look shows of the member that is meant."""

    sts: StatefulSetView
    membership: RaftMembership
    note: ReplacementRecord | None


def case_of(look: State, goal: Goal) -> Case | None:
    """None where the set or the member is not there."""
    sts = look.seen.sts
    m = members.find_member(look.seen, goal.ordinal)
    if sts is None or m is None:
        return None
    note = names.read_replacement(sts.annotations)
    return Case(sts, build_raft_membership(m, look.seen, look.verdict), note)


def note_of(look: State) -> ReplacementRecord:
    """The note that an action stands on."""
    found = names.read_replacement(look.seen.sts.annotations) if look.seen.sts else None
    return found or names.UNREADABLE_REPLACEMENT


def unfinished(note: ReplacementRecord) -> Reason:
    """Why another member's replacement cannot begin."""
    state = f"of member {note.ordinal} has not ended"
    if note.ordinal < 0:
        state = "has left a note that cannot be read"
    return Reason("replacement_unfinished", f"a replacement that was begun {state}")


def _compared(m: Member, seen: Observation) -> bool:
    """Is it known what it holds? A leader that lacks records seems whole while another member is away."""
    if content.has_incomplete_snapshots(seen.snapshot_behavior) and content.check_content_identical(seen):
        return False
    return content.has_all_records(m, seen) is not None


def _given_back(membership: RaftMembership, note: ReplacementRecord) -> Action | None:
    """For a member that serves again by itself on the claim that was set aside: nothing is lost yet."""
    claim = membership.member.pvc
    if claim is None or claim.uid != note.claim or claim.terminating or not membership.is_serving:
        return None
    return RemoveFinalizer(claim) if REPLACING_FINALIZER in claim.finalizers else WriteNote(None)


def replaced(membership: RaftMembership, note: ReplacementRecord | None) -> bool:
    """It serves from the claim that a replacement before this one has given it."""
    m = membership.member
    claim = m.pvc
    if note is None or note.phase != PHASE_DONE or note.ordinal != m.ordinal:
        return False
    if claim is None or claim.uid != note.claim or claim.phase != "Bound" or claim.terminating:
        return False
    return membership.is_serving


def _at_rest(look: State, goal: Goal, membership: RaftMembership, note: ReplacementRecord | None) -> Action:
    if look.memory.wrote and (note is not None or membership.is_serving):
        return Done(undone=note is None)

    if replaced(membership, note) and not goal.discard:
        return Done()
    against = blockers(look, goal, membership)
    if against:
        return Hold(against)
    if goal.by_copy and (first := seed.unmeasured(look)):
        return first
    return WriteNote(begun(membership.member, look, goal))


def blockers(look: State, goal: Goal, membership: RaftMembership) -> tuple[Reason, ...]:
    """Everything against beginning."""
    m = membership.member
    found = list(
        raft_membership.find_replacement_blockers(
            membership, look.seen, look.verdict, goal.limits, keeps_vote=goal.by_copy
        )
    )
    unknown = content.has_all_records(m, look.seen) is None and not raft_membership.is_waiting_for_snapshot(
        m, look.verdict
    )
    if unknown and not goal.discard:
        found += [
            reason for reason in content.find_unverified_content(look.seen) if reason.member == m.ordinal
        ]
    else:
        found += needless(membership, look.verdict, goal)

    if goal.by_copy:
        found += seed.blockers(look, goal)
    return tuple(found)


def needless(membership: RaftMembership, verdict: Health, goal: Goal) -> list[Reason]:
    """Why nothing says that the volume is lost; what is meant all the same has no reason against it."""
    m = membership.member
    claim = m.pvc
    if goal.discard:
        return []
    if not membership.is_serving:
        return [r for r in verdict.reasons if r.member == m.ordinal and get_rule(r.code).volume_intact]

    data = "its volume is not lost"
    if claim is None or claim.phase == "Lost" or claim.terminating:
        data = "it still has its data, whatever becomes of its claim"
    text = f"member {m.ordinal} answers as a voter of every group: {data}"
    return [Reason("nothing_to_replace", text, m.ordinal)]


def _going(look: State, goal: Goal, membership: RaftMembership, note: ReplacementRecord) -> Action:
    """The claim is set aside, the pod goes, and the member leaves."""
    claim = membership.member.pvc
    pod = membership.member.pod

    if claim is not None:
        if claim.uid != note.claim:
            return anew(
                membership.member, look, goal, note, "has got another claim while it still had a vote"
            )
        if first := set_aside(claim, look):
            return first
        if pod is not None and names.has_collection_finalizer(claim.finalizers):
            return stop(pod, look, goal)
        if raft_membership.is_fenced(membership.member, look.seen):
            return LiftFence()

    if membership.voter_in_groups and not note.by_copy:
        return _leave(look, goal)  # where nothing keeps a new pod away, it leaves before its pod does
    # The wait comes before the copy, which would otherwise grow too old for the raft log.
    if waiting := messages.wait_for_handover(look, goal, membership.member):
        return waiting
    if membership.voter_in_groups:
        return seed.copy(look, goal, claim, note)
    return WriteNote(note._replace(phase=PHASE_LEFT))


def _paused(look: State, goal: Goal, membership: RaftMembership, note: ReplacementRecord) -> Action:
    """The source was stopped. While it is held a copy that is ready is handed over; else the hold ends."""
    source = next((m for m in look.seen.members if m.ordinal == note.source != goal.ordinal), None)
    if source is None:
        return WriteNote(note._replace(source=None))
    if source.pod is None:
        return MakePod(source.ordinal)

    held = pause.lasts(look, source)
    # Where the source stays away, the member on the copy is what brings a majority back.
    lost = source.raft is None and look.gain.stalled_seconds >= goal.stuck_timeout
    stopped = not members.is_ordinal_running(look.seen, goal.ordinal)  # no note is reason enough to stop it
    if note.phase == PHASE_SEEDED and stopped and (held or lost):
        return seed.hand_over(look, goal, membership.member, note)
    if note.phase == PHASE_RELEASED:
        first = _ready_to_start(look, goal, membership.member)
        if first and (held or not isinstance(first, Wait)):
            return first
    if look.hold is not None and not look.hold.terminating:
        return EndHold(source.ordinal)

    against = raft_membership.find_replacement_blockers(
        membership, look.seen, look.verdict, goal.limits, keeps_vote=True
    )
    if against or source.pod.terminating:
        text = f"member {source.ordinal}, which was stopped to be copied, does not follow yet"
        own = [reason for reason in look.verdict.reasons if reason.member == source.ordinal]
        return patiently(look, goal, Reason("not_caught_up", text, source.ordinal), *own, *against)
    return WriteNote(note._replace(source=None))


def _ready_to_start(look: State, goal: Goal, m: Member) -> Action | None:
    """What it lacks to start in the same moment as the source."""
    if m.pvc is None:
        return MakeClaim()
    if m.pvc.phase != "Bound":
        return patiently(look, goal, Reason("claim_pending", f"{m.pvc.name} waits for the copy", m.ordinal))
    return MakePod(m.ordinal) if m.pod is None else None


def _leave(look: State, goal: Goal) -> Action:
    leads = raft_membership.find_common_leader_id(look.verdict)
    if leads is not None and look.gain.stalled_seconds < goal.step_timeout:
        return Leave(leads)
    refused = look.memory.refused or "the leader has not answered"
    return build_timeout_hold(look.gain.stalled_seconds, (Reason("leave_refused", refused, goal.ordinal),))


def _making_way(look: State, goal: Goal, membership: RaftMembership, note: ReplacementRecord) -> Action:
    """It votes nowhere: the old pod and the old claim go, and the controller makes new ones."""
    claim = membership.member.pvc
    pod = membership.member.pod

    if claim is not None and claim.uid != note.claim:
        return WriteNote(note._replace(phase=PHASE_RELEASED))
    if membership.voter_in_groups:
        return WriteNote(note._replace(phase=PHASE_HELD))  # it has joined again on what it had
    if pod is not None:
        return stop(pod, look, goal)
    if claim is None:
        return WriteNote(note._replace(phase=PHASE_RELEASED))

    if first := set_aside(claim, look):
        return first
    if names.has_collection_finalizer(claim.finalizers):
        return RemoveFinalizer(claim)
    text = f"claim {claim.name} is being deleted and is kept by {', '.join(claim.finalizers) or 'nobody'}"
    return patiently(look, goal, Reason("claim_terminating", text, goal.ordinal))


def _coming(look: State, goal: Goal, membership: RaftMembership, note: ReplacementRecord) -> Action:
    """It joins on its new volume, catches up, and proves itself."""
    m = membership.member
    claim = m.pvc
    stability = look.memory.roll
    is_behind = m.ordinal in stability.lagging_ordinals

    if claim is not None and claim.uid == note.claim:
        return WriteNote(note._replace(phase=PHASE_HELD))
    if note.seed and claim is not None and claim.volume not in ("", note.seed):
        why = f"has got volume {claim.volume} in place of the copy {note.seed}"
        return anew(m, look, goal, note, why)
    if content.has_all_records(m, look.seen) is False and not is_behind:
        return _incomplete(m, look, goal, note)
    if (
        raft_membership.is_waiting_for_snapshot(m, look.verdict)
        and look.gain.stalled_seconds >= goal.stuck_timeout
    ):
        return anew(m, look, goal, note, "has come back, and its leader does not end to fill it")
    if first := _half_way(look, goal, membership, note):
        return first

    next_in_line = raft_membership.find_other_members_missing_records(m.ordinal, look.seen)
    next_in_line += raft_membership.find_reasons_from_offline_members(look.seen, look.verdict)
    against = [reason for reason in look.verdict.reasons if reason not in next_in_line]
    if note.seed:  # a member that starts on a copy keeps its vote, so it does not join
        against = [reason for reason in against if reason.code != "join_blocked"]
    if against:
        own_first = sorted(against, key=lambda r: r.member != goal.ordinal)
        return patiently(look, goal, *own_first)
    if claim is None or is_behind:
        text = f"member {m.ordinal} has joined and is not yet caught up"
        return patiently(look, goal, Reason("not_caught_up", text, m.ordinal))

    healthy_for = (
        stability.healthy_seconds_by_ordinal.get(m.ordinal, 0.0)
        if next_in_line
        else stability.healthy_seconds
    )
    if healthy_for < goal.stable_seconds:
        return model.wait_for_stable_window(look.gain, goal.step_timeout, healthy_for, goal.stable_seconds)

    proven = note._replace(claim=claim.uid, phase=PHASE_DONE, seed="", marks={})
    return WriteNote(proven)


def _incomplete(m: Member, look: State, goal: Goal, note: ReplacementRecord) -> Action:
    """It has started too late for the log; it goes on voting unless another copy can be made."""
    why = "has come back, and does not hold what the others hold"
    against = next(seed.blockers(look, goal), None) if goal.by_copy else None
    if against:
        return Hold.from_reasons(
            Reason(against.code, f"member {m.ordinal} {why}; {against.message}", m.ordinal)
        )
    return anew(m, look, goal, note, why)


def _half_way(look: State, goal: Goal, membership: RaftMembership, note: ReplacementRecord) -> Action | None:
    """For a member whose join has stopped; one that joins by itself is given time for it."""
    half = look.memory.half
    patient = look.memory.half_for < goal.stuck_timeout
    if not half or raft_membership.find_replacement_blockers(
        membership, look.seen, look.verdict, goal.limits
    ):
        return None
    if patient and (half == JOIN_OUTSIDE_CLUSTER or not goal.taken_in):
        return None
    if half == JOIN_OUTSIDE_CLUSTER:
        return anew(membership.member, look, goal, note, "has data, and no group knows it")

    leads = raft_membership.find_common_leader_id(look.verdict)
    address = raft_membership.find_raft_address(membership, look.seen)
    if leads is None or not address or look.gain.stalled_seconds >= goal.step_timeout:
        return None
    return Join(leads, address, new=half == JOIN_AWAITING_ADMISSION)


def remember(before: Memory, look: State, goal: Goal, wrote: bool = False, refused: str = "") -> Memory:
    """The memory after a look; ``wrote`` and ``refused`` (a call's refusal, in the leader's words) are what
    became of the action before.
    """
    stability = model.update_stability(before.roll, look.seen, look.verdict)
    case = case_of(look, goal)
    half = raft_membership.classify_stalled_join(case.membership, goal.limits, goal.taken_in) if case else ""
    seeds = case.note.seeds if case and case.note else 0
    half_for = 0.0
    if half and half == before.half and not wrote and not refused:
        passed = look.seen.timestamp - before.roll.observed_at if before.roll.observed_at is not None else 0.0
        half_for = before.half_for + min(passed, model.MAX_COUNTED_GAP_SECONDS)

    return Memory(
        roll=model.record_progress(before.roll, stability, _facts(look, goal, stability, half), wrote),
        wrote=before.wrote or wrote,
        refused=refused,
        half=half,
        half_for=half_for,
        seeds=seeds if before.seeds is None else before.seeds,
    )


def _facts(look: State, goal: Goal, roll: model.Stability, half: str) -> t.Iterator[model.ProgressFact]:
    """How far the replacement is; each round has its own, and there are few rounds."""
    case = case_of(look, goal)
    if case is None:
        return

    membership = case.membership
    note = case.note
    m = membership.member
    claim = m.pvc
    at = (note.rounds, note.phase, note.seeds) if note else (0, "", 0)
    old = note is not None and claim is not None and claim.uid == note.claim

    state = claim and (claim.phase, claim.terminating, REPLACING_FINALIZER in claim.finalizers)
    reclaim = look.volume.reclaim_policy if isinstance(look.volume, PersistentVolumeView) else None

    yield "claim", at, old, state
    yield "pod", at, members.describe_pod_stage(m)
    yield (
        "seat",
        at,
        len(membership.voter_in_groups),
        len(membership.known_to_groups),
        membership.is_serving,
        half,
    )
    yield "volume", at, reclaim
    for other in look.seen.members:
        if note and other.ordinal == note.source:
            yield "source", at, members.describe_pod_stage(other)

    if look.verdict.healthy and not roll.lagging_ordinals:
        yield "healthy", at, roll.healthy_seconds >= goal.stable_seconds
    left = compute_max_lag(m, look.seen, look.verdict)
    if left is not None and m.ordinal in roll.lagging_ordinals:
        yield "behind", at, left.bit_length()  # half as much is a gain, one entry is none
