# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the member to copy, and checks a copy against each raft group's commit index. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Container, Mapping

from ..base.aliases import Object
from ..base.reasons import get_rule
from ..cluster.health import content
from ..cluster.health.raft import HealthLimits, get_leader_status_by_group, is_caught_up
from ..cluster.model import Health, Member, Observation, Reason
from ..records.manifest import RecordSummary
from ..records.volumes import OpenedGroup
from ..server.content import RecordComparison, RecordDigest
from ..server.metrics import RaftGroupView
from ..server.profiles import SNAPSHOT_EMPTY, RaftSnapshotBehavior

LogIndexByGroup = Mapping[str, int]  # group -> log index


def list_backup_blockers(health: Health) -> tuple[Reason, ...]:
    """Return the cluster health problems that prevent a usable backup.

    An empty result means that the members of every raft group agree on the leader and on the membership.
    """
    blockers = tuple(reason for reason in health.reasons if get_rule(reason.code).blocks_backup)
    if not health.groups and not blockers:
        return (Reason("no_leader", "Could not read the status of any raft group."),)
    return blockers


def read_commit_indexes(observation: Observation, health: Health) -> dict[str, int]:
    """Return the commit index of each raft group.

    The value used is the leader's applied index, which is never higher than the real commit index.
    """
    return {
        name: leader_view.applied or 0
        for name, leader_view in get_leader_status_by_group(observation, health).items()
    }


def choose_voter_to_copy(
    observation: Observation,
    health: Health,
    limits: HealthLimits,
    requested_ordinal: int | None = None,
    last_resorts: Container[int] = (),
) -> Member | Reason:
    """Return the member whose volume should be copied, or the reason why no member qualifies.

    The member must vote in every group, be caught up, have all records and be serving. The member that leads
    the fewest groups is preferred, then the highest ordinal.

    :param requested_ordinal: the member that the user chose. It is required if the members' records differ
        and it is unknown which side is right.
    :param last_resorts: the ordinals of members to choose only if no other member qualifies.
    """
    ambiguous_surplus = content.find_unexplained_extra_records(observation)
    if ambiguous_surplus and requested_ordinal is None:
        return ambiguous_surplus
    incomplete = find_members_missing_records(observation, requested_ordinal)
    if requested_ordinal in incomplete:
        return incomplete[requested_ordinal]
    candidates = _rank_source_members(observation, health, limits, incomplete)

    if requested_ordinal is not None:
        for member in candidates:
            if member.ordinal == requested_ordinal:
                return member
        text = (
            f"Cannot copy member {requested_ordinal}: it is not a caught-up voter in every raft group, so"
            " the copy would be missing writes."
        )
        if requested_ordinal in _list_ordinals_with_terminating_pvc(observation):
            text = f"Cannot copy member {requested_ordinal}: its PVC is being deleted."
        return Reason("voter_not_fit", text, requested_ordinal)

    if candidates:
        return min(candidates, key=lambda member: member.ordinal in last_resorts)
    if incomplete:
        return next(iter(incomplete.values()))
    return _explain_why_no_voter_fits(observation)


def choose_least_damaged_voter(
    observation: Observation, health: Health, limits: HealthLimits
) -> Member | Reason:
    """Return the caught-up voter whose records are most likely to be right, or why there is none."""
    incomplete = find_members_missing_records(observation)

    def rank(member: Member) -> tuple[bool, int]:
        comparison = (observation.content_comparisons or {}).get(member.ordinal, RecordComparison())
        return member.ordinal in incomplete, comparison.missing + comparison.stale

    candidates = _rank_source_members(observation, health, limits, ())
    return min(candidates, key=rank) if candidates else _explain_why_no_voter_fits(observation)


def _explain_why_no_voter_fits(observation: Observation) -> Reason:
    text = (
        "Cannot copy any member's volume. The source must be a caught-up voter in every raft group and have"
        " its own volume, and no member meets both conditions."
    )
    if terminating := _list_ordinals_with_terminating_pvc(observation):
        text += f" The PVCs of these members are being deleted: {', '.join(map(str, terminating))}."
    return Reason("no_voter_fit", text)


def _list_ordinals_with_terminating_pvc(observation: Observation) -> list[int]:
    """Return the members whose PVC is being deleted.

    Such a PVC cannot be snapshotted, and no pod can mount it after the member's pod has stopped.
    """
    return [member.ordinal for member in observation.members if member.pvc and member.pvc.terminating]


def choose_reference_member(
    observation: Observation, health: Health, limits: HealthLimits, source: Member | Reason
) -> Member | None:
    """Choose the member whose metadata records serve as the reference for checking a copy of ``source``.

    The reference member must have all records. The source itself is chosen only if no other member qualifies.
    Return None if no member qualifies.
    """
    candidates = _rank_source_members(observation, health, limits, find_members_missing_records(observation))
    others = candidates
    if isinstance(source, Member):
        others = [member for member in candidates if member.ordinal != source.ordinal]
    return next(reversed(others or candidates), None)


