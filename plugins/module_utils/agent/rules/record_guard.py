# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a member is missing records, and whether the other members can do without it. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping

from ...server.missing_records import has_only_offsets
from ..settings import PROFILE
from .raft_status import Status, get_log_ends, get_own_id

KEPT_ENTRIES = PROFILE.raft_snapshots.lag_threshold_entries
Indexes: t.TypeAlias = Mapping[str, int]  # by raft group

# Members that are missing records take turns by their id, so that they never all stop or start at once. The
# broker reads from the lowest id that answers, so that member stops first and starts last.
STOP_TURN_SECONDS, START_TURN_SECONDS = 2.0, 5.0
NO_QUORUM_SECONDS = 30.0  # longer than another member's restart


def find_installed_snapshots(own: Status, checked: Indexes) -> dict[str, int]:
    """Return the index of each snapshot that the member has received since it had the ``checked`` indexes.

    A member that builds its own snapshot keeps the preceding entries. Without a checked index, a short
    distance to the snapshot is no evidence: a power loss may have taken a newer snapshot.
    """
    installed = {}
    for group, view in own.items():
        if view.purged is not None and view.purged > checked.get(group, -1) and not has_only_offsets(group):
            is_exact = group in checked or view.snapshot == view.purged
            end = view.snapshot if is_exact and view.snapshot is not None else view.applied
            if (end or 0) - view.purged < KEPT_ENTRIES:
                installed[group] = view.purged
    return installed


def find_purged_entries(log_ends: Indexes, peers: Iterable[Status]) -> dict[str, int]:
    """Return the last purged index of each leader that no longer has the entries after these log ends."""
    return {
        group: view.purged
        for peer in peers
        for group, view in peer.items()
        if view.state == "Leader" and view.purged and not has_only_offsets(group)
        if view.purged > log_ends.get(group, view.purged)
    }


def have_quorum(peers: Mapping[int, Status]) -> bool:
    """Return whether these members are a majority in every raft group, with or without a leader."""
    views = [(group, view) for peer in peers.values() for group, view in peer.items() if view.voters]
    return bool(views) and all(
        2 * sum(_can_vote(peers.get(node, {}), group) for node in voters) > len(voters)
        for group, view in views
        for voters in view.voters
    )


def may_stop(own: Status, peers: Mapping[int, Status]) -> bool:
    """Return whether the others have a quorum, also after a damaged member with a lower id has stopped."""

    def is_damaged(peer: Status) -> bool:
        needs_snapshot = find_purged_entries(get_log_ends(peer), [own, *peers.values()])
        return bool(needs_snapshot or find_installed_snapshots(peer, {}))

    own_id = get_own_id(own) or 0
    staying = {node: peer for node, peer in peers.items() if node > own_id or not is_damaged(peer)}
    return _is_voter(own) and have_quorum(staying)


def _can_vote(status: Status, group: str) -> bool:
    return group in status and status[group].running and status[group].last_log is not None


def _is_voter(own: Status) -> bool:
    """Return whether the member has joined every raft group. Stopping it earlier would break its join."""
    return all(view.voters and all(view.id in voters for voters in view.voters) for view in own.values())


def compute_stop_delay(own_id: int, peer_ids: Iterable[int]) -> float:
    """Return for how many seconds the others must have had a quorum before the member stops."""
    return STOP_TURN_SECONDS * sum(node < own_id for node in peer_ids)


def compute_start_delay(own_id: int, peer_ids: Iterable[int]) -> float:
    """Return for how many seconds the others must have had no quorum before the member starts."""
    return NO_QUORUM_SECONDS + START_TURN_SECONDS * sum(node > own_id for node in peer_ids)
