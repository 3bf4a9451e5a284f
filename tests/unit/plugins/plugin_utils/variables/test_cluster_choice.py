# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory that describes clusters is never ignored silently."""

from __future__ import annotations

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.unit.plugins.failures import find_failures
from tests.unit.plugins.test_playbook_environment import run_without_cluster

SITES = "europe pc_namespace=mq pc_context=prod\nasia pc_namespace=mq pc_context=asia\n"
# The inventory, the playbook with its arguments, and the outcome.
CASES = {
    "a writing run": (SITES, "pause", "refused"),
    "unanswered questions": (SITES, "pause -e pc_hosts= -e pc_namespace=", "refused"),
    "one template for all hosts": (
        "europe\n[all:vars]\npc_context={{ inventory_hostname }}\n",
        "pause",
        "refused",
    ),
    "an empty override": (SITES, "pause -e pc_hosts=europe -e pc_namespace=", "refused"),
    "a reading run": (SITES, "status", "warned"),
    "a fleet check": (SITES, "fleet -e pc_must_pass=true", "warned"),
    "check mode": (SITES, "pause --check", "warned"),
    "a named cluster": (SITES, "pause -e pc_namespace=mq", "warned"),
    "an override": (SITES, "pause -e pc_hosts=europe -e pc_namespace=other", "warned"),
    "a selected host": (SITES, "pause -e pc_hosts=europe -e pc_namespace=mq", "silent"),
    "localhost by name": (SITES, "pause -e pc_hosts=localhost", "silent"),
    "unrelated servers": ("web pc_owner=me\n[all:vars]\npc_namespace=mq\n", "pause", "silent"),
}


def classify(run):
    """Return how the run treated the inventory. The kubeconfig is missing, so every run fails in the end."""
    (failure,) = find_failures(run.stdout)
    if failure["reason"] == "bad_input":
        assert "pc_hosts" in failure["msg"] and run.stdout.count("TASK [") == 1
        return "refused"
    assert "unreachable" in str(failure)
    return "warned" if "pc_hosts" in run.stderr else "silent"


@pytest.mark.parametrize("inventory, command, outcome", CASES.values(), ids=CASES)
def test_inventory_with_no_cluster_selected_stops_a_changing_playbook_and_warns_a_read_only_one(
    tmp_path, inventory, command, outcome
):
    (tmp_path / "sites.ini").write_text(inventory)
    playbook, *arguments = command.split()
    run = run_without_cluster(
        tmp_path, "-i", "sites.ini", *arguments, playbook=f"robustmq.placement_center.{playbook}"
    )
    assert classify(run) == outcome


@pytest.mark.parametrize("arguments, is_ambiguous", [((), True), (("-e", "pc_namespace=mq"), False)])
def test_status_summary_suggests_pc_hosts_if_the_inventory_has_clusters_but_none_is_selected(
    tmp_path, arguments, is_ambiguous
):
    (tmp_path / "sites.ini").write_text(SITES)
    run = run_without_cluster(
        tmp_path, "-i", "sites.ini", *arguments, playbook="robustmq.placement_center.status"
    )
    assert ("pc_hosts=europe" in run.stdout.rpartition("Summary of")[2]) == is_ambiguous


@pytest.mark.parametrize("arguments, is_ambiguous", [((), True), (("-e", "pc_namespace=mq"), False)])
def test_fleet_summary_suggests_no_playbook_command_if_no_cluster_of_the_inventory_is_selected(
    tmp_path, arguments, is_ambiguous
):
    (tmp_path / "sites.ini").write_text(SITES)
    run = run_without_cluster(
        tmp_path, "-i", "sites.ini", *arguments, playbook="robustmq.placement_center.fleet"
    )
    summary = run.stdout.rpartition("Summary of")[2]
    assert ("ansible-playbook" not in summary) == is_ambiguous and summary.count("pc_hosts=europe") == 1


def test_pc_namespace_from_set_fact_selects_the_cluster_so_an_ignored_inventory_only_warns(tmp_path):
    (tmp_path / "sites.ini").write_text(SITES)
    plays = [
        {"hosts": "localhost", "gather_facts": False, "tasks": [{"set_fact": {"pc_namespace": "mq"}}]},
        {"import_playbook": "robustmq.placement_center.pause"},
    ]
    (tmp_path / "site.yml").write_text(yaml.safe_dump(plays))
    assert classify(run_without_cluster(tmp_path, "-i", "sites.ini", playbook="site.yml")) == "warned"


def test_unselected_cluster_in_host_vars_stops_the_playbook_even_without_the_vault_password(tmp_path):
    secret = VaultLib().encrypt("password: x", VaultSecret(b"marlin77")).decode()
    (tmp_path / "sites.ini").write_text("database\neurope\n")
    (tmp_path / "host_vars").mkdir()
    (tmp_path / "host_vars/database.yml").write_text(secret)
    (tmp_path / "host_vars/europe.yml").write_text(
        "pc_kubeconfig: !vault |\n  " + secret.replace("\n", "\n  ")
    )
    assert classify(run_without_cluster(tmp_path, "-i", "sites.ini")) == "refused"
