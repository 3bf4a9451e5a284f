# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when and how a replaced member gets a seed: a copy of a healthy voter's volume. Pure.

A member that starts on a seed stays a voter. Some server versions have incomplete raft snapshots, so an empty
member never receives the purged entries that a snapshot replaces. A member on a seed catches up from the raft
log instead, provided that the leader's log still reaches back to the end of the seed's log.

The leader chooses between the log and a snapshot by the last index that the member acknowledged. After a long
downtime it therefore sends a snapshot, which the member installs if it is newer than the seed. The member
has then acknowledged a recent index, so a second seed works.

A seed loses no acknowledged write if all of these are true:

- The replaced member had stopped before the seed was created.
- The seed's log reaches at least as far as the leader's log did at that time.
- The seed's vote is for a leader other than the replaced member. An entry from that leader's term shows this.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...cluster import names
from ...cluster.health import content, held_logs
from ...cluster.model import Health, Member, Observation, Pvc, Reason
from ...copies.commit_index import choose_voter_to_copy, find_members_missing_records
from ...engine import raft_membership
from ...engine.model import Hold, Wait
from ...engine.raft_membership import RaftMembership
from ...engine.restarts.downtime_estimates import SEED_AGE_SECONDS
from ...records.state_annotations import PHASE_HELD, PHASE_RELEASED, ReplacementRecord
from ...server.profiles import SNAPSHOT_EMPTY, SNAPSHOT_KEEPS_DELETED
from .model import (
    Action,
    CopyVolume,
    DiscardCopy,
    RemoveFinalizer,
    ReplaceOptions,
    ReplaceState,
    ReserveClonedVolume,
    SaveReplacementRecord,
)
from .steps import stop_pod, wait_or_time_out

LARGE_DATA_BYTES = 2 << 20  # total size of the records; a 5 MB raft snapshot has been seen to never finish

FILL_AUTO, FILL_SEED, FILL_JOIN, FILL_FILES = FILL_MODES = "auto", "seed", "join", "files"


def should_clone_volume(
    fill_mode: str, membership: RaftMembership, observation: Observation, health: Health
) -> bool | None:
    """Return whether the member must get a seed (a clone of a healthy volume) instead of an empty volume.

    None leaves the choice to the caller, which should clone a volume if that is worthwhile and possible.

    :param fill_mode: ``seed`` and ``files`` always clone, and ``join`` never does. ``auto`` clones only if an
        empty volume is risky.
    """
    if fill_mode != FILL_AUTO:
        return fill_mode != FILL_JOIN
    if not explain_empty_volume_risk(membership, observation, health):
        return False
    would_miss_records = (
        _may_need_snapshot(observation) and observation.snapshot_behavior.completeness == SNAPSHOT_EMPTY
    )
    return True if would_miss_records else None


def _may_need_snapshot(observation: Observation) -> bool:
    return content.has_purged_log(observation.members) or held_logs.is_purge_pending(observation)


def does_cloning_depend_on_data_size(member: Member, observation: Observation, health: Health) -> bool:
    """Return whether the amount of data decides between a cloned volume and an empty volume.

    Some server versions can transfer small raft snapshots but not large ones. With little data, an empty
    volume is then faster. A member on a cloned volume stays a voter, and may be cut off from its leader for
    minutes.
    """
    return (
        observation.snapshot_behavior.completeness == SNAPSHOT_KEEPS_DELETED
        and not raft_membership.is_waiting_for_raft_snapshot(member, health)
    )


def explain_empty_volume_risk(membership: RaftMembership, observation: Observation, health: Health) -> str:
    """Return why a member on an empty volume might not get all records; empty if there is no such risk."""
    risk = (
        EMPTY_VOLUME_RISKS.get(observation.snapshot_behavior.completeness, "")
        if _may_need_snapshot(observation)
        else ""
    )
    if not risk and any(raft_membership.find_membership_change_blockers(membership, health)):
        return (
            "To start on an empty volume, the member would have to leave and rejoin the raft groups."
            " Leaving and rejoining work only while one member leads all groups, and the groups have"
            " different leaders now or probably will once this member stops."
        )
    return risk


# What happens to an empty volume after the start of the raft log has been purged, by snapshot behaviour.
EMPTY_VOLUME_RISKS = {
    SNAPSHOT_EMPTY: (
        "On this server version, a member on an empty volume gets only the entries still in the raft log,"
        " so older records would be missing."
    ),
    SNAPSHOT_KEEPS_DELETED: (
        "On this server version, the transfer of a large raft snapshot may never finish, so a member on an"
        " empty volume may never catch up."
    ),
}


def list_reasons_cloning_is_impossible(state: ReplaceState, options: ReplaceOptions) -> Iterator[Reason]:
    """Yield the reasons why no healthy member's volume could be cloned after this member has stopped."""
    yield from (
        check_requested_clone_source(state, options)
        if options.source_ordinal is not None
        else _check_healthy_source_exists(state, options)
    )
    rate_problem = content.check_write_rate(
        state.history.stability.write_rate,
        state.observation.snapshot_behavior,
        options.ordinal,
        SEED_AGE_SECONDS + options.replay_seconds + options.reconnect_seconds,
    )
    if rate_problem:
        yield rate_problem


def wait_for_write_rate_measurement(state: ReplaceState) -> Wait | None:
    """Return a Wait if the write rate limits a copy and the rate is not measured yet."""
    if (
        content.has_incomplete_snapshots(state.observation.snapshot_behavior)
        and not state.history.stability.write_rate.entries_per_second
    ):
        return Wait((Reason("not_stable", "The cluster's write rate is being measured."),))
    return None


