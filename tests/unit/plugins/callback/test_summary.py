# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The callback is enabled for all playbooks, but reports only those that use this collection."""

from __future__ import annotations

import types
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.callback.summary import CallbackModule
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.fleet import NOT_REACHED

from tests.messages import mentions

OURS = "robustmq.placement_center.pc_health"
THEIRS = "ansible.builtin.command"


def play(*hosts: str) -> t.Any:
    found = [types.SimpleNamespace(name=name) for name in hosts]
    inventory = types.SimpleNamespace(get_hosts=lambda *_said, **_more: found)
    manager = types.SimpleNamespace(_inventory=inventory)
    return types.SimpleNamespace(hosts="all", get_variable_manager=lambda: manager)


def result(host: str, action: str) -> t.Any:
    return types.SimpleNamespace(
        _host=types.SimpleNamespace(get_name=lambda: host),
        _task=types.SimpleNamespace(resolved_action=action, action=action),
        _result={"summary": "all well", "msg": "no route"},
    )


def test_unrelated_plays_are_not_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    said: list[str] = []
    screen = types.SimpleNamespace(banner=said.append, display=said.append)
    for mixed in (False, True):
        callback = CallbackModule()
        monkeypatch.setattr(callback, "_display", screen, raising=False)
        if mixed:
            callback.v2_playbook_on_play_start(play("c01", "c02"))
            callback.v2_runner_on_ok(result("c01", OURS))
        callback.v2_playbook_on_play_start(play("web"))
        callback.v2_runner_on_ok(result("web", THEIRS))
        callback.v2_runner_on_unreachable(result("web", THEIRS))
        callback.v2_playbook_on_stats(None)
        assert bool(said) is mixed and "web" not in str(said)
    _banner, total, unreached, _reached = said
    assert mentions(total, 1, 2) and mentions(unreached, "c02", NOT_REACHED)
