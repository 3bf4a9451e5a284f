# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file with the digests of shards' names."""

from __future__ import annotations

import bisect
import contextlib
import pathlib
import typing as t
from array import array
from collections.abc import Iterable
from hashlib import blake2b

DIGEST_BYTES = 8
MAX_BYTES = 1 << 20


def compute_digest(name: str) -> bytes:
    """Return the entry of a shard."""
    return blake2b(name.encode(), digest_size=DIGEST_BYTES).digest()


class Digests:
    """A set of entries that takes a tenth of the memory of ``set``."""

    def __init__(self, data: bytes = b"") -> None:
        self._numbers = array("Q", sorted(array("Q", data[: len(data) - len(data) % DIGEST_BYTES])))

    def __len__(self) -> int:
        return len(self._numbers)

    def __contains__(self, digest: bytes) -> bool:
        number = array("Q", digest)
        index = bisect.bisect_left(self._numbers, number[0])
        return self._numbers[index : index + 1] == number


class ShardLedger:
    """A missing entry only causes work at the next start, so a file that cannot be used counts as empty."""

    def __init__(self, path: pathlib.Path) -> None:
        self._path = path

    def read(self) -> Digests:
        """Return the entries."""
        data = b""
        with contextlib.suppress(OSError), self._path.open("rb") as file:
            data = file.read(MAX_BYTES)
        return Digests(data)

    def write(self, names: Iterable[str], mode: t.Literal["wb", "ab"]) -> None:
        """Replace the entries, or append to them."""
        with contextlib.suppress(OSError), self._path.open(mode) as file:
            file.truncate(file.tell() - file.tell() % DIGEST_BYTES)  # a write may have been cut short
            file.writelines(map(compute_digest, names))
