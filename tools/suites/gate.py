# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make test`: the checks that every change must pass. No test is retried, and a skipped test fails the gate.

The test cluster is removed afterwards, unless it was already running.
"""

import shutil
import subprocess
import sys
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from testbed import machine
from testbed.progress import CommandError
from tools.environment import ROOT
from tools.suites import test_all
from tools.support import exclusive, stages
from tools.support.progress import format_duration
from tools.support.stages import OUTPUT, PASSED, Result, Stage

Lane = tuple[Stage, ...]

# The lanes of a phase run at the same time. A phase starts only if the one before has passed.
PHASES: tuple[tuple[Lane, ...], ...] = (
    ((Stage("env"),),),  # alone, because it may install Python
    (
        (Stage("unit"),),
        (Stage("lint"), Stage("sanity")),
        (Stage("build"), Stage("testbed-lint")),  # in one lane, because they share compiled packages
    ),
    ((Stage("up"),),),
    (
        (Stage("integration", "integration GATE=1"),),
        (Stage("molecule", "molecule CORE=1"), Stage("oldest-ansible", "matrix GATE=1")),
    ),
)
VARIABLES = {"THOROUGH": ""}


def main() -> int:
    """Run the gate; return its exit code."""
    started = time.monotonic()
    machine.check_requirements()
    exclusive.reserve_machine("make test")
    _clear_output()
    was_running = stages.is_cluster_running()
    results = run_phases(PHASES)
    if stages.is_cluster_running():
        if not have_passed(results):
            _collect_evidence()
        if not was_running:
            results.append(stages.run(Stage("down"), OUTPUT, {}))

    print("", *stages.format_table(results), "", sep="\n")
    print(f"Not in this gate, but in `make test-all`: {test_all.BEYOND_THE_GATE}.")
    print("`make test-changed SINCE=COMMIT` runs the cluster tests of what you changed.")
    outcome = "passed" if have_passed(results) else f"FAILED; see {OUTPUT.relative_to(ROOT)}"
    print(f"make test {outcome} ({format_duration(time.monotonic() - started)})")
    return 0 if have_passed(results) else 1


def have_passed(results: Sequence[Result]) -> bool:
    """Return whether every stage ran completely and without a failure."""
    return all(result.status == PASSED for result in results)


def run_phases(phases: Sequence[Sequence[Lane]], folder: Path = OUTPUT) -> list[Result]:
    """Return a result for every stage, including those that an earlier failure kept from running."""

    def run_lane(lane: Lane) -> list[Result]:
        return [stages.run(stage, folder, VARIABLES) for stage in lane]

    results: list[Result] = []
    for lanes in phases:
        if not have_passed(results):
            why = "an earlier stage did not pass"
            results += [Result(stage.name, why_not_run=why) for lane in lanes for stage in lane]
            continue
        with ThreadPoolExecutor() as pool:
            results += [result for lane in pool.map(run_lane, lanes) for result in lane]
    return results


def _clear_output() -> None:
    """Remove the logs of an earlier run, but not the results that `make test-all` resumes from."""
    OUTPUT.mkdir(parents=True, exist_ok=True)
    for path in set(OUTPUT.iterdir()) - {test_all.RESULTS}:
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()


def _collect_evidence() -> None:
    stages.announce("collecting evidence")
    command = [sys.executable, "-m", "tools.environment", "run", "python", "-m", "tests.scripts.evidence"]
    subprocess.run(command, cwd=ROOT, check=False)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except CommandError as problem:
        sys.exit(f"make test: {problem}")
