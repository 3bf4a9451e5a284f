# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A seed: the copy of a whole voter's volume on which a member starts, and keeps its vote. Pure.

Where a server's snapshots do not carry everything, an empty member never gets what they stand for. One that
starts on a seed follows from the log, if that still reaches back to where the seed's ends. What a seed must
have, so that no acknowledged write is lost by it: the member had stopped before it was made; its log reaches
at least as far as the leader's did then; and its vote names another leader than the member, which follows
from an entry of that leader's term.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..cluster import content, members, names
from ..cluster.model import Health, Member, Observation, Pvc, Reason
from ..cluster.names import PHASE_HELD, PHASE_RELEASED, ReplacementRecord
from ..copies.commit_index import choose_voter_to_copy, find_incomplete_members
from ..operation import raft_membership
from ..operation.downtime_estimates import MAX_SEEDS_PER_RUN
from ..operation.model import Hold, Wait
from ..operation.raft_membership import RaftMembership
from ..server.profiles import SNAPSHOT_EMPTY, SNAPSHOT_KEEPS_DELETED
from . import pause
from .model import Action, CopyVolume, DiscardCopy, Goal, HandOver, RemoveFinalizer, State, WriteNote
from .steps import patiently, stop

LARGE = 2 << 20  # bytes of records; a snapshot of 5 MB was seen that is never done

AUTO, SEED, JOIN = FILLS = "auto", "seed", "join"


def chosen(fill: str, membership: RaftMembership, seen: Observation, verdict: Health) -> bool | None:
    """Is a member that is replaced from now on given a seed? None: if it is worth one that can be made.

    :param fill: one of ``FILLS``; ``auto`` seeds where something speaks against an empty volume.
    """
    if fill != AUTO:
        return fill == SEED
    if not against_empty(membership, seen, verdict):
        return False
    stays_hollow = (
        content.has_purged_log(seen.members) and seen.snapshot_behavior.completeness == SNAPSHOT_EMPTY
    )
    return True if stays_hollow else None


def by_size(m: Member, seen: Observation, verdict: Health) -> bool:
    """Does it hang on how much there is whether one is made? Where snapshots end, if they are small, a member
    is back sooner that joins anew: one that keeps its vote may be cut off for minutes.
    """
    return (
        seen.snapshot_behavior.completeness == SNAPSHOT_KEEPS_DELETED
        and not raft_membership.is_waiting_for_snapshot(m, verdict)
    )


def against_empty(membership: RaftMembership, seen: Observation, verdict: Health) -> str:
    """Why the others might not fill an empty volume, in words; nothing where they do."""
    fault = (
        FAULTS.get(seen.snapshot_behavior.completeness, "") if content.has_purged_log(seen.members) else ""
    )
    if not fault and any(raft_membership.find_join_blockers(membership, verdict)):
        return "it could neither leave nor join while different members lead the groups"
    return fault


# What becomes of an empty volume once the log no longer reaches back to its beginning.
FAULTS = {
    SNAPSHOT_EMPTY: "this server would fill an empty one with nothing but what its log still has",
    SNAPSHOT_KEEPS_DELETED: "filling an empty one may never end on this server, since there is much",
}


def blockers(look: State, goal: Goal) -> t.Iterator[Reason]:
    """Why no seed could be made once the member has stopped."""
    yield from source_blockers(look, goal) if goal.source is not None else _nobody_whole(look, goal)
    yield from pause.blockers(look, goal)


def unmeasured(look: State) -> Wait | None:
    """What is waited for before anybody says how a copy is made."""
    if (
        content.has_incomplete_snapshots(look.seen.snapshot_behavior)
        and not look.memory.roll.write_rate.entries_per_second
    ):
        return Wait((Reason("not_stable", "how fast is written is being measured"),))
    return None


def source_blockers(look: State, goal: Goal) -> t.Iterator[Reason]:
    """Why the member that a person has named is none to copy. One that is only behind catches up."""
    others = _without(look.seen, goal.ordinal)
    known = [m.ordinal for m in others.members]
    if goal.source is not None and goal.source not in known:
        text = f"there is no other member {goal.source} to copy; there are {', '.join(map(str, known))}"
        yield Reason("ordinal_unknown", text, goal.source)

    incomplete = find_incomplete_members(others, goal.source)
    if goal.source in incomplete:
        yield incomplete[goal.source]


