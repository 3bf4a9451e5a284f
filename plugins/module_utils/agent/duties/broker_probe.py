# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's liveness probe. Neither the members nor the clients can make it fail."""

from __future__ import annotations

import contextlib
import os
import pathlib
from collections.abc import Iterator

from ...server import cache_updates
from ...server.duties import BROKER_PROBE
from ...server.protocol import GrpcCall, encode_frame
from ..duty import Duty
from ..grpc import CallFailed, NoAnswer

TIMEOUT_SECONDS = 10.0
WATCH_SECONDS = 5.0  # a server that is not frozen uses some processor time meanwhile
SPARE_FILES = 100
EMPTY_UPDATE = GrpcCall(cache_updates.PATH, encode_frame(b""))


class BrokerProbe(Duty):
    """Any reply to an empty update of the broker's cache shows that the broker is alive."""

    name = BROKER_PROBE
    is_required = False  # without the probe, a broker that serves loses nothing

    def admit(self) -> None:
        # The server replays its write-ahead files before it opens a port, and this probe would kill it.
        self.wait_for_port(self.pod.settings.grpc_port)

    def check_alive(self) -> str:
        try:
            self.pod.connect(self.pod.settings.grpc_port).call(EMPTY_UPDATE, TIMEOUT_SECONDS)
        except NoAnswer:
            # A server whose clients use all its file descriptors cannot accept the probe, but serves them.
            if not any(map(self._is_full_and_running, self._list_processes())):
                return f"no_answer: the broker has not answered within {TIMEOUT_SECONDS:.0f} seconds"
        except CallFailed:
            pass
        return ""

    def _list_processes(self) -> Iterator[int]:
        """Yield the server and its descendants, because the server's command can be a wrapper."""
        parents = {}
        for folder in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                parents[int(folder.name)] = int(_read_stat(int(folder.name))[1])
        pending = [self.pod.server_pid]
        while pending:
            yield (pid := pending.pop())
            pending += [child for child, parent in parents.items() if parent == pid]

    def _is_full_and_running(self, pid: int) -> bool:
        """Return whether a process is near its own file limit, and is not frozen."""
        with contextlib.suppress(OSError), os.scandir(f"/proc/{pid}/fd") as files:
            limits = pathlib.Path(f"/proc/{pid}/limits").read_text("utf-8")
            limit = int(limits.partition("Max open files")[2].split()[0])
            if sum(1 for _file in files) + SPARE_FILES > limit:
                before = _read_ticks(pid)
                self.report_progress()
                self.wait("the server has no free file descriptor", WATCH_SECONDS)
                return _read_ticks(pid) > before
        return False


def _read_stat(pid: int) -> list[bytes]:
    """Return the fields that follow the name in a process's ``stat`` file."""
    return pathlib.Path(f"/proc/{pid}/stat").read_bytes().rpartition(b") ")[2].split()


def _read_ticks(pid: int) -> int:
    """Return the processor time that a process has used."""
    return sum(map(int, _read_stat(pid)[11:13]))
