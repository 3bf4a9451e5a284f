# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make matrix`: test the built archive with every supported ansible-core, and old and new dependencies.

Each row of the matrix has its own environment in the cache folder. kubernetes.core is extracted from a
release of the Python package ansible, because installing that package would add a hundred collections.
`python -m tools.checks.matrix 2.20` runs only that row, and `--gate` runs the gate's tests on the oldest row.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import zipfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from testbed import paths
from tools import environment
from tools.environment import REQUIREMENTS, ROOT
from tools.release import package
from tools.support import interpreters
from tools.support.progress import ToolError, log_progress, run_quietly

CACHE_FOLDER = paths.CACHE_DIR / "matrix"
# Pins the releases of the package ansible that contain the oldest and newest supported kubernetes.core.
ANSIBLE_RELEASES_FILE = REQUIREMENTS / "matrix-collections.txt"


class Row(NamedTuple):
    """One tested combination of ansible-core, Python, and the oldest or newest dependencies."""

    ansible_core: str
    python_minor: int  # the N of Python 3.N
    has_newest_dependencies: (
        bool  # True for the newest kubernetes.core and Kubernetes client, False for the oldest
    )
    is_complete: bool = False  # also run the modules' unit tests, and the main playbooks on the test cluster

    @property
    def requirements_name(self) -> str:
        """The name of the row's pinned requirements file, without a suffix."""
        return f"matrix-{self.ansible_core}"

    @property
    def pins_file(self) -> Path:
        """The row's pinned requirements."""
        return REQUIREMENTS / f"{self.requirements_name}.txt"


ROWS = (
    Row("2.16", 11, False, is_complete=True),
    Row("2.17", 11, True),
    Row("2.18", 12, True, is_complete=True),
    Row("2.19", 11, True),
    Row("2.20", 13, True),
    Row("2.21", 14, True),
    Row("2.22", 15, True, is_complete=True),
)
RUNNER_TEST = "tests/integration/awx/test_runner_progress.py"
CLUSTER_TESTS = (
    "tests/integration/playbooks/test_ansible_version.py",
    "tests/integration/security/test_secrets.py",
    RUNNER_TEST,
)  # of complete rows
GATE_TESTS = (
    "tests/unit/plugins/variables",
    "tests/unit/plugins/plugin_utils/variables/test_checks.py",
    RUNNER_TEST,
)
TOO_OLD_REQUIREMENTS = "matrix-too-old"
PARALLEL_ROWS = 2
DOWNLOAD_LOCK = threading.Lock()  # rows share the copies of kubernetes.core


def main(requested: Sequence[str]) -> int:
    """Test the requested rows, or all rows, even after a failure. Return how many failed."""
    if unknown := set(requested) - {row.ansible_core for row in ROWS}:
        raise ToolError(
            f"Unknown ansible-core version {', '.join(sorted(unknown))}."
            f" Choose from {', '.join(row.ansible_core for row in ROWS)}."
        )
    shutil.rmtree(package.BUILD, ignore_errors=True)
    package.BUILD.mkdir(parents=True)
    archive = package.build_archive(package.BUILD)
    check_too_old_version()
    rows = [row for row in ROWS if not requested or row.ansible_core in requested]
    with ThreadPoolExecutor(PARALLEL_ROWS) as pool:
        results = pool.map(lambda row: run_and_report_row(row, archive), rows)
        failed = [row.ansible_core for row, has_passed in zip(rows, results) if not has_passed]
    log_progress(f"FAILED: {', '.join(failed)}" if failed else "all rows passed")
    return len(failed)


def check_too_old_version() -> None:
    """Raise ToolError unless a playbook rejects an unsupported ansible-core with one error line."""
    python = environment.find_python(interpreters.find_oldest)
    pins_file = REQUIREMENTS / f"{TOO_OLD_REQUIREMENTS}.txt"
    folder = environment.ensure_pinned_environment(python, pins_file, CACHE_FOLDER / "too-old")
    command = [str(folder / "bin/ansible-playbook"), "--check", f"{environment.COLLECTION}.deploy"]
    run = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    expected = f"ERROR! {environment.COLLECTION} needs ansible-core {ROWS[0].ansible_core} or newer"
    if not run.returncode or run.stdout or expected not in run.stderr:
        raise ToolError(f"A too old ansible-core got no clear error:\n{run.stdout}{run.stderr}")
    log_progress(f"ok     ansible-core {read_pinned_version(pins_file, 'ansible-core')} is rejected")


def run_and_report_row(row: Row, archive: Path) -> bool:
    """Test one row, print its result, and return whether it passed."""
    started = time.monotonic()
    try:
        versions = run_row(row, archive)
    except ToolError as problem:
        log_progress(f"FAILED ansible-core {row.ansible_core}: {problem}")
        return False
    log_progress(f"ok     {versions} ({time.monotonic() - started:.0f} s)")
    return True


def run_row(row: Row, archive: Path) -> str:
    """Install and check the archive, and run the row's tests. Return the versions used."""
    folder, dependency_folder = prepare_row(row)
    with tempfile.TemporaryDirectory() as scratch:
        env = {**build_row_variables(folder), "HOME": scratch}
        link = Path(scratch, "collections", "ansible_collections", "kubernetes")
        link.parent.mkdir(parents=True)
        link.symlink_to(dependency_folder / "ansible_collections" / "kubernetes")
        run_tests(folder, package.install_and_check(archive, env, Path(scratch)), env, row)
    return (
        f"ansible-core {read_pinned_version(row.pins_file, 'ansible-core')}, Python 3.{row.python_minor},"
        " kubernetes.core"
        f" {dependency_folder.name}, client {read_pinned_version(row.pins_file, 'kubernetes')}"
    )


