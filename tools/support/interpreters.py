# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find the Pythons on this machine that the pinned requirements support."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

OLDEST_MINOR, NEWEST_MINOR = 11, 15
SYSTEM_BIN = Path("/usr/bin")  # contains Debian's Python, which pyenv's shims hide

# The script fails for an unusable Python: Debian's has no ensurepip without python3-venv, and the pyenv shim
# of an inactive version does not run at all.
_VERSION_SCRIPT = "import ensurepip, sys, venv; print('{}.{}.{}'.format(*sys.version_info))"


class Interpreter(NamedTuple):
    """A working Python interpreter that can create virtual environments."""

    path: str
    version: str

    @property
    def minor(self) -> int:
        """The N of Python 3.N."""
        return int(self.version.split(".")[1])


def find_newest() -> Interpreter | None:
    """Return the newest supported Python that works, or None."""
    for minor in range(NEWEST_MINOR, OLDEST_MINOR - 1, -1):
        python = find_by_minor(minor)
        if python:
            return python
    return None


def find_by_minor(minor: int) -> Interpreter | None:
    """Return a working Python 3.MINOR, or None."""
    return next(_list_working_interpreters(minor), None)


def find_oldest_patch_release(minor: int) -> Interpreter | None:
    """Return the oldest working release of Python 3.MINOR, or None.

    Packages that install on this release also install on the later ones.
    """
    return min(
        _list_working_interpreters(minor),
        key=lambda python: [int(part) for part in python.version.split(".")],
        default=None,
    )


def find_oldest() -> Interpreter | None:
    """Return the oldest supported Python that works, or None."""
    pythons = map(find_oldest_patch_release, range(OLDEST_MINOR, NEWEST_MINOR + 1))
    return next(filter(None, pythons), None)


def find_debian_12() -> Interpreter | None:
    """Return Debian 12's own Python, or None if it is missing or does not work."""
    path = str(SYSTEM_BIN / "python3.11")
    return Interpreter(path, version) if (version := _read_version(path)) else None


def _list_working_interpreters(minor: int) -> Iterator[Interpreter]:
    for path in _list_candidate_paths(minor):
        version = _read_version(path)
        if version.startswith(f"3.{minor}."):
            yield Interpreter(path, version)


def _list_candidate_paths(minor: int) -> Iterator[str]:
    """Yield the possible paths of Python 3.MINOR. pyenv's folders come first, because its shims are slow."""
    pyenv = Path(os.environ.get("PYENV_ROOT") or Path.home() / ".pyenv")
    yield from (str(path) for path in sorted(pyenv.glob(f"versions/3.{minor}.*/bin/python3"), reverse=True))
    on_path = shutil.which(f"python3.{minor}")
    if on_path:
        yield on_path
    yield str(SYSTEM_BIN / f"python3.{minor}")


def _read_version(path: str) -> str:
    """Return an interpreter's version, or an empty string if it cannot create virtual environments."""
    try:
        process = subprocess.run(
            [path, "-c", _VERSION_SCRIPT], capture_output=True, text=True, timeout=30, check=False
        )
    except (OSError, subprocess.TimeoutExpired):
        return ""
    return process.stdout.strip() if process.returncode == 0 else ""
