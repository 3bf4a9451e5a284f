# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the raft status of members that may be down."""

from __future__ import annotations

from .grpc import TIMEOUT_SECONDS, CallFailed, Endpoint
from .rules.raft_status import Status, get_own_id, list_peers


def read_status(member: Endpoint, timeout_seconds: float = TIMEOUT_SECONDS) -> Status:
    """Return a member's raft status; empty if the call fails."""
    try:
        return member.read_status(timeout_seconds)
    except CallFailed:
        return {}


def read_peers(own: Status) -> dict[int, Status]:
    """Return the raft status of the peers that answer, by the raft id that each of them reports."""
    statuses = (read_status(Endpoint(address)) for address in list_peers(own).values())
    return {node: status for status in statuses if (node := get_own_id(status)) is not None}
