# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill (restore test) restores a backup alongside its cluster, verifies it and signs the result.

The drill then deletes everything that it created. The running cluster is not affected.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import RESTIC, create_backup, create_repository
from tests.integration.support.playbooks.restore_runs import list_drill_leftovers
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    run_upgrade,
    start_upgrade,
    wait_for_condition,
)
from tests.support.phrases import Phrase

KINDS = "statefulsets,configmaps,secrets,services,persistentvolumeclaims,networkpolicies"


def read_object_versions(cluster: Cluster, ignored_config_map: str) -> Object:
    """Return the objects' resourceVersions and the member pods' UIDs, except for one ConfigMap."""
    pods = {
        p["metadata"]["name"]: p["metadata"]["uid"]
        for p in cluster.get("pods")["items"]
        if p["metadata"]["labels"].get("component") == NAME
    }
    return {
        **{
            name: version
            for name, version in cluster.read_resource_versions().items()
            if name != f"ConfigMap/{ignored_config_map}"
        },
        **pods,
    }


@pytest.mark.long
def test_drill_verifies_a_backup_and_changes_nothing_in_the_running_cluster(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    kubeconfig = operator("backup", table.DRILL_ANYWHERE, table.TEST_BROKER_ANYWHERE).kubeconfig
    deploy_cluster(cluster)
    wait_healthy(cluster)
    backup_id = create_backup(cluster)["id"]
    check_namespace_policy_rejects_a_drill_before_copying(cluster)

    failure = run_upgrade(cluster, "0.4.0", pc_proof_max_age=1).failure()
    assert failure["reason"] == "proof_too_old", failure
    before = read_object_versions(cluster, f"{NAME}-b-{backup_id}")
    with Writer(cluster) as writer:
        run = start_upgrade(cluster, "", "drill", pc_step_timeout=120)
        run.wait_for_output(Phrase.DRILL_STARTS_MEMBERS)
        run.kill()
        assert any(each.startswith("Namespace/") for each in list_drill_leftovers(cluster))
        cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
        second_run = cluster.play("drill")
        assert second_run.exit_code == 0, second_run.output
    result = second_run.last_result("pc_drill")
    assert (
        result["id"] == backup_id
        and result["proven"]
        and any(each.startswith("Namespace/") for each in result["cleaned"])
    )
    wait_for_condition(lambda: list_drill_leftovers(cluster) == [], "the drill's objects are deleted")
    assert read_object_versions(cluster, f"{NAME}-b-{backup_id}") == before
    (listed_backup,) = cluster.run_module("pc_backup_info")["backups"]
    assert (listed_backup["level"], listed_backup["proven"]) == (3, result["proven"])
    del cluster.env["K8S_AUTH_KUBECONFIG"]
    assert run_upgrade(cluster, "0.4.0", "--check", pc_proof_max_age=1, pc_backup_max_age=1).exit_code == 0
    assert writer.find_lost_writes() == []

    check_drill_reads_a_repository_on_a_pvc(cluster)


def test_restore_test_in_an_existing_namespace_passes_with_limited_roles_and_leaves_no_object_there(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account, drill_namespace = operator("backup"), f"{cluster.namespace}-drill"
    deploy_cluster(cluster)
    wait_healthy(cluster)
    backup_id = create_backup(cluster)["id"]
    for invalid_namespace in (
        drill_namespace,
        cluster.namespace,
    ):  # a missing namespace, and the members' namespace
        failure = cluster.run_module("pc_drill", "--check", scratch=invalid_namespace)
        assert failure["reason"] == "bad_input" and invalid_namespace in failure["msg"], failure
    kubectl("create", "namespace", drill_namespace)
    try:
        for namespace in (cluster.namespace, drill_namespace):
            kubectl("label", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted")
        account.grant_drill_role(drill_namespace)
        account.apply_admission_policy(cluster.namespace, drill_namespace)
        kubectl("create", "configmap", "owners", "-n", drill_namespace)
        objects_before = kubectl("get", KINDS, "-n", drill_namespace, "-o", "name")
        cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
        killed_run = start_upgrade(
            cluster, "", "drill", pc_step_timeout=120, pc_drill_namespace=drill_namespace
        )
        killed_run.wait_for_output(Phrase.DRILL_STARTS_MEMBERS)
        killed_run.kill()

        run = cluster.play("drill", pc_drill_namespace=drill_namespace)
        assert run.exit_code == 0, run.output
        result = run.last_result("pc_drill")
        assert (result["id"], result["scratch"]) == (backup_id, drill_namespace)
        assert f"StatefulSet/{NAME}" in result["cleaned"]
        assert kubectl("get", KINDS, "-n", drill_namespace, "-o", "name") == objects_before
        wait_for_condition(lambda: list_drill_leftovers(cluster) == [], "the drill's objects are deleted")
    finally:
        kubectl("delete", "namespace", drill_namespace, "--wait=false")


def check_drill_reads_a_repository_on_a_pvc(cluster: Cluster) -> None:
    create_repository(cluster)
    backup_id = create_backup(cluster, **RESTIC)["id"]
    run = cluster.play("drill", **RESTIC)
    assert run.exit_code == 0 and run.last_result("pc_drill")["id"] == backup_id, run.output
    wait_for_condition(lambda: list_drill_leftovers(cluster) == [], "the drill's objects are deleted")


def build_owner_label_policy(cluster: Cluster) -> list[Object]:
    """Return an admission policy and its binding, which reject the namespaces of this cluster's drills."""
    api, name = "admissionregistration.k8s.io/v1", f"owned-{cluster.namespace}"
    is_drill_namespace = (
        "has(object.metadata.labels) && 'placement-center.robustmq.io/drill' in object.metadata.labels &&"
        f" object.metadata.labels['placement-center.robustmq.io/drill'] == '{cluster.namespace}'"
    )
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["namespaces"]}
    policy = {
        "matchConstraints": {"resourceRules": [rule]},
        "matchConditions": [{"name": "drills", "expression": is_drill_namespace}],
        "validations": [
            {"expression": "'owner' in object.metadata.labels", "message": "a label owner is missing"}
        ],
    }
    binding = {"policyName": name, "validationActions": ["Deny"]}
    return [
        {"apiVersion": api, "kind": "ValidatingAdmissionPolicy", "metadata": {"name": name}, "spec": policy},
        {
            "apiVersion": api,
            "kind": "ValidatingAdmissionPolicyBinding",
            "metadata": {"name": name},
            "spec": binding,
        },
    ]


def check_namespace_policy_rejects_a_drill_before_copying(cluster: Cluster) -> None:
    policy = build_owner_label_policy(cluster)
    try:
        for each in policy:
            kubectl("apply", "-f", "-", text=json.dumps(each))
        time.sleep(5)  # until the API server enforces the policy
        run = cluster.play("drill")
        assert "a label owner is missing" in run.failure()["msg"], run.output
        assert not any(Phrase.VOLUME_FILLED in line for line in run.output.splitlines()), run.output
        assert list_drill_leftovers(cluster) == []
    finally:
        for each in reversed(policy):
            kubectl("delete", each["kind"], each["metadata"]["name"], check=False)
