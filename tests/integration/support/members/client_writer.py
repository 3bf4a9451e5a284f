# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client, independent of the collection, that writes continuously and records the acknowledged writes."""

from __future__ import annotations

import random
import time

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members.raw_grpc import MemberConnection, list_values

WRITE_TIMEOUT_SECONDS = 0.5  # short, because a connection to a deleted pod's IP can hang
STALL_THRESHOLD_SECONDS = 0.25
WRITES_PER_SECOND = 50
MAX_WRITES = 10**6  # per writer
MAX_CATCH_UP_SECONDS = 0.5  # a longer delay is not made up for, because that would be a burst of writes
BACK_OFF_FRACTION, MAX_BACK_OFF_SECONDS = 0.02, 0.2  # retries slow down as a gap in the writes grows


class Writer(Background):
    """Writes increasing numbers in the background, through any member that accepts them."""

    def __init__(self, cluster: Cluster, pause: float | None = None) -> None:
        """Prepare a writer that keeps a rate of ``WRITES_PER_SECOND``.

        :param pause: seconds to wait after each write instead. A test about lost writes sets a longer pause
            only if the operation would reject the default rate.
        """
        super().__init__()
        self.cluster = cluster
        self.pause = pause
        self.connections: dict[str, MemberConnection] = {}  # open connections, by address
        self.acknowledged: list[int] = []
        self.timed_out: list[int] = []  # a number for each attempt that a member may still have stored
        self.longest_gap_seconds = 0.0  # the longest time without an acknowledgement
        self.stalled_seconds = 0.0  # the sum of all gaps of STALL_THRESHOLD_SECONDS or more

    def run(self) -> None:
        # Each writer has numbers of its own, because an earlier writer's keys would hide a lost write.
        number = random.SystemRandom().randrange(10**7) * MAX_WRITES
        last_ack_time, hosts = time.monotonic(), self.list_member_ips()
        due = last_ack_time
        while not self.stop_event.wait(due - time.monotonic() if self.pause is None else self.pause):
            number += 1
            if self._put(hosts, number):
                self.acknowledged.append(number)
                gap, last_ack_time = time.monotonic() - last_ack_time, time.monotonic()
                self.longest_gap_seconds, self.stalled_seconds = (
                    max(self.longest_gap_seconds, gap),
                    self.stalled_seconds + (gap if gap >= STALL_THRESHOLD_SECONDS else 0),
                )
            else:
                hosts = self.list_member_ips()
                gap = time.monotonic() - last_ack_time
                due = time.monotonic() + min(BACK_OFF_FRACTION * gap, MAX_BACK_OFF_SECONDS)
            due = max(due + 1 / WRITES_PER_SECOND, time.monotonic() - MAX_CATCH_UP_SECONDS)
        for connection in self.connections.values():
            connection.close()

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
                hosts.append(hosts.pop(0))  # so that the member that accepts writes ends up first
                continue
            return True
        return False

    def list_member_ips(self) -> list[str]:
        """Return the IP addresses of the member pods, except for pods that are being deleted."""
        pods = [
            pod
            for pod in self.cluster.get("pods")["items"]
            if pod["metadata"]["name"].removeprefix(f"{NAME}-").isdecimal()
        ]
        return [
            pod["status"]["podIP"]
            for pod in pods
            if pod["status"].get("podIP") and not pod["metadata"].get("deletionTimestamp")
        ]

    def find_lost_writes(self, seconds: float = 30) -> list[int]:
        """Return the acknowledged numbers that any member is missing, after up to ``seconds`` to catch up."""
        deadline = time.monotonic() + seconds
        hosts = self.list_member_ips()
        while (missing := self.find_missing(hosts)) and time.monotonic() < deadline:
            time.sleep(0.5)
        return missing

    def find_missing(self, hosts: list[str]) -> list[int]:
        """Return the acknowledged numbers that one of these members does not have now."""
        acknowledged = list(self.acknowledged)
        stores = [set(list_values(host, "w", service=self.cluster.service)) for host in hosts]
        return [number for number in acknowledged if any(str(number) not in store for store in stores)]
