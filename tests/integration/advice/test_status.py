# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints of ``status``, for a cluster that is unhealthy or has a warning."""

from __future__ import annotations

import json

from tests.integration.support.cluster import NAME, XFS, kubectl
from tests.integration.support.members.faults import corrupt_member
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names


def test_service_missing_hint_offers_a_deploy_command_that_makes_the_cluster_healthy(user):
    kubectl("delete", "service", NAME, "-n", user.cluster.namespace)
    user.paste(user.diagnose("service_missing"), "deploy")
    user.assert_no_problem()


def test_budget_missing_hint_names_deploy_which_recreates_the_pod_disruption_budget(user):
    kubectl("delete", "pdb", NAME, "-n", user.cluster.namespace)
    assert "deploy playbook" in user.diagnose("budget_missing").hint
    user.succeed("deploy")
    user.assert_no_problem("budget_missing")


def test_hint_for_a_deleted_config_map_names_the_deploy_playbook_which_recreates_the_config_map(user):
    volumes = user.cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
    (config_map,) = [volume["configMap"]["name"] for volume in volumes if "configMap" in volume]
    kubectl("delete", "configmap", config_map, "-n", user.cluster.namespace)
    assert "deploy playbook" in user.diagnose("named_missing").hint
    user.succeed("deploy")
    user.assert_no_problem("named_missing")


def test_no_members_hint_offers_a_deploy_command_that_starts_the_members(user):
    user.cluster.scale(0)
    user.paste(user.diagnose("no_members"), "deploy")
    user.assert_no_problem()


def test_asleep_hint_offers_a_wake_command_that_starts_the_hibernated_cluster(user):
    user.succeed("hibernate", pc_backup_first=False)
    user.paste(user.diagnose("asleep"), "wake")
    user.assert_no_problem()


def test_member_fenced_hint_offers_a_command_that_unfences_the_member(user):
    user.succeed("fence", pc_ordinal=2)
    advice = user.diagnose("member_fenced")
    assert "2" in advice.message
    user.paste(advice, "pc_ordinal=2 -e pc_fence=false")
    user.assert_no_problem()


def test_pod_crashing_hint_for_a_damaged_volume_names_replace_member_which_repairs_the_member(user):
    damaged = read_bound_pv_names(user.cluster)[2]
    corrupt_member(user.cluster, 2)
    advice = user.diagnose("pod_crashing")
    assert "replace_member" in advice.hint
    user.succeed("replace_member", pc_ordinal=2)
    user.assert_no_problem()
    assert read_bound_pv_names(user.cluster)[2] != damaged


def test_claim_lost_hint_names_replace_member_with_pc_discard_which_repairs_the_member(user):
    volume = read_bound_pv_names(user.cluster)[2]
    kubectl("delete", "pv", volume, "--wait=false")
    kubectl("patch", "pv", volume, "--type=merge", "-p", json.dumps({"metadata": {"finalizers": None}}))
    advice = user.diagnose("claim_lost")
    assert "replace_member" in advice.hint and "pc_discard" in advice.hint
    user.succeed("replace_member", pc_ordinal=2, pc_discard=f"{NAME}-2")
    user.assert_no_problem()


def test_claim_terminating_hint_names_the_runbook_section_that_repairs_a_deleted_pvc(user):
    kubectl("delete", "pvc", f"data-{NAME}-2", "-n", user.cluster.namespace, "--wait=false")
    assert "A PVC was deleted by mistake" in user.diagnose("claim_terminating").hint
    # This is that section's route without an outage. test_disaster.py follows its numbered steps.
    user.succeed("replace_member", pc_ordinal=2, pc_discard=f"{NAME}-2")
    user.assert_no_problem()


def test_not_expandable_and_volume_full_hints_offer_commands_that_expand_the_pvcs(new_user):
    name = new_user.cluster.namespace
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name},
        "provisioner": "ebs.csi.aws.com",
        "parameters": XFS["pc_storage_parameters"],
    }
    kubectl("create", "-f", "-", text=json.dumps(storage_class))
    try:
        new_user.succeed(
            "deploy", pc_storage_class=name, pc_storage_class_managed=False, pc_storage_size="300Mi"
        )
        new_user.paste(new_user.fail("not_expandable", "expand", pc_storage_size="2Gi"), "kubectl")

        with (find_data_dir(new_user.cluster, 1) / "ballast").open("wb") as ballast:
            ballast.write(bytes(120 << 20))
        new_user.paste(new_user.diagnose("volume_full", pc_min_free_percent=50), "expand", SIZE="2Gi")
        new_user.assert_no_problem(min_free_percent=50)
        pvcs = new_user.cluster.get("pvc")["items"]
        assert {pvc["status"]["capacity"]["storage"] for pvc in pvcs} == {"2Gi"}
    finally:
        kubectl("delete", "storageclass", name)
