# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that this machine can build and run the testbed, before anything is installed or built."""

import os
import platform
import re
import shutil
import subprocess
import typing as t
from functools import cache
from pathlib import Path

from testbed import paths
from testbed.progress import CommandError

_GB = 10**9
_FIRST_BUILD_BYTES = 10 * _GB  # the compilers' caches, the Python environments and a cluster
_CLUSTER_BYTES = 3 * _GB


class _Compiler(t.NamedTuple):
    language: str
    oldest_version: tuple[int, int]
    download_page: str


_COMPILERS = {
    "go": _Compiler("Go", (1, 26), "https://go.dev/dl"),
    "cargo": _Compiler("Rust", (1, 90), "https://rustup.rs"),  # what the locked crates ask for
}


def check_requirements() -> None:
    """Raise a CommandError that lists everything that is missing on this machine, each with its remedy."""
    problems = []
    if (platform.system(), platform.machine()) != ("Linux", "x86_64"):
        problems.append(
            "The test cluster runs only on Linux on x86-64. Use such a machine or virtual machine."
        )
    if os.geteuid() != 0:
        problems.append(
            "The test cluster needs root, because it creates mounts, a bridge and cgroups."
            " Run the command as root."
        )
    for tool in _COMPILERS:
        try:
            read_compiler_version(tool)
        except CommandError as error:
            problems.append(str(error))
    if not any(paths.CACHE_DIR.glob("reference-member-*")):
        problems += _check_free_space(paths.CACHE_DIR, _FIRST_BUILD_BYTES, "XDG_CACHE_HOME")
    problems += _check_free_space(paths.STATE_DIR, _CLUSTER_BYTES, "PC_TESTBED_STATE")
    if problems:
        raise CommandError(
            "Cannot run the test cluster on this machine.\n"
            + "".join(f"- {problem}\n" for problem in problems)
            + "`make unit` runs the tests that need no cluster, root, Go or Rust."
        )


@cache
def read_compiler_version(tool: str) -> str:
    """Return the version line of ``go`` or ``cargo``.

    :raises CommandError: the compiler is missing or too old.
    """
    language, oldest, page = _COMPILERS[tool]
    remedy = f"Install {language} {oldest[0]}.{oldest[1]} or newer from {page}."
    if shutil.which(tool) is None:
        raise CommandError(f"{tool} is not on the PATH. {remedy}")
    # In a module's folder, Go switches to the version that the module asks for.
    process = subprocess.run(
        [tool, "version"], cwd=paths.TESTBED_DIR / "csi", capture_output=True, text=True, check=False
    )
    version = re.search(r"(\d+)\.(\d+)", process.stdout)
    if not version or (int(version[1]), int(version[2])) < oldest:
        raise CommandError(
            f"`{tool} version` prints {(process.stdout or process.stderr).strip()!r}. {remedy}"
        )
    return process.stdout


def _check_free_space(folder: Path, needed_bytes: int, variable: str) -> list[str]:
    existing = next(path for path in (folder, *folder.parents) if os.path.exists(path))
    free_bytes = shutil.disk_usage(existing).free
    if free_bytes >= needed_bytes:
        return []
    problem = f"{folder} needs {needed_bytes // _GB} GB, but only {free_bytes / _GB:.1f} GB are free."
    return [f"{problem} Free some space, or set {variable} to a folder on a larger disk."]
