# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes progress lines to the file that the action plugin displays."""

from __future__ import annotations

import contextlib
import fcntl
import os
import typing as t

from .aliases import LOCK
from .redact import readable


class Progress:
    """Says each line of a report when it is new or changed; silent without a file."""

    def __init__(self, path: str | None) -> None:
        self._path = path
        self._said: list[str] = []
        self._lock: int | None = None

    def tell(self, lines: t.Sequence[str]) -> None:
        """Append what differs from the last call, line by line."""
        before = self._said
        self._said = list(lines)
        for line in lines:
            if line not in before:
                self.say(line)

    def say(self, line: str) -> None:
        """Append one line. A full disk, or a folder that was tidied away, ends no operation."""
        if self._path:
            with contextlib.suppress(OSError), open(self._path, "a", encoding="utf-8") as told:
                told.write(f"{readable(line)}\n")

    @property
    def abandoned(self) -> bool:
        """Has the ansible-playbook that started this ended, or given the task up (``task_timeout``)? Where
        nobody reads there is nobody to ask, and the answer is no.
        """
        with contextlib.suppress(OSError):
            if self._lock is None:  # kept open: the folder goes with a task that was given up
                self._lock = os.open(f"{self._path}{LOCK}", os.O_RDONLY)
            fcntl.flock(self._lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
            return True
        return False
