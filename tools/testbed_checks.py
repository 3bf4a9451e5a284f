# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the format checks, linters and tests of the testbed's Go and Rust code.

Cargo builds in the cache, never in the checkout.
Checks that have passed are not repeated until a source file or a toolchain changes, or THOROUGH is set.
"""

import os
import shutil
import subprocess
import sys

from testbed import packages, paths
from testbed.artifacts import compute_content_key
from testbed.progress import CommandError
from tools.environment import ROOT, list_checkout_files
from tools.progress import ToolError, log_progress

CSI_FOLDER = ROOT / "testbed" / "csi"
MEMBER_FOLDER = ROOT / "testbed" / "member"
GO_FOLDERS = ("csi", "builds")
PASSED_DIGEST_FILE = paths.CACHE_DIR / "testbed-checks.passed"  # the digest of the inputs that passed last

CHECKS: list[tuple[str, list[str], str]] = [
    ("gofmt", ["gofmt", "-l", *GO_FOLDERS], str(ROOT / "testbed")),
    ("go vet", ["go", "vet", "./..."], str(CSI_FOLDER)),
    ("go test", ["go", "test", "./..."], str(CSI_FOLDER)),
    ("cargo fmt", ["cargo", "fmt", "--check"], str(MEMBER_FOLDER)),
    (
        "cargo clippy",
        ["cargo", "clippy", "--locked", "--release", "--all-targets", "--", "-D", "warnings"],
        str(MEMBER_FOLDER),
    ),
    ("cargo test", ["cargo", "test", "--locked", "--release"], str(MEMBER_FOLDER)),
]


def main() -> None:
    """Run the checks, and stop at the first one that fails."""
    missing = [tool for tool in ("go", "gofmt", "cargo") if shutil.which(tool) is None]
    if missing:
        raise ToolError(f"Cannot find {', '.join(missing)}. Install Go and Rust.")
    digest = hash_inputs()
    if (
        not os.environ.get("THOROUGH")
        and PASSED_DIGEST_FILE.exists()
        and PASSED_DIGEST_FILE.read_text() == digest
    ):
        log_progress("the Go and Rust sources and toolchains are unchanged since these checks passed")
        return
    packages.install_missing()  # the tests format and mount volumes, and send signals with `kill`
    environment = os.environ | {"CARGO_TARGET_DIR": str(paths.CACHE_DIR / "cargo-target")}
    for name, command, folder in CHECKS:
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
    PASSED_DIGEST_FILE.parent.mkdir(parents=True, exist_ok=True)
    PASSED_DIGEST_FILE.write_text(digest)


def hash_inputs() -> str:
    """Return a digest of the checks, the toolchains' versions and every file that they read."""
    facts = [repr(command) for _name, command, _folder in CHECKS]
    for command in (["go", "version"], ["cargo", "--version"]):
        facts.append(
            subprocess.run(command, cwd=MEMBER_FOLDER, capture_output=True, text=True, check=True).stdout
        )
    folders = tuple(f"testbed/{folder}/" for folder in (*GO_FOLDERS, "member"))
    return compute_content_key(
        ROOT, [ROOT / name for name in list_checkout_files() if name.startswith(folders)], *facts
    )


if __name__ == "__main__":
    try:
        main()
    except (CommandError, ToolError) as problem:
        sys.exit(f"testbed-checks: {problem}")
