# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a member has caught up with its peers. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from .raft_status import Status, get_applied, get_own_id, list_peers


def find_targets(own: Status, peers: Iterable[Status]) -> dict[str, int]:
    """Return the highest index that a peer has applied, by raft group.

    A peer counts for a group only if it lists this member there, because no other peer sends entries.
    """
    own_id, targets = get_own_id(own), dict[str, int]()
    for peer in peers:
        for group, view in peer.items():
            if own_id in view.nodes:
                targets[group] = max(targets.get(group, 0), view.applied or 0)
    return targets


def explain_lag(own: Status, targets: Mapping[str, int], earlier: Status | None) -> str:
    """Return how the member lags; empty if it does not.

    :param earlier: the status since which the member only has to make progress, because load alone causes
        lag. None if the member has not caught up yet, and so must reach the targets.
    """
    applied = get_applied(own)
    for group, target in targets.items():
        index = applied.get(group, 0)
        has_progressed = earlier is not None and index > get_applied(earlier).get(group, 0)
        if index < target and not has_progressed:
            return f"lagging: raft group {group} is {target - index} entries behind another member"
    return ""


def may_block_later_pod(own: Status, answering: Collection[int]) -> bool:
    """Return whether the StatefulSet may be waiting for this pod before it creates a later one."""
    return any(node > (get_own_id(own) or 0) and node not in answering for node in list_peers(own))
