# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a member that may have lost the end of its raft log can start. Pure.

A restarted leader resumes its term without an election. If it has lost entries, it gives their index and term
to new entries. A follower that still has the old entries takes them for the same, and keeps other records
than the leader. An election prevents that, because the longest log wins. A follower that has lost entries
just gets them again.
"""

from __future__ import annotations

from collections.abc import Mapping

from .raft_status import Status

PEER_SECONDS = 45.0  # a voter that has not answered by then counts as down


def explain_wait(own_id: int, stored: Status, peers: Mapping[int, Status], waited_seconds: float) -> str:
    """Return why the member must not start yet; empty if it may.

    :param stored: the raft status on the member's volume.
    """
    for group, own in stored.items():
        if own.leader != own_id:
            continue
        voters = set[int]().union(*own.voters) - {own_id}
        views = {node: peers[node][group] for node in sorted(voters) if group in peers.get(node, ())}
        for node, view in views.items():
            if view.running and view.term == own.term and (view.last_log or 0) > (own.last_log or 0):
                return (
                    f"waiting for an election, because member {node} has a longer log in raft group {group}"
                )
        has_term_ended = any((view.term or 0) > (own.term or 0) for view in views.values())
        if (silent := voters - views.keys()) and not has_term_ended and waited_seconds < PEER_SECONDS:
            return f"waiting for member {min(silent)}, which may have a longer log"
    return ""
