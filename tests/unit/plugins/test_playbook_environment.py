# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How playbooks handle their environment: the working directory, inventory, limit, tags and privileges."""

from __future__ import annotations

import json
import pathlib
import subprocess
import typing as t

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.robustmq.placement_center.plugins.filter.kubeconfig import resolve_kubeconfig

from tests.support.messages import mentions
from tests.unit.plugins.failures import find_failures
from tests.unit.plugins.playbooks import run_playbook

ROOT = pathlib.Path(__file__).parents[3]
PLAYBOOKS = sorted((ROOT / "playbooks").glob("*.yml"))
# Typical settings of an inventory for remote servers.
INVENTORY = """[placement_center]
c01
[all:vars]
ansible_connection=ssh
ansible_become=true
ansible_python_interpreter=/no/python3
"""


def run_without_cluster(
    folder: pathlib.Path, *arguments: str, playbook: str = "robustmq.placement_center.pause", **env: str
) -> subprocess.CompletedProcess[str]:
    """Run a playbook without a cluster. The default is the playbook that needs the fewest variables."""
    (folder / "hosts.ini").write_text(INVENTORY)
    return run_playbook(
        folder,
        ["-v", playbook, *arguments],  # -v prints the result of a failure
        {"K8S_AUTH_KUBECONFIG": "", "PWD": "/elsewhere", "KUBECONFIG": "./none", **env},
    )


NO_HOST_CASES: list[tuple[str, list[str]]] = [
    ("a misspelled group name", ["-e", "pc_hosts=placement_centre"]),
    ("a limit that matches no host", ["--limit", "c01"]),
]


@pytest.mark.parametrize("arguments", [n[1] for n in NO_HOST_CASES], ids=[n[0] for n in NO_HOST_CASES])
def test_playbook_fails_if_no_host_matches(tmp_path: pathlib.Path, arguments: list[str]) -> None:
    process = run_without_cluster(tmp_path, "-i", "hosts.ini", *arguments)
    assert process.returncode != 0 and mentions(
        process.stderr, "robustmq.placement_center.targets", "pc_hosts"
    )


TAG_CASES: list[tuple[list[str], str]] = [
    (["--tags", "nightly"], "robustmq.placement_center.pause"),
    (["--skip-tags", "untagged"], str(ROOT / "playbooks/pause.yml")),  # as AWX calls it
]


@pytest.mark.parametrize("arguments, playbook", TAG_CASES)
def test_playbook_fails_if_tags_skip_all_its_tasks_unless_the_playbook_is_imported(
    tmp_path: pathlib.Path, arguments: list[str], playbook: str
) -> None:
    process = run_without_cluster(tmp_path, *arguments, playbook=playbook)
    assert process.returncode != 0 and mentions(process.stderr, "robustmq.placement_center.targets", "--tags")
    (tmp_path / "site.yml").write_text("- import_playbook: robustmq.placement_center.pause\n")
    process = run_without_cluster(tmp_path, *arguments, playbook="site.yml")
    assert process.returncode == 0, process.stdout + process.stderr


UNREAD_CASES: list[tuple[str, str, str]] = [
    ("group_vars/all.yml", "pc_namespace: mq\n", "pc_namespace"),
    ("more.ini", "[all:vars]\npc_hosts=placement_center\n", "pc_hosts"),
]


@pytest.mark.parametrize("name, text, variable", UNREAD_CASES)
def test_playbook_reports_a_variable_that_ansible_does_not_read(
    tmp_path: pathlib.Path, name: str, text: str, variable: str
) -> None:
    (tmp_path / name).parent.mkdir(exist_ok=True)
    (tmp_path / name).write_text(text)
    inventory = tmp_path / "inventory"
    inventory.mkdir()
    (inventory / "hosts.ini").write_text("localhost\n")
    arguments = ["-i", str(inventory / "hosts.ini"), *(["-i", name] if name.endswith(".ini") else [])]
    process = run_without_cluster(tmp_path, *arguments)
    (failure,) = find_failures(process.stdout)
    assert (
        process.returncode == 2
        and failure["reason"] == "variable_unread"
        and mentions(failure["msg"], variable)
    )


INVALID_VALUES = [
    ("pc_env={A: 1, B: 2}", """-e '{"pc_env": {"A": "1", "B": "2"}}'"""),  # the shell has removed the quotes
    ("pc_env={A", "argument 'pc_env' is of type str"),
    ("pc_replicas=three", "argument 'pc_replicas' is of type str"),
    ("pc_on_failure=rolback", "hold, rollback"),
]


@pytest.mark.parametrize("arguments, message_part", INVALID_VALUES)
def test_playbook_rejects_a_value_of_the_wrong_type_or_choice_with_bad_input(
    tmp_path: pathlib.Path, arguments: str, message_part: str
) -> None:
    process = run_without_cluster(tmp_path, "-e", arguments, playbook="robustmq.placement_center.deploy")
    (failure,) = find_failures(process.stdout)
    assert process.returncode == 2 and failure["reason"] == "bad_input" and message_part in failure["msg"]


