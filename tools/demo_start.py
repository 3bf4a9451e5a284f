# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make demo`: check the machine, build what the demo needs, and continue in the Python environment."""

import sys

from testbed import machine, packages, programs
from testbed.progress import CommandError
from tools import environment
from tools.support import exclusive
from tools.support.progress import ToolError


def main() -> int:
    """Replace this process with the demo."""
    machine.check_requirements()
    exclusive.reserve_machine("make demo")
    packages.install_missing()
    programs.ensure_all_binaries(is_demo=True)
    return environment.exec_in_environment(
        ["python", "-m", "tests.scripts.demo"], environment.ensure_environment()
    )


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (CommandError, ToolError) as problem:
        sys.exit(f"demo: {problem}")
    except KeyboardInterrupt:
        sys.exit(130)
