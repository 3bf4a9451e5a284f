# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make test-changed SINCE=COMMIT`: run the cluster tests of the files that have changed since a commit."""

import argparse
import shlex
import subprocess
import sys
from collections.abc import Iterable, Iterator
from fnmatch import fnmatch
from pathlib import PurePosixPath

from tools.environment import ROOT, list_checkout_files
from tools.suites import inputs, test_all
from tools.support import stages
from tools.support.stages import Stage

CORE = "core"  # stands for the tests with that mark: one for each mechanism
NODES = "tests/nodes"
NEEDS_REAL_SERVER = f"{NODES}/test_broker.py"
# A folder of plugins/module_utils, and its tests. A plain name is a folder of tests/integration.
TESTS_BY_PACKAGE = {
    "base": (CORE,),
    "base/spelling": ("tests/integration/playbooks/test_spellings.py",),
    "k8s": ("kubernetes_api", "security", CORE),
    "server": ("health", "log_hold", CORE),
    "agent": ("broker", "log_hold", "trial", CORE),
    "records": ("tests/integration/deploy/test_earlier_releases.py", "backup", "restore", CORE),
    "cluster": ("health", CORE),
    "cluster/nodes": (NODES,),
    "cluster/volumes": ("health", "deploy"),
    "render": ("deploy", "broker", "log_hold", CORE),
    "engine": ("upgrade", "security", CORE),
    "engine/volumes": ("deploy", "storage"),
    "copies": ("backup", "replace", "restore", "storage"),
    "copies/trial": ("trial", "broker"),
    "backups": ("backup", "restore", "storage"),
    "broker": ("broker", f"{NODES}/test_dead_broker.py"),
    "migrate": ("deploy",),
    "operations/backup": ("backup", "broker", "storage"),
    "operations/broker": ("broker", f"{NODES}/test_dead_broker.py"),
    "operations/deploy": ("deploy", "broker", "log_hold"),
    "operations/destroy": ("deploy", "broker"),
    "operations/drill": ("restore", "broker"),
    "operations/evidence": ("evidence",),
    "operations/expand": ("expand",),
    "operations/fence": ("membership",),
    "operations/gather": ("membership",),
    "operations/hibernate": ("membership",),
    "operations/monitoring": ("monitoring",),
    "operations/mqtt_users": ("broker",),
    "operations/offline": ("trial",),
    "operations/pause": ("upgrade",),
    "operations/protect": ("deploy",),
    "operations/pvc_check": ("health",),
    "operations/recover": ("membership", "broker"),
    "operations/replace": ("replace", f"{NODES}/test_dead.py"),
    "operations/report": ("evidence",),
    "operations/restore": ("restore", "broker", "storage"),
    "operations/rollback": ("upgrade",),
    "operations/scale": ("membership",),
    "operations/schedule": ("schedule",),
    "operations/status": ("health", "fleet"),
    "operations/upgrade": ("upgrade", f"{NODES}/test_drain.py", f"{NODES}/test_moves.py"),
}


def list_changed_files(commit: str) -> list[str]:
    """Return the files that differ from the commit, including deleted, uncommitted and untracked ones."""
    names: list[str] = []
    for arguments in (
        ["diff", "-z", "--name-only", "--no-renames", "--end-of-options", commit, "--"],
        ["ls-files", "-z", "--others", "--exclude-standard"],
    ):
        git = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=False)
        if git.returncode:
            sys.exit(
                f"test-changed: Cannot compare with {commit!r}: {git.stderr.strip()}\n"
                "Name a commit or branch, as in: make test-changed SINCE=origin/main"
            )
        names += filter(None, git.stdout.split("\0"))
    return names


def plan_stages(changed: Iterable[str]) -> list[Stage]:
    """Return the make commands that test the changed files; empty if no cluster test depends on them."""
    changed = set(changed)
    selected = {test for name in changed for test in _select_for_product(name)} | set(_select_users(changed))

    def list_paths(folder: str) -> list[str]:
        paths = (path for path in selected if path.startswith(folder))
        return sorted(path for path in paths if str(PurePosixPath(path).parent) not in selected)

    planned = []
    if CORE in selected:
        others = " ".join(
            ["tests/integration", *(f"--ignore={path}" for path in list_paths("tests/integration"))]
        )
        planned.append(Stage("core", f"integration CORE=1 TESTS={shlex.quote(others)}"))
    if paths := list_paths("tests/integration"):
        planned.append(Stage("integration", f"integration TESTS={shlex.quote(' '.join(paths))}"))
    if scenarios := [path.removeprefix("molecule/") for path in list_paths("molecule/")]:
        planned.append(Stage("molecule", f"molecule SCENARIOS={shlex.quote(' '.join(scenarios))}"))
    if paths := list_paths(NODES):
        planned.append(Stage("nodes", f"nodes TESTS={shlex.quote(' '.join(paths))}"))
    return planned


def _select_for_product(name: str) -> Iterator[str]:
    """Yield the tests of a file of the collection or the testbed."""
    match name.split("/"):
        case _ if name.endswith(".md"):
            return
        case ["plugins", "module_utils", package, folder, *_]:
            tests = TESTS_BY_PACKAGE.get(f"{package}/{folder}") or TESTS_BY_PACKAGE.get(package, (CORE,))
            for test in tests:
                yield test if "/" in test or test == CORE else f"tests/integration/{test}"
        case ["roles" | "molecule", role, *_]:
            yield f"molecule/{role if (ROOT / 'molecule' / role / 'molecule.yml').exists() else 'default'}"
        case _ if any(fnmatch(name, pattern) for pattern in inputs.PLAYBOOK_RUNS):
            yield CORE


def _select_users(changed: set[str]) -> Iterator[str]:
    """Yield the changed test files, and those that import a changed helper.

    For a helper that every test imports, the core tests are enough.
    """
    changed_tests = {name for name in changed if name.startswith("tests/")}
    common = inputs.list_test_inputs("tests/integration/conftest.py", ())
    if changed_tests & common:
        yield CORE
    if specific := changed_tests - common:
        patterns = (*inputs.TEST_FILES_BY_PART["integration"], *inputs.TEST_FILES_BY_PART["nodes"])
        for name in inputs.select_files(list_checkout_files(), patterns):
            if name != NEEDS_REAL_SERVER and specific & inputs.list_test_inputs(name, ()):
                yield name


def main() -> int:
    """Print the commands and run them. Return 0 if all have passed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit")
    parser.add_argument("--list", action="store_true", help="only print the commands")
    options = parser.parse_args()
    planned = plan_stages(list_changed_files(options.commit))
    print(
        "\n".join(shlex.join(stage.command) for stage in planned)
        or "No cluster test covers the changed files."
    )
    if options.list or not planned:
        return 0
    results = [stages.run(stage, stages.OUTPUT / "changed", {}) for stage in planned]
    print("", *stages.format_table(results), sep="\n")
    return test_all.choose_exit_code(results, [stage.name for stage in planned])


if __name__ == "__main__":
    sys.exit(main())