def _nobody_whole(look: State, goal: Goal) -> t.Iterator[Reason]:
    others = _without(look.seen, goal.ordinal)
    disputed = content.find_ambiguous_surplus(others)
    if disputed:
        yield disputed

    incomplete = find_incomplete_members(others)
    stay = [m for m in others.members if not (m.pvc and m.pvc.terminating)]
    whole = [m for m in stay if m.raft and m.ordinal not in incomplete]
    if not whole:
        none = Reason("no_voter_fit", "no other member answers whose volume could be copied")
        yield next(iter(incomplete.values()), none)


def copy(look: State, goal: Goal, claim: Pvc | None, note: ReplacementRecord) -> Action:
    """It has stopped, and nobody can start on its claim: now a copy has all that it ever acknowledged."""
    if claim is None or not names.has_collection_finalizer(claim.finalizers):
        text = f"nothing keeps a new pod of member {goal.ordinal} from an empty claim"
        return patiently(look, goal, Reason("claim_missing", text, goal.ordinal))

    source = _source(look, goal)
    if isinstance(source, Reason):
        return patiently(look, goal, source)
    if goal.pause_seconds and (first := unmeasured(look)):
        return first

    why = _too_old(goal, note) or pause.wanted(look, goal)
    if why is None:
        return CopyVolume(source)
    refused = pause.refused(look, goal, why)
    if refused is None:
        return _stopped(look, goal, source)

    made = note.seeds - (look.memory.seeds or 0)
    if made >= MAX_SEEDS_PER_RUN or goal.file_bytes is not None:
        return Hold.from_reasons(refused)
    return CopyVolume(source)  # it has stopped already, and writers may be slower by then


def _too_old(goal: Goal, note: ReplacementRecord) -> Reason | None:
    text = f"{note.seeds} copies were too old for the log before member {goal.ordinal} could start on one"
    return Reason("log_window", text, goal.ordinal) if note.seeds else None


def _stopped(look: State, goal: Goal, best: Member) -> Action:
    """A copy of the best source that would come back as it is."""
    others = [m.ordinal for m in look.seen.members] if goal.source is None else []
    for ordinal in (best.ordinal, *others):
        source = _source(look, replace(goal, source=ordinal))
        if isinstance(source, Member) and not members.find_restart_obstacle(source, look.seen):
            return CopyVolume(source, pause.hold_seconds(look, goal))
    return patiently(
        look, goal, Reason("pause_impossible", members.find_restart_obstacle(best, look.seen), best.ordinal)
    )


def _source(look: State, goal: Goal) -> Member | Reason:
    """Whose volume to copy, or why nobody's."""
    for group in look.verdict.groups:
        if not group.writes_possible:
            text = f"no majority follows a leader of {group.name} yet"
            return Reason("no_leader", text, group=group.name)
    return choose_voter_to_copy(_without(look.seen, goal.ordinal), look.verdict, goal.limits, goal.source)


def hand_over(look: State, goal: Goal, m: Member, note: ReplacementRecord) -> Action:
    """The seed waits for the claim that the controller makes next; then the old claim may go."""
    claim = m.pvc
    volume = look.seed
    if claim is None or claim.uid != note.claim:
        return WriteNote(note._replace(phase=PHASE_RELEASED))
    if m.pod is not None:
        return stop(m.pod, look, goal)
    if isinstance(volume, Reason):
        return patiently(look, goal, volume)

    without = note._replace(phase=PHASE_HELD, seed="", marks={})
    if volume is None:
        return WriteNote(without)
    if note.source is None and content.would_miss_log_window(
        look.seen, look.verdict, look.memory.roll.write_rate, note.marks
    ):
        return DiscardCopy(note.seed, claim.name, without)

    waits = (volume.pvc_namespace, volume.pvc, volume.pvc_uid) == (goal.namespace, claim.name, "")
    if not waits or volume.reclaim_policy != "Retain":
        return HandOver(note.seed, claim.name)
    if volume.phase != "Available":
        text = f"volume {note.seed}, the copy, is {volume.phase}"
        return patiently(look, goal, Reason("claim_pending", text, goal.ordinal))
    return RemoveFinalizer(claim)


def _without(seen: Observation, ordinal: int) -> Observation:
    return replace(seen, members=tuple(m for m in seen.members if m.ordinal != ordinal))
