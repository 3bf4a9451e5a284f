# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The copy of the broker's subscriptions on its volume: a time, and then one row on each line."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import time
import typing as t
from collections.abc import Iterable, Iterator

from ..server.admin_lists import Row, is_subscription


class SubscriptionCopy:
    """A missing or damaged file counts as a copy of the rows that can be read."""

    def __init__(self, data_dir: str) -> None:
        self._path = pathlib.Path(data_dir, "placement-center-subscriptions")

    def read_time_ms(self) -> int | None:
        """Return when the listing began, or None if there is no copy."""
        header = next(self._read_lines(), None)
        return header if isinstance(header, int) and 0 < header < 2**63 else None

    def read_rows(self) -> Iterator[Row]:
        """Yield the subscriptions."""
        return filter(is_subscription, self._read_lines())

    def write(self, rows: Iterable[Row]) -> None:
        """Replace the copy, unless the rows end with an error."""
        draft = self._path.with_suffix(".new")
        try:
            with draft.open("w") as file:
                file.write(f"{time.time_ns() // 10**6}\n")
                file.writelines(f"{json.dumps(row)}\n" for row in rows)
                file.flush()
                os.fsync(file.fileno())  # a power loss could otherwise leave an empty copy
            os.replace(draft, self._path)
        finally:
            draft.unlink(missing_ok=True)

    def _read_lines(self) -> Iterator[t.Any]:
        with contextlib.suppress(OSError), self._path.open("rb") as file:
            for line in file:
                with contextlib.suppress(ValueError, RecursionError):
                    yield json.loads(line)
