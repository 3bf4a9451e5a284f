# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a volume without writing to it. A write could hang, and would show up in backups."""

from __future__ import annotations

import os

MIN_FREE_BYTES = 1 << 20


def is_deleted(folder: str) -> bool:
    """Return whether a folder has been deleted, also if a mount still keeps it."""
    try:
        return os.stat(folder).st_nlink == 0
    except FileNotFoundError:
        return True


def explain_unwritable_volume(folder: str) -> str:
    """Return why the server cannot write to this folder; empty if it can, or if that is unknown."""
    try:
        volume, is_gone = os.statvfs(folder), is_deleted(folder)
    except OSError:
        return ""
    if is_gone:
        return "the data folder has been deleted, so the member's data is lost when it stops"
    if not os.access(folder, os.W_OK):
        return "the volume is read-only"
    if volume.f_bavail * volume.f_frsize < MIN_FREE_BYTES or (volume.f_files and not volume.f_ffree):
        return "the volume is full"
    return ""
