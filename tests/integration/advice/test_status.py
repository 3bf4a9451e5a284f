# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints of ``status``, for a cluster that is unhealthy or has a warning."""

from __future__ import annotations

import json

from tests.integration.support.cluster import NAME, XFS, kubectl
from tests.integration.support.members.faults import corrupt_member
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names


def test_service_missing(user):
    kubectl("delete", "service", NAME, "-n", user.cluster.namespace)
    user.paste(user.diagnose("service_missing"), "deploy")
    user.assert_no_problem()


def test_budget_missing(user):
    kubectl("delete", "pdb", NAME, "-n", user.cluster.namespace)
    assert "deploy playbook" in user.diagnose("budget_missing").hint
    user.succeed("deploy")
    user.assert_no_problem("budget_missing")


def test_named_missing(user):
    volumes = user.cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
    (config_map,) = [volume["configMap"]["name"] for volume in volumes if "configMap" in volume]
    kubectl("delete", "configmap", config_map, "-n", user.cluster.namespace)
    assert "deploy playbook" in user.diagnose("named_missing").hint
    user.succeed("deploy")
    user.assert_no_problem("named_missing")


def test_no_members(user):
    user.cluster.scale(0)
    user.paste(user.diagnose("no_members"), "deploy")
    user.assert_no_problem()


def test_asleep(user):
    user.succeed("hibernate", pc_backup_first=False)
    user.paste(user.diagnose("asleep"), "wake")
    user.assert_no_problem()


def test_member_fenced(user):
    user.succeed("fence", pc_ordinal=2)
    advice = user.diagnose("member_fenced")
    assert "2" in advice.message
    user.paste(advice, "pc_ordinal=2 -e pc_fence=false")
    user.assert_no_problem()


def test_pod_crashing_on_a_damaged_volume(user):
    damaged = read_bound_pv_names(user.cluster)[2]
    corrupt_member(user.cluster, 2)
    advice = user.diagnose("pod_crashing")
    assert "replace_member" in advice.hint
    user.succeed("replace_member", pc_ordinal=2)
    user.assert_no_problem()
    assert read_bound_pv_names(user.cluster)[2] != damaged


def test_claim_lost(user):
    volume = read_bound_pv_names(user.cluster)[2]
    kubectl("delete", "pv", volume, "--wait=false")
    kubectl("patch", "pv", volume, "--type=merge", "-p", json.dumps({"metadata": {"finalizers": None}}))
    advice = user.diagnose("claim_lost")
    assert "replace_member" in advice.hint and "pc_discard" in advice.hint
    user.succeed("replace_member", pc_ordinal=2, pc_discard=f"{NAME}-2")
    user.assert_no_problem()


def test_claim_terminating(user):
    kubectl("delete", "pvc", f"data-{NAME}-2", "-n", user.cluster.namespace, "--wait=false")
    assert "A PVC was deleted by mistake" in user.diagnose("claim_terminating").hint
    # This is that section's route without an outage. test_disaster.py follows its numbered steps.
    user.succeed("replace_member", pc_ordinal=2, pc_discard=f"{NAME}-2")
    user.assert_no_problem()


def test_not_expandable_and_volume_full(new_user):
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
