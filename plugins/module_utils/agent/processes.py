# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the server's process as the container runtime would. ``subprocess`` would slow every pod's start."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterable


def start_process(
    command: list[str], overrides: dict[str, str] | None = None, files: Iterable[int] = ()
) -> int:
    """Start a program with the container's variables and these overrides, and return its process ID.

    :param files: the file descriptors that the program inherits.
    :raises OSError: the program cannot be executed.
    """
    environment = _read_original_environment() | (overrides or {})
    reader, writer = os.pipe()  # a successful exec closes both
    if (pid := os.fork()) == 0:
        try:
            for number in signal.valid_signals():  # an exec keeps those that Python or its parent ignores
                if signal.getsignal(number) is signal.SIG_IGN:
                    signal.signal(number, signal.SIG_DFL)
            for file in files:
                os.set_inheritable(file, True)
            os.execvpe(command[0], command, environment)
        except OSError as error:
            os.write(writer, str(error.errno).encode())
        finally:
            os._exit(127)
    os.close(writer)
    with open(reader, "rb") as pipe:
        if failure := pipe.read():
            os.waitpid(pid, 0)
            raise OSError(int(failure), os.strerror(int(failure)), command[0])
    return pid


def _read_original_environment() -> dict[str, str]:
    """Return the container's variables. ``os.environ`` also has the locale that Python has chosen."""
    with open("/proc/self/environ", "rb") as file:
        return dict(entry.partition("=")[::2] for entry in os.fsdecode(file.read()).split("\0") if entry)
