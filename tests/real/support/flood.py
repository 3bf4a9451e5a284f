# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write from several threads as fast as the server allows, and record the acknowledged keys."""

from __future__ import annotations

import threading
import time
import typing as t

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.raw_grpc import MemberConnection
from tests.integration.support.playbooks.health_cases import read_member_ip

from .members import RealCluster


class WriteFlood:
    """A context manager that writes unique keys from ``writers`` threads.

    Each thread keeps using the member that accepted its last write.
    """

    def __init__(
        self,
        cluster: RealCluster,
        name: str,
        writers: int = 8,
        value: str = "",
        max_rate: float | None = None,
    ) -> None:
        """Prepare the writer threads.

        :param name: the prefix of all keys.
        :param value: each key's value is the key itself followed by this text.
        :param max_rate: the limit in writes per second for all threads together; None for no limit.
        """
        self.name, self.acknowledged, self.seconds = name, list[str](), 0.0
        self._cluster, self._value, self._pause = cluster, value, writers / max_rate if max_rate else 0.0
        self._stop_event = threading.Event()
        self._threads = [threading.Thread(target=self._write, args=(n,), daemon=True) for n in range(writers)]

    def __enter__(self) -> t.Self:
        self._started_at = time.monotonic()
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_failure: object) -> None:
        self._stop_event.set()
        for thread in self._threads:
            thread.join()
        self.seconds = time.monotonic() - self._started_at

    def wait_for_count(self, count: int, seconds: float = 180) -> None:
        """Wait until at least ``count`` writes are acknowledged."""
        wait_until(lambda: len(self.acknowledged), lambda n: n >= count, seconds)

    @property
    def rate(self) -> float:
        """The acknowledged writes per second. Available after the block has ended."""
        return len(self.acknowledged) / self.seconds

    def _write(self, writer: int) -> None:
        number, ordinals, connection = 0, list(self._cluster.ordinals), None
        while not self._stop_event.is_set():
            key = f"{self.name}{writer}-{number}"
            due = time.monotonic() + self._pause
            try:
                connection = connection or MemberConnection(
                    read_member_ip(self._cluster, ordinals[0]), service=self._cluster.service
                )
                connection.put(key, key + self._value)
            except (OSError, KeyError, AssertionError):  # the member is a follower, is down, or has no IP
                connection = None
                ordinals.append(ordinals.pop(0))
                self._stop_event.wait(0.05)
                continue
            self.acknowledged.append(key)
            number += 1
            self._stop_event.wait(due - time.monotonic())
