# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Several writers at once, as fast as the server acknowledges; what was acknowledged is kept."""

from __future__ import annotations

import threading
import time
import typing as t

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.raw_grpc import MemberConnection
from tests.integration.support.playbooks.health_cases import read_member_ip

from .members import RealCluster


class WriteFlood:
    """As a context: ``writers`` threads, each with a key of its own for every number; whoever takes a write
    gets the next ones too.
    """

    def __init__(
        self,
        cluster: RealCluster,
        name: str,
        writers: int = 8,
        value: str = "",
        max_rate: float | None = None,
    ) -> None:
        """``value`` is what each key gets behind its own name; ``pace``: writes a second of all together,
        at the most.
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

    def wait_for_count(self, count: int, seconds: float = 60) -> None:
        """Wait until so many are acknowledged."""
        wait_until(lambda: len(self.acknowledged), lambda n: n >= count, seconds)

    @property
    def rate(self) -> float:
        """Acknowledged writes a second."""
        return len(self.acknowledged) / self.seconds

    def _write(self, writer: int) -> None:
        number, ordinals, line = 0, list(self._cluster.ordinals), None
        while not self._stop_event.is_set():
            key = f"{self.name}{writer}-{number}"
            due = time.monotonic() + self._pause
            try:
                line = line or MemberConnection(
                    read_member_ip(self._cluster, ordinals[0]), service=self._cluster.service
                )
                line.put(key, key + self._value)
            except (OSError, KeyError, AssertionError):  # it does not lead, it is away, or it has no address
                line = None
                ordinals.append(ordinals.pop(0))
                self._stop_event.wait(0.05)
                continue
            self.acknowledged.append(key)
            number += 1
            self._stop_event.wait(due - time.monotonic())
