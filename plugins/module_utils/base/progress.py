# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes progress lines to the file that the action plugin displays."""

from __future__ import annotations

import contextlib
import contextvars
import fcntl
import os
import time
from collections.abc import Iterator, Sequence

from .aliases import PROGRESS_LOCK_SUFFIX
from .redact import sanitize_line

PLAN_LABEL, STEP_LABEL = "plan: ", "step: "
_PREFIX = contextvars.ContextVar("prefix", default="")


@contextlib.contextmanager
def prefix_lines(subject: str) -> Iterator[None]:
    """Start each line that this thread logs during the block with the subject."""
    token = _PREFIX.set(f"{subject}: ")
    try:
        yield
    finally:
        _PREFIX.reset(token)


class Progress:
    """Appends progress lines to a file. Without a path, it writes nothing."""

    def __init__(self, path: str | None, is_dry_run: bool = False) -> None:
        self._is_dry_run = is_dry_run
        self._path = path
        self._previous_lines: list[str] = []
        self._lock_fd: int | None = None
        self.last_line = ""
        self.last_line_at = time.monotonic()

    def log_changes(self, lines: Sequence[str]) -> None:
        """Write only the new lines to the progress file. Skip lines that the previous call also had."""
        previous = self._previous_lines
        self._previous_lines = list(lines)
        for line in lines:
            if line not in previous:
                self.log(line)

    def log(self, line: str) -> None:
        """Append one line that reports a step or a change."""
        if not self._is_dry_run and line.startswith(PLAN_LABEL):  # these steps are about to be taken
            line = STEP_LABEL + line.removeprefix(PLAN_LABEL)
        line = _PREFIX.get() + line
        self.last_line, self.last_line_at = line, time.monotonic()
        self.append(line)

    def append(self, line: str) -> None:
        """Append one line. Ignore a full disk or a deleted directory, so that the operation continues."""
        if self._path:
            with contextlib.suppress(OSError), open(self._path, "a", encoding="utf-8") as file:
                file.write(f"{sanitize_line(line)}\n")

    @property
    def abandoned(self) -> bool:
        """Whether the calling ansible-playbook has exited or has timed out the task (``task_timeout``).

        This is False if no action plugin ever read the progress file.
        """
        with contextlib.suppress(OSError):
            if self._lock_fd is None:  # kept open, because a task timeout deletes the directory
                self._lock_fd = os.open(f"{self._path}{PROGRESS_LOCK_SUFFIX}", os.O_RDONLY)
            fcntl.flock(self._lock_fd, fcntl.LOCK_SH | fcntl.LOCK_NB)
            return True
        return False
