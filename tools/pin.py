# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Resolve requirements/*.in and write the pinned requirements files: `make pins [LISTS="NAME ..."]`.

The machine must have every Python version that those files are for.
"""

import functools
import re
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from tools.checks import matrix
from tools.environment import REQUIREMENTS
from tools.support import interpreters
from tools.support.progress import ToolError, log_progress, run_quietly

UV_REQUIREMENT = "uv==0.14.1"
HEADER = """\
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Written by `make pins` from {source}.
"""


def main(requested: list[str]) -> None:
    """Pin the requested files, or all files. python311 and python313 are named after their oldest Python."""
    oldest = functools.partial(interpreters.find_oldest_patch_release, interpreters.OLDEST_MINOR)
    pythons: dict[str, Callable[[], interpreters.Interpreter | None]] = {
        "python311": oldest,
        "python313": interpreters.find_newest,
        "package": oldest,
        "job-image": functools.partial(interpreters.find_by_minor, 12),
        matrix.TOO_OLD_REQUIREMENTS: oldest,
        **{
            row.requirements_name: functools.partial(interpreters.find_by_minor, row.python_minor)
            for row in matrix.ROWS
        },
    }
    for name in requested or pythons:
        pin_requirements(pythons[name](), name)


def pin_requirements(python: interpreters.Interpreter | None, name: str) -> None:
    """Resolve NAME.in with uv, and write the versions and file hashes to NAME.txt."""
    if python is None:
        raise ToolError(f"Cannot find the Python version that {name}.in needs.")
    log_progress(f"resolving {name}.in with Python {python.version}")
    with tempfile.TemporaryDirectory() as scratch:
        venv_python = str(Path(scratch, "venv", "bin", "python"))
        run_quietly(
            [python.path, "-m", "venv", str(Path(scratch, "venv"))],
            "creating the virtual environment",
            Path(scratch, "venv.log"),
        )
        run_quietly(
            [venv_python, "-m", "pip", "install", UV_REQUIREMENT], UV_REQUIREMENT, Path(scratch, "pip.log")
        )
        output_file = Path(scratch, "found.txt")
        resolve = [
            venv_python,
            "-m",
            "uv",
            "pip",
            "compile",
            "--generate-hashes",
            "--no-annotate",
            "--no-header",
        ]
        resolve += ["--python", python.path, str(REQUIREMENTS / f"{name}.in"), "-o", str(output_file)]
        run_quietly(resolve, f"resolving {name}.in", Path(scratch, "uv.log"))
        pinned = output_file.read_text()
    included = re.findall(r"^-r (\S+)$", (REQUIREMENTS / f"{name}.in").read_text(), re.MULTILINE)
    (REQUIREMENTS / f"{name}.txt").write_text(
        HEADER.format(source=" and ".join([f"{name}.in", *included])) + pinned
    )


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except ToolError as problem:
        sys.exit(f"pin: {problem}")
