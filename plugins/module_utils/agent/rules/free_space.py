# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether the broker's volume has enough free space for the server. Pure.

RobustMQ acknowledges an MQTT 3.1.1 message that it could not store. After one failed write of a write-ahead
file or a flush, it drops every message until it restarts. So the server must stop before any write can fail.
"""

from __future__ import annotations

import typing as t

MIB = 1 << 20
MIN_RESERVE_BYTES, MAX_RESERVE_BYTES = 16 * MIB, 1536 * MIB
LOG_BYTES = 141 * MIB  # RocksDB allocates this much for each new write-ahead file
FLUSH_BYTES = 384 * MIB  # what a flush or a start writes before it deletes a write-ahead file
RETURN_MARGIN_BYTES = 32 * MIB  # keeps a disk that others share from restarting the broker again and again
MIN_FREE_FILES = 32


class Space(t.NamedTuple):
    """The free space of the volume, and what RocksDB occupies."""

    free_bytes: int
    free_files: int | None  # None if the file system has no limit
    database_bytes: int = 0  # the sizes of all files
    log_bytes: int = 0  # the sizes of the write-ahead files, which the database includes


def compute_reserve(database_bytes: int) -> int:
    """Return the free bytes below which the server must stop.

    The reserve exceeds what RocksDB takes between two checks. That is nothing until the database needs a
    second write-ahead file. A compaction allocates each new table at once, and a larger database has larger
    tables. The volume's size does not matter, so a large disk that others share raises no false alarm.
    """
    return min(
        MIN_RESERVE_BYTES + min(2 * database_bytes, FLUSH_BYTES + database_bytes // 8), MAX_RESERVE_BYTES
    )


def explain_shortage(space: Space, margin_bytes: int = 0) -> str:
    """Return why the server must not run; empty if it may."""
    if space.free_files is not None and space.free_files < MIN_FREE_FILES:
        return f"the volume has {space.free_files} free inodes, and the server needs {MIN_FREE_FILES}"
    needed = compute_reserve(space.database_bytes) + margin_bytes
    if space.free_bytes < needed:
        return (
            f"the volume has {space.free_bytes // MIB} MiB free, and the server needs {-(-needed // MIB)} MiB"
        )
    return ""


def predict_start(space: Space) -> Space:
    """Return the space after a start, which deletes gigabytes of write-ahead files on an old server."""
    freed = space.log_bytes - FLUSH_BYTES - LOG_BYTES
    if freed <= 0 or space.free_bytes < FLUSH_BYTES:
        return space
    return Space(space.free_bytes + freed, space.free_files, space.database_bytes - freed)
