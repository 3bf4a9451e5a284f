# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate the Python file with the scripts of ``pod_scripts``. As a program, run ShellCheck on them."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator

from testbed import packages
from tools.environment import ROOT

FOLDER = ROOT / "pod_scripts"
MODULE = ROOT / "plugins/module_utils/server/pod_script_texts.py"
DOCSTRING = (
    '"""Generated from the folder ``pod_scripts`` by ``make reference``. Do not edit.\n\n'
    'Ansible ships only Python files with a module.\n"""\n'
)


def render_module() -> str:
    """Return the Python file. The scripts lose their comments and indentation."""
    paths = sorted(FOLDER.glob("*.sh"))
    license_header = "".join(paths[0].read_text().splitlines(keepends=True)[:2])
    entries = "".join(
        f'    "{path.name}": r"""\n{"".join(_strip_lines(path.read_text()))}""",\n' for path in paths
    )
    return (
        f"{license_header}{DOCSTRING}\nfrom __future__ import annotations\n\nTEXT_BY_FILE = {{\n{entries}}}\n"
    )


def _strip_lines(script: str) -> Iterator[str]:
    for line in map(str.strip, script.splitlines()):
        if line and not line.startswith("#"):
            yield f"{line}\n"


def run_shellcheck() -> int:
    """Return ShellCheck's exit code."""
    command = [str(packages.ensure_program("shellcheck")), "--shell=bash", "--external-sources"]
    return subprocess.run([*command, *FOLDER.glob("*.sh")], cwd=FOLDER, check=False).returncode


if __name__ == "__main__":
    sys.exit(run_shellcheck())
