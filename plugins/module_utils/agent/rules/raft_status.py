# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a member's raft status shows about the member and its peers. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ...server.metrics import RaftGroupView

METADATA, DATA, OFFSET = "metadata_0", "data_0", "offset_0"
Status: t.TypeAlias = Mapping[str, RaftGroupView]  # by raft group; empty if the member has not answered


def get_own_id(status: Status) -> int | None:
    """Return the member's raft id; None if the status has none."""
    return next((view.id for view in status.values() if view.id is not None), None)


def list_peers(status: Status) -> dict[int, str]:
    """Return the address of every other node that a raft group lists, by raft id."""
    own_id = get_own_id(status)
    return {
        node: address for view in status.values() for node, address in view.nodes.items() if node != own_id
    }


def get_applied(status: Status) -> dict[str, int]:
    """Return the applied index of each raft group that has applied an entry."""
    return {group: view.applied for group, view in status.items() if view.applied is not None}


def get_log_ends(status: Status) -> dict[str, int]:
    """Return the last index of each raft group's log; 0 for an empty log."""
    return {group: view.last_log or 0 for group, view in status.items()}


def find_stopped_group(status: Status) -> str:
    """Return a group in which raft has stopped; empty if there is none, or if the format is unknown."""
    return next((group for group, view in status.items() if view.id is not None and not view.running), "")
