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
from . import message_shards, seed, write_pause
from .model import (
    Action,
    CreatePod,
    CreatePvc,
    Done,
    EndHold,
    JoinRaftGroups,
    LeaveRaftGroups,
    LiftFence,
    RemoveFinalizer,
    ReplaceOptions,
    ReplaceState,
    RunHistory,
    WriteNote,
)
from .steps import build_initial_record, retire_pvc, retry_replacement, stop_pod, wait_or_time_out


def decide(look: ReplaceState, goal: ReplaceOptions) -> Action:
    """The next action; a write only as long as writes gain anything."""
    action = _choose_action(look, goal)
    if isinstance(action, (Done, Hold, Wait)):
        return action
    return model.check_for_stall(look.stall, goal.step_timeout + goal.stable_seconds) or action


def _choose_action(look: ReplaceState, goal: ReplaceOptions) -> Action:
    case = find_target_member(look, goal)
    if case is None:
        code = "set_missing" if look.observation.sts is None else "ordinal_unknown"
        return Hold.from_reasons(Reason(code, f"there is no member {goal.ordinal}"))

    membership = case.membership
    note = case.record
    if note is None or note.phase == PHASE_DONE:
        return _decide_start_or_finish(look, goal, membership, note)
    if note.ordinal != goal.ordinal:
        return Hold.from_reasons(build_unfinished_reason(note))
    if note.source is not None:
        return _decide_during_write_pause(look, goal, membership, note)
    if note.phase == PHASE_RELEASED:
        return _decide_member_rejoin(look, goal, membership, note)
    compared = _is_data_completeness_known(membership.member, look.observation)
    if (
        note.phase == PHASE_HELD
        and compared
        and not goal.discard_volume
        and (given_back := _cancel_if_member_recovered(membership, note))
    ):
        return given_back

    against = raft_membership.find_replacement_blockers(
        membership, look.observation, look.health, goal.health_limits, keeps_vote=note.by_copy
    )
    if against:
        return wait_or_time_out(look, goal, *against)
    if note.phase == PHASE_HELD:
        return _decide_member_removal(look, goal, membership, note)
    if note.phase == PHASE_SEEDED:
        return seed.decide_seed_handover(look, goal, membership.member, note)
    return _decide_old_pvc_release(look, goal, membership, note)


class TargetMember(t.NamedTuple):
    """What one look shows of the member that is meant."""

    sts: StatefulSetView
    membership: RaftMembership
    record: ReplacementRecord | None


def find_target_member(look: ReplaceState, goal: ReplaceOptions) -> TargetMember | None:
    """None where the set or the member is not there."""
    sts = look.observation.sts
    m = members.find_member(look.observation, goal.ordinal)
    if sts is None or m is None:
        return None
    note = names.read_replacement(sts.annotations)
    return TargetMember(sts, build_raft_membership(m, look.observation, look.health), note)


def read_replacement_record(look: ReplaceState) -> ReplacementRecord:
    """The note that an action stands on."""
    found = names.read_replacement(look.observation.sts.annotations) if look.observation.sts else None
    return found or names.UNREADABLE_REPLACEMENT


def build_unfinished_reason(note: ReplacementRecord) -> Reason:
    """Why another member's replacement cannot begin."""
    state = f"of member {note.ordinal} has not ended"
    if note.ordinal < 0:
        state = "has left a note that cannot be read"
    return Reason("replacement_unfinished", f"a replacement that was begun {state}")


def _is_data_completeness_known(m: Member, seen: Observation) -> bool:
    """Is it known what it holds? A leader that lacks records seems whole while another member is away."""
    if content.has_incomplete_snapshots(seen.snapshot_behavior) and content.check_content_identical(seen):
        return False
    return content.has_all_records(m, seen) is not None


def _cancel_if_member_recovered(membership: RaftMembership, note: ReplacementRecord) -> Action | None:
    """For a member that serves again by itself on the claim that was set aside: nothing is lost yet."""
    claim = membership.member.pvc
    if claim is None or claim.uid != note.claim or claim.terminating or not membership.is_serving:
        return None
    return RemoveFinalizer(claim) if REPLACING_FINALIZER in claim.finalizers else WriteNote(None)


def is_already_replaced(membership: RaftMembership, note: ReplacementRecord | None) -> bool:
    """It serves from the claim that a replacement before this one has given it."""
    m = membership.member
    claim = m.pvc
    if note is None or note.phase != PHASE_DONE or note.ordinal != m.ordinal:
        return False
    if claim is None or claim.uid != note.claim or claim.phase != "Bound" or claim.terminating:
        return False
    return membership.is_serving


