# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Install the Debian packages that a file lists."""

import contextlib
import sys
from pathlib import Path

from testbed import packages
from testbed.progress import CommandError
from tools.support.progress import ToolError


def install_packages(names_file: Path) -> None:
    """Install every package in the file with apt-get.

    :raises ToolError: the user is not root, or apt-get is missing or has failed.
    """
    lines = (line.partition("#")[0].strip() for line in names_file.read_text().splitlines())
    try:
        with contextlib.redirect_stdout(sys.stderr):  # a shell evaluates the output of `make env`
            packages.install([line for line in lines if line])
    except CommandError as error:
        raise ToolError(str(error)) from error
