# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the testbed's Go and Rust code: ``lint`` runs the format checks and linters, ``test`` the tests.

The checks use the flags and folders of the testbed's build, so that they share its compiled packages.
Checks that have passed are not repeated until a source file or a toolchain changes, or THOROUGH is set.
"""

import os
import subprocess
import sys
from pathlib import Path

from testbed import compilers, packages, paths
from testbed.artifacts import BUILD_ENV, GO_FLAGS, compute_content_key
from testbed.progress import CommandError
from tools.environment import ROOT, list_checkout_files
from tools.support.progress import ToolError, log_progress

CSI_FOLDER = ROOT / "testbed" / "csi"
MEMBER_FOLDER = ROOT / "testbed" / "member"
GO_FOLDERS = ("csi", "builds")

Check = tuple[str, list[str], Path]
CHECKS: dict[str, list[Check]] = {
    "lint": [
        ("gofmt", ["gofmt", "-l", *GO_FOLDERS], ROOT / "testbed"),
        ("go vet", ["go", "vet", *GO_FLAGS, "./..."], CSI_FOLDER),
        ("cargo fmt", ["cargo", "fmt", "--check"], MEMBER_FOLDER),
        (
            "cargo clippy",
            ["cargo", "clippy", "--locked", "--release", "--all-targets", "--", "-D", "warnings"],
            MEMBER_FOLDER,
        ),
    ],
    "test": [
        ("go test", ["go", "test", *GO_FLAGS, "./..."], CSI_FOLDER),
        ("cargo test", ["cargo", "test", "--locked", "--release"], MEMBER_FOLDER),
    ],
}


def main(kind: str) -> None:
    """Run the checks of one kind, and stop at the first one that fails."""
    environment = compilers.build_environment("go", "cargo") | BUILD_ENV
    digest = hash_inputs(CHECKS[kind])
    digest_file = paths.CACHE_DIR / f"testbed-{kind}.passed"
    if not os.environ.get("THOROUGH") and digest_file.exists() and digest_file.read_text() == digest:
        log_progress("the Go and Rust sources and toolchains are unchanged since these checks passed")
        return
    packages.install_missing()  # the tests format and mount volumes, and send signals with `kill`
    for name, command, folder in CHECKS[kind]:
        log_progress(name)
        # gofmt -l exits with 0 even if it lists files that need formatting.
        is_gofmt = command[0] == "gofmt"
        process = subprocess.run(
            command,
            cwd=folder,
            env=environment,
            stdout=subprocess.PIPE if is_gofmt else None,
            text=True,
            check=False,
        )
        if process.returncode or (is_gofmt and process.stdout):
            raise ToolError(f"{name} failed{': ' + process.stdout if is_gofmt else ''}")
    digest_file.parent.mkdir(parents=True, exist_ok=True)
    digest_file.write_text(digest)


def hash_inputs(checks: list[Check]) -> str:
    """Return a digest of the checks, the toolchains' versions and every file that they read."""
    facts = [repr(command) for _name, command, _folder in checks]
    facts += [compilers.ensure_compiler(tool).version_line for tool in ("go", "cargo")]
    folders = tuple(f"testbed/{folder}/" for folder in (*GO_FOLDERS, "member"))
    return compute_content_key(
        ROOT, [ROOT / name for name in list_checkout_files() if name.startswith(folders)], *facts
    )


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except (CommandError, ToolError) as problem:
        sys.exit(f"testbed-checks: {problem}")