def _decide_start_or_finish(
    look: ReplaceState, goal: ReplaceOptions, membership: RaftMembership, note: ReplacementRecord | None
) -> Action:
    if look.history.has_written and (note is not None or membership.is_serving):
        return Done(was_cancelled=note is None)

    if is_already_replaced(membership, note) and not goal.discard_volume:
        return Done()
    against = list_start_blockers(look, goal, membership)
    if against:
        return Hold(against)
    if goal.use_seed and (first := seed.wait_for_write_rate(look)):
        return first
    return WriteNote(build_initial_record(membership.member, look, goal))


def list_start_blockers(
    look: ReplaceState, goal: ReplaceOptions, membership: RaftMembership
) -> tuple[Reason, ...]:
    """Everything against beginning."""
    m = membership.member
    found = list(
        raft_membership.find_replacement_blockers(
            membership, look.observation, look.health, goal.health_limits, keeps_vote=goal.use_seed
        )
    )
    unknown = content.has_all_records(
        m, look.observation
    ) is None and not raft_membership.is_waiting_for_snapshot(m, look.health)
    if unknown and not goal.discard_volume:
        found += [
            reason
            for reason in content.find_unverified_content(look.observation)
            if reason.member == m.ordinal
        ]
    else:
        found += check_replacement_needed(membership, look.health, goal)

    if goal.use_seed:
        found += seed.list_blockers(look, goal)
    return tuple(found)


def check_replacement_needed(
    membership: RaftMembership, verdict: Health, goal: ReplaceOptions
) -> list[Reason]:
    """Why nothing says that the volume is lost; what is meant all the same has no reason against it."""
    m = membership.member
    claim = m.pvc
    if goal.discard_volume:
        return []
    if not membership.is_serving:
        return [r for r in verdict.reasons if r.member == m.ordinal and get_rule(r.code).volume_intact]

    data = "its volume is not lost"
    if claim is None or claim.phase == "Lost" or claim.terminating:
        data = "it still has its data, whatever becomes of its claim"
    text = f"member {m.ordinal} answers as a voter of every group: {data}"
    return [Reason("nothing_to_replace", text, m.ordinal)]


def _decide_member_removal(
    look: ReplaceState, goal: ReplaceOptions, membership: RaftMembership, note: ReplacementRecord
) -> Action:
    """The claim is set aside, the pod goes, and the member leaves."""
    claim = membership.member.pvc
    pod = membership.member.pod

    if claim is not None:
        if claim.uid != note.claim:
            return retry_replacement(
                membership.member, look, goal, note, "has got another claim while it still had a vote"
            )
        if first := retire_pvc(claim, look):
            return first
        if pod is not None and names.has_collection_finalizer(claim.finalizers):
            return stop_pod(pod, look, goal)
        if raft_membership.is_fenced(membership.member, look.observation):
            return LiftFence()

    if membership.voter_in_groups and not note.by_copy:
        return _decide_raft_leave(
            look, goal
        )  # where nothing keeps a new pod away, it leaves before its pod does
    # The wait comes before the copy, which would otherwise grow too old for the raft log.
    if waiting := message_shards.wait_for_handover(look, goal, membership.member):
        return waiting
    if membership.voter_in_groups:
        return seed.decide_copy(look, goal, claim, note)
    return WriteNote(note._replace(phase=PHASE_LEFT))


def _decide_during_write_pause(
    look: ReplaceState, goal: ReplaceOptions, membership: RaftMembership, note: ReplacementRecord
) -> Action:
    """The source was stopped. While it is held a copy that is ready is handed over; else the hold ends."""
    source = next((m for m in look.observation.members if m.ordinal == note.source != goal.ordinal), None)
    if source is None:
        return WriteNote(note._replace(source=None))
    if source.pod is None:
        return CreatePod(source.ordinal)

    held = write_pause.is_source_blocked(look, source)
    # Where the source stays away, the member on the copy is what brings a majority back.
    lost = source.raft is None and look.stall.stalled_seconds >= goal.stuck_timeout
    stopped = not members.is_ordinal_running(
        look.observation, goal.ordinal
    )  # no note is reason enough to stop it
    if note.phase == PHASE_SEEDED and stopped and (held or lost):
        return seed.decide_seed_handover(look, goal, membership.member, note)
    if note.phase == PHASE_RELEASED:
        first = _ensure_pvc_and_pod(look, goal, membership.member)
        if first and (held or not isinstance(first, Wait)):
            return first
    if look.blocker_pod is not None and not look.blocker_pod.terminating:
        return EndHold(source.ordinal)

    against = raft_membership.find_replacement_blockers(
        membership, look.observation, look.health, goal.health_limits, keeps_vote=True
    )
    if against or source.pod.terminating:
        text = f"member {source.ordinal}, which was stopped to be copied, does not follow yet"
        own = [reason for reason in look.health.reasons if reason.member == source.ordinal]
        return wait_or_time_out(look, goal, Reason("not_caught_up", text, source.ordinal), *own, *against)
    return WriteNote(note._replace(source=None))


