# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a policy wants a label on everything, a cluster is deployed, backed up, drilled and updated."""

from __future__ import annotations

import contextlib
import json
import typing as t

from tests.integration.support.cluster import Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.upgrade_runs import run_upgrade

LABEL = "cost-centre"
GIVEN = {"pc_labels": {LABEL: 42}, "pc_pull_secrets": ["registry"]}
KINDS = {
    "": ["pods", "services", "configmaps", "persistentvolumeclaims", "secrets"],
    "apps": ["statefulsets"],
    "batch": ["jobs"],
    "policy": ["poddisruptionbudgets"],
}


@contextlib.contextmanager
def wanted(cluster: Cluster) -> t.Iterator[None]:
    """Nothing is made in the namespace without the label, but by Kubernetes itself."""
    name = f"labels-{cluster.namespace}"
    rules = [
        {"apiGroups": [group], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": kinds}
        for group, kinds in KINDS.items()
    ]
    has = f"has(object.metadata.labels) && '{LABEL}' in object.metadata.labels"
    spec = {
        "failurePolicy": "Fail",
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": cluster.namespace}},
            "resourceRules": rules,
        },
        "matchConditions": [{"name": "ours", "expression": "object.metadata.name != 'kube-root-ca.crt'"}],
        "validations": [{"expression": has, "message": f"a label {LABEL} is wanted"}],
    }
    of = "admissionregistration.k8s.io/v1"
    policy = {"apiVersion": of, "kind": "ValidatingAdmissionPolicy", "metadata": {"name": name}, "spec": spec}
    binding = {
        "apiVersion": of,
        "kind": "ValidatingAdmissionPolicyBinding",
        "metadata": {"name": name},
        "spec": {"policyName": name, "validationActions": ["Deny"]},
    }
    kubectl(
        "apply", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": [policy, binding]})
    )
    try:
        wait_until(lambda: "wanted" in probe(cluster), bool, message="the policy is not in force")
        yield
    finally:
        for kind in ("validatingadmissionpolicybinding", "validatingadmissionpolicy"):
            kubectl("delete", kind, name, check=False)


def probe(cluster: Cluster) -> str:
    try:
        return kubectl("create", "configmap", "probe", "-n", cluster.namespace, "--dry-run=server")
    except AssertionError as refused:
        return str(refused)


def test_everything_that_is_made_has_the_labels_that_are_told(cluster):
    kubectl("create", "namespace", cluster.namespace)
    login = ("--docker-server=r.example", "--docker-username=u", "--docker-password=p")
    kubectl("create", "secret", "docker-registry", "registry", *login, "-n", cluster.namespace)
    with wanted(cluster):
        refused = cluster.play("deploy").failure()
        assert f"a label {LABEL} is wanted" in refused["msg"], refused
        deployed = cluster.play("deploy", **GIVEN)
        assert deployed.exit_code == 0, deployed.output
        again = cluster.play("deploy", **GIVEN)
        assert again.exit_code == 0 and again.changed == 0, again.output
        wait_healthy(cluster)
        create_backup(cluster)  # nothing is told here: what it makes is like the set
        drill = cluster.play("drill")
        assert drill.exit_code == 0, drill.output
        assert run_upgrade(cluster, "0.4.0").exit_code == 0
