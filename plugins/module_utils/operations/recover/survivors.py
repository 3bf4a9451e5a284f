# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the surviving volume from which to restore a cluster without quorum, and reports the loss. Pure.

Entries that a member has applied were committed. Entries that are only in its log may have been committed,
and are kept. A survivor cannot show whether the lost members had any later entries.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster.health.content import has_installed_leader_snapshot
from ...records.manifest import Manifest, RaftGroup
from ...records.volumes import OpenedGroup
from ...server.content import RecordDigest, count_missing_keys, count_records_in_digest
from ...server.metrics import RaftGroupView
from ...server.profiles import INTERNAL_KEY_PREFIX, SNAPSHOT_EMPTY, Profile


class SurvivingMember(t.NamedTuple):
    """A member that still has its volume, with the raft state and records found in a copy of that volume."""

    ordinal: int
    raft_groups: Mapping[str, RaftGroupView]
    record_digest: RecordDigest | None  # None if the server could not list its records

    @property
    def record_count(self) -> int:
        """The number of records on the volume; 0 if they could not be listed."""
        return count_records_in_digest(self.record_digest or {})


def describe_raft_membership_mismatch(survivor: SurvivingMember, peer_addresses: Mapping[str, str]) -> str:
    """Check that the raft voters stored on a surviving volume are this cluster's configured members.

    Return a clause that describes the mismatch, or an empty string if there is no mismatch.

    :param peer_addresses: raft ID -> address, from the server configuration.
    """
    for group_name, view in sorted(survivor.raft_groups.items()):
        if view.last_log is None or len(view.voters) != 1:
            return (
                f"raft group {group_name} on the volume has no log, or its list of voters is missing or in"
                " the middle of a change"
            )
        voter_addresses = {str(voter): view.nodes.get(voter, "") for voter in view.voters[0]}
        if voter_addresses != dict(peer_addresses):
            return (
                f"raft group {group_name} on the volume has voters that differ from the configured members"
                f" ({', '.join(sorted(voter_addresses.values()))})"
            )
    return ""


def _does_log_contain_other_log(candidate: RaftGroupView, other: RaftGroupView) -> bool:
    """Return whether the candidate's raft log is known to contain every entry of the other log.

    Comparing lengths is not enough, because a longer log may come from a deposed leader. The entries' terms
    would show that, but the server reports terms only for applied entries.
    """
    if candidate.last_log != other.last_log and (other.last_log or 0) > (candidate.applied or 0):
        return False
    has_older_term = (candidate.applied_term or 0) < (other.applied_term or 0)
    return (candidate.last_log or 0) >= (other.last_log or 0) and not has_older_term


def _has_all_data_of_other_member(candidate: SurvivingMember, other: SurvivingMember, kv_group: str) -> bool:
    if candidate.raft_groups.keys() != other.raft_groups.keys():
        return False
    if not all(
        _does_log_contain_other_log(view, other.raft_groups[name])
        for name, view in candidate.raft_groups.items()
    ):
        return False
    if candidate.record_digest is None or other.record_digest is None:
        return True

    applied_gap = abs(
        (candidate.raft_groups[kv_group].applied or 0) - (other.raft_groups[kv_group].applied or 0)
    )
    other_digest = {
        prefix: digest for prefix, digest in other.record_digest.items() if prefix != INTERNAL_KEY_PREFIX
    }
    return (
        count_missing_keys(other_digest, candidate.record_digest, no_writes_since=not applied_gap)
        <= applied_gap
    )


def choose_member_with_most_data(
    survivors: Sequence[SurvivingMember], manifest: Manifest | None, profile: Profile
) -> SurvivingMember:
    """Return the surviving member whose volume contains all the data of the other surviving members.

    :param manifest: the manifest of the newest usable backup; None if there is no such backup.
    :raises Refused: no member has all the data, or the best member's data is incomplete or older than the
        backup.
    """
    kv_group = profile.kv_raft_group
    complete_survivors = [
        candidate
        for candidate in survivors
        if all(_has_all_data_of_other_member(candidate, other, kv_group) for other in survivors)
    ]
    # Equal logs do not mean equal sessions and offsets: a snapshot install may have skipped some.
    best = max(complete_survivors, key=lambda survivor: survivor.record_count, default=None)
    if best is None:
        descriptions = "; ".join(map(describe_surviving_member, survivors))
        raise Refused(
            "two_histories",
            "Cannot choose a surviving member to recover from, because none has all the data of the others:"
            f" {descriptions}.",
        )

    if problem := _describe_missing_data(best, manifest, profile):
        raise Refused("survivor_lacks", f"Cannot recover from member {best.ordinal}: {problem}.")
    return best


