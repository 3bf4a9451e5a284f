# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which connection a client's session must name."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence

from ...server.admin_lists import Row

MAX_KEY_CHARACTERS = 200


def compute_key(client_id: str) -> str:
    """Return a client ID, or the end and the digest of a long one."""
    if len(client_id) <= MAX_KEY_CHARACTERS:
        return client_id
    return f"{client_id[-MAX_KEY_CHARACTERS:]}\0{hashlib.sha256(client_id.encode()).hexdigest()}"


def get_id_part(key: str) -> str:
    """Return a text that is part of the client's ID."""
    return key[:MAX_KEY_CHARACTERS]


def is_complete_id(key: str) -> bool:
    """Return whether a key is the client's ID."""
    return len(key) <= MAX_KEY_CHARACTERS


def is_open(row: Row) -> bool:
    """Return whether the broker has not yet seen the end of a listed connection."""
    return bool(row["network_connection"]) and not row["network_connection"]["mark_close"]


def choose_connection(rows: Sequence[Row], latest: Row, is_responsive: bool) -> int | None:
    """Return the connection that must get a client's messages, or None if the broker must keep them.

    :param rows: the client's listed connections. The broker keeps those that a later one has replaced.
    :param latest: the last connection of which the agent has read an event.
    :param is_responsive: whether the kernel has a working TCP connection for ``latest``.
    """
    named = latest["session"]["connection_id"]
    newest = max(rows, key=lambda row: row["connection_id"])
    if named is not None and named > newest["connection_id"]:  # the list is only a sample
        return int(named)
    if not is_open(newest):
        return None
    is_working = (
        is_responsive or newest is not latest or newest["network_connection"]["connection_type"] == "QUIC"
    )
    return int(newest["connection_id"]) if is_working else None


def choose_offsets_after_failure(
    current: Mapping[str, int], at_departure: Mapping[str, int] | None
) -> dict[str, int]:
    """Return the position before a failed delivery, by shard. The client may have got messages since.

    :param at_departure: the position soon after the client had left; None if it was not read.
    """
    earlier = current if at_departure is None else at_departure
    return {shard: max(0, min(offset - 1, earlier.get(shard, 0))) for shard, offset in current.items()}
