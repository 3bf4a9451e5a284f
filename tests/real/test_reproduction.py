# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script that ``limits.rst`` names reproduces the server's defect without this collection."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys

import pytest

from tests.real.support.servers import Server

from .conftest import RecordFigure

SCRIPT = pathlib.Path(__file__).with_name("reproduce_empty_snapshot.py")
TIMEOUT_SECONDS = 400  # the script times out by itself before that
RESULT_LINE = re.compile(r"member (\d) has applied entry (\d+) and has (\d+) of (\d+) values")


def run_script(binary: str, temporary_folder: pathlib.Path) -> str:
    """Return the script's output, and kill every process that the script has left."""
    with subprocess.Popen(
        [sys.executable, SCRIPT, binary],
        env={**os.environ, "TMPDIR": str(temporary_folder)},
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as process:
        try:
            return process.communicate(timeout=TIMEOUT_SECONDS)[0]
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def test_bug_reproduction_script_shows_a_suspended_member_reaching_the_log_index_with_records_missing(
    server: Server, tmp_path: pathlib.Path, row: RecordFigure
) -> None:
    server.skip_unless_profile("v0_4", "only 0.4 installs snapshots without records")
    if not server.binary:
        pytest.skip("the server's binary is in an image")
    output = run_script(server.binary, tmp_path)
    members = {int(member): tuple(map(int, figures)) for member, *figures in RESULT_LINE.findall(output)}
    assert set(members) == {1, 2, 3}, output
    row("the third member", "applied entry {}, has {} of {}".format(*members[3]))

    applied, stored, written = members[1]
    assert applied >= written and stored == written and members[2] == members[1]
    frozen_applied, frozen_stored, _written = members[3]
    assert frozen_applied == applied
    assert frozen_stored < written, "the defect is gone: update limits.rst and the profile"
