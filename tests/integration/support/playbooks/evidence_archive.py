# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is in an archive of evidence."""

from __future__ import annotations

import tarfile
import typing as t


def read_archive(path: str) -> dict[str, bytes]:
    """Path below the archive's one folder -> content."""
    with tarfile.open(path) as archive:
        return {
            m.name.partition("/")[2]: t.cast(t.IO[bytes], archive.extractfile(m)).read()
            for m in archive.getmembers()
        }
