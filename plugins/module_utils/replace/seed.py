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
from . import write_pause
from .model import (
    Action,
    CopyVolume,
    DiscardCopy,
    HandOver,
    RemoveFinalizer,
    ReplaceOptions,
    ReplaceState,
    WriteNote,
)
from .steps import stop_pod, wait_or_time_out

LARGE_DATA_BYTES = 2 << 20  # bytes of records; a snapshot of 5 MB was seen that is never done

FILL_AUTO, FILL_SEED, FILL_JOIN = FILL_MODES = "auto", "seed", "join"


def should_use_seed(fill: str, membership: RaftMembership, seen: Observation, verdict: Health) -> bool | None:
    """Is a member that is replaced from now on given a seed? None: if it is worth one that can be made.

    :param fill: one of ``FILLS``; ``auto`` seeds where something speaks against an empty volume.
    """
    if fill != FILL_AUTO:
        return fill == FILL_SEED
    if not explain_empty_volume_risk(membership, seen, verdict):
        return False
    stays_hollow = (
        content.has_purged_log(seen.members) and seen.snapshot_behavior.completeness == SNAPSHOT_EMPTY
    )
    return True if stays_hollow else None


def is_choice_size_dependent(m: Member, seen: Observation, verdict: Health) -> bool:
    """Does it hang on how much there is whether one is made? Where snapshots end, if they are small, a member
    is back sooner that joins anew: one that keeps its vote may be cut off for minutes.
    """
    return (
        seen.snapshot_behavior.completeness == SNAPSHOT_KEEPS_DELETED
        and not raft_membership.is_waiting_for_snapshot(m, verdict)
    )


def explain_empty_volume_risk(membership: RaftMembership, seen: Observation, verdict: Health) -> str:
    """Why the others might not fill an empty volume, in words; nothing where they do."""
    fault = (
        EMPTY_VOLUME_RISKS.get(seen.snapshot_behavior.completeness, "")
        if content.has_purged_log(seen.members)
        else ""
    )
    if not fault and any(raft_membership.find_join_blockers(membership, verdict)):
        return "it could neither leave nor join while different members lead the groups"
    return fault


# What becomes of an empty volume once the log no longer reaches back to its beginning.
EMPTY_VOLUME_RISKS = {
    SNAPSHOT_EMPTY: "this server would fill an empty one with nothing but what its log still has",
    SNAPSHOT_KEEPS_DELETED: "filling an empty one may never end on this server, since there is much",
}


def list_blockers(look: ReplaceState, goal: ReplaceOptions) -> t.Iterator[Reason]:
    """Why no seed could be made once the member has stopped."""
    yield from (
        check_requested_source(look, goal)
        if goal.source_ordinal is not None
        else _check_healthy_source_exists(look, goal)
    )
    yield from write_pause.list_blockers(look, goal)


def wait_for_write_rate(look: ReplaceState) -> Wait | None:
    """What is waited for before anybody says how a copy is made."""
    if (
        content.has_incomplete_snapshots(look.observation.snapshot_behavior)
        and not look.history.stability.write_rate.entries_per_second
    ):
        return Wait((Reason("not_stable", "how fast is written is being measured"),))
    return None


def check_requested_source(look: ReplaceState, goal: ReplaceOptions) -> t.Iterator[Reason]:
    """Why the member that a person has named is none to copy. One that is only behind catches up."""
    others = _exclude_member(look.observation, goal.ordinal)
    known = [m.ordinal for m in others.members]
    if goal.source_ordinal is not None and goal.source_ordinal not in known:
        text = (
            f"there is no other member {goal.source_ordinal} to copy; there are {', '.join(map(str, known))}"
        )
        yield Reason("ordinal_unknown", text, goal.source_ordinal)

    incomplete = find_incomplete_members(others, goal.source_ordinal)
    if goal.source_ordinal in incomplete:
        yield incomplete[goal.source_ordinal]


def _check_healthy_source_exists(look: ReplaceState, goal: ReplaceOptions) -> t.Iterator[Reason]:
    others = _exclude_member(look.observation, goal.ordinal)
    disputed = content.find_ambiguous_surplus(others)
    if disputed:
        yield disputed

    incomplete = find_incomplete_members(others)
    stay = [m for m in others.members if not (m.pvc and m.pvc.terminating)]
    whole = [m for m in stay if m.raft and m.ordinal not in incomplete]
    if not whole:
        none = Reason("no_voter_fit", "no other member answers whose volume could be copied")
        yield next(iter(incomplete.values()), none)


