# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the support bundle that the ``evidence`` playbook writes."""

from __future__ import annotations

import tarfile
import typing as t


def read_archive(path: str) -> dict[str, bytes]:
    """Return the content of each file in the archive, by its path below the top-level folder."""
    with tarfile.open(path) as archive:
        return {
            entry.name.partition("/")[2]: t.cast(t.IO[bytes], archive.extractfile(entry)).read()
            for entry in archive.getmembers()
        }