def find_members_missing_records(
    observation: Observation, requested_ordinal: int | None = None
) -> dict[int | None, Reason]:
    """Return the members that are or may be missing records, with the reason for each.

    :param requested_ordinal: the member that the user chose. It is left out if its only problem is that it
        has more records than the others.
    """
    reason_by_ordinal = {
        reason.member: reason
        for reason in (
            *content.find_record_differences(observation),
            *content.find_members_with_unverified_records(observation),
        )
    }
    ambiguous_surplus = content.find_unexplained_extra_records(observation)
    if ambiguous_surplus and ambiguous_surplus.member == requested_ordinal:
        reason_by_ordinal.pop(requested_ordinal)
    return reason_by_ordinal


def _rank_source_members(
    observation: Observation, health: Health, limits: HealthLimits, incomplete: Container[int | None]
) -> list[Member]:
    """Return the members that can be copied, best first."""
    leaders = [group.leader for group in health.groups]
    candidates = [
        member
        for member in observation.members
        if member.ordinal not in incomplete and _can_be_copy_source(member, observation, health, limits)
    ]

    def rank(member: Member) -> tuple[int, int]:
        groups_led = leaders.count(member.id)
        return groups_led, -member.ordinal

    return sorted(candidates, key=rank)


def find_caught_up_ordinals(
    observation: Observation, health: Health, limits: HealthLimits, needs_all_records: bool = True
) -> set[int]:
    """Return the members that vote in every group and are caught up."""
    incomplete = find_members_missing_records(observation) if needs_all_records else {}
    return {member.ordinal for member in _rank_source_members(observation, health, limits, incomplete)}


def has_usable_pvc(member: Member) -> bool:
    """Return whether the member has a bound PVC that is not being deleted."""
    return member.pvc is not None and member.pvc.phase == "Bound" and not member.pvc.terminating


def _can_be_copy_source(
    member: Member, observation: Observation, health: Health, limits: HealthLimits
) -> bool:
    if member.pod is None or member.pod.terminating or not member.raft:
        return False
    if not has_usable_pvc(member):
        return False
    leader_views = get_leader_status_by_group(observation, health)

    for group in health.groups:
        leader_view = leader_views.get(group.name)
        if leader_view is None or leader_view.applied is None:  # no commit index to compare with
            return False
        view = member.raft.get(group.name)
        if member.id not in group.voters or not is_caught_up(
            member.id, view, group.leader, leader_view, limits
        ):
            return False
        if member.raft[group.name].state not in ("Leader", "Follower"):
            return False
    return bool(health.groups)


def list_lagging_groups(member: Member, commit_indexes: LogIndexByGroup) -> list[Reason]:
    """Return a reason for each group in which the member has not yet applied the given commit index."""
    reasons = []
    for name, required_index in sorted(commit_indexes.items()):
        view = (member.raft or {}).get(name)
        applied = view.applied if view else None
        if applied is None or applied < required_index:
            applied_text = "unknown" if applied is None else applied
            text = (
                f"Member {member.ordinal} is lagging in raft group {name}: its applied index is"
                f" {applied_text}, but must be at least {required_index}."
            )
            reasons.append(Reason("fence_not_reached", text, member.ordinal, name))

    return reasons


def list_raft_changes_during_copy(
    before: tuple[Observation, Health], after: tuple[Observation, Health]
) -> tuple[Reason, ...]:
    """Return the changes of raft leader, term or voters that happened while a volume was copied.

    The result also includes any health problem that blocks a backup at the end of the copy. An empty result
    means that each raft group kept the same leader and term for the whole copy.
    """
    leaders_before = get_leader_status_by_group(*before)
    leaders_after = get_leader_status_by_group(*after)
    changes = []
    for name in sorted(leaders_before.keys() - leaders_after.keys()):
        changes.append(
            Reason(
                "bracket_broken",
                f"Could not read the status of raft group {name} after the volume was copied, so its leader"
                " may have changed during the copy.",
                group=name,
            )
        )

    for name in sorted(leaders_before.keys() & leaders_after.keys()):
        state_before = _read_leadership_state(leaders_before[name])
        state_after = _read_leadership_state(leaders_after[name])
        for attribute, old_value in state_before.items():
            if old_value != state_after[attribute]:
                text = (
                    f"The {attribute} of raft group {name} changed from {old_value} to"
                    f" {state_after[attribute]} during the copy."
                )
                changes.append(Reason("bracket_broken", text, group=name))

    _observation, health = after
    return (*changes, *list_backup_blockers(health))


