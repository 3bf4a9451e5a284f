# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client that knows nothing of the collection: it writes numbers all the time and keeps those that were
acknowledged.
"""

from __future__ import annotations

import time

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members.raw_grpc import Line, values

PATIENCE = 0.5  # seconds; the address of a pod that is gone may swallow a connection for longer
STOP = 0.25
# Seconds between writes for a measurement or a test of load. The default rate needs less processor time.
FAST = 0.02


class Writer(Background):
    """Writes through whoever accepts it, as a context; ``missing`` reads everything back."""

    def __init__(self, cluster: Cluster, pause: float = 0.1) -> None:
        """``pause``: seconds between two writes."""
        super().__init__()
        self.cluster = cluster
        self.pause = pause
        self.lines: dict[str, Line] = {}  # open connections, by address
        self.first = 1  # of its numbers
        self.acknowledged: list[int] = []
        self.timed_out: list[int] = []  # a number for each attempt that a member may still have stored
        self.gap = 0.0  # seconds, the longest without an acknowledgement
        self.stopped = 0.0  # seconds, the sum of all that were longer than a quarter of one

    def run(self) -> None:
        number, last, hosts = self.first - 1, time.monotonic(), self.hosts()
        while not self.ended.wait(self.pause):
            number += 1
            if self._put(hosts, number):
                self.acknowledged.append(number)
                gap, last = time.monotonic() - last, time.monotonic()
                self.gap, self.stopped = max(self.gap, gap), self.stopped + (gap if gap >= STOP else 0)
            else:
                hosts = self.hosts()
        for line in self.lines.values():
            line.close()

    def _put(self, hosts: list[str], number: int) -> bool:
        for host in list(hosts):
            try:
                if host not in self.lines:
                    self.lines[host] = Line(host, timeout=PATIENCE, service=self.cluster.service)
                self.lines[host].put(f"w{number}", str(number))
            except OSError as error:
                if isinstance(error.__cause__, TimeoutError):
                    self.timed_out.append(number)
                hosts.append(hosts.pop(0))  # whoever accepts it stands first
                continue
            return True
        return False

    def hosts(self) -> list[str]:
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

    def missing(self, seconds: float = 30) -> list[int]:
        """Acknowledged numbers that some member does not have; followers are given a moment."""
        end = time.monotonic() + seconds
        hosts = self.hosts()
        while (left := self.find_missing(hosts)) and time.monotonic() < end:
            time.sleep(0.5)
        return left

    def find_missing(self, hosts: list[str]) -> list[int]:
        """Return the acknowledged numbers that one of these members does not have now."""
        acknowledged = list(self.acknowledged)
        stores = [set(values(host, "w", service=self.cluster.service)) for host in hosts]
        return [number for number in acknowledged if any(str(number) not in store for store in stores)]
