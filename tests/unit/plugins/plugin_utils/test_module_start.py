# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every module uses the faster importer, and its action plugin gives it a folder for the bytecode."""

import json
import os
import subprocess

import pytest

from tools.environment import ROOT


def test_every_module_speeds_up_its_imports_before_the_first_one():
    sources = {path.name: path.read_text() for path in (ROOT / "plugins/modules").glob("pc_*.py")}
    before_call = {
        name: source.partition("\nzip_imports.speed_up_imports()\n")[0]
        for name, source in sources.items()
        if "def main(" in source
    }
    assert "pc_apply.py" in before_call
    for name, text in before_call.items():
        assert text.count("\nfrom ansible_collections") == 1 and text.endswith(" zip_imports\n"), name


@pytest.mark.parametrize("module", ["pc_stage", "pc_history"])  # one for each shared action plugin
def test_a_task_leaves_bytecode_for_later_tasks_until_the_run_ends(tmp_path, module):
    folder = tmp_path / "ansible"
    tasks = [
        {f"robustmq.placement_center.{module}": {"unknown_option": 1}, "ignore_errors": True},
        {"ansible.builtin.raw": f"ls {folder}/*/placement_center_bytecode/*"},
    ]
    playbook = tmp_path / "play.yml"
    playbook.write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    env = {**os.environ, "ANSIBLE_LOCAL_TEMP": str(folder)}
    run = subprocess.run(
        ["ansible-playbook", playbook], env=env, input="", capture_output=True, text=True, check=False
    )
    assert run.returncode == 0, run.stdout + run.stderr
    assert not list(folder.iterdir())
