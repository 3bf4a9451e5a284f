# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of too few surviving volumes a cluster goes on from, and what that may lose. Pure.

What a member has applied was committed. What it has in its log alone may have been, and is kept. What others
had beyond that, no survivor can tell.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..backup.manifests import read_record_digest
from ..cluster.content import has_installed_leader_snapshot
from ..errors import Refused
from ..server.content import RecordDigest, count_missing_keys, count_records_in_digest
from ..server.metrics import RaftGroupView
from ..server.profiles import INTERNAL_KEY_PREFIX, SNAPSHOT_EMPTY, Profile


class Survivor(t.NamedTuple):
    """What the server finds in the copy of a member's volume."""

    ordinal: int
    raft_groups: t.Mapping[str, RaftGroupView]
    record_digest: RecordDigest | None  # None: it does not list them

    @property
    def record_count(self) -> int:
        """How many records it lists."""
        return count_records_in_digest(self.record_digest or {})


def describe_membership_mismatch(survivor: Survivor, peers: t.Mapping[str, str]) -> str:
    """Why it is no member of this cluster, in words. :param peers: raft id -> address, as configured."""
    for name, view in sorted(survivor.raft_groups.items()):
        if view.last_log is None or len(view.voters) != 1:
            return f"{name} has no log, or no settled voters"
        known = {str(voter): view.nodes.get(voter, "") for voter in view.voters[0]}
        if known != dict(peers):
            return f"{name} knows the voters {', '.join(sorted(known.values()))}"
    return ""


def _has_all_log_entries_of(one: RaftGroupView, other: RaftGroupView) -> bool:
    """Has it all that the other one has? A longer log may be a deposed leader's, and no server tells in
    which term entries were written that it has not applied.
    """
    if one.last_log != other.last_log and (other.last_log or 0) > (one.applied or 0):
        return False
    older = (one.applied_term or 0) < (other.applied_term or 0)
    return (one.last_log or 0) >= (other.last_log or 0) and not older


def _has_all_data_of(one: Survivor, other: Survivor, group: str) -> bool:
    if one.raft_groups.keys() != other.raft_groups.keys():
        return False
    if not all(
        _has_all_log_entries_of(view, other.raft_groups[name]) for name, view in one.raft_groups.items()
    ):
        return False
    if one.record_digest is None or other.record_digest is None:
        return True

    apart = abs((one.raft_groups[group].applied or 0) - (other.raft_groups[group].applied or 0))
    theirs = {
        initial: told for initial, told in other.record_digest.items() if initial != INTERNAL_KEY_PREFIX
    }
    return count_missing_keys(theirs, one.record_digest, no_writes_since=not apart) <= apart


def choose_most_complete(
    survivors: t.Sequence[Survivor], backup: Object | None, profile: Profile
) -> Survivor:
    """The one that has all that any has. :param backup: the manifest of the newest that counts.

    :raises Refused: none has, or it is worse than that backup.
    """
    group = profile.kv_raft_group
    complete = [one for one in survivors if all(_has_all_data_of(one, other, group) for other in survivors)]
    # Equal logs do not mean equal sessions and offsets: a snapshot install may have skipped some.
    best = max(complete, key=lambda one: one.record_count, default=None)
    if best is None:
        told = "; ".join(map(describe_survivor, survivors))
        raise Refused("two_histories", f"no survivor has all that the others have: {told}")

    if why := _describe_missing_data(best, backup, profile):
        raise Refused("survivor_lacks", f"member {best.ordinal} {why}")
    return best


def _describe_missing_data(survivor: Survivor, backup: Object | None, profile: Profile) -> str:
    for name, view in sorted(survivor.raft_groups.items()):
        if profile.raft_snapshots.completeness == SNAPSHOT_EMPTY and has_installed_leader_snapshot(
            view, profile.raft_snapshots
        ):
            return f"was filled by a snapshot in {name}, which brings nothing on this server"
        if backup and (view.last_log or 0) < (fence := backup["fence"].get(name, 0)):
            return f"ends at entry {view.last_log} of {name}, and backup {backup['id']} has {fence}"

    if not backup or survivor.record_digest is None or not read_record_digest(backup):
        return ""
    # Each entry between the two deletes one record at most.
    then = backup["opened"][profile.kv_raft_group]["applied"] or 0
    between = abs((survivor.raft_groups[profile.kv_raft_group].applied or 0) - then)
    missing = count_missing_keys(read_record_digest(backup), survivor.record_digest, no_writes_since=False)
    return f"lacks {missing} or more records of backup {backup['id']}" if missing > between else ""


def describe_survivor(survivor: Survivor) -> str:
    """What is on its volume, for people."""
    logs = "; ".join(
        f"{name} term {view.applied_term}, applied {view.applied}, log to {view.last_log}"
        for name, view in sorted(survivor.raft_groups.items())
    )
    records = "records unknown" if survivor.record_digest is None else f"{survivor.record_count} records"
    return f"member {survivor.ordinal}: {logs}; {records}"


def summarize_log_indexes(survivor: Survivor, backup: Object | None) -> list[Object]:
    """For each group: up to which entry all was committed, and where its log and the backup's end."""
    return [
        {
            "group": name,
            "committed": view.applied or 0,
            "last": view.last_log or 0,
            "backup": backup["fence"].get(name, 0) if backup else None,
        }
        for name, view in sorted(survivor.raft_groups.items())
    ]


def format_plan_lines(survivor: Survivor, backup: Object | None, profile: Profile) -> list[str]:
    """What going on from it keeps and loses."""
    told = [f"the cluster goes on from member {survivor.ordinal}" + ("" if backup else "; no backup counts")]
    if why := _describe_missing_data(survivor, backup, profile):
        told.append(f"it was named, although it {why}")
    for row in summarize_log_indexes(survivor, backup):
        committed, last = row["committed"], row["last"]
        parts = [f"entries to {committed} were committed"]
        if last > committed:
            parts.append(f"{committed + 1} to {last} may have been, and are kept")
        parts.append(f"any from {last + 1} on are lost")
        if backup:
            parts.append(f"{last - row['backup']:+} beside backup {backup['id']}")
        told.append(f"{row['group']}: {'; '.join(parts)}")
    return told


def build_manifest_groups(survivor: Survivor) -> Object:
    """Every group as a manifest tells it. A copy that runs alone raises its term: that of its log counts."""
    return {
        name: {
            "leader": None,
            "term": view.applied_term or 0,
            "committed": view.applied,
            "last_log": view.last_log,
            "voters": [sorted(config) for config in view.voters],
            "nodes": {str(number): address for number, address in sorted(view.nodes.items())},
            "members": {},
        }
        for name, view in sorted(survivor.raft_groups.items())
    }
