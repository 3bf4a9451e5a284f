# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows whether the broker's volume has all writes of the previous start.

Each start stores a new token in raft. The volume has all writes if the next start finds that token in the
pod's memory (only the container has restarted), or on the volume (the server has stopped, and the files were
synced). A volume that was restored from a snapshot has the token of an earlier start.

The key, the files and the token's form are those of release 0.6.0's script, so that a rollback can read them.
"""

from __future__ import annotations

import contextlib
import os
import pathlib
import time

from ...server.broker_volume import START_KEY
from ..grpc import Endpoint
from ..settings import Settings


class StartToken:
    """The token of this start, and the two files that can contain one."""

    def __init__(self, settings: Settings) -> None:
        self.memory_folder = pathlib.Path(settings.memory_dir, f"lost-writes.{os.uname().nodename}")
        self._memory_file = self.memory_folder / "token"
        self._volume_file = pathlib.Path(settings.data_dir, ".clean-stop")
        self._value = f"start-{time.time():.6f}"
        self._is_valid = False

    def has_previous(self, leader: Endpoint) -> bool:
        """Return whether one of the files has the token that is in raft."""
        stored = leader.read_key(START_KEY)
        for path in (self._memory_file, self._volume_file):
            with contextlib.suppress(OSError), path.open("rb") as file:
                if stored.startswith("start-") and file.readline(64).strip() == stored.encode():
                    return True
        return False

    def store(self, leader: Endpoint) -> None:
        """Put the token into raft. From then on, the files' earlier tokens do not count."""
        leader.write_key(START_KEY, self._value)

    def validate(self) -> None:
        """Permit writing the token to the files, because the volume now matches the consumer offsets."""
        self.memory_folder.mkdir(exist_ok=True)
        self._is_valid = True

    def withdraw(self) -> None:
        """Make the next start check the consumer offsets."""
        self._is_valid = False
        for path in (self._memory_file, self._volume_file):
            with contextlib.suppress(OSError):
                path.unlink()

    def mark_running(self) -> None:
        """Record that a server has started completely in this pod."""
        self._write(self._memory_file)

    def mark_clean_stop(self) -> None:
        """Record that the server has stopped, and that its files were synced afterwards."""
        self._write(self._volume_file)

    def _write(self, path: pathlib.Path) -> None:
        if self._is_valid:
            with contextlib.suppress(OSError):  # without the file, the next start only takes longer
                path.write_text(f"{self._value}\n")
