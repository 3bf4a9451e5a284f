# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The file that names a raft group's current snapshot, as a link to one of two FIFOs.

The server opens the pointer to write at the end of a snapshot build, and to read at its start or when it must
send a snapshot. Raft stops if the server reads an empty or doubled ID, or if its write finds no reader.
"""

from __future__ import annotations

import errno
import os
import pathlib
import threading


class SnapshotPointer:
    """The volume gets only a link. If its target is missing, the server builds a snapshot and creates it."""

    def __init__(self, snapshots: pathlib.Path, memory: pathlib.Path, group: str) -> None:
        self._kind = group.removesuffix("_0")
        self._snapshots = snapshots
        self._on_volume = snapshots / f"{self._kind}.last_snapshot_id"
        self._in_memory = memory / f"log-hold.{os.uname().nodename}.{self._kind}"  # pods can share /dev/shm
        self._fifos = [pathlib.Path(f"{self._in_memory}.{index}") for index in range(2)]
        self.handles: list[str] = []  # paths that lead to the FIFOs, even after these were deleted
        self._lock = threading.Lock()  # our own reader must not be taken for the server

    def create(self) -> None:
        """Create the FIFOs, and link the volume's pointer to a target that is still missing."""
        for path in (self._in_memory, *self._fifos):  # /dev/shm outlives the container
            path.unlink(missing_ok=True)
        self._snapshots.mkdir(parents=True, exist_ok=True)
        for fifo in self._fifos:
            os.mkfifo(fifo)
            self.handles.append(f"/proc/self/fd/{os.open(fifo, os.O_PATH)}")
        _replace(self._on_volume, self._in_memory)

    def find_snapshot_id(self) -> str:
        """Return the ID of the newest complete snapshot; empty if there is none."""
        for meta in sorted(self._snapshots.glob(f"{self._kind}-*.meta"), reverse=True):
            if meta.with_suffix(".bin").exists() and meta.stat().st_size:
                return meta.stem
        return ""

    def lead_to_fifo(self, index: int) -> None:
        """Make the server's next access wait at this FIFO."""
        self._fifos[index].stat()  # without the FIFO, the server would create a file, and nothing would wait
        _replace(self._in_memory, self._fifos[index])

    def lead_to_file(self) -> None:
        """Let the server's next accesses pass."""
        if self._in_memory.is_symlink():
            _replace(self._in_memory, self.find_snapshot_id())

    def restore(self) -> None:
        """Give the volume the pointer that it has without the hold, or none if the volume is full."""
        if self._on_volume.is_symlink():
            try:
                _replace(self._on_volume, self.find_snapshot_id())
            except OSError:
                self._on_volume.unlink()

    def answer_reader(self, index: int) -> bool:
        """Give the ID to a server that waits to read this FIFO, and return whether there was one."""
        with self._lock:
            try:
                descriptor = os.open(self.handles[index], os.O_WRONLY | os.O_NONBLOCK)
            except OSError as error:
                if error.errno == errno.ENXIO:
                    return False
                raise
            with open(descriptor, "wb") as fifo:
                fifo.write(self.find_snapshot_id().encode())
        return True

    def finish_build(self, index: int) -> bool:
        """Let the build that waits at this FIFO finish, and return whether there was one."""
        with self._lock, open(os.open(self.handles[index], os.O_RDONLY | os.O_NONBLOCK), "rb") as fifo:
            os.set_blocking(fifo.fileno(), True)  # the read ends at once unless a build is waiting
            return bool(fifo.read())


def _replace(path: pathlib.Path, content: pathlib.Path | str) -> None:
    """Replace a path in one step, with a link or with a file that has this text."""
    new = pathlib.Path(f"{path}.new")
    new.unlink(missing_ok=True)
    if isinstance(content, str):
        new.write_text(content, "utf-8")
    else:
        new.symlink_to(content)
    new.replace(path)
