# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes progress lines to the file that the action plugin displays."""

from __future__ import annotations

import contextlib
import fcntl
import os
import typing as t

from .aliases import PROGRESS_LOCK_SUFFIX
from .redact import sanitize_line


class Progress:
    """Says each line of a report when it is new or changed; silent without a file."""

    def __init__(self, path: str | None) -> None:
        self._path = path
        self._previous_lines: list[str] = []
        self._lock_fd: int | None = None

    def log_changes(self, lines: t.Sequence[str]) -> None:
        """Append what differs from the last call, line by line."""
        before = self._previous_lines
        self._previous_lines = list(lines)
        for line in lines:
            if line not in before:
                self.log(line)

    def log(self, line: str) -> None:
        """Append one line. A full disk, or a folder that was tidied away, ends no operation."""
        if self._path:
            with contextlib.suppress(OSError), open(self._path, "a", encoding="utf-8") as told:
                told.write(f"{sanitize_line(line)}\n")

    @property
    def abandoned(self) -> bool:
        """Has the ansible-playbook that started this ended, or given the task up (``task_timeout``)? Where
        nobody reads there is nobody to ask, and the answer is no.
        """
        with contextlib.suppress(OSError):
            if self._lock_fd is None:  # kept open: the folder goes with a task that was given up
                self._lock_fd = os.open(f"{self._path}{PROGRESS_LOCK_SUFFIX}", os.O_RDONLY)
            fcntl.flock(self._lock_fd, fcntl.LOCK_SH | fcntl.LOCK_NB)
            return True
        return False