def run_gate_tests() -> int:
    """Run the gate's tests of the checkout with the oldest ansible-core, and return pytest's exit code."""
    folder, dependency_folder = prepare_row(ROWS[0])
    collections = os.pathsep.join(map(str, (environment.ensure_collections_folder(), dependency_folder)))
    env = {**build_row_variables(folder), "ANSIBLE_COLLECTIONS_PATH": collections}
    command = [str(folder / "bin" / "python"), "-m", "pytest", "-q", "-p", "no:cacheprovider", *GATE_TESTS]
    return subprocess.run(command, cwd=ROOT, env=env, check=False).returncode


def prepare_row(row: Row) -> tuple[Path, Path]:
    """Return the folders of the row's Python environment and kubernetes.core. Create them if necessary."""
    python = interpreters.find_by_minor(row.python_minor)
    if python is None:
        raise ToolError(f"Cannot find Python 3.{row.python_minor}.")
    folder = environment.ensure_pinned_environment(python, row.pins_file, CACHE_FOLDER / row.ansible_core)
    release = list(read_ansible_releases())[-1 if row.has_newest_dependencies else 0]
    with DOWNLOAD_LOCK:
        return folder, fetch_kubernetes_core(release, folder)


def build_row_variables(folder: Path) -> dict[str, str]:
    """Return the environment variables that select a row's Python environment."""
    python = {"ANSIBLE_PYTHON_INTERPRETER": str(folder / "bin" / "python")}
    return {**os.environ, **environment.build_venv_variables(folder), **python}


def run_tests(folder: Path, collections: Path, env: dict[str, str], row: Row) -> None:
    """Run the row's tests against the installed collection."""
    description = f"tests under ansible-core {row.ansible_core}"
    log_progress(description)
    env = {**env, "ANSIBLE_COLLECTIONS_PATH": str(collections)}
    command = [
        str(folder / "bin" / "python"),
        "-m",
        "pytest",
        "-q",
        "-p",
        "no:cacheprovider",
        # These tests take minutes and do not depend on the Ansible version.
        "-k",
        "not test_simulation and not test_histories and not (monitoring and test_rules.py)",
        "tests/unit/plugins",
        "tests/unit/test_contract.py",
        *(CLUSTER_TESTS if row.is_complete else ["--ignore=tests/unit/plugins/module_utils"]),
    ]
    run_quietly(command, description, package.BUILD / f"tests-{row.ansible_core}.log", ROOT, env)


def read_ansible_releases() -> dict[str, str]:
    """Map each pinned release of the package ansible to its requirements line, oldest first."""
    lines = ANSIBLE_RELEASES_FILE.read_text().splitlines()
    return {line.split()[0]: line for line in lines if line and not line.startswith("#")}


def fetch_kubernetes_core(release: str, folder: Path) -> Path:
    """Return a cached folder, named by version, with kubernetes.core from this ansible package release."""
    cached = CACHE_FOLDER / "collections" / release
    if not cached.is_dir():
        unfinished = cached.with_name(f".{release}.{os.getpid()}")
        with tempfile.TemporaryDirectory() as scratch:
            requirements_file = Path(scratch, "requirements.txt")
            requirements_file.write_text(read_ansible_releases()[release])
            download = [
                str(folder / "bin" / "python"),
                "-m",
                "pip",
                "download",
                "--no-deps",
                "--require-hashes",
                "--ignore-requires-python",  # only kubernetes.core is used, which supports older Pythons
                "--only-binary",
                ":all:",
                "-d",
                scratch,
                "-r",
                str(requirements_file),
            ]
            run_quietly(download, release, Path(scratch, "download.log"))
            (wheel,) = Path(scratch).glob("ansible-*.whl")
            extract_kubernetes_core(wheel, unfinished)
        unfinished.rename(cached)
    (version_folder,) = cached.iterdir()
    return version_folder


def extract_kubernetes_core(wheel: Path, folder: Path) -> None:
    """Extract only kubernetes.core from an ansible wheel, into a subfolder named by its version."""
    with zipfile.ZipFile(wheel) as archive:
        members = [
            name for name in archive.namelist() if name.startswith("ansible_collections/kubernetes/core/")
        ]
        version = parse_collection_version(archive.read("ansible_collections/kubernetes/core/MANIFEST.json"))
        archive.extractall(folder / version, members)


def parse_collection_version(manifest: bytes) -> str:
    """Return the version in a collection's MANIFEST.json."""
    return str(json.loads(manifest)["collection_info"]["version"])


def read_pinned_version(pins_file: Path, name: str) -> str:
    """Return the version of a package in a pinned requirements file."""
    (line,) = (line for line in pins_file.read_text().splitlines() if line.startswith(f"{name}=="))
    return line.partition("==")[2].removesuffix(" \\")


if __name__ == "__main__":
    try:
        sys.exit(run_gate_tests() if sys.argv[1:] == ["--gate"] else main(sys.argv[1:]))
    except ToolError as problem:
        sys.exit(f"matrix: {problem}")
