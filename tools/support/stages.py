# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run one stage of `make test` or `make test-all`, and report what passed, failed and did not run."""

import os
import shlex
import subprocess
import sys
import time
import typing as t
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

from tools.environment import ROOT, get_inherited_variables
from tools.support.progress import format_duration

OUTPUT = ROOT / "tests" / "output"
PASSED, FAILED, NOT_RUN = "passed", "FAILED", "NOT RUN"
NOT_APPLICABLE = "not applicable"  # starts the reason of a test that is for another server generation
REPORT_SECONDS = 120  # between two lines that show that a stage is still running
LOG_LINES_SHOWN = 80
STARTED = time.monotonic()


class Stage(t.NamedTuple):
    """A `make` command, so that every stage can also be run alone."""

    name: str
    arguments: str = ""  # the arguments for make; empty means the name is the target

    @property
    def command(self) -> list[str]:
        """The command as a user would type it."""
        return ["make", *shlex.split(self.arguments or self.name)]


@dataclass
class Result:
    """How a stage ended. The lists and the count are empty for a stage that does not use pytest."""

    name: str
    exit_code: int | None = None  # None: the stage did not run
    seconds: float = 0.0
    machine_cpu_seconds: float = 0.0  # includes the cluster's pods, and stages that ran at the same time
    passed: int = 0
    failed: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    not_applicable: list[str] = field(default_factory=list)
    why_not_run: str = ""
    is_from_earlier_files: bool = False  # wholly or in part; only with `make test-all KEEP=1`

    @property
    def status(self) -> str:
        """PASSED, FAILED or NOT_RUN. A stage with a skipped test counts as NOT_RUN."""
        if self.exit_code or self.failed:
            return FAILED
        return NOT_RUN if self.exit_code is None or self.skipped or self.why_not_run else PASSED


def run(stage: Stage, folder: Path, variables: Mapping[str, str]) -> Result:
    """Run a stage with its output in a log in this folder. Show the end of the log if the stage fails."""
    folder.mkdir(parents=True, exist_ok=True)
    log, report = folder / f"{stage.name}.log", folder / f"{stage.name}.xml"
    report.unlink(missing_ok=True)
    options = shlex.join([f"--junitxml={report}", "--durations=20"])
    environment = {**get_inherited_variables(), "PYTEST_ADDOPTS": "", **variables}
    environment["PYTEST_ADDOPTS"] += f" {options}"

    announce(f"{stage.name}: {shlex.join(stage.command)}")
    started, cpu_before = time.monotonic(), read_machine_cpu_seconds()
    with (
        log.open("wb") as output,
        subprocess.Popen(
            stage.command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output
        ) as process,
    ):
        while process.poll() is None:
            try:
                process.wait(REPORT_SECONDS)
            except subprocess.TimeoutExpired:
                announce(f"{stage.name}: running; {''.join(_read_last_lines(log, 1))[-100:]}")

    seconds, cpu_seconds = time.monotonic() - started, read_machine_cpu_seconds() - cpu_before
    result = Result(stage.name, process.returncode, seconds, cpu_seconds)
    if report.exists():
        result.passed, result.failed, result.skipped, result.not_applicable = parse_junit(report.read_text())
    if result.status != PASSED:
        print("\n".join(_read_last_lines(log, LOG_LINES_SHOWN)), flush=True)
    announce(
        f"{stage.name}: {result.status} in {format_duration(seconds)}; the log is {log.relative_to(ROOT)}"
    )
    return result


def _read_last_lines(log: Path, count: int) -> list[str]:
    return log.read_text(errors="replace").splitlines()[-count:]


def read_machine_cpu_seconds() -> float:
    """Return the total busy time of all the machine's CPUs since boot."""
    user, nice, system = Path("/proc/stat").read_text().split()[1:4]
    return (int(user) + int(nice) + int(system)) / os.sysconf("SC_CLK_TCK")


def parse_junit(text: str) -> tuple[int, list[str], list[str], list[str]]:
    """Return how many tests passed, and the names of those that failed, were skipped, and do not apply."""
    passed, failed, skipped, not_applicable = 0, [], [], []
    for case in ElementTree.fromstring(text).iter("testcase"):
        name = f"{case.get('classname')}::{case.get('name')}"
        if case.find("failure") is not None or case.find("error") is not None:
            failed.append(name)
        elif (skip := case.find("skipped")) is None:
            passed += 1
        elif skip.get("message", "").startswith(NOT_APPLICABLE):
            not_applicable.append(name)
        else:
            skipped.append(f"{name} ({skip.get('message')})")
    return passed, failed, skipped, not_applicable


def format_table(results: Iterable[Result]) -> list[str]:
    """Return a row for each stage, then a line for everything that failed or did not run."""
    row = "{:<24} {:<8} {:>6} {:>6} {:>7} {:>7} {:>8}".format
    rows, details = [row("stage", "result", "time", "CPU", "passed", "failed", "skipped")], []
    for result in results:
        counts = [result.passed, len(result.failed), len(result.skipped)]
        times = (
            [format_duration(result.seconds), format_duration(result.machine_cpu_seconds)]
            if result.seconds
            else ["", ""]
        )
        rows.append(row(result.name, result.status, *times, *(counts if any(counts) else [""] * 3)).rstrip())
        details += [f"{FAILED}: {name}" for name in result.failed]
        details += [f"{NOT_RUN}: {name}" for name in result.skipped]
        if count := len(result.not_applicable):
            details.append(f"NOT APPLICABLE: {count} test(s) of {result.name} are for another server")
        if result.why_not_run:
            details.append(f"{NOT_RUN}: {result.name} ({result.why_not_run})")
        if result.is_from_earlier_files:
            details.append(f"KEPT: {result.name} (files have changed since some of its checks ran)")
    return [*rows, *details]


def is_cluster_running() -> bool:
    """Return whether the testbed's cluster runs now."""
    status = [sys.executable, "-m", "testbed", "status", "--seconds", "0.1"]
    return subprocess.run(status, cwd=ROOT, capture_output=True, check=False).returncode == 0


def announce(text: str) -> None:
    """Print a highlighted progress line with the time since the start."""
    # One write, because stages that run at the same time would mix their lines.
    print(f"=== {format_duration(time.monotonic() - STARTED)}  {text}\n", end="", flush=True)
