# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops the broker before its volume is full, and starts it again when there is free space."""

from __future__ import annotations

import contextlib
import os

from ...server.broker_volume import VOLUME_FULL
from ...server.duties import FULL_VOLUME
from ..duty import Duty
from ..rules import free_space
from ..rules.free_space import Space

CHECK_SECONDS, WAIT_SECONDS = 0.1, 1.0


class FullVolume(Duty):
    """A readiness probe would not be enough, because connected clients stay."""

    name = FULL_VOLUME
    is_required = True  # on a full volume, the server acknowledges messages that it cannot store
    _has_opened_port = False

    def prepare(self) -> None:
        """Wait until the server can run."""
        margin_bytes = 0
        while shortage := free_space.explain_shortage(
            free_space.predict_start(self._measure()), margin_bytes
        ):
            problem = f"{VOLUME_FULL}: {shortage}"
            if not margin_bytes:  # the numbers change all the time on a shared disk
                self.log(f"the broker waits for free space: {shortage}")
            self.problem, margin_bytes = problem, free_space.RETURN_MARGIN_BYTES
            self.wait(problem, WAIT_SECONDS)
        self.set_problem("")

    def tick(self) -> float | None:
        """Kill the server if the space is short. A graceful stop would let a flush fail meanwhile."""
        # Until it opens a port, the server is turning its write-ahead files into tables, and has no client.
        self._has_opened_port = self._has_opened_port or self.pod.is_listening(self.pod.settings.grpc_port)
        shortage = free_space.explain_shortage(self._measure()) if self._has_opened_port else ""
        if not shortage:
            return CHECK_SECONDS
        self.pod.kill_server()
        self.set_problem(f"{VOLUME_FULL}: {shortage}")
        return None

    def _measure(self) -> Space:
        data_dir = self.pod.settings.data_dir
        volume = os.statvfs(data_dir)
        space = Space(volume.f_bavail * volume.f_frsize, volume.f_favail if volume.f_files else None)
        if space.free_bytes >= free_space.MAX_RESERVE_BYTES + free_space.RETURN_MARGIN_BYTES:
            return space
        database_bytes = log_bytes = 0
        with contextlib.suppress(FileNotFoundError), os.scandir(f"{data_dir}/_rocksdb") as entries:
            for entry in entries:
                with contextlib.suppress(FileNotFoundError):  # the server has deleted the file
                    size = entry.stat().st_size
                    database_bytes += size
                    log_bytes += size if entry.name.endswith(".log") else 0
        return space._replace(database_bytes=database_bytes, log_bytes=log_bytes)
