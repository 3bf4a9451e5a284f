# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the server's changed files to disk. The server never does that for its write-ahead files."""

from __future__ import annotations

import contextlib
import os


class WritesLost(OSError):
    """A sync has failed. The kernel may have dropped the data, although a later sync succeeds."""


class FileSync:
    """Syncs the files that have changed since the previous call. Not thread-safe."""

    def __init__(self, data_dir: str) -> None:
        self._data_dir = data_dir
        self._versions: dict[str, tuple[int, int]] = {}  # a path -> its size and time before its last sync
        self._newest_number = 0

    def sync_messages(self) -> None:
        """Sync the write-ahead files; all files if the server's release has none.

        An old server has up to a hundred such files, but never returns to an earlier one.
        """
        folder, names = f"{self._data_dir}/_rocksdb", []
        with contextlib.suppress(FileNotFoundError):
            names = os.listdir(folder)
        logs = sorted((int(name[:-4]), name) for name in names if name[-4:] == ".log" and name[:-4].isdigit())
        if not logs:
            self.sync_all()
            return
        self._sync([f"{folder}/{name}" for number, name in logs if number >= self._newest_number])
        self._newest_number = logs[-1][0]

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
                status = os.stat(path)
                versions[path] = status.st_size, status.st_mtime_ns
                if versions[path] != self._versions.get(path):
                    _sync_path(path)
        for folder in {os.path.dirname(path) for path in versions.keys() - self._versions.keys()}:
            with contextlib.suppress(FileNotFoundError):
                _sync_path(folder)  # a new file is lost without its name
        self._versions = versions


def _sync_path(path: str) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fdatasync(descriptor)
    except OSError as error:
        raise WritesLost(error.errno, error.strerror) from error
    finally:
        os.close(descriptor)
