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

from ..server.admin_lists import Row, build_subscription_row

_FIELDS = build_subscription_row("", "", "", 0).keys()


class SubscriptionCopy:
    """A missing or damaged file counts as a copy of the rows that can be read."""

    def __init__(self, data_dir: str) -> None:
        self._path = pathlib.Path(data_dir, "placement-center-subscriptions")

    def read_time_ms(self) -> int | None:
        """Return when the listing began, or None if there is no copy."""
        header = next(self._read_lines(), None)
        return header if isinstance(header, int) else None

    def read_rows(self) -> t.Iterator[Row]:
        """Yield the subscriptions."""
        return (each for each in self._read_lines() if isinstance(each, dict) and each.keys() >= _FIELDS)

    def write(self, rows: t.Iterable[Row]) -> None:
        """Replace the copy, unless the rows end with an error."""
        draft = self._path.with_suffix(".new")
        try:
            with draft.open("w") as file:
                file.write(f"{time.time_ns() // 10**6}\n")
                file.writelines(f"{json.dumps(row)}\n" for row in rows)
            os.replace(draft, self._path)
        finally:
            draft.unlink(missing_ok=True)

    def _read_lines(self) -> t.Iterator[object]:
        with contextlib.suppress(OSError, ValueError), self._path.open("rb") as file:
            yield from map(json.loads, file)
