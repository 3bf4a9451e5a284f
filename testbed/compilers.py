# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Select Go and Rust: the machine's own, or pinned ones in the cache if those are missing or too old."""

import os
import re
import subprocess
import typing as t
from collections.abc import Mapping
from functools import cache
from pathlib import Path

from testbed import conda, paths
from testbed.progress import CommandError


class _Requirement(t.NamedTuple):
    conda_package: str
    oldest_version: tuple[int, int]
    install_command: str  # for a machine that cannot reach conda-forge


_GO_TOOLCHAIN = "go1.27.5"  # the Go of conda-packages.txt downloads it, and checks its checksum
_REQUIREMENTS = {
    "go": _Requirement(
        "go",
        (1, 27),
        f"curl -fL https://go.dev/dl/{_GO_TOOLCHAIN}.linux-amd64.tar.gz | tar -xz -C ~ --one-top-level=go1.27"
        " --strip-components=1 && export PATH=~/go1.27/bin:$PATH",
    ),
    "cargo": _Requirement(
        "rust",
        (1, 96),  # the pinned one, which is older than the rust-version in member/Cargo.toml
        "curl -fL https://sh.rustup.rs | sh -s -- -y && export PATH=~/.cargo/bin:$PATH",
    ),
}


class Compiler(t.NamedTuple):
    """A compiler that is new enough."""

    version_line: str
    prefix: Path | None  # the folder of a pinned compiler; None for the machine's own


@cache
def ensure_compiler(tool: str) -> Compiler:
    """Return the compiler for ``go`` or ``cargo``. Download the pinned one if necessary.

    :raises CommandError: the machine has no suitable compiler, and the pinned one cannot be installed.
    """
    if version_line := _read_suitable_version(tool, os.environ):
        return Compiler(version_line, None)
    package, (major, minor), install_command = _REQUIREMENTS[tool]
    try:
        prefix = conda.install_compiler(package)
        if version_line := _read_suitable_version(tool, _add_to_environment(tool, prefix, os.environ)):
            return Compiler(version_line, prefix)
        cause = f"The downloaded {prefix}/bin/{tool} does not run on this machine."
    except CommandError as error:
        cause = str(error)
    raise CommandError(
        f"The PATH has no {tool} {major}.{minor} or newer. {cause}\n"
        f"To install {tool} yourself, run this in a root shell, and then repeat your command there:\n"
        f"  {install_command}"
    )


def build_environment(*tools: str) -> dict[str, str]:
    """Return this process's environment variables, changed so that the tools are the selected compilers."""
    environment = dict(os.environ)
    for tool in tools:
        if prefix := ensure_compiler(tool).prefix:
            environment = _add_to_environment(tool, prefix, environment)
    return environment


def _add_to_environment(tool: str, prefix: Path, environment: Mapping[str, str]) -> dict[str, str]:
    path = f"{prefix / 'bin'}:{environment.get('PATH', os.defpath)}"
    if tool == "go":
        return {**environment, "PATH": path, "GOROOT": str(prefix / "go"), "GOTOOLCHAIN": _GO_TOOLCHAIN}
    # Unless this folder is on the PATH, cargo prefers the clippy and rustfmt in it to its own.
    rustup_bin = Path(environment.get("CARGO_HOME") or Path.home() / ".cargo", "bin")
    return {**environment, "PATH": f"{path}:{rustup_bin}"}


def _read_suitable_version(tool: str, environment: Mapping[str, str]) -> str:
    """Return the tool's version line; empty if the tool is missing, does not run or is too old."""
    try:
        # In a module's folder, Go switches to the version that the module asks for.
        output = subprocess.run(
            [tool, "version"],
            cwd=paths.TESTBED_DIR / "csi",
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        ).stdout
    except OSError:
        return ""
    version = re.search(r"(\d+)\.(\d+)", output)
    return (
        output if version and (int(version[1]), int(version[2])) >= _REQUIREMENTS[tool].oldest_version else ""
    )
