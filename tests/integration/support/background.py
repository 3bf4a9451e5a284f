# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Threads that run in the background for the duration of a ``with`` block."""

from __future__ import annotations

import contextlib
import pathlib
import threading
import typing as t


class Background(threading.Thread):
    """A thread that is also a context manager. ``run`` must return when ``stop_event`` is set."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.stop_event = threading.Event()

    def __enter__(self) -> t.Self:
        self.start()
        return self

    def __exit__(self, *_failure: object) -> None:
        self.stop_event.set()
        self.join()


class PeakMemory(Background):
    """Records in ``mib`` the peak memory of any process whose command line contains one of the fragments.

    :param field: the field of ``/proc/PID/status`` to read, such as VmHWM.
    """

    def __init__(self, *command_fragments: bytes, field: str) -> None:
        super().__init__()
        self.command_fragments, self.field, self.mib = command_fragments, field, 0.0

    def run(self) -> None:
        while not self.stop_event.wait(0.1):
            for folder in pathlib.Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError, StopIteration):
                    if any(
                        fragment in (folder / "cmdline").read_bytes() for fragment in self.command_fragments
                    ):
                        line = next(
                            entry
                            for entry in (folder / "status").read_text().splitlines()
                            if entry.startswith(self.field)
                        )
                        self.mib = max(self.mib, int(line.split()[1]) / 1024)