def _ensure_pvc_and_pod(look: ReplaceState, goal: ReplaceOptions, m: Member) -> Action | None:
    """What it lacks to start in the same moment as the source."""
    if m.pvc is None:
        return CreatePvc()
    if m.pvc.phase != "Bound":
        return wait_or_time_out(
            look, goal, Reason("claim_pending", f"{m.pvc.name} waits for the copy", m.ordinal)
        )
    return CreatePod(m.ordinal) if m.pod is None else None


def _decide_raft_leave(look: ReplaceState, goal: ReplaceOptions) -> Action:
    leads = raft_membership.find_common_leader_id(look.health)
    if leads is not None and look.stall.stalled_seconds < goal.step_timeout:
        return LeaveRaftGroups(leads)
    refused = look.history.last_call_error or "the leader has not answered"
    return build_timeout_hold(look.stall.stalled_seconds, (Reason("leave_refused", refused, goal.ordinal),))


def _decide_old_pvc_release(
    look: ReplaceState, goal: ReplaceOptions, membership: RaftMembership, note: ReplacementRecord
) -> Action:
    """It votes nowhere: the old pod and the old claim go, and the controller makes new ones."""
    claim = membership.member.pvc
    pod = membership.member.pod

    if claim is not None and claim.uid != note.claim:
        return WriteNote(note._replace(phase=PHASE_RELEASED))
    if membership.voter_in_groups:
        return WriteNote(note._replace(phase=PHASE_HELD))  # it has joined again on what it had
    if pod is not None:
        return stop_pod(pod, look, goal)
    if claim is None:
        return WriteNote(note._replace(phase=PHASE_RELEASED))

    if first := retire_pvc(claim, look):
        return first
    if names.has_collection_finalizer(claim.finalizers):
        return RemoveFinalizer(claim)
    text = f"claim {claim.name} is being deleted and is kept by {', '.join(claim.finalizers) or 'nobody'}"
    return wait_or_time_out(look, goal, Reason("claim_terminating", text, goal.ordinal))


def _decide_member_rejoin(
    look: ReplaceState, goal: ReplaceOptions, membership: RaftMembership, note: ReplacementRecord
) -> Action:
    """It joins on its new volume, catches up, and proves itself."""
    m = membership.member
    claim = m.pvc
    stability = look.history.stability
    is_behind = m.ordinal in stability.lagging_ordinals

    if claim is not None and claim.uid == note.claim:
        return WriteNote(note._replace(phase=PHASE_HELD))
    if note.seed and claim is not None and claim.volume not in ("", note.seed):
        why = f"has got volume {claim.volume} in place of the copy {note.seed}"
        return retry_replacement(m, look, goal, note, why)
    if content.has_all_records(m, look.observation) is False and not is_behind:
        return _decide_for_missing_records(m, look, goal, note)
    if (
        raft_membership.is_waiting_for_snapshot(m, look.health)
        and look.stall.stalled_seconds >= goal.stuck_timeout
    ):
        return retry_replacement(m, look, goal, note, "has come back, and its leader does not end to fill it")
    if first := _decide_for_stalled_join(look, goal, membership, note):
        return first

    next_in_line = raft_membership.find_other_members_missing_records(m.ordinal, look.observation)
    next_in_line += raft_membership.find_reasons_from_offline_members(look.observation, look.health)
    against = [reason for reason in look.health.reasons if reason not in next_in_line]
    if note.seed:  # a member that starts on a copy keeps its vote, so it does not join
        against = [reason for reason in against if reason.code != "join_blocked"]
    if against:
        own_first = sorted(against, key=lambda r: r.member != goal.ordinal)
        return wait_or_time_out(look, goal, *own_first)
    if claim is None or is_behind:
        text = f"member {m.ordinal} has joined and is not yet caught up"
        return wait_or_time_out(look, goal, Reason("not_caught_up", text, m.ordinal))

    healthy_for = (
        stability.healthy_seconds_by_ordinal.get(m.ordinal, 0.0)
        if next_in_line
        else stability.healthy_seconds
    )
    if healthy_for < goal.stable_seconds:
        return model.wait_for_stable_window(look.stall, goal.step_timeout, healthy_for, goal.stable_seconds)

    proven = note._replace(claim=claim.uid, phase=PHASE_DONE, seed="", marks={})
    return WriteNote(proven)


