# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Ansible brings to a playbook from outside: the folder, the inventory, its limit, and privileges."""

from __future__ import annotations

import json
import pathlib
import subprocess
import typing as t

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.robustmq.placement_center.plugins.filter.kubeconfig import resolve_kubeconfig

from tests.messages import mentions
from tests.unit.plugins.failures import find_failures
from tests.unit.plugins.playbooks import run_playbook

ROOT = pathlib.Path(__file__).parents[3]
PLAYBOOKS = sorted((ROOT / "playbooks").glob("*.yml"))
# As an inventory has it for its servers.
INVENTORY = """[placement_center]
c01
[all:vars]
ansible_connection=ssh
ansible_become=true
ansible_python_interpreter=/no/python3
"""


def play(
    folder: pathlib.Path, *words: str, playbook: str = "robustmq.placement_center.pause", **env: str
) -> subprocess.CompletedProcess[str]:
    """The playbook that needs the least, without a cluster."""
    (folder / "hosts.ini").write_text(INVENTORY)
    return run_playbook(
        folder,
        ["-v", playbook, *words],  # -v prints the result of a failure
        {"K8S_AUTH_KUBECONFIG": "", "PWD": "/elsewhere", "KUBECONFIG": "./none", **env},
    )


NOBODY: list[tuple[str, list[str]]] = [
    ("a slip in the group's name", ["-e", "pc_hosts=placement_centre"]),
    ("a limit that leaves nobody", ["--limit", "c01"]),
]


@pytest.mark.parametrize("words", [n[1] for n in NOBODY], ids=[n[0] for n in NOBODY])
def test_a_play_for_nobody_fails(tmp_path: pathlib.Path, words: list[str]) -> None:
    done = play(tmp_path, "-i", "hosts.ini", *words)
    assert done.returncode != 0 and mentions(done.stderr, "robustmq.placement_center.targets", "pc_hosts")


TAGS: list[tuple[list[str], str]] = [
    (["--tags", "nightly"], "robustmq.placement_center.pause"),
    (["--skip-tags", "untagged"], str(ROOT / "playbooks/pause.yml")),  # as AWX calls it
]


@pytest.mark.parametrize("words, playbook", TAGS)
def test_a_play_of_which_tags_leave_nothing_fails(
    tmp_path: pathlib.Path, words: list[str], playbook: str
) -> None:
    done = play(tmp_path, *words, playbook=playbook)
    assert done.returncode != 0 and mentions(done.stderr, "robustmq.placement_center.targets", "--tags")
    (tmp_path / "site.yml").write_text("- import_playbook: robustmq.placement_center.pause\n")
    done = play(tmp_path, *words, playbook="site.yml")
    assert done.returncode == 0, done.stdout + done.stderr


UNREAD: list[tuple[str, str, str]] = [
    ("group_vars/all.yml", "pc_namespace: mq\n", "pc_namespace"),
    ("more.ini", "[all:vars]\npc_hosts=placement_center\n", "pc_hosts"),
]


@pytest.mark.parametrize("name, text, told", UNREAD)
def test_what_ansible_does_not_read_is_told(tmp_path: pathlib.Path, name: str, text: str, told: str) -> None:
    (tmp_path / name).parent.mkdir(exist_ok=True)
    (tmp_path / name).write_text(text)
    inventory = tmp_path / "inventory"
    inventory.mkdir()
    (inventory / "hosts.ini").write_text("localhost\n")
    words = ["-i", str(inventory / "hosts.ini"), *(["-i", name] if name.endswith(".ini") else [])]
    done = play(tmp_path, *words)
    (failure,) = find_failures(done.stdout)
    assert done.returncode == 2 and failure["reason"] == "variable_unread" and mentions(failure["msg"], told)


MISFITS = [
    ("pc_env={A: 1, B: 2}", """-e '{"pc_env": {"A": "1", "B": "2"}}'"""),  # the shell has taken the quotes
    ("pc_env={A", "argument 'pc_env' is of type str"),
    ("pc_replicas=three", "argument 'pc_replicas' is of type str"),
    ("pc_on_failure=rolback", "hold, rollback"),
]


@pytest.mark.parametrize("words, told", MISFITS)
def test_a_value_that_fits_nothing_is_refused_with_a_code(
    tmp_path: pathlib.Path, words: str, told: str
) -> None:
    done = play(tmp_path, "-e", words, playbook="robustmq.placement_center.deploy")
    (failure,) = find_failures(done.stdout)
    assert done.returncode == 2 and failure["reason"] == "bad_input" and told in failure["msg"]


def test_a_run_stays_with_the_cluster_that_it_has_begun_with(tmp_path: pathlib.Path) -> None:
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
    done = play(tmp_path, playbook="site.yml")
    assert done.returncode == 0 and '"context": "one"' in done.stdout, done.stdout + done.stderr


REACHED: list[tuple[str, list[str], dict[str, str]]] = [
    ("no inventory", [], {"ANSIBLE_BECOME": "true"}),
    ("a host of it", ["-i", "hosts.ini", "-e", "pc_hosts=placement_center", "--limit", "c01"], {}),
    ("the environment of Ansible's modules", [], {"K8S_AUTH_KUBECONFIG": "none"}),
    ("the variable", ["-e", "pc_kubeconfig=./none"], {"KUBECONFIG": "/elsewhere"}),
]


@pytest.mark.parametrize("words, env", [r[1:] for r in REACHED], ids=[r[0] for r in REACHED])
def test_modules_run_unprivileged_and_look_where_the_command_was_typed(
    tmp_path: pathlib.Path, words: list[str], env: dict[str, str]
) -> None:
    done = play(tmp_path, *words, ANSIBLE_BECOME_EXE="/no/sudo", **env)
    told = " ".join((done.stdout + done.stderr).split())
    (failure,) = find_failures(done.stdout)
    assert failure["reason"] == "unreachable" and mentions(failure["msg"], tmp_path / "none"), told
    assert "Unable to find" not in told, told


def test_a_kubeconfig_that_ansible_vault_has_encrypted_is_read(tmp_path: pathlib.Path) -> None:
    config = {
        "clusters": [{"name": "c", "cluster": {"server": "http://127.0.0.1:9"}}],
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "current-context": "c",
        "users": [{"name": "u", "user": {"token": "swordfish"}}],
    }
    (tmp_path / "password").write_text("marlin77")
    vault = VaultLib([("default", VaultSecret(b"marlin77"))])
    (tmp_path / "kc").write_bytes(vault.encrypt(json.dumps(config)))
    done = play(tmp_path, "-e", "pc_kubeconfig=kc", ANSIBLE_VAULT_PASSWORD_FILE="password")
    told = done.stdout + done.stderr
    assert "http://127.0.0.1:9" in told and "swordfish" not in told, told


@pytest.mark.parametrize("path", PLAYBOOKS, ids=[p.stem for p in PLAYBOOKS])
def test_every_play_says_so(path: pathlib.Path) -> None:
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


@pytest.mark.parametrize("given, environment, meant", CONFIGS)
def test_which_kubeconfig_is_meant(given: t.Any, environment: str, meant: t.Any) -> None:
    assert resolve_kubeconfig(given, environment, "/here") == meant
