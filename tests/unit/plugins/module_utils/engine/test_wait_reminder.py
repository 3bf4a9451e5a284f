# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module that has logged nothing for a while reports what it is waiting for."""

from __future__ import annotations

import ast
import pathlib
import threading

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.wait_reminder import (
    remind_while_silent,
)

from tests.integration.support.eventually import wait_until


@pytest.fixture
def ctx(tmp_path):
    (tmp_path / "lines").touch()
    context = ModuleContext(
        ModuleOptions.from_params({"progress_file": str(tmp_path / "lines")}), check_mode=False
    )
    with remind_while_silent(context, silence_seconds=0.05):
        yield context
    assert not context.is_connected


def wait_for_reminders(ctx, text):
    path = pathlib.Path(ctx.options.progress_file)
    wait_until(lambda: path.read_text().count(text) >= 3, seconds=20, pause=0.02)
    return path.read_text()


def test_wait_reminder_is_logged_repeatedly_while_a_thread_is_blocked(ctx):
    for _attempt in wait.poll_until_timeout(0, 0):
        wait.describe_wait("PVC a is not bound.")
        wait_for_reminders(ctx, "PVC a is not bound.")
        break
    ctx.progress.log("copying b")
    assert wait_for_reminders(ctx, "copying b").splitlines()[-1].count("still waiting") == 1


def test_wait_reminder_has_no_secret_and_no_control_character(ctx):
    with wait.wait_scope():
        wait.describe_wait("pulling \x1b[2Jhttps://me:hunter2hunter2@registry.example/x\nfailed")
        text = wait_for_reminders(ctx, "registry.example")
    assert "hunter2" not in text and "\x1b" not in text and "\nfailed" not in text


def test_nested_wait_that_raises_restores_the_progress_description_of_the_outer_wait():
    def fail():
        for _attempt in wait.poll_until_timeout(1, 0):
            wait.describe_wait("inner")
            raise KeyError

    with wait.wait_scope():
        wait.describe_wait("outer")
        with pytest.raises(KeyError):
            fail()
        assert [each.text for each in wait.list_current_waits()] == ["outer"]
    assert wait.list_current_waits() == []


def test_every_polling_loop_in_module_utils_reports_what_it_is_waiting_for():
    loops = {
        f"{path}:{node.lineno}": ast.unparse(node)
        for path in pathlib.Path(wait.__file__).parents[1].rglob("*.py")
        if ".poll(" in (source := path.read_text())
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.For) and ".poll(" in ast.unparse(node.iter)
    }
    assert loops and [place for place, code in loops.items() if "describe_wait" not in code] == []


def test_wait_of_a_thread_that_has_ended_is_not_listed():
    thread = threading.Thread(target=wait.describe_wait, args=("ended",))
    thread.start()
    thread.join()
    assert wait.list_current_waits() == []