def _describe_missing_data(survivor: SurvivingMember, manifest: Manifest | None, profile: Profile) -> str:
    """Return a clause that says which data the survivor is known to be missing, or an empty string."""
    for group_name, view in sorted(survivor.raft_groups.items()):
        if profile.raft_snapshots.completeness == SNAPSHOT_EMPTY and has_installed_leader_snapshot(
            view, profile.raft_snapshots
        ):
            return (
                f"the member is missing data of raft group {group_name}, because it caught up from a raft"
                " snapshot, and raft snapshots contain no data on this server version"
            )
        if manifest and (view.last_log or 0) < (backup_index := manifest.fence.get(group_name, 0)):
            return (
                f"the member's log of raft group {group_name} ends at entry {view.last_log}, but backup"
                f" {manifest.id} reaches entry {backup_index}"
            )

    if not manifest or survivor.record_digest is None or not manifest.record_digest:
        return ""
    # Each raft entry between the backup and the survivor can have deleted at most one record.
    backup_applied = (manifest.opened or {}).get(profile.kv_raft_group, OpenedGroup()).applied or 0
    applied_gap = abs((survivor.raft_groups[profile.kv_raft_group].applied or 0) - backup_applied)
    missing_count = count_missing_keys(manifest.record_digest, survivor.record_digest, no_writes_since=False)
    return (
        f"the member is missing at least {missing_count} of the records in backup {manifest.id}"
        if missing_count > applied_gap
        else ""
    )


def describe_surviving_member(survivor: SurvivingMember) -> str:
    """Return one line with the raft log positions and the record count of a survivor's volume."""
    log_positions = ", ".join(
        f"raft group {group_name} (term {view.applied_term}, applied index {view.applied}, last log index"
        f" {view.last_log})"
        for group_name, view in sorted(survivor.raft_groups.items())
    )
    records = (
        "an unknown number of records"
        if survivor.record_digest is None
        else f"{survivor.record_count} records"
    )
    return f"member {survivor.ordinal} has {records} and {log_positions}"


def summarize_log_indexes(survivor: SurvivingMember, manifest: Manifest | None) -> list[Object]:
    """Return one dict of log indexes for each raft group of the surviving member.

    ``committed`` and ``last`` are the member's last committed index and last log index. ``backup`` is the
    commit index of the given backup, or None if there is no backup.
    """
    return [
        {
            "group": group_name,
            "committed": view.applied or 0,
            "last": view.last_log or 0,
            "backup": manifest.fence.get(group_name, 0) if manifest else None,
        }
        for group_name, view in sorted(survivor.raft_groups.items())
    ]


def format_plan_lines(survivor: SurvivingMember, manifest: Manifest | None, profile: Profile) -> list[str]:
    """Return plan lines that say which raft entries are kept and lost by recovering from this survivor."""
    lines = [
        f"the cluster will be recovered from the volume of member {survivor.ordinal}"
        + ("" if manifest else "; there is no usable backup to compare that volume with")
    ]
    if problem := _describe_missing_data(survivor, manifest, profile):
        lines.append(f"pc_survivor selects member {survivor.ordinal}, although {problem}")
    for indexes in summarize_log_indexes(survivor, manifest):
        committed, last = indexes["committed"], indexes["last"]
        parts = [f"entries up to {committed} were committed"]
        if last > committed:
            parts.append(f"entries {committed + 1} to {last} may have been committed and are kept")
        parts.append(f"any entries from {last + 1} onwards are lost")
        if manifest:
            parts.append(
                f"the log's length differs from that in backup {manifest.id} by"
                f" {last - indexes['backup']:+} entries"
            )
        lines.append(f"raft group {indexes['group']}: {'; '.join(parts)}")
    return lines


def build_raft_groups_for_backup_manifest(survivor: SurvivingMember) -> dict[str, RaftGroup]:
    """Return the surviving member's raft groups in the format of a backup manifest.

    Each group's term is that of its last applied log entry. The server's current term is useless here,
    because a server that runs alone on a volume copy keeps starting elections, which raise that term.
    """
    return {
        group_name: RaftGroup(
            term=view.applied_term or 0,
            committed=view.applied,
            last_log=view.last_log,
            voters=[sorted(config) for config in view.voters],
            nodes=dict(view.nodes),
        )
        for group_name, view in sorted(survivor.raft_groups.items())
    }
