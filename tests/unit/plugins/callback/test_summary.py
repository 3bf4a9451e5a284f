# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The callback is enabled for all playbooks, but reports only those that use this collection."""

from __future__ import annotations

import types
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.callback.summary import CallbackModule
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.fleet import NOT_REACHED

from tests.support.messages import mentions

COLLECTION_ACTION = "robustmq.placement_center.pc_health"
OTHER_ACTION = "ansible.builtin.command"


def build_play(*hosts: str) -> t.Any:
    host_objects = [types.SimpleNamespace(name=name) for name in hosts]
    inventory = types.SimpleNamespace(get_hosts=lambda *_args, **_kwargs: host_objects)
    manager = types.SimpleNamespace(_inventory=inventory)
    return types.SimpleNamespace(hosts="all", get_variable_manager=lambda: manager)


def build_result(host: str, action: str) -> t.Any:
    return types.SimpleNamespace(
        _host=types.SimpleNamespace(get_name=lambda: host),
        _task=types.SimpleNamespace(resolved_action=action, action=action),
        _result={"summary": "all well", "msg": "no route"},
    )


def test_summary_callback_does_not_report_plays_that_do_not_use_the_collection(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    printed: list[str] = []
    screen = types.SimpleNamespace(banner=printed.append, display=printed.append)
    for uses_collection in (False, True):
        callback = CallbackModule()
        monkeypatch.setattr(callback, "_display", screen, raising=False)
        if uses_collection:
            callback.v2_playbook_on_play_start(build_play("c01", "c02"))
            callback.v2_runner_on_ok(build_result("c01", COLLECTION_ACTION))
        callback.v2_playbook_on_play_start(build_play("web"))
        callback.v2_runner_on_ok(build_result("web", OTHER_ACTION))
        callback.v2_runner_on_unreachable(build_result("web", OTHER_ACTION))
        callback.v2_playbook_on_stats(None)
        assert bool(printed) is uses_collection and "web" not in str(printed)
    _banner, total, unreached, _reached = printed
    assert mentions(total, 1, 2) and mentions(unreached, "c02", NOT_REACHED)
