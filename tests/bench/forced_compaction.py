# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a real broker's RocksDB flush and compact its files while restic is reading them."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import signal
import subprocess

from tests.bench.aged_load import BLOCK, BLOCKS_PER_WRITE
from tests.integration.support.background import Background
from tests.integration.support.eventually import wait_until
from tests.integration.support.services.local_path import get_volume_folder
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.raw_mqtt import RawClient

# The server compacts at eight new data files, and every start writes one. The flush writes the last.
RESTART_COUNT = 7
FLUSH_MIB = 220  # the server flushes its two write buffers after about 190 MiB of messages
PREFILLED_MIB = 140  # restic needs long enough for these to be caught reading
_EVENT_PATTERN = re.compile(r'EVENT_LOG_v1 .*"event": "(flush|compaction)_finished"')


class ForcedCompaction(Background):
    """Suspends the first restic that reads the broker's database, until a flush and a compaction have ended.

    Enter this context after ``RESTART_COUNT`` restarts with new messages, and then run the backup.
    """

    def __init__(self, broker: ManagedBroker) -> None:
        super().__init__()
        self._address, self._login = broker.address, broker.superuser
        volume = broker.cluster.get("pv", broker.cluster.get("pvc", f"data-{POD}")["spec"]["volumeName"])
        self._folder = next(get_volume_folder(volume).rglob("CURRENT")).parent
        self.events: list[str] = []  # from RocksDB's own log, while restic was suspended
        self.deleted_files: set[str] = set()  # which restic had listed
        self._publish(PREFILLED_MIB)

    def run(self) -> None:
        while not self.stop_event.wait(0.1):
            if pid := self._find_reading_restic():
                os.kill(pid, signal.SIGSTOP)
                try:
                    self._force_compaction()
                finally:
                    os.kill(pid, signal.SIGCONT)
                return

    def _force_compaction(self) -> None:
        earlier_count, tables = len(self._read_events()), self._list_tables()
        self._publish(FLUSH_MIB - PREFILLED_MIB)
        with contextlib.suppress(AssertionError):  # the attributes show what did not happen
            wait_until(lambda: tables - self._list_tables(), seconds=120)
            wait_until(lambda: "compaction" in self._read_events()[earlier_count:], seconds=20)
        self.events, self.deleted_files = self._read_events()[earlier_count:], tables - self._list_tables()

    def _publish(self, mib: int) -> None:
        payload = BLOCK * BLOCKS_PER_WRITE
        with RawClient(self._address, self._login, "filler", clean=True) as client:
            for _number in range((mib << 20) // len(payload)):
                client.publish("filler", payload)

    def _read_events(self) -> list[str]:
        return _EVENT_PATTERN.findall((self._folder / "LOG").read_text())

    def _list_tables(self) -> set[str]:
        return {file.name for file in self._folder.glob("*.sst")}

    def _find_reading_restic(self) -> int | None:
        """Return the PID of a restic that has one of this broker's write-ahead files open."""
        pids = subprocess.run(["pgrep", "-x", "restic"], capture_output=True, text=True, check=False).stdout
        for pid in pids.split():
            with contextlib.suppress(OSError):  # the process has ended, or has closed a file
                for descriptor in pathlib.Path("/proc", pid, "fd").iterdir():
                    if any(map(descriptor.samefile, self._folder.glob("*.log"))):
                        return int(pid)
        return None
