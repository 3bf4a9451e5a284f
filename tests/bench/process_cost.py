# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the time and memory of one command, including the processes that it starts."""

import json
import subprocess
import sys
import typing as t
from collections.abc import Mapping

# A child's peak memory starts at its parent's, so a small Python process starts the command.
LAUNCHER = """
import json, resource, subprocess, sys, time
start = time.monotonic()
code = subprocess.call(sys.argv[1:], stdout=sys.stderr)
usage = resource.getrusage(resource.RUSAGE_CHILDREN)
print(json.dumps([time.monotonic() - start, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024]))
sys.exit(code)
"""


class Cost(t.NamedTuple):
    """The elapsed time and the processor time of a command, and the peak memory of its largest process."""

    seconds: float
    cpu_seconds: float
    mib: float


def measure_command(*command: str, env: Mapping[str, str] | None = None) -> Cost:
    """Run a command and return its cost. If the command fails, exit with its output."""
    process = subprocess.run(
        [sys.executable, "-c", LAUNCHER, *command],
        input="",
        env=env,
        capture_output=True,
        text=True,
        check=False,
    )
    if process.returncode:
        sys.exit(f"{' '.join(command)}\n{process.stderr}")
    return Cost(*json.loads(process.stdout))
