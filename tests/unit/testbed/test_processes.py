# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that a daemon is identified by its PID and start time, and only while it is running."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testbed import paths
from testbed.processes import Daemon, find_running_pid, has_exited, parse_stat, read_stat
from testbed.progress import wait_for

STAT_LINE = (
    "42 (a ) (b) S 1 42 42 0 -1 4194560 100 0 0 0 7 5 0 0 20 0 1 0 98765 1000000 321 18446744073709551615"
)


@pytest.fixture
def daemon(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Daemon:
    monkeypatch.setattr(paths, "PID_FILES_DIR", tmp_path)
    return Daemon("self", ["never", "run"])


def test_parse_stat_handles_parentheses_in_the_process_name() -> None:
    stat = parse_stat(STAT_LINE)
    assert (stat.state, stat.cpu_ticks, stat.start_ticks, stat.rss_pages) == ("S", 12, 98765, 321)


def test_read_stat_returns_none_for_a_missing_process() -> None:
    assert read_stat(2**22 + 1) is None


@pytest.mark.parametrize("tick_offset, alive", [(0, True), (1, False)], ids=["same start time", "pid reused"])
def test_daemon_is_running_only_if_pid_and_start_time_match(
    daemon: Daemon, tick_offset: int, alive: bool
) -> None:
    stat = read_stat(os.getpid())
    assert stat is not None
    daemon.pid_file.write_text(
        json.dumps({"pid": os.getpid(), "start_ticks": stat.start_ticks + tick_offset})
    )
    assert (find_running_pid(daemon) == os.getpid()) is alive


@pytest.mark.parametrize("text", [None, "", "{"], ids=["no file", "empty", "half written"])
def test_daemon_is_not_running_if_its_pid_file_is_missing_or_incomplete(
    daemon: Daemon, text: str | None
) -> None:
    if text is not None:
        daemon.pid_file.write_text(text)
    assert find_running_pid(daemon) is None


def test_a_process_has_exited_only_after_its_last_thread():
    end_main_thread = (
        "import ctypes, sys, threading;"
        " threading.Thread(target=sys.stdin.read).start(); ctypes.CDLL(None).pthread_exit(None)"
    )
    with subprocess.Popen([sys.executable, "-c", end_main_thread], stdin=subprocess.PIPE) as process:
        wait_for("the main thread to end", lambda: read_stat(process.pid) is None, timeout_seconds=60)
        assert not has_exited(process.pid)
        process.kill()
        wait_for("the last thread to end", lambda: has_exited(process.pid), timeout_seconds=60)
    assert has_exited(process.pid)
