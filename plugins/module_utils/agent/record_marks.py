# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files on a member's volume that show whether the member has all records."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import typing as t
from collections.abc import Mapping

from .volume.file_sync import sync_path

MARK_PREFIX = ".records-missing."
STEP_ENTRIES = 200  # the checked indexes are stored again after this many entries


class RecordMarks:
    """A mark is an empty file whose name has the pod, the raft group and the last missing index.

    A repair gives the member another volume, so the marks end with it.
    """

    def __init__(self, data_dir: str) -> None:
        self._folder = pathlib.Path(data_dir)
        self._own_prefix = f"{MARK_PREFIX}{os.uname().nodename}."
        self._index_file = self._folder / ".records-checked"
        self.checked: dict[str, int] = {}  # by raft group: an applied index up to which gaps have a mark
        with contextlib.suppress(OSError, ValueError, TypeError, OverflowError):
            self.checked = {group: int(index) for group, index in dict(self._read_indexes()).items()}

    def list_own(self) -> dict[str, str]:
        """Return the raft group of each of this member's marks, by the mark's name."""
        return {path.name: path.name.split(".")[-2] for path in self._folder.glob(f"{self._own_prefix}*.*")}

    def list_copied(self) -> list[str]:
        """Return the names of the marks that came with a copy of another member's volume."""
        names = (path.name for path in self._folder.glob(f"{MARK_PREFIX}*"))
        return [name for name in names if not name.startswith(self._own_prefix)]

    def add(self, indexes: Mapping[str, int]) -> None:
        """Mark these raft groups, unless they have a mark."""
        for group in indexes.keys() - self.list_own().values():
            (self._folder / f"{self._own_prefix}{group}.{indexes[group]}").touch()
            sync_path(str(self._folder))

    def remove(self, name: str) -> None:
        """Accept the missing records of a mark."""
        (self._folder / name).unlink(missing_ok=True)

    def advance(self, applied: Mapping[str, int], is_due: bool) -> None:
        """Store these indexes as checked, if that is due or if they have moved far enough."""
        moves = (abs(index - self.checked.get(group, -STEP_ENTRIES)) for group, index in applied.items())
        if is_due or max(moves, default=0) >= STEP_ENTRIES:
            self.checked |= applied
            with contextlib.suppress(OSError):  # the probes report a volume that is full or read-only
                self._index_file.write_text(json.dumps(self.checked), "utf-8")

    def _read_indexes(self) -> t.Any:
        return json.loads(self._index_file.read_bytes())
