# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install an earlier release of the collection from this repository's Git history."""

from __future__ import annotations

import pathlib
import subprocess

ROOT = pathlib.Path(__file__).parents[4]
RELEASES = ROOT / "tests/compatibility/releases"  # what each release has stored
FIRST, SECOND, THIRD = "a44cf7e2", "eb03803c", "92c95649"  # 0.1.0 twice, and 0.2.0
FOURTH, FIFTH, SIXTH, SEVENTH = "75543001", "5c305314", "a47eda2e", "f7f5402d"  # 0.3.0 to 0.6.0
EIGHTH, NINTH = "a99eb6f3", "6bf3d69f"  # 0.7.0 and 0.8.0
SINGLE_VOLUME_BACKUP_COMMIT = SECOND


def install_release(commit: str, folder: pathlib.Path) -> dict[str, str]:
    """Unpack a commit into the folder, and return the environment in which playbooks use it."""
    collection = folder / "ansible_collections/robustmq/placement_center"
    collection.mkdir(parents=True)
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=True)
    subprocess.run(["tar", "-x", "-C", collection], input=archive.stdout, check=True)
    return {"ANSIBLE_COLLECTIONS_PATH": str(folder)}
