# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module on the controller is launched without packaging, and every other module is still packaged.

`make matrix` repeats these tests with an installed archive and every supported ansible-core.
"""

import json
import os
import pathlib
import re
import subprocess
import sys
import sysconfig
import venv

import pytest
from ansible import constants
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch import module_start

COLLECTION = "robustmq.placement_center"
PAUSE = f"{COLLECTION}.pc_pause"
SECRET = "hidden-4711"
# Runs what ssh or sudo would run. The real programs need a server or root.
WRAPPER = """#!/bin/bash
export K8S_AUTH_KUBECONFIG=/missing/through-${0##*/}
exec /bin/sh -c "${@: -1}"
"""


def build_task(name, module=PAUSE, **keywords):
    """Return a task whose error shows that the module has run with the task's environment."""
    environment = {"K8S_AUTH_KUBECONFIG": f"/missing/{name}"}
    return {"name": name, module: {}, "register": name, "environment": environment, **keywords}


def build_tasks(folder):
    for name in ("ssh", "sudo"):
        (folder / name).write_text(WRAPPER)
        (folder / name).chmod(0o755)
    venv.create(folder / "python", symlinks=True)
    (site_packages,) = folder.glob("python/lib/*/site-packages")
    (site_packages / "libraries.pth").write_text(sysconfig.get_path("purelib"))
    decoy = folder / "decoy/ansible_collections/robustmq/placement_center"
    decoy.mkdir(parents=True)
    (decoy / "__init__.py").write_text("raise SystemExit('another installation')")
    decoy_environment = {"K8S_AUTH_KUBECONFIG": "/missing/decoy", "PYTHONPATH": str(folder / "decoy")}
    sudo = {"ansible_become_exe": str(folder / "sudo"), "ansible_pipelining": True}
    return [
        build_task("plain"),
        build_task("progress", f"{COLLECTION}.pc_health"),
        build_task("short_name", "pc_pause", collections=[COLLECTION]),
        build_task("delegated", delegate_to="localhost"),
        build_task("pipelined", vars={"ansible_pipelining": True}),
        build_task("decoy", environment=decoy_environment),
        build_task("background", poll=1) | {"async": 120},
        build_task("looped", loop=["a", "b"], environment={"K8S_AUTH_KUBECONFIG": "/missing/{{ item }}"}),
        build_task("quiet", no_log=True) | {PAUSE: {"namespace": SECRET}},
        build_task("other_python", delegate_to="other_python"),
        build_task("sudo", become=True, become_user="nobody", vars=sudo, environment={}),
        build_task("ssh", delegate_to="remote", environment={}),
    ]


@pytest.fixture(name="play", scope="module")
def _play(tmp_path_factory):
    """Run all tasks in one play. Return the result and the output of each task by name."""
    folder = tmp_path_factory.mktemp("launch")
    tasks = build_tasks(folder)
    results = "{{ {" + ", ".join(f"'{task['name']}': {task['name']}" for task in tasks) + "} | to_json }}"
    tasks.append({"copy": {"dest": str(folder / "results"), "content": results}, "no_log": True})
    play = {"hosts": "localhost", "gather_facts": False, "ignore_errors": True, "tasks": tasks}
    (folder / "play.yml").write_text(json.dumps([play], indent=1))
    (folder / "hosts").write_text(
        f"other_python ansible_connection=local ansible_python_interpreter={folder}/python/bin/python\n"
        f"remote ansible_ssh_executable={folder}/ssh ansible_pipelining=true ansible_ssh_args=''"
        f" ansible_python_interpreter={sys.executable}\n"
    )
    command = [sys.executable, "-m", "ansible", "playbook", "-vvv", "-i", "hosts", "play.yml"]
    env = {**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_ASYNC_DIR": str(folder)}
    run = subprocess.run(
        command,
        cwd=folder,
        env=env,
        input="",
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert (folder / "results").exists(), run.stdout
    outputs = dict(re.findall(r"(?s)TASK \[(\w+)\](.*?)(?=\nTASK |$)", run.stdout))
    return json.loads((folder / "results").read_text()), outputs


@pytest.mark.parametrize(
    "name", ["plain", "progress", "short_name", "delegated", "pipelined", "decoy", "background"]
)
def test_module_on_the_controller_starts_without_ansible_packaging_and_gets_the_tasks_environment(play, name):
    results, outputs = play
    assert f"/missing/{name}" in results[name]["msg"], outputs[name]
    assert "/pc_launch_" in outputs[name]
    assert ("ansible_job_id" in results[name]) == (name == "background")


def test_module_on_the_controller_starts_without_ansible_packaging_for_each_loop_item_with_its_values(play):
    first, second = play[0]["looped"]["results"]
    assert "/missing/a" in first["msg"] and "/missing/b" in second["msg"]
    output = play[1]["looped"]
    assert output.count("/pc_launch_") >= 2 and "plugins/modules/pc_pause.py" not in output, output


def test_no_log_hides_the_options_and_the_result(play):
    results, outputs = play
    assert results["quiet"]["reason"] == "unreachable" and "/pc_launch_" in outputs["quiet"]
    assert SECRET not in outputs["quiet"]
    assert '"hint"' in outputs["plain"] and '"hint"' not in outputs["quiet"]


@pytest.mark.parametrize(
    "name, kubeconfig", [("other_python", "other_python"), ("sudo", "through-sudo"), ("ssh", "through-ssh")]
)
def test_module_for_another_python_user_or_host_uses_ansibles_packaging_instead_of_our_launcher(
    play, name, kubeconfig
):
    results, outputs = play
    assert f"/missing/{kubeconfig}" in results[name]["msg"], outputs[name]
    assert "plugins/modules/pc_pause.py" in outputs[name] and "/pc_launch_" not in outputs[name]


def test_launcher_deletes_the_options_file_before_the_module_runs(tmp_path):
    (tmp_path / "options").write_text("{}")
    arguments = {"module": "missing", "task_action": PAUSE, "packages": {}, "bytecode_folder": None}
    launcher = str(module_start.PLUGINS_FOLDER / "plugin_utils/launch/launcher.py")
    script = module_start.LAUNCH_SCRIPT.format(launcher=launcher, arguments=arguments)
    run = subprocess.run(
        [sys.executable, "-c", script, tmp_path / "options"], capture_output=True, check=False
    )
    assert b"No module named 'missing'" in run.stderr and not list(tmp_path.iterdir())


def test_a_read_only_collection_keeps_its_bytecode_in_a_private_folder(tmp_path, monkeypatch):
    monkeypatch.setattr(module_start, "PLUGINS_FOLDER", tmp_path / "plugins")
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path / "tmp/run"))
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    (tmp_path / "plugins").mkdir()
    assert module_start._choose_bytecode_folder() is None

    monkeypatch.setattr(os, "access", lambda _path, _mode: False)  # root may write anywhere
    persistent, temporary = (
        pathlib.Path(module_start._choose_bytecode_folder()),
        f"{tmp_path}/tmp/run/bytecode",
    )
    assert persistent.parent == tmp_path / "tmp"
    with monkeypatch.context() as other_user:
        other_user.setattr(os, "geteuid", lambda: persistent.stat().st_uid + 1)
        assert module_start._choose_bytecode_folder() == temporary
    persistent.chmod(0o770)
    assert module_start._choose_bytecode_folder() == temporary
    persistent.rmdir()
    persistent.symlink_to(tmp_path)
    assert module_start._choose_bytecode_folder() == temporary

    (tmp_path / "plugins/modules/__pycache__").mkdir(parents=True)
    assert module_start._choose_bytecode_folder() is None


IMPORT_WITH_OLD_PYTHON = """
import ast, importlib, importlib.machinery, sys
sys.modules["tomllib"] = None
get_code = importlib.machinery.SourceFileLoader.get_code

def reject_new_syntax(loader, name):
    if name.startswith("ansible_collections."):
        ast.parse(loader.get_source(name), name, feature_version=(3, 9))
    return get_code(loader, name)

importlib.machinery.SourceFileLoader.get_code = reject_new_syntax
for name in sys.argv[1:]:
    try:
        importlib.import_module(name)
    except ImportError as error:
        print(error)
"""


def test_every_module_rejects_an_old_python_before_it_loads_newer_syntax():
    files = [
        path for path in module_start.PLUGINS_FOLDER.glob("modules/*.py") if "def main(" in path.read_text()
    ]
    names = [f"{module_start.COLLECTION_PACKAGE}.plugins.modules.{path.stem}" for path in files]
    output = subprocess.check_output(
        [sys.executable, "-c", IMPORT_WITH_OLD_PYTHON, *names],
        cwd=module_start.PLUGINS_FOLDER.parents[3],
        text=True,
    )
    assert names and output.count("need Python 3.11") == len(names)
