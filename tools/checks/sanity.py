# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run `ansible-test sanity` on a copy of the shipped files. With THOROUGH set, include the tests.

ansible-test must run in a folder ansible_collections/NAMESPACE/NAME and does not accept symbolic links, so
the files are copied. Arguments are passed through:
`python3 -m tools.environment oldest python -m tools.checks.sanity --test pylint`.
"""

import hashlib
import os
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

from ansible_test._internal.python_requirements import get_venv_packages

from testbed import paths
from tools.environment import ROOT, list_checkout_files

# These folders are not shipped, are not Ansible code, and have their own checks.
EXCLUDED_FOLDERS = ("testbed/", "tools/", "molecule/", "requirements/", "tests/bench/", "tests/scripts/")
SANITY_HOME = paths.CACHE_DIR / "sanity"

# ansible-test would download get-pip.py. This replacement uses Python's built-in ensurepip.
GET_PIP_SCRIPT = "import ensurepip\nensurepip.bootstrap()\n"


def main(arguments: list[str]) -> int:
    """Copy the collection, run ansible-test sanity on the copy, and return its exit code."""
    tree = SANITY_HOME / "trees" / hashlib.sha256(str(ROOT).encode()).hexdigest()[:12]
    collection = tree / "ansible_collections" / "robustmq" / "placement_center"
    shutil.rmtree(tree, ignore_errors=True)
    copy_files(collection)
    python = f"{sys.version_info.major}.{sys.version_info.minor}"
    write_pip_bootstrap(python)
    command = [
        "ansible-test",
        "sanity",
        "--local",
        "--python",
        python,
        "--color",
        "yes" if sys.stdout.isatty() else "no",
        *arguments,
    ]
    return subprocess.run(
        command, cwd=collection, env=os.environ | build_sanity_variables(collection), check=False
    ).returncode


def copy_files(target: Path) -> None:
    """Copy the files to check, out of those that git tracks or would track."""
    for name in list_checkout_files():
        is_test_code = name.startswith("tests/") and name != "tests/config.yml"
        if name.startswith(EXCLUDED_FOLDERS):
            continue
        if is_test_code and not os.environ.get("THOROUGH"):  # ruff checks it in every run
            continue
        (target / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(ROOT / name, target / name)


def write_pip_bootstrap(python: str) -> None:
    """Write the pip bootstrap script to ansible-test's cache, so that ansible-test does not download one."""
    version = get_venv_packages(SimpleNamespace(version=python))["pip"].replace(".", "_")
    script = SANITY_HOME / ".ansible" / "test" / "cache" / f"get_pip_{version}.py"
    script.parent.mkdir(parents=True, exist_ok=True)
    script.write_text(GET_PIP_SCRIPT)


def build_sanity_variables(collection: Path) -> dict[str, str]:
    """Return variables that move ansible-test's files out of the user's home but keep the pip settings."""
    home = Path.home()
    return {
        "HOME": str(SANITY_HOME),
        "PWD": str(collection),
        "XDG_CONFIG_HOME": os.environ.get("XDG_CONFIG_HOME", str(home / ".config")),
        "XDG_CACHE_HOME": os.environ.get("XDG_CACHE_HOME", str(home / ".cache")),
    }


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
