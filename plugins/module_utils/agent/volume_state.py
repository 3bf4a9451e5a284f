# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a volume without writing to it. A write could hang, and would show up in backups."""

from __future__ import annotations

import os

MIN_FREE_BYTES = 1 << 20


def explain_unwritable_volume(folder: str) -> str:
    """Return why the server cannot write to this folder; empty if it can, or if that is unknown."""
    try:
        volume, links = os.statvfs(folder), os.stat(folder).st_nlink
    except OSError:
        return ""
    if not links:
        return "the data folder has been deleted, so the member's data is lost when it stops"
    if not os.access(folder, os.W_OK):
        return "the volume is read-only"
    if volume.f_bavail * volume.f_frsize < MIN_FREE_BYTES or (volume.f_files and not volume.f_ffree):
        return "the volume is full"
    return ""
