# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the lock of `make demo` and `make test`, with real processes."""

import subprocess
import sys

from tools.environment import ROOT

RESERVE = """
import os, pathlib, sys
from tools.support import exclusive
exclusive.LOCK_FILE = pathlib.Path(sys.argv[1])
exclusive.reserve_machine("make demo")
os.execv(sys.executable, [sys.executable, "-c", sys.argv[2]])
"""
# The daemon outlives the demo, and ends when the test closes its input.
DEMO = "import subprocess; daemon = subprocess.Popen(['cat']); print(flush=True); daemon.wait()"


def test_a_second_command_is_rejected_until_the_first_is_killed_even_if_its_daemons_live_on(tmp_path):
    command = [sys.executable, "-c", RESERVE, str(tmp_path / "lock")]

    def run_second():
        return subprocess.run([*command, "pass"], cwd=ROOT, capture_output=True, text=True, check=False)

    with subprocess.Popen([*command, DEMO], cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as first:
        assert first.stdout.readline()
        second = run_second()
        assert second.returncode and f"`make demo` (PID {first.pid})" in second.stderr
        first.kill()
        first.wait()
        assert run_second().returncode == 0
