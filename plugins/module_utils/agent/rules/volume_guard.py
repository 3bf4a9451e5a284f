# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the volume guard shares with the playbooks, and the content of its permit. Pure."""

from __future__ import annotations

EMPTY_VOLUME_EXIT_CODE = 78
MEMBER_PERMIT_FILE = "/volume-guard/permit"


def parse_peers(permit: str) -> list[tuple[str, int]]:
    """Return the peers that a joining member's permit lists as ``HOST/PORT``; none for any other permit."""
    pairs = (word.rpartition("/") for word in permit.split())
    return [(host, int(port)) for host, _slash, port in pairs if host and port.isdecimal()]
