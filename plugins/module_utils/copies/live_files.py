# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a copy of a running server's RocksDB is as good as a snapshot.

Between two flushes or compactions, RocksDB only appends to its newest write-ahead file. A copy from such a
period is the database after a crash. Any other copy can lack a file from the middle of the history, and may
still open, without the messages of that file.
"""

from __future__ import annotations

import posixpath
import typing as t
from collections.abc import Callable, Sequence

from ..base.aliases import Log
from ..base.errors import Refused
from ..records.volumes import HashedFile

T = t.TypeVar("T")
MAX_ATTEMPTS = 4
# How a copy fails if a file appears or vanishes meanwhile.
REPEATABLE_CODES = (
    "copy_short",
    "copy_does_not_open",
    "backup_incomplete",
    "listing_incomplete",
    "mover_failed",
)
DATA_FILE_SUFFIXES = (".sst", ".log", ".blob")
CATALOG_FILE_PREFIX = "MANIFEST-"  # grows with every flush and compaction


def repeat_until_sound(copy: Callable[[int], T], log: Log) -> T:
    """Call ``copy`` with the number of the attempt until it succeeds, and return its result."""
    for attempt in range(1, MAX_ATTEMPTS):
        try:
            return copy(attempt)
        except Refused as error:
            if error.reason not in REPEATABLE_CODES:
                raise
            log(f"copying the volume again: {error}")
    return copy(MAX_ATTEMPTS)


def raise_if_reorganized(before: Sequence[HashedFile], copied: Sequence[HashedFile]) -> None:
    """Raise Refused if the database's files show a flush or a compaction during the copy."""
    folders = {posixpath.dirname(each.path) for each in before if posixpath.basename(each.path) == "CURRENT"}

    def summarize(files: Sequence[HashedFile]) -> set[tuple[str, int]]:
        summary = set()
        for file in files:
            folder, name = posixpath.split(file.path)
            if folder in folders and name.startswith(CATALOG_FILE_PREFIX):
                summary.add((file.path, file.size))
            elif folder in folders and name.endswith(DATA_FILE_SUFFIXES):
                summary.add((file.path, 0))
        return summary

    if changed := summarize(before) ^ summarize(copied):
        text = f"The server reorganized its database during the copy, which changed {min(changed)[0]}."
        raise Refused("copy_short", text)
