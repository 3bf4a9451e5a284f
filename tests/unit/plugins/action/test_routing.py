# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Many modules share the action plugin that prints progress, and each keeps its own name and defaults.

ansible-core runs in a separate process, because its collection loader must be set up before any import.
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
PROGRESS_ACTION = f"{COLLECTION}.pc_partition_step"
ROUTED = [
    *("apply", "backup", "drill", "partition_step", "pvc_grow", "replace_member"),
    *("restart", "restore", "rollback", "stage"),
]
WITH_OWN_ACTION = ["health", "history", "schedule", "summary", "variables"]
NO_PROGRESS = ["destroy", "evidence", "pause", "protect", "report", "backup_info", "pvc_check"]

RESOLVE_SCRIPT = """
import json, sys
from ansible.plugins.loader import action_loader, init_plugin_loader, module_loader
from ansible.playbook.base import Base

init_plugin_loader()

def ask(name):
    module = module_loader.find_plugin_with_context(name)
    action = module.action_plugin or (name if action_loader.has_plugin(name) else None)
    plugin = action_loader.get(action or "normal", class_only=True)
    kinds = [kind.__name__ for kind in plugin.__mro__]
    return {
        "module": module.resolved_fqcn,
        "action": action,
        "kinds": kinds,
        "defaults": Base()._resolve_action(name),
        "prints_waits": "ProgressAction" in kinds or "print_wait_reminders" in plugin.run.__code__.co_names,
    }

print(json.dumps({name: ask(name) for name in sys.argv[1:]}))
"""


def run_python(*arguments: str, temp: pathlib.Path) -> str:
    """Run a separate Python process, and return its standard output."""
    process = subprocess.run(
        [sys.executable, *arguments],
        env={**os.environ, "ANSIBLE_LOCAL_TEMP": str(temp)},
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )
    assert process.returncode == 0, process.stdout + process.stderr
    return process.stdout


@pytest.fixture(name="found", scope="module")
def _found(tmp_path_factory: pytest.TempPathFactory) -> dict[str, dict[str, t.Any]]:
    """Return each module's resolved name, action plugin, and the name that selects its module_defaults."""
    modules = (pathlib.Path(__file__).parents[4] / "plugins/modules").glob("pc_*.py")
    names = [f"{COLLECTION}.{path.stem}" for path in modules]
    printed = run_python("-c", RESOLVE_SCRIPT, *names, temp=tmp_path_factory.mktemp("ansible"))
    return t.cast(dict[str, dict[str, t.Any]], json.loads(printed.splitlines()[-1]))


def test_ansible_resolves_every_module_and_its_module_defaults_key_to_that_modules_own_name(
    found: dict[str, dict[str, t.Any]],
) -> None:
    assert [(resolved["module"], resolved["defaults"]) for resolved in found.values()] == [
        (name, name) for name in found
    ]


def test_modules_that_print_progress_are_routed_to_the_shared_progress_action_plugin(
    found: dict[str, dict[str, t.Any]],
) -> None:
    for short_name in ROUTED:
        resolved = found[f"{COLLECTION}.pc_{short_name}"]
        assert resolved["action"] == PROGRESS_ACTION and "ProgressAction" in resolved["kinds"], short_name


def test_modules_without_progress_output_use_their_own_action_plugin_or_that_of_pc_history(
    found: dict[str, dict[str, t.Any]],
) -> None:
    assert {
        short_name: found[f"{COLLECTION}.pc_{short_name}"]["action"]
        for short_name in (*WITH_OWN_ACTION, *NO_PROGRESS)
    } == {
        **{short_name: f"{COLLECTION}.pc_{short_name}" for short_name in WITH_OWN_ACTION},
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


def test_modules_that_share_an_action_plugin_each_get_their_own_module_defaults(
    tmp_path: pathlib.Path,
) -> None:
    # A module's error about unsupported options names the module and each of those options.
    play, dest = tmp_path / "play.yml", tmp_path / "results.json"
    play.write_text(json.dumps(PLAY))
    inventory = ["-i", "localhost,", "-c", "local"]
    extra_vars = ["-e", f"dest={dest}", "-e", f"ansible_python_interpreter={sys.executable}"]
    run_python("-m", "ansible", "playbook", *inventory, *extra_vars, str(play), temp=tmp_path / "temp")
    stage, backup = json.loads(dest.read_text())
    assert (
        f"Unsupported parameters for ({COLLECTION}.pc_stage) module: of_the_group, of_the_task."
        in stage["msg"]
    )
    assert f"({COLLECTION}.pc_backup) module: of_backup_alone, of_the_group, of_the_task." in backup["msg"]


def test_every_module_has_an_action_plugin_that_prints_its_waits_unless_the_action_runs_no_module(
    found: dict[str, dict[str, t.Any]],
) -> None:
    assert all(resolved["action"] for resolved in found.values()), found
    silent = {name for name, resolved in found.items() if not resolved["prints_waits"]}
    assert silent == {f"{COLLECTION}.pc_summary", f"{COLLECTION}.pc_variables"}
