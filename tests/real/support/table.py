# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format the summary table of ``make real``: each test's result, duration and measurements."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence


class ResultRow(t.NamedTuple):
    """One test's row in the summary table."""

    test_title: str
    result: str
    seconds: float
    figures: tuple[str, ...]


def format_test_title(nodeid: str) -> str:
    """Return a test's name with spaces instead of underscores. Its parameters stay in brackets."""
    return nodeid.rpartition("::")[2].removeprefix("test_").replace("_", " ")


def format_table(title: str, rows: Sequence[ResultRow]) -> list[str]:
    """Return the lines of the table: the title, the header, and each test with one line per measurement."""
    width = max([len(row.test_title) for row in rows] + [len("story")])
    lines = [title, f"{'story':{width}}  {'result':8}  {'took':>6}  measured"]
    for row in rows:
        first, *other_figures = row.figures or ("",)
        lines.append(
            f"{row.test_title:{width}}  {row.result:8}  {_format_duration(row.seconds):>6}  {first}".rstrip()
        )
        lines += [f"{'':{width}}  {'':8}  {'':6}  {figure}" for figure in other_figures]
    return lines


def _format_duration(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"
