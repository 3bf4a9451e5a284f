# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how long a member does not accept TCP connections, regardless of its raft state."""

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
    """Connects to a member's raft port repeatedly in the background, and records the longest outage."""

    def __init__(self, cluster: RealCluster, ordinal: int) -> None:
        super().__init__()
        self.seconds = 0.0  # the longest time between two successful connections
        self._cluster = cluster
        self._ordinal = ordinal
        self._port = PROFILES[cluster.profile].grpc_port

    def run(self) -> None:
        address = read_member_ip(self._cluster, self._ordinal)
        last_success = time.monotonic()
        while not self.stop_event.wait(POLL_SECONDS):
            if self._accepts_connection(address):
                self.seconds = max(self.seconds, time.monotonic() - last_success)
                last_success = time.monotonic()
            else:
                with contextlib.suppress(KeyError, AssertionError):  # the pod is missing or has no IP yet
                    address = read_member_ip(self._cluster, self._ordinal)

    def _accepts_connection(self, address: str) -> bool:
        try:
            socket.create_connection((address, self._port), timeout=0.2).close()
        except OSError:
            return False
        return True
