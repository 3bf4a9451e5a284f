# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads timestamps. Pure."""

from __future__ import annotations

from datetime import datetime

from .compat import UTC


def parse_timestamp(text: str | None) -> float | None:
    """Return an ISO 8601 timestamp as a Unix time, or None if it is invalid. The default zone is UTC."""
    try:
        timestamp = datetime.fromisoformat(text or "")
        return timestamp.replace(tzinfo=timestamp.tzinfo or UTC).timestamp()
    except (ValueError, OverflowError):
        return None