def _decide_for_missing_records(
    m: Member, look: ReplaceState, goal: ReplaceOptions, note: ReplacementRecord
) -> Action:
    """It has started too late for the log; it goes on voting unless another copy can be made."""
    why = "has come back, and does not hold what the others hold"
    against = next(seed.list_blockers(look, goal), None) if goal.use_seed else None
    if against:
        return Hold.from_reasons(
            Reason(against.code, f"member {m.ordinal} {why}; {against.message}", m.ordinal)
        )
    return retry_replacement(m, look, goal, note, why)


def _decide_for_stalled_join(
    look: ReplaceState, goal: ReplaceOptions, membership: RaftMembership, note: ReplacementRecord
) -> Action | None:
    """For a member whose join has stopped; one that joins by itself is given time for it."""
    half = look.history.stalled_join_kind
    patient = look.history.stalled_join_seconds < goal.stuck_timeout
    if not half or raft_membership.find_replacement_blockers(
        membership, look.observation, look.health, goal.health_limits
    ):
        return None
    if patient and (half == JOIN_OUTSIDE_CLUSTER or not goal.needs_explicit_join):
        return None
    if half == JOIN_OUTSIDE_CLUSTER:
        return retry_replacement(membership.member, look, goal, note, "has data, and no group knows it")

    leads = raft_membership.find_common_leader_id(look.health)
    address = raft_membership.find_raft_address(membership, look.observation)
    if leads is None or not address or look.stall.stalled_seconds >= goal.step_timeout:
        return None
    return JoinRaftGroups(leads, address, as_learner=half == JOIN_AWAITING_ADMISSION)


def update_run_history(
    before: RunHistory, look: ReplaceState, goal: ReplaceOptions, wrote: bool = False, refused: str = ""
) -> RunHistory:
    """The memory after a look; ``wrote`` and ``refused`` (a call's refusal, in the leader's words) are what
    became of the action before.
    """
    stability = model.update_stability(before.stability, look.observation, look.health)
    case = find_target_member(look, goal)
    half = (
        raft_membership.classify_stalled_join(case.membership, goal.health_limits, goal.needs_explicit_join)
        if case
        else ""
    )
    seeds = case.record.seeds if case and case.record else 0
    half_for = 0.0
    if half and half == before.stalled_join_kind and not wrote and not refused:
        passed = (
            look.observation.timestamp - before.stability.observed_at
            if before.stability.observed_at is not None
            else 0.0
        )
        half_for = before.stalled_join_seconds + min(passed, model.MAX_COUNTED_GAP_SECONDS)

    return RunHistory(
        stability=model.record_progress(
            before.stability, stability, _list_progress_facts(look, goal, stability, half), wrote
        ),
        has_written=before.has_written or wrote,
        last_call_error=refused,
        stalled_join_kind=half,
        stalled_join_seconds=half_for,
        initial_seed_count=seeds if before.initial_seed_count is None else before.initial_seed_count,
    )


def _list_progress_facts(
    look: ReplaceState, goal: ReplaceOptions, roll: model.Stability, half: str
) -> t.Iterator[model.ProgressFact]:
    """How far the replacement is; each round has its own, and there are few rounds."""
    case = find_target_member(look, goal)
    if case is None:
        return

    membership = case.membership
    note = case.record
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
    for other in look.observation.members:
        if note and other.ordinal == note.source:
            yield "source", at, members.describe_pod_stage(other)

    if look.health.healthy and not roll.lagging_ordinals:
        yield "healthy", at, roll.healthy_seconds >= goal.stable_seconds
    left = compute_max_lag(m, look.observation, look.health)
    if left is not None and m.ordinal in roll.lagging_ordinals:
        yield "behind", at, left.bit_length()  # half as much is a gain, one entry is none
