# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Install the Debian packages that the testbed needs."""

import shutil

from testbed import paths
from testbed.processes import run_command
from testbed.progress import CommandError, log_progress


def parse_package_list(text: str) -> dict[str, str]:
    """Parse debian-packages.txt and return the command that each package provides, by package name.

    Each line has a package and a command. A # starts a comment.
    """
    rows = (line.partition("#")[0].split() for line in text.splitlines())
    return {row[0]: row[1] for row in rows if row}


def install_missing() -> None:
    """Install the packages whose commands are missing."""
    required = parse_package_list((paths.TESTBED_DIR / "debian-packages.txt").read_text())
    missing = sorted(package for package, program in required.items() if shutil.which(program) is None)
    if not missing:
        return
    if shutil.which("apt-get") is None:
        raise CommandError(f"apt-get is not available. Install these packages manually: {' '.join(missing)}")
    log_progress(f"installing Debian packages: {' '.join(missing)}")
    run_command(["apt-get", "update", "-qq"])
    run_command(
        [
            "env",
            "DEBIAN_FRONTEND=noninteractive",
            "apt-get",
            "install",
            "-qq",
            "--no-install-recommends",
            *missing,
        ]
    )
