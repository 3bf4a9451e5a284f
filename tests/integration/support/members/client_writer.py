# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client that knows nothing of the collection: it writes numbers all the time and keeps those that were
acknowledged.
"""

from __future__ import annotations

import time

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members.raw_grpc import MemberConnection, list_values

WRITE_TIMEOUT_SECONDS = 0.5  # seconds; the address of a pod that is gone may swallow a connection for longer
STALL_THRESHOLD_SECONDS = 0.25
# Seconds between writes for a measurement or a test of load. The default rate needs less processor time.
FAST_PAUSE_SECONDS = 0.02


class Writer(Background):
    """Writes through whoever accepts it, as a context; ``missing`` reads everything back."""

    def __init__(self, cluster: Cluster, pause: float = 0.1) -> None:
        """``pause``: seconds between two writes."""
        super().__init__()
        self.cluster = cluster
        self.pause = pause
        self.connections: dict[str, MemberConnection] = {}  # open connections, by address
        self.first_number = 1  # of its numbers
        self.acknowledged: list[int] = []
        self.timed_out: list[int] = []  # a number for each attempt that a member may still have stored
        self.longest_gap_seconds = 0.0  # seconds, the longest without an acknowledgement
        self.stalled_seconds = 0.0  # seconds, the sum of all that were longer than a quarter of one

    def run(self) -> None:
        number, last, hosts = self.first_number - 1, time.monotonic(), self.list_member_ips()
        while not self.stop_event.wait(self.pause):
            number += 1
            if self._put(hosts, number):
                self.acknowledged.append(number)
                gap, last = time.monotonic() - last, time.monotonic()
                self.longest_gap_seconds, self.stalled_seconds = (
                    max(self.longest_gap_seconds, gap),
                    self.stalled_seconds + (gap if gap >= STALL_THRESHOLD_SECONDS else 0),
                )
            else:
                hosts = self.list_member_ips()
        for line in self.connections.values():
            line.close()

    def _put(self, hosts: list[str], number: int) -> bool:
        for host in list(hosts):
            try:
                if host not in self.connections:
                    self.connections[host] = MemberConnection(
                        host, timeout=WRITE_TIMEOUT_SECONDS, service=self.cluster.service
                    )
                self.connections[host].put(f"w{number}", str(number))
            except OSError as error:
                if isinstance(error.__cause__, TimeoutError):
                    self.timed_out.append(number)
                hosts.append(hosts.pop(0))  # whoever accepts it stands first
                continue
            return True
        return False

    def list_member_ips(self) -> list[str]:
        """Addresses of the members that have one."""
        pods = [
            p
            for p in self.cluster.get("pods")["items"]
            if p["metadata"]["name"].removeprefix(f"{NAME}-").isdecimal()
        ]
        return [
            p["status"]["podIP"]
            for p in pods
            if p["status"].get("podIP") and not p["metadata"].get("deletionTimestamp")
        ]

    def find_lost_writes(self, seconds: float = 30) -> list[int]:
        """Acknowledged numbers that some member does not have; followers are given a moment."""
        end = time.monotonic() + seconds
        hosts = self.list_member_ips()
        while (left := self.find_missing(hosts)) and time.monotonic() < end:
            time.sleep(0.5)
        return left

    def find_missing(self, hosts: list[str]) -> list[int]:
        """Return the acknowledged numbers that one of these members does not have now."""
        acknowledged = list(self.acknowledged)
        stores = [set(list_values(host, "w", service=self.cluster.service)) for host in hosts]
        return [number for number in acknowledged if any(str(number) not in store for store in stores)]