def check_requested_clone_source(state: ReplaceState, options: ReplaceOptions) -> Iterator[Reason]:
    """Yield the reasons why the volume of the member that the user chose cannot be cloned.

    Raft lag is not a reason, because a lagging member catches up.
    """
    without_target = _exclude_member(state.observation, options.ordinal)
    other_ordinals = [member.ordinal for member in without_target.members]
    if options.source_ordinal is not None and options.source_ordinal not in other_ordinals:
        message = (
            f"Cannot copy the volume of member {options.source_ordinal}: the source must be one of the other"
            f" members ({', '.join(map(str, other_ordinals))})."
        )
        yield Reason("ordinal_unknown", message, options.source_ordinal)

    incomplete_members = find_members_missing_records(without_target, options.source_ordinal)
    if options.source_ordinal in incomplete_members:
        yield incomplete_members[options.source_ordinal]


def _check_healthy_source_exists(state: ReplaceState, options: ReplaceOptions) -> Iterator[Reason]:
    without_target = _exclude_member(state.observation, options.ordinal)
    ambiguity = content.find_unexplained_extra_records(without_target)
    if ambiguity:
        yield ambiguity

    incomplete_members = find_members_missing_records(without_target)
    remaining_members = [
        member for member in without_target.members if not (member.pvc and member.pvc.terminating)
    ]
    healthy_members = [
        member for member in remaining_members if member.raft and member.ordinal not in incomplete_members
    ]
    if not healthy_members:
        no_source = Reason(
            "no_voter_fit",
            f"Cannot copy a volume for member {options.ordinal}: no other member with a usable volume is"
            " responding.",
        )
        yield next(iter(incomplete_members.values()), no_source)


def choose_action_to_clone_volume(
    state: ReplaceState, options: ReplaceOptions, pvc: Pvc | None, record: ReplacementRecord
) -> Action:
    """Return the next action towards cloning a healthy member's volume.

    The member that is being replaced is stopped, and its terminating PVC blocks a new pod. A clone made now
    therefore contains every write that this member ever acknowledged.
    """
    if pvc is None or not names.has_guard_or_replacement_finalizer(pvc.finalizers):
        message = (
            f"Cannot start the volume copy for member {options.ordinal}: its PVC is missing or lacks this"
            " collection's finalizer. That finalizer keeps a new pod from starting with an empty volume"
            " before the copy is ready."
        )
        return wait_or_time_out(state, options, Reason("claim_missing", message, options.ordinal))

    source = _choose_member_to_clone(state, options)
    if isinstance(source, Reason):
        return wait_or_time_out(state, options, source)
    if state.has_reached_seed_limit(record):
        message = (
            f"Member {options.ordinal} could not catch up from any volume copy so far ({record.seeds} in"
            " total). Each copy was outdated before the member could start: the raft leader had already"
            " purged the log entries that the member needed to catch up."
        )
        return Hold.from_reasons(Reason("log_window", message, options.ordinal))
    return CopyVolume(source)  # at any write rate: the member is already stopped, and the rate may drop


def _choose_member_to_clone(state: ReplaceState, options: ReplaceOptions) -> Member | Reason:
    """Return the member whose volume to copy, or the Reason why no member is suitable."""
    for group in state.health.groups:
        if not group.writes_possible:
            message = f"Raft group {group.name} does not yet have a leader that a majority follows."
            return Reason("no_leader", message, group=group.name)
    return choose_voter_to_copy(
        _exclude_member(state.observation, options.ordinal),
        state.health,
        options.health_limits,
        options.source_ordinal,
    )


def choose_action_to_switch_to_clone(
    state: ReplaceState, options: ReplaceOptions, member: Member, record: ReplacementRecord
) -> Action:
    """Return the next action that switches the member to the cloned volume.

    The clone is first reserved for the member's new PVC. Kubernetes is then allowed to delete the old PVC.
    """
    pvc = member.pvc
    volume = state.seed_volume
    if pvc is None or pvc.uid != record.claim:
        return SaveReplacementRecord(replace(record, phase=PHASE_RELEASED))
    if member.pod is not None:
        return stop_pod(member.pod, state, options)
    if isinstance(volume, Reason):
        return wait_or_time_out(state, options, volume)

    record_without_seed = replace(record, phase=PHASE_HELD, seed="", marks={})
    if volume is None:
        return SaveReplacementRecord(record_without_seed)
    if content.would_fall_behind_log_retention(
        state.observation,
        state.health,
        state.history.stability.write_rate,
        record.marks,
        content.MEMBER_START_SECONDS + options.replay_seconds,
    ):
        return DiscardCopy(record.seed, pvc.name, record_without_seed)

    is_reserved = (volume.pvc_namespace, volume.pvc, volume.pvc_uid) == (options.namespace, pvc.name, "")
    if not is_reserved or volume.reclaim_policy != "Retain":
        return ReserveClonedVolume(record.seed, pvc.name)
    if volume.phase != "Available":
        message = f"The copied PersistentVolume {record.seed} is {volume.phase}, not Available."
        return wait_or_time_out(state, options, Reason("claim_pending", message, options.ordinal))
    return RemoveFinalizer(pvc)


def _exclude_member(observation: Observation, ordinal: int) -> Observation:
    return replace(
        observation, members=tuple(member for member in observation.members if member.ordinal != ordinal)
    )
