# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install an earlier release of the collection from this repository's Git history."""

from __future__ import annotations

import pathlib
import subprocess

ROOT = pathlib.Path(__file__).parents[4]
FIRST, SECOND, THIRD = "a44cf7e2", "eb03803c", "92c95649"
FOURTH, FIFTH, SIXTH = "75543001", "5c305314", "a47eda2e"
# Oldest first.
VERSION_BY_COMMIT = {
    FIRST: "0.1.0",
    SECOND: "0.1.0",
    THIRD: "0.2.0",
    FOURTH: "0.3.0",
    FIFTH: "0.4.0",
    SIXTH: "0.5.0",
}
NEXT_VERSION = "0.6.0"
SINGLE_VOLUME_BACKUP_COMMIT = SECOND


def install_release(commit: str, folder: pathlib.Path) -> dict[str, str]:
    """Unpack a commit into the folder, and return the environment in which playbooks use it."""
    collection = folder / "ansible_collections/robustmq/placement_center"
    collection.mkdir(parents=True)
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=True)
    subprocess.run(["tar", "-x", "-C", collection], input=archive.stdout, check=True)
    return {"ANSIBLE_COLLECTIONS_PATH": str(folder)}
