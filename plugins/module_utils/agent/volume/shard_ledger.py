# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file with the digests of shards' names."""

from __future__ import annotations

import contextlib
import pathlib
import typing as t
from hashlib import blake2b

DIGEST_BYTES = 8
MAX_BYTES = 1 << 20


def compute_digest(name: str) -> bytes:
    """Return the entry of a shard."""
    return blake2b(name.encode(), digest_size=DIGEST_BYTES).digest()


class ShardLedger:
    """A missing entry only causes work at the next start, so a file that cannot be used counts as empty."""

    def __init__(self, path: pathlib.Path) -> None:
        self._path = path

    def read(self) -> set[bytes]:
        """Return the entries."""
        data = b""
        with contextlib.suppress(OSError), self._path.open("rb") as file:
            data = file.read(MAX_BYTES)
        return {data[start : start + DIGEST_BYTES] for start in range(0, len(data), DIGEST_BYTES)}

    def write(self, names: t.Iterable[str], mode: t.Literal["wb", "ab"]) -> None:
        """Replace the entries, or append to them."""
        with contextlib.suppress(OSError), self._path.open(mode) as file:
            file.truncate(file.tell() - file.tell() % DIGEST_BYTES)  # a write may have been cut short
            file.writelines(map(compute_digest, names))