def test_playbook_keeps_its_kube_context_if_the_kubeconfig_changes_during_the_run(
    tmp_path: pathlib.Path,
) -> None:
    (tmp_path / "none").write_text("current-context: one\n")
    (tmp_path / "site.yml").write_text(
        f"""- hosts: localhost
  gather_facts: false
  vars_files: [{ROOT}/playbooks/vars/names.yml]
  tasks:
    - import_tasks: {ROOT}/playbooks/tasks/first.yml
    - copy: {{dest: {tmp_path}/none, content: "current-context: two"}}
    - debug: {{var: pc_shared_connection}}
"""
    )
    process = run_without_cluster(tmp_path, playbook="site.yml")
    assert process.returncode == 0 and '"context": "one"' in process.stdout, process.stdout + process.stderr


KUBECONFIG_SOURCES: list[tuple[str, list[str], dict[str, str]]] = [
    ("no inventory", [], {"ANSIBLE_BECOME": "true"}),
    ("an inventory host", ["-i", "hosts.ini", "-e", "pc_hosts=placement_center", "--limit", "c01"], {}),
    ("K8S_AUTH_KUBECONFIG", [], {"K8S_AUTH_KUBECONFIG": "none"}),
    ("pc_kubeconfig", ["-e", "pc_kubeconfig=./none"], {"KUBECONFIG": "/elsewhere"}),
]


@pytest.mark.parametrize(
    "arguments, env", [r[1:] for r in KUBECONFIG_SOURCES], ids=[r[0] for r in KUBECONFIG_SOURCES]
)
def test_modules_run_without_become_and_resolve_the_kubeconfig_in_the_working_directory(
    tmp_path: pathlib.Path, arguments: list[str], env: dict[str, str]
) -> None:
    process = run_without_cluster(tmp_path, *arguments, ANSIBLE_BECOME_EXE="/no/sudo", **env)
    output = " ".join((process.stdout + process.stderr).split())
    (failure,) = find_failures(process.stdout)
    assert failure["reason"] == "unreachable" and mentions(failure["msg"], tmp_path / "none"), output
    assert "Unable to find" not in output, output


def test_vault_encrypted_kubeconfig_is_read_and_its_token_is_not_printed(tmp_path: pathlib.Path) -> None:
    config = {
        "clusters": [{"name": "c", "cluster": {"server": "http://127.0.0.1:9"}}],
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "current-context": "c",
        "users": [{"name": "u", "user": {"token": "swordfish"}}],
    }
    (tmp_path / "password").write_text("marlin77")
    vault = VaultLib([("default", VaultSecret(b"marlin77"))])
    (tmp_path / "kc").write_bytes(vault.encrypt(json.dumps(config)))
    process = run_without_cluster(tmp_path, "-e", "pc_kubeconfig=kc", ANSIBLE_VAULT_PASSWORD_FILE="password")
    output = process.stdout + process.stderr
    assert "http://127.0.0.1:9" in output and "swordfish" not in output, output


@pytest.mark.parametrize("path", PLAYBOOKS, ids=[p.stem for p in PLAYBOOKS])
def test_every_play_disables_become_and_selects_hosts_with_the_targets_plugin(path: pathlib.Path) -> None:
    for each in yaml.safe_load(path.read_text()):
        assert each["become"] is False and "robustmq.placement_center.targets" in each["hosts"]


CONFIGS: list[tuple[t.Any, str, t.Any]] = [
    ("kc", "", "/here/kc"),
    ("./a:../b:/c", "other", "/here/a:/b:/c"),
    ({"contexts": []}, "other", {"contexts": []}),
    ("", "kc", "/here/kc"),
    ("", "/c:kc", "/c:/here/kc"),
    ("", "/c", ""),
    ("", "/c/../d", ""),
    ("", "", ""),
]


@pytest.mark.parametrize("configured, environment, expected", CONFIGS)
def test_resolve_kubeconfig_prefers_the_variable_and_makes_relative_paths_absolute(
    configured: t.Any, environment: str, expected: t.Any
) -> None:
    assert resolve_kubeconfig(configured, environment, "/here") == expected


@pytest.mark.parametrize("role", ["pause", "status", "fleet"])
def test_role_runs_on_the_controller_for_a_host_of_a_remote_inventory(
    tmp_path: pathlib.Path, role: str
) -> None:
    play = {"hosts": "c01", "gather_facts": False, "roles": [f"robustmq.placement_center.{role}"]}
    (tmp_path / "site.yml").write_text(yaml.safe_dump([play]))
    process = run_without_cluster(
        tmp_path, "-i", "hosts.ini", playbook="site.yml", ANSIBLE_SSH_EXECUTABLE="/bin/false"
    )
    assert "KUBECONFIG" in process.stdout and "unreachable=0" in process.stdout, (
        process.stdout + process.stderr
    )
