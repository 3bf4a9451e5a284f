# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the documentation gives to the server's makers shows what it says, without this collection."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import textwrap

import pytest

from tests.documented import RST
from tests.real.support.servers import Server

from .conftest import RecordFigure

SECONDS = 400  # it gives up by itself before that
TRIES = 3  # on a busy machine the server's own start fails now and then
SAYS = re.compile(r"member (\d) has applied entry (\d+) and holds (\d+) of (\d+) values")


def script() -> str:
    """The block of the page, as a person copies it."""
    text = (RST / "server_versions.rst").read_text()
    (found,) = re.findall(r"   :name: hollow-snapshot\n\n((?:    .*\n|\n)+)", text)
    return textwrap.dedent(found)


def run(program: str, folder: pathlib.Path) -> str:
    """What it prints; nothing that it started outlives it."""
    folder.mkdir()
    (folder / "hollow.py").write_text(script())
    command = [sys.executable, "hollow.py", program]
    with subprocess.Popen(
        command, cwd=folder, stdout=subprocess.PIPE, text=True, start_new_session=True
    ) as process:
        try:
            return process.communicate(timeout=SECONDS)[0]
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def test_the_makers_can_see_the_hollow_snapshot(
    server: Server, tmp_path: pathlib.Path, row: RecordFigure
) -> None:
    server.skip_unless_profile("v0_4", "its snapshots bring everything")
    if not server.program:
        pytest.skip("its program is in an image")
    for number in range(TRIES):
        if found := SAYS.findall(run(server.program, tmp_path / str(number))):
            break
    members = {int(member): tuple(map(int, figures)) for member, *figures in found}
    assert set(members) == {1, 2, 3}, f"{TRIES} runs said nothing"
    row("the third member", "applied entry {}, holds {} of {}".format(*members[3]))
    (applied,) = {applied for applied, _held, _written in members.values()}
    assert applied >= members[1][2] and members[1] == members[2] and members[1][1] == members[1][2]
    assert members[3][1] < members[3][2], "it holds everything: the page and the profile say otherwise"
