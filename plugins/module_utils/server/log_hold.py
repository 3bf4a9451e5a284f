# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log hold's limits. This module does no I/O.

The log hold keeps the raft log while a member is absent or lagging (see ``agent/duties/log_hold.py``).
"""

from __future__ import annotations

import typing as t

REQUEST_KEY = "placement-center-log-hold"  # the value "until=UNIX_SECONDS" holds the log until that time
REQUEST_SECONDS = 3600


class HoldLimits(t.NamedTuple):
    """The limits at which a hold ends by itself."""

    max_entries: int = 200_000  # in each raft group; a long log slows the other groups
    max_seconds: int = 24 * 3600
    min_free_percent: int = 10


LIMITS = HoldLimits()