def decide_copy(
    look: ReplaceState, goal: ReplaceOptions, claim: Pvc | None, note: ReplacementRecord
) -> Action:
    """It has stopped, and nobody can start on its claim: now a copy has all that it ever acknowledged."""
    if claim is None or not names.has_collection_finalizer(claim.finalizers):
        text = f"nothing keeps a new pod of member {goal.ordinal} from an empty claim"
        return wait_or_time_out(look, goal, Reason("claim_missing", text, goal.ordinal))

    source = _choose_source_member(look, goal)
    if isinstance(source, Reason):
        return wait_or_time_out(look, goal, source)
    if goal.max_write_pause_seconds and (first := wait_for_write_rate(look)):
        return first

    why = _check_for_outdated_seeds(goal, note) or write_pause.explain_recommended_pause(look, goal)
    if why is None:
        return CopyVolume(source)
    refused = write_pause.check_pause_allowed(look, goal, why)
    if refused is None:
        return _decide_copy_with_write_pause(look, goal, source)

    made = note.seeds - (look.history.initial_seed_count or 0)
    if made >= MAX_SEEDS_PER_RUN or goal.file_copy_bytes is not None:
        return Hold.from_reasons(refused)
    return CopyVolume(source)  # it has stopped already, and writers may be slower by then


def _check_for_outdated_seeds(goal: ReplaceOptions, note: ReplacementRecord) -> Reason | None:
    text = f"{note.seeds} copies were too old for the log before member {goal.ordinal} could start on one"
    return Reason("log_window", text, goal.ordinal) if note.seeds else None


def _decide_copy_with_write_pause(look: ReplaceState, goal: ReplaceOptions, best: Member) -> Action:
    """A copy of the best source that would come back as it is."""
    others = [m.ordinal for m in look.observation.members] if goal.source_ordinal is None else []
    for ordinal in (best.ordinal, *others):
        source = _choose_source_member(look, replace(goal, source_ordinal=ordinal))
        if isinstance(source, Member) and not members.find_restart_obstacle(source, look.observation):
            return CopyVolume(source, write_pause.compute_max_stop_seconds(look, goal))
    return wait_or_time_out(
        look,
        goal,
        Reason("pause_impossible", members.find_restart_obstacle(best, look.observation), best.ordinal),
    )


def _choose_source_member(look: ReplaceState, goal: ReplaceOptions) -> Member | Reason:
    """Whose volume to copy, or why nobody's."""
    for group in look.health.groups:
        if not group.writes_possible:
            text = f"no majority follows a leader of {group.name} yet"
            return Reason("no_leader", text, group=group.name)
    return choose_voter_to_copy(
        _exclude_member(look.observation, goal.ordinal), look.health, goal.health_limits, goal.source_ordinal
    )


def decide_seed_handover(
    look: ReplaceState, goal: ReplaceOptions, m: Member, note: ReplacementRecord
) -> Action:
    """The seed waits for the claim that the controller makes next; then the old claim may go."""
    claim = m.pvc
    volume = look.seed_volume
    if claim is None or claim.uid != note.claim:
        return WriteNote(note._replace(phase=PHASE_RELEASED))
    if m.pod is not None:
        return stop_pod(m.pod, look, goal)
    if isinstance(volume, Reason):
        return wait_or_time_out(look, goal, volume)

    without = note._replace(phase=PHASE_HELD, seed="", marks={})
    if volume is None:
        return WriteNote(without)
    if note.source is None and content.would_miss_log_window(
        look.observation, look.health, look.history.stability.write_rate, note.marks
    ):
        return DiscardCopy(note.seed, claim.name, without)

    waits = (volume.pvc_namespace, volume.pvc, volume.pvc_uid) == (goal.namespace, claim.name, "")
    if not waits or volume.reclaim_policy != "Retain":
        return HandOver(note.seed, claim.name)
    if volume.phase != "Available":
        text = f"volume {note.seed}, the copy, is {volume.phase}"
        return wait_or_time_out(look, goal, Reason("claim_pending", text, goal.ordinal))
    return RemoveFinalizer(claim)


def _exclude_member(seen: Observation, ordinal: int) -> Observation:
    return replace(seen, members=tuple(m for m in seen.members if m.ordinal != ordinal))
