# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a member's agent reports that the member is missing records. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable

CODE = "filled_by_snapshot"
_PROBLEM = re.compile(rf"{CODE}: records are missing in raft group\(s\) (\w{{1,20}}(?:, \w{{1,20}}){{0,15}})")


def has_only_offsets(group: str) -> bool:
    """Return whether a raft group has only consumer offsets. A missing offset only repeats messages."""
    return group.startswith("offset_")


def format_problem(groups: Iterable[str]) -> str:
    """Return the problem of the duty ``record-guard``."""
    return f"{CODE}: records are missing in raft group(s) {', '.join(sorted(set(groups)))}"


def parse_problem(problem: str) -> tuple[str, ...]:
    """Return the raft groups that a duty's problem names; none for any other problem."""
    match = _PROBLEM.fullmatch(problem)
    return tuple(match[1].split(", ")) if match else ()
