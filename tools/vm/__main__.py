# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the steps that the arguments name, or all steps. With KEEP=1, the next run uses the same guest."""

import os
import shutil
import signal
import sys

from testbed import machine, packages
from testbed.progress import CommandError
from tools.support.progress import ToolError
from tools.support.stages import announce
from tools.vm import guest
from tools.vm.steps import STEPS

_PACKAGES_BY_COMMAND = {
    "debootstrap": "debootstrap",
    "qemu-system-x86_64": "qemu-system-x86",
    "mkfs.ext4": "e2fsprogs",
}


def main(names: list[str]) -> None:
    """Boot the guest if necessary, and stop at the first step that fails."""
    if unknown := [name for name in names if name not in STEPS]:
        raise ToolError(f"Unknown step {', '.join(unknown)}. The steps are: {' '.join(STEPS)}")
    machine.check_requirements()
    if missing := [package for command, package in _PACKAGES_BY_COMMAND.items() if not shutil.which(command)]:
        packages.install(missing)
    signal.signal(signal.SIGTERM, lambda _signal, _frame: sys.exit("vm: Terminated."))  # so that it cleans up
    try:
        if not guest.is_running():
            guest.start()
        guest.copy_checkout()
        for name in names or STEPS:
            announce(name)
            STEPS[name]()
            announce(f"{name}: passed")
    finally:
        if os.environ.get("KEEP") != "1":
            guest.stop()


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except (CommandError, ToolError) as problem:
        sys.exit(f"vm: {problem}")
