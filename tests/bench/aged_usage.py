# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Samples the memory and the volumes of a cluster's servers, from the testbed's host."""

import contextlib
import fcntl
import os
import struct
import time
import typing as t
from collections.abc import Mapping
from pathlib import Path

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.member_processes import find_server_pid_in_pod
from tests.real.support.broker import POD

MIB, GIB = 1 << 20, 1 << 30
MEMBERS = tuple(f"{NAME}-{ordinal}" for ordinal in (1, 2, 3))
PODS = (*MEMBERS, POD)
SAMPLE_SECONDS = 2
FITRIM = 0xC0185879
DATA_IN_PROCESS = "root/robustmq/data"


class Usage(t.NamedTuple):
    """What one server uses, in bytes."""

    memory: int  # resident and not backed by a file, so the kernel cannot drop it
    write_ahead: int
    volume: int

    def __str__(self) -> str:
        return (
            f"memory {self.memory // MIB} MiB, write-ahead files {self.write_ahead // MIB} MiB,"
            f" volume {self.volume // MIB} MiB"
        )


class Sample(t.NamedTuple):
    """The usage of the running servers at one moment, by pod."""

    seconds: float
    phase: str
    usage: Mapping[str, Usage]


class Sampler(Background):
    """Collects ``samples``, each with the current ``phase``."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.phase = "idle"
        self.samples: list[Sample] = []
        self._cluster = cluster
        self._processes: dict[str, Path] = {}

    def run(self) -> None:
        """Take a sample every two seconds."""
        while not self.stop_event.wait(SAMPLE_SECONDS):
            usage = {pod: found for pod in PODS if (found := self._try_to_measure(pod))}
            self.samples.append(Sample(time.monotonic(), self.phase, usage))

    def measure(self, pod: str) -> Usage:
        """Wait until the pod's server runs, and return its usage."""
        return t.cast(Usage, wait_until(lambda: self._try_to_measure(pod), seconds=120, pause=1))

    def release_free_space(self) -> None:
        """Return the space of deleted files to the host, which the testbed's volumes do not do."""
        for pod in PODS:
            self.measure(pod)
            folder = os.open(self._processes[pod] / DATA_IN_PROCESS, os.O_RDONLY)
            try:  # the program fstrim cannot use a path in another mount namespace
                os.fsync(folder)
                fcntl.ioctl(folder, FITRIM, struct.pack("QQQ", 0, 2**64 - 1, 0))
            finally:
                os.close(folder)

    def _try_to_measure(self, pod: str) -> Usage | None:
        with contextlib.suppress(OSError, IndexError, AssertionError):  # the server has ended
            if pod not in self._processes or not (self._processes[pod] / "root").exists():
                self._processes[pod] = Path(f"/proc/{find_server_pid_in_pod(self._cluster, pod)}")
            return measure_process(self._processes[pod], self._processes[pod] / DATA_IN_PROCESS)
        return None


def measure_process(process: Path, data: Path) -> Usage:
    """Return the usage of the server with this folder in /proc and this data folder."""
    memory_kib = (process / "status").read_text().partition("RssAnon:")[2].split()[0]
    write_ahead = volume = 0
    for path in data.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            status = path.lstat()
            volume += 512 * status.st_blocks
            write_ahead += status.st_size if path.match("_rocksdb/*.log") else 0
    return Usage(1024 * int(memory_kib), write_ahead, volume)
