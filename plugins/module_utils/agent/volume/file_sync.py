# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the server's changed files to disk. The server never does that for its write-ahead files."""

from __future__ import annotations

import contextlib
import errno
import os
import stat


class WritesLost(OSError):
    """The storage has rejected a write. The data may be lost, although a later sync succeeds."""


class FileSync:
    """Syncs the files that have changed since the previous call. Not thread-safe."""

    def __init__(self, data_dir: str) -> None:
        self._data_dir, self.database_folder = data_dir, f"{data_dir}/_rocksdb"
        self._versions: dict[str, tuple[int, int]] = {}  # a path -> its size and time before its last sync
        self._newest_number, self._newest_log = 0, ""
        self._signature: tuple[int, ...] = ()
        self._quiet_rounds = 0

    def has_write_ahead_file(self) -> bool:
        """Return whether the last ``sync_database`` has found that all writes go to ``database_folder``."""
        return bool(self._newest_log)

    def is_busy(self) -> bool:
        """Return whether the last ``is_unchanged`` has found a write."""
        return not self._quiet_rounds

    def is_unchanged(self) -> bool:
        """Return True if ``sync_database`` has nothing to do. That is cheaper than calling it."""
        previous, self._signature = self._signature, ()
        try:
            log, folder = os.stat(self._newest_log), os.stat(self.database_folder)
        except OSError:
            return False
        self._signature = log.st_size, log.st_mtime_ns, folder.st_mtime_ns
        self._quiet_rounds = self._quiet_rounds + 1 if self._signature == previous else 0
        # The folder's time can be too coarse to show a second change, so some quiet rounds do not count.
        return self._quiet_rounds > 1 and self._quiet_rounds % 20 != 0

    def sync_database(self) -> None:
        """Sync the write-ahead files; all files if the server's release has none.

        An old server has up to a hundred such files, but never returns to an earlier one.
        """
        folder, names, self._newest_log = self.database_folder, [], ""  # until this sync has succeeded
        with contextlib.suppress(FileNotFoundError):
            names = os.listdir(folder)
        logs = sorted((int(name[:-4]), name) for name in names if name[-4:] == ".log" and name[:-4].isdigit())
        if not logs:
            self.sync_all()
            return
        self._sync([f"{folder}/{name}" for number, name in logs if number >= self._newest_number])
        self._newest_number, self._newest_log = logs[-1][0], f"{folder}/{logs[-1][1]}"

    def sync_all(self) -> None:
        """Sync every file of the volume but RocksDB's tables, which the server syncs."""
        self._sync(
            [
                f"{folder}/{name}"
                for folder, _folders, names in os.walk(self._data_dir)
                for name in names
                if not name.endswith(".sst")
            ]
        )

    def _sync(self, paths: list[str]) -> None:
        versions = {}
        for path in paths:
            with contextlib.suppress(FileNotFoundError):  # the server has deleted the file
                status = os.lstat(path)
                if not stat.S_ISREG(status.st_mode):  # opening the log hold's link would end a snapshot build
                    continue
                versions[path] = status.st_size, status.st_mtime_ns
                if versions[path] != self._versions.get(path):
                    sync_path(path)
        for folder in {os.path.dirname(path) for path in versions.keys() - self._versions.keys()}:
            with contextlib.suppress(FileNotFoundError):
                sync_path(folder)  # a new file is lost without its name
        self._versions = versions


def sync_path(path: str) -> None:
    """Write a file or a folder to disk. Raise WritesLost if the storage rejects that."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fdatasync(descriptor)
    except OSError as error:
        if error.errno in (errno.EIO, errno.ENOSPC, errno.EDQUOT, errno.EROFS):
            raise WritesLost(error.errno, error.strerror) from error
        if error.errno != errno.EINVAL:  # some file systems cannot sync a folder
            raise
    finally:
        os.close(descriptor)
