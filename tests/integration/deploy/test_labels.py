# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""deploy, backup, drill and upgrade work where an admission policy requires a label on every object."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator

from tests.integration.support.cluster import Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.upgrade_runs import run_upgrade

LABEL = "cost-centre"
VARIABLES = {"pc_labels": {LABEL: 42}, "pc_pull_secrets": ["registry"]}
KINDS = {
    "": ["pods", "services", "configmaps", "persistentvolumeclaims", "secrets"],
    "apps": ["statefulsets"],
    "batch": ["jobs"],
    "policy": ["poddisruptionbudgets"],
}


@contextlib.contextmanager
def require_label(cluster: Cluster) -> Iterator[None]:
    """Reject new objects in the namespace that lack the label, except for Kubernetes' own CA ConfigMap."""
    name = f"labels-{cluster.namespace}"
    rules = [
        {"apiGroups": [group], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": kinds}
        for group, kinds in KINDS.items()
    ]
    has_label = f"has(object.metadata.labels) && '{LABEL}' in object.metadata.labels"
    spec = {
        "failurePolicy": "Fail",
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": cluster.namespace}},
            "resourceRules": rules,
        },
        "matchConditions": [{"name": "ours", "expression": "object.metadata.name != 'kube-root-ca.crt'"}],
        "validations": [{"expression": has_label, "message": f"a label {LABEL} is wanted"}],
    }
    api_version = "admissionregistration.k8s.io/v1"
    policy = {
        "apiVersion": api_version,
        "kind": "ValidatingAdmissionPolicy",
        "metadata": {"name": name},
        "spec": spec,
    }
    binding = {
        "apiVersion": api_version,
        "kind": "ValidatingAdmissionPolicyBinding",
        "metadata": {"name": name},
        "spec": {"policyName": name, "validationActions": ["Deny"]},
    }
    kubectl(
        "apply", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": [policy, binding]})
    )
    try:
        wait_until(
            lambda: "wanted" in try_create_unlabelled_configmap(cluster),
            bool,
            message="the policy is not in force",
        )
        yield
    finally:
        for kind in ("validatingadmissionpolicybinding", "validatingadmissionpolicy"):
            kubectl("delete", kind, name, check=False)


def try_create_unlabelled_configmap(cluster: Cluster) -> str:
    try:
        return kubectl("create", "configmap", "probe", "-n", cluster.namespace, "--dry-run=server")
    except AssertionError as error:
        return str(error)


def test_every_created_object_has_the_labels_of_pc_labels(cluster):
    kubectl("create", "namespace", cluster.namespace)
    credential_flags = ("--docker-server=r.example", "--docker-username=u", "--docker-password=p")
    kubectl("create", "secret", "docker-registry", "registry", *credential_flags, "-n", cluster.namespace)
    with require_label(cluster):
        failure = cluster.play("deploy").failure()
        assert f"a label {LABEL} is wanted" in failure["msg"], failure
        deployed = cluster.play("deploy", **VARIABLES)
        assert deployed.exit_code == 0, deployed.output
        second_deploy = cluster.play("deploy", **VARIABLES)
        assert second_deploy.exit_code == 0 and second_deploy.changed == 0, second_deploy.output
        wait_healthy(cluster)
        create_backup(cluster)  # no labels are set here: its objects inherit those of the StatefulSet
        drill = cluster.play("drill")
        assert drill.exit_code == 0, drill.output
        assert run_upgrade(cluster, "0.4.0").exit_code == 0
