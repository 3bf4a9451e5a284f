# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long one member takes no connection, whatever raft makes of it."""

from __future__ import annotations

import contextlib
import socket
import time

from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.background import Background
from tests.integration.support.playbooks.health_cases import read_member_ip

from .members import RealCluster

POLL_SECONDS = 0.02


class DowntimeMonitor(Background):
    """Knocks at a member's raft port all the time, as a context."""

    def __init__(self, cluster: RealCluster, ordinal: int) -> None:
        super().__init__()
        self.seconds = 0.0  # the longest time without an answer
        self._cluster = cluster
        self._ordinal = ordinal
        self._port = PROFILES[cluster.profile].grpc_port

    def run(self) -> None:
        address = read_member_ip(self._cluster, self._ordinal)
        last = time.monotonic()
        while not self.stop_event.wait(POLL_SECONDS):
            if self._accepts_connection(address):
                self.seconds = max(self.seconds, time.monotonic() - last)
                last = time.monotonic()
            else:
                with contextlib.suppress(KeyError, AssertionError):  # its pod is gone, or has no address yet
                    address = read_member_ip(self._cluster, self._ordinal)

    def _accepts_connection(self, address: str) -> bool:
        try:
            socket.create_connection((address, self._port), timeout=0.2).close()
        except OSError:
            return False
        return True