def _read_leadership_state(leader_view: RaftGroupView) -> dict[str, object]:
    """Return a raft group's leader, term and voters. These must not change while a volume is copied."""
    return {"leader": leader_view.id, "term": leader_view.term, "voters": _list_voter_sets(leader_view)}


def describe_raft_groups(observation: Observation, health: Health) -> Object:
    """Return the state of every raft group, in the format of the backup manifest."""
    groups = {}
    for name, leader_view in sorted(get_leader_status_by_group(observation, health).items()):
        members = {}
        for member in observation.members:
            view = (member.raft or {}).get(name)
            if view:
                state = {"applied": view.applied, "last_log": view.last_log, "state": view.state}
                members[str(member.ordinal)] = state

        groups[name] = {
            "leader": leader_view.id,
            "term": leader_view.term,
            "committed": leader_view.applied,
            "last_log": leader_view.last_log,
            "voters": _list_voter_sets(leader_view),
            "nodes": {str(node_id): address for node_id, address in sorted(leader_view.nodes.items())},
            "members": members,
        }
    return groups


def _list_voter_sets(view: RaftGroupView) -> list[list[int]]:
    return [sorted(voter_set) for voter_set in view.voters]


def find_raft_problems_in_copy(
    copy_views: Mapping[str, RaftGroupView],
    commit_indexes: Mapping[str, int],
    groups: Mapping[str, t.Any],
) -> tuple[Reason, ...]:
    """Compare the raft state of a volume copy with the cluster's, and return the problems found.

    The copy has a problem if its log ends too early, its term is older, or its voters differ.

    :param copy_views: the raft status that a server running on the copy reported.
    :param commit_indexes: the index that the copy's log must reach in each group.
    :param groups: the cluster's raft groups, in the format of the backup manifest.
    """
    problems = []
    for name, required_index in sorted(commit_indexes.items()):
        view = copy_views.get(name)
        if view is None or view.last_log is None:
            texts = ["the server started on the copy reports no log index"]
        else:
            texts = _list_raft_group_problems(view, view.last_log, required_index, groups[name])
        problems += [
            Reason("copy_short", f"The copy is incomplete in raft group {name}: {text}.", group=name)
            for text in texts
        ]

    return tuple(problems)


def find_logs_older_than_records(
    copy_views: Mapping[str, RaftGroupView], snapshots: RaftSnapshotBehavior
) -> tuple[Reason, ...]:
    """Return a problem for each raft group whose log in the volume copy is older than its stored records.

    This happens if the log was copied earlier than the records. Raft discards such a log, and the restored
    member would look as if it had lost records.
    """
    return tuple(
        Reason(
            "copy_short",
            f"The volume copy is inconsistent in raft group {name}: its raft log was copied earlier than its"
            " database and is missing the newest entries. A member started on this copy would discard that"
            " log.",
            group=name,
        )
        for name, view in sorted(copy_views.items())
        if snapshots.completeness == SNAPSHOT_EMPTY and content.has_installed_leader_snapshot(view, snapshots)
    )


def _list_raft_group_problems(
    view: RaftGroupView, last_log_index: int, required_index: int, cluster_group: Mapping[str, t.Any]
) -> list[str]:
    """Return a short description of each problem that a volume copy has in one raft group."""
    problems = []
    if last_log_index < required_index:
        problems.append(
            f"its log ends at index {last_log_index}, but index {required_index} was already committed when"
            " the copy was made"
        )

    if (view.term or 0) < cluster_group["term"]:
        problems.append(
            f"the copy is in raft term {view.term}, but the cluster was in term {cluster_group['term']}"
        )
    voters = _list_voter_sets(view)
    if voters != cluster_group["voters"]:
        problems.append(
            f"the copy's voters are {voters}, but the cluster's voters were {cluster_group['voters']}"
        )
    return problems


def summarize_raft_state_of_copy(copy_views: Mapping[str, RaftGroupView]) -> dict[str, OpenedGroup]:
    """Return the raft state of a verified copy, for the backup manifest."""
    return {
        name: OpenedGroup(
            last_log=view.last_log,
            applied=view.applied,
            applied_term=view.applied_term,
            voters=_list_voter_sets(view),
        )
        for name, view in sorted(copy_views.items())
    }


def count_unapplied_entries(view: RaftGroupView, log_index: int) -> int:
    """Return how many log entries up to ``log_index`` are not yet applied to the copy's records."""
    return max(0, log_index - (view.applied or 0))


def summarize_records_in_copy(
    group: str, view: RaftGroupView, digest: RecordDigest, session_cutoff: int
) -> RecordSummary:
    """Return the backup manifest's key ``content``, which counts the metadata records in a volume copy.

    :param session_cutoff: the digest omits the sessions that expire by this Unix time.
    """
    records = {name: (count, hash_sum) for name, (count, hash_sum) in digest.items()}
    return RecordSummary(group, count_unapplied_entries(view, view.last_log or 0), records, session_cutoff)
