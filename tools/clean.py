# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Remove build output, test logs and tool caches from the checkout."""

import shutil

from tools.environment import ROOT

GENERATED_FOLDERS = (
    ".hypothesis",
    ".mypy_cache",
    ".pytest_cache",
    ".ruff_cache",
    ".ansible",
    "build",
    "tests/output",
)

if __name__ == "__main__":
    folders = [ROOT / name for name in GENERATED_FOLDERS]
    for source_folder in ("plugins", "testbed", "tests", "tools"):
        folders += (ROOT / source_folder).rglob("__pycache__")
    for folder in folders:
        shutil.rmtree(folder, ignore_errors=True)
    for archive in ROOT.glob("*.tar.gz"):
        archive.unlink()
