# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup restored beside the cluster that it was made of: proven, signed, gone again, and that cluster none
the wiser.
"""

from __future__ import annotations

import json
import time
import typing as t

import pytest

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
from tests.phrases import Phrase

KINDS = "statefulsets,configmaps,secrets,services,persistentvolumeclaims,networkpolicies"


def untouched(cluster: Cluster, but: str) -> Object:
    """Every object of the cluster and its pods, with their versions; without the one that may change."""
    pods = {
        p["metadata"]["name"]: p["metadata"]["uid"]
        for p in cluster.get("pods")["items"]
        if p["metadata"]["labels"].get("component") == NAME
    }
    return {
        **{
            name: version
            for name, version in cluster.read_resource_versions().items()
            if name != f"ConfigMap/{but}"
        },
        **pods,
    }


@pytest.mark.long
def test_a_drill_proves_a_backup_and_touches_nothing(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    kubeconfig = operator("observe", "backup", "drill-anywhere").kubeconfig
    deploy_cluster(cluster)
    wait_healthy(cluster)
    backup = create_backup(cluster)["id"]
    check_namespace_policy_rejects_a_drill_before_copying(cluster)

    refused = run_upgrade(cluster, "0.4.0", pc_proof_max_age=1).failure()
    assert refused["reason"] == "proof_too_old", refused
    before = untouched(cluster, f"{NAME}-b-{backup}")
    with Writer(cluster) as writer:
        run = start_upgrade(cluster, "", "drill", pc_step_timeout=120)
        run.wait_for_output(Phrase.DRILL_STARTS_MEMBERS)
        run.kill()
        assert any(each.startswith("Namespace/") for each in list_drill_leftovers(cluster))
        cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
        again = cluster.play("drill")
        assert again.exit_code == 0, again.output
    result = again.last_result("pc_drill")
    assert (
        result["id"] == backup
        and result["proven"]
        and any(each.startswith("Namespace/") for each in result["cleaned"])
    )
    wait_for_condition(lambda: list_drill_leftovers(cluster) == [], "all of it is gone")
    assert untouched(cluster, f"{NAME}-b-{backup}") == before
    (known,) = cluster.run_module("pc_backup_info")["backups"]
    assert (known["level"], known["proven"]) == (3, result["proven"])
    del cluster.env["K8S_AUTH_KUBECONFIG"]
    assert run_upgrade(cluster, "0.4.0", "--check", pc_proof_max_age=1, pc_backup_max_age=1).exit_code == 0
    assert writer.find_lost_writes() == []

    check_drill_reads_a_repository_on_a_pvc(cluster)


def test_in_a_prepared_namespace_two_roles_and_a_fence_are_enough(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    account, scratch = operator("observe", "backup"), f"{cluster.namespace}-drill"
    deploy_cluster(cluster)
    wait_healthy(cluster)
    backup = create_backup(cluster)["id"]
    for wrong in (scratch, cluster.namespace):  # one is not there yet, in the other the members live
        told = cluster.run_module("pc_drill", "--check", scratch=wrong)
        assert told["reason"] == "bad_input" and wrong in told["msg"], told
    kubectl("create", "namespace", scratch)
    try:
        for space in (cluster.namespace, scratch):
            kubectl("label", "namespace", space, "pod-security.kubernetes.io/enforce=restricted")
        account.grant_in_namespace(scratch, "drill")
        account.apply_admission_policy(cluster.namespace, scratch)
        kubectl("create", "configmap", "owners", "-n", scratch)
        there = kubectl("get", KINDS, "-n", scratch, "-o", "name")
        cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
        begun = start_upgrade(cluster, "", "drill", pc_step_timeout=120, pc_drill_namespace=scratch)
        begun.wait_for_output(Phrase.DRILL_STARTS_MEMBERS)
        begun.kill()

        run = cluster.play("drill", pc_drill_namespace=scratch)
        assert run.exit_code == 0, run.output
        found = run.last_result("pc_drill")
        assert (found["id"], found["scratch"]) == (backup, scratch)
        assert f"StatefulSet/{NAME}" in found["cleaned"]
        assert kubectl("get", KINDS, "-n", scratch, "-o", "name") == there
        wait_for_condition(lambda: list_drill_leftovers(cluster) == [], "all of it is gone")
    finally:
        kubectl("delete", "namespace", scratch, "--wait=false")


def check_drill_reads_a_repository_on_a_pvc(cluster: Cluster) -> None:
    create_repository(cluster)
    backup = create_backup(cluster, **RESTIC)["id"]
    run = cluster.play("drill", **RESTIC)
    assert run.exit_code == 0 and run.last_result("pc_drill")["id"] == backup, run.output
    wait_for_condition(lambda: list_drill_leftovers(cluster) == [], "all of it is gone")


def only_owned_namespaces(cluster: Cluster) -> list[Object]:
    """A policy that refuses the namespaces of this cluster's drills."""
    api, name = "admissionregistration.k8s.io/v1", f"owned-{cluster.namespace}"
    of_drills = (
        "has(object.metadata.labels) && 'placement-center.robustmq.io/drill' in object.metadata.labels &&"
        f" object.metadata.labels['placement-center.robustmq.io/drill'] == '{cluster.namespace}'"
    )
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["namespaces"]}
    policy = {
        "matchConstraints": {"resourceRules": [rule]},
        "matchConditions": [{"name": "drills", "expression": of_drills}],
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
    policy = only_owned_namespaces(cluster)
    try:
        for each in policy:
            kubectl("apply", "-f", "-", text=json.dumps(each))
        time.sleep(5)  # until the API server goes by it
        run = cluster.play("drill")
        assert "a label owner is missing" in run.failure()["msg"], run.output
        assert not any(Phrase.VOLUME_FILLED in line for line in run.output.splitlines()), run.output
        assert list_drill_leftovers(cluster) == []
    finally:
        for each in reversed(policy):
            kubectl("delete", each["kind"], each["metadata"]["name"], check=False)
