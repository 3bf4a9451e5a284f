# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make kubernetes`: run tests/versions on older Kubernetes versions, and print a table of the results.

The tests replace the testbed's cluster. Afterwards no cluster runs.
"""

import argparse
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from xml.etree import ElementTree

from testbed import conda, programs
from testbed.progress import CommandError
from tools.environment import ROOT
from tools.support.progress import log_progress
from tools.support.stages import PASSED, Result, format_table

OPERATIONS_TEST = "test_deploy_upgrade_backup_restore_replace_member_and_resize_work_on_each_older_kubernetes"
CONTROL_PLANE_UPGRADE = "1.33-1.34"
DEFAULT_RUNS = ("1.29", "1.32", "1.34", CONTROL_PLANE_UPGRADE)
OPERATION_STEPS: Sequence[str] = (
    "start",
    "deploy",
    "upgrade",
    "backup",
    "restore",
    "replace_member",
    "resize",
)
CONTROL_PLANE_STEPS: Sequence[str] = ("start", "pause", "control plane", "resume", "rollback", "restore")
REPORTS = ROOT / "tests" / "output" / "kubernetes"


def read_result(name: str, report: Path, steps: Sequence[str], exit_code: int) -> Result:
    """Return the result of one run from its JUnit report, counting each step as a test.

    A step that the run did not reach counts as skipped, so the run does not pass.
    """
    properties = ElementTree.parse(report).iter("property") if report.exists() else ()
    recorded = {element.attrib["name"]: element.attrib["value"] for element in properties}
    result = Result(name, exit_code)
    for step in steps:
        if step not in recorded:
            result.skipped.append(f"{name} {step}")
        elif recorded[step] == PASSED:
            result.passed += 1
        else:
            result.failed.append(f"{name} {step}")
    return result


def _run_test(name: str) -> Result:
    test, steps = f"test_operations.py::{OPERATIONS_TEST}[{name}]", OPERATION_STEPS
    if name == CONTROL_PLANE_UPGRADE:
        test, steps = "test_control_plane_upgrade.py", CONTROL_PLANE_STEPS
    report = REPORTS / f"{name}.xml"
    report.unlink(missing_ok=True)
    log_progress(f"testing Kubernetes {name}")
    # Only the older JUnit format allows properties on a test case.
    options = ["-q", f"--junitxml={report}", "-o", "junit_family=xunit1"]
    command = [sys.executable, "-m", "pytest", *options, f"tests/versions/{test}"]
    return read_result(name, report, steps, subprocess.run(command, cwd=ROOT, check=False).returncode)


def main(arguments: Sequence[str]) -> int:
    """Return 0 if every step of every run has passed."""
    available_runs = [*conda.list_kubernetes_versions(), CONTROL_PLANE_UPGRADE]
    parser = argparse.ArgumentParser(prog="python -m tools.checks.kubernetes_versions", description=__doc__)
    parser.add_argument("runs", nargs="*", metavar="VERSION", help=f"default: {' '.join(DEFAULT_RUNS)}")
    runs = parser.parse_args(arguments).runs or DEFAULT_RUNS
    if unknown := [name for name in runs if name not in available_runs]:
        parser.error(f"unknown version {', '.join(unknown)}; choose from {', '.join(available_runs)}")

    # Download and build before the tests start, because pytest would hide the progress.
    for version in sorted({version for name in runs for version in name.split("-")}):
        programs.ensure_all_binaries(version=version)
    try:
        results = [_run_test(name) for name in runs]
    finally:
        subprocess.run([sys.executable, "-m", "testbed", "down"], cwd=ROOT, check=False)
    print("", *format_table(results), sep="\n")
    return 0 if all(result.status == PASSED for result in results) else 1


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except CommandError as failure:
        sys.exit(f"kubernetes: {failure}")
