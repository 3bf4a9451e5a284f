# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Install the Debian packages that a file lists."""

import os
import shutil
from pathlib import Path

from testbed import paths
from tools.progress import ToolError, log_progress, run_quietly


def install_packages(names_file: Path) -> None:
    """Install every package in the file with apt-get.

    :raises ToolError: the user is not root, or apt-get is missing. The message lists the packages.
    """
    lines = (line.partition("#")[0].strip() for line in names_file.read_text().splitlines())
    names = [line for line in lines if line]
    if os.geteuid() != 0 or not shutil.which("apt-get"):
        raise ToolError(
            f"Cannot install packages without root and apt-get. Install these yourself: {' '.join(names)}"
        )
    log_progress(f"installing from Debian: {' '.join(names)}")
    paths.CACHE_DIR.mkdir(parents=True, exist_ok=True)
    log_file = paths.CACHE_DIR / "apt.log"
    run_quietly(["apt-get", "update"], "updating the package lists", log_file)
    apt = ["env", "DEBIAN_FRONTEND=noninteractive", "apt-get"]
    run_quietly(
        [*apt, "install", "-y", "--no-install-recommends", *names], "installing Debian packages", log_file
    )
