# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One action plugin reads the progress of many modules, and each of them remains itself.

ansible-core is asked in a process of its own: its loader of collections has to come before any import.
"""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import typing as t

import pytest

COLLECTION = "robustmq.placement_center"
SHARED = f"{COLLECTION}.pc_partition_step"
ROUTED = [
    *("apply", "backup", "drill", "partition_step", "pvc_grow", "replace_member"),
    *("restart", "restore", "rollback", "stage"),
]
OWN = ["health", "history", "summary", "variables"]
NO_PROGRESS = ["destroy", "evidence", "pause", "protect", "report", "schedule", "backup_info", "pvc_check"]

ASKING = """
import json, sys
from ansible.plugins.loader import action_loader, init_plugin_loader, module_loader
from ansible.playbook.base import Base

init_plugin_loader()

def ask(name):
    module = module_loader.find_plugin_with_context(name)
    action = module.action_plugin or (name if action_loader.has_plugin(name) else None)
    kinds = [kind.__name__ for kind in action_loader.get(action, class_only=True).__mro__] if action else []
    defaults = Base()._resolve_action(name)
    return {"module": module.resolved_fqcn, "action": action, "kinds": kinds, "defaults": defaults}

print(json.dumps({name: ask(name) for name in sys.argv[1:]}))
"""


def run(*words: str, temp: pathlib.Path) -> str:
    """What a Python of its own prints."""
    ended = subprocess.run(
        [sys.executable, *words],
        env={**os.environ, "ANSIBLE_LOCAL_TEMP": str(temp)},
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )
    assert ended.returncode == 0, ended.stdout + ended.stderr
    return ended.stdout


@pytest.fixture(name="found", scope="module")
def _found(tmp_path_factory: pytest.TempPathFactory) -> dict[str, dict[str, t.Any]]:
    """For each module: what it resolves to, which action plugin runs it, whose module_defaults it gets."""
    names = [f"{COLLECTION}.pc_{short}" for short in (*ROUTED, *OWN, *NO_PROGRESS)]
    printed = run("-c", ASKING, *names, temp=tmp_path_factory.mktemp("ansible"))
    return t.cast(dict[str, dict[str, t.Any]], json.loads(printed.splitlines()[-1]))


def test_every_module_is_found_under_its_own_name_and_so_are_its_defaults(
    found: dict[str, dict[str, t.Any]],
) -> None:
    assert [(said["module"], said["defaults"]) for said in found.values()] == [(name, name) for name in found]


def test_modules_with_progress_use_the_progress_action(
    found: dict[str, dict[str, t.Any]],
) -> None:
    for short in ROUTED:
        said = found[f"{COLLECTION}.pc_{short}"]
        assert said["action"] == SHARED and "ProgressAction" in said["kinds"], short


def test_modules_without_progress_have_the_expected_action_plugin(
    found: dict[str, dict[str, t.Any]],
) -> None:
    assert {short: found[f"{COLLECTION}.pc_{short}"]["action"] for short in (*OWN, *NO_PROGRESS)} == {
        **{short: f"{COLLECTION}.pc_{short}" for short in OWN},
        **dict.fromkeys(NO_PROGRESS, f"{COLLECTION}.pc_history"),
    }


PLAY = [
    {
        "hosts": "localhost",
        "gather_facts": False,
        "module_defaults": {
            f"group/{COLLECTION}.all": {"host": "http://127.0.0.1:9", "of_the_group": "x"},
            f"{COLLECTION}.pc_backup": {"of_backup_alone": "x"},
        },
        "tasks": [
            {f"{COLLECTION}.pc_stage": {"of_the_task": "x"}, "register": "stage", "ignore_errors": True},
            {f"{COLLECTION}.pc_backup": {"of_the_task": "x"}, "register": "backup", "ignore_errors": True},
            {"ansible.builtin.copy": {"dest": "{{ dest }}", "content": "{{ [stage, backup] | to_json }}"}},
        ],
    }
]


def test_the_module_that_a_task_names_is_what_runs_with_the_defaults_of_its_name(
    tmp_path: pathlib.Path,
) -> None:
    # A module refuses options that it does not have by its own name, and tells each of them.
    play, dest = tmp_path / "play.yml", tmp_path / "results.json"
    play.write_text(json.dumps(PLAY))
    inventory = ["-i", "localhost,", "-c", "local"]
    given = ["-e", f"dest={dest}", "-e", f"ansible_python_interpreter={sys.executable}"]
    run("-m", "ansible", "playbook", *inventory, *given, str(play), temp=tmp_path / "temp")
    stage, backup = json.loads(dest.read_text())
    assert (
        f"Unsupported parameters for ({COLLECTION}.pc_stage) module: of_the_group, of_the_task."
        in stage["msg"]
    )
    assert f"({COLLECTION}.pc_backup) module: of_backup_alone, of_the_group, of_the_task." in backup["msg"]


def test_every_module_has_an_action_plugin_that_can_print_its_waits(tmp_path: pathlib.Path) -> None:
    modules = (pathlib.Path(__file__).parents[4] / "plugins/modules").glob("pc_*.py")
    printed = run("-c", ASKING, *(f"{COLLECTION}.{path.stem}" for path in modules), temp=tmp_path)
    actions = {name: each["action"] for name, each in json.loads(printed.splitlines()[-1]).items()}
    assert actions and all(actions.values()), actions
