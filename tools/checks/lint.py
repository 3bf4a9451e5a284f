# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run every linter and print its result and duration. Fail at the end if any linter failed."""

import os
import subprocess
import sys
import time

from tools.environment import COLLECTION, ROOT, ensure_collections_folder, list_checkout_files
from tools.support.progress import log_progress

# Plugins import each other by their collection's name, so mypy runs in the collections folder.
LINTERS: list[tuple[str, list[str], str]] = [
    ("ruff check", ["ruff", "check", "--quiet", "."], str(ROOT)),
    ("ruff format", ["ruff", "format", "--quiet", "--check", "."], str(ROOT)),
    (
        "mypy, plugins",
        [
            "mypy",
            "--config-file",
            str(ROOT / "pyproject.toml"),
            "-p",
            f"ansible_collections.{COLLECTION}.plugins",
        ],
        str(ensure_collections_folder()),
    ),
    ("mypy, tools and testbed", ["mypy", "tools", "testbed", "tests/bench", "tests/scripts"], str(ROOT)),
    ("yamllint", ["yamllint", "--strict", "."], str(ROOT)),
    (
        "ansible-lint",
        [sys.executable, "-m", "tools.checks.ansible_lint", "--offline", "--profile", "production", "-q"],
        str(ROOT),
    ),
    # "reuse lint" would fail on the byte code that unit tests write while it runs.
    ("reuse", ["reuse", "lint-file", *list_checkout_files()], str(ROOT)),
    ("changelog fragments", ["antsibull-changelog", "lint"], str(ROOT)),
]


def main() -> int:
    """Run the linters, and return how many failed."""
    failed = 0
    for name, command, folder in LINTERS:
        started = time.monotonic()
        process = subprocess.run(command, cwd=folder, env={**os.environ, "PWD": folder}, check=False)
        log_progress(
            f"{'ok    ' if process.returncode == 0 else 'FAILED'} {name} ({time.monotonic() - started:.1f} s)"
        )
        failed += process.returncode != 0
    return failed


if __name__ == "__main__":
    sys.exit(main())
