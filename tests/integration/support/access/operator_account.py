# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Kubernetes account that has the documented Roles and no other permissions."""

from __future__ import annotations

import json
import pathlib
import subprocess

import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import (
    Need,
    Permission,
    Scope,
    Target,
    render_rules,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule import admission

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until

POLICY_DENIAL = admission.DENIAL
PERMISSIONS_DIR = pathlib.Path(__file__).parents[4] / "docs/permissions"
Without = Permission | None  # to remove from the roles; only its verb and resource count


class Operator:
    """A ServiceAccount with its own kubeconfig, and with files from docs/permissions or single needs."""

    def __init__(
        self, cluster: Cluster, folder: pathlib.Path, *roles: str | Need, without: Without = None
    ) -> None:
        self.cluster, self.created_objects = cluster, list[Object]()
        kubectl("create", "namespace", cluster.namespace)
        kubectl("create", "serviceaccount", "operator", "-n", cluster.namespace)
        self.replace_roles(*roles, without=without)
        self.kubeconfig = write_kubeconfig(cluster.namespace, "operator", folder)

    def replace_roles(self, *roles: str | Need, without: Without = None) -> None:
        """Give the account the Role and ClusterRole of each of these files or needs, and no other role."""
        self.remove()
        for each in roles:
            for role in load_documented_roles(each)[:2] if isinstance(each, str) else self._build_roles(each):
                self.grant(role, without)

    def _build_roles(self, need: Need) -> list[Object]:
        target, name = Target(self.cluster.namespace, NAME), f"need-{table.NEEDS.index(need)}"
        scopes = {"Role": Scope.NAMESPACE, "ClusterRole": Scope.CLUSTER}
        return [build_role(kind, name, render_rules([need], scope, target)) for kind, scope in scopes.items()]

    def grant_in_namespace(self, namespace: str, file: str) -> None:
        """Grant a file's Role in a namespace other than the cluster's."""
        self._grant_elsewhere(namespace, load_documented_roles(file)[0])

    def grant_drill_role(self, namespace: str, file: str = "backup") -> None:
        """Grant a file's Role for the namespace of a restore test."""
        self._grant_elsewhere(namespace, load_documented_roles(file)[2])

    def _grant_elsewhere(self, namespace: str, role: Object) -> None:
        self.grant({**role, "metadata": {**role["metadata"], "namespace": namespace}})

    def apply_admission_policy(self, *namespaces: str) -> None:
        """Apply ``fence.yml`` to limit this account to these namespaces, and wait until it is enforced."""
        text = (PERMISSIONS_DIR / "fence.yml").read_text()
        for example, replacement in (
            ("serviceaccount:robustmq:", f"serviceaccount:{self.cluster.namespace}:"),
            ("['robustmq', 'robustmq-drill']", str(list(namespaces))),
            ("placement-center-fence", f"placement-center-fence-{self.cluster.namespace}"),
        ):
            assert example in text
            text = text.replace(example, replacement)
        kubectl("apply", "-f", "-", text=text)
        for obj in yaml.safe_load(text)["items"]:
            self.created_objects.insert(
                0, {"kind": obj["kind"], "name": obj["metadata"]["name"], "namespace": ""}
            )

        rule = {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create"]}
        role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "rules": [rule]}
        self.grant({**role, "metadata": {"name": "fence-trial", "namespace": "default"}})
        probe_args = ("create", "configmap", "fence-trial", "-n", "default", "--dry-run=server")
        wait_until(
            lambda: POLICY_DENIAL in run_kubectl_as(self.kubeconfig, *probe_args),
            message="the admission policy is not enforced",
        )

    def grant(self, role: Object, without: Without = None) -> None:
        """Create a copy of the Role under a unique name, and bind it to this account."""
        namespace = role["metadata"].get("namespace", self.cluster.namespace)
        name = f"{role['metadata']['name']}-{self.cluster.namespace}"
        role = {**role, "metadata": {"name": name}, "rules": remove_permission(role["rules"], without)}
        binding = {
            "apiVersion": "rbac.authorization.k8s.io/v1",
            "kind": f"{role['kind']}Binding",
            "metadata": {"name": name},
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": role["kind"], "name": name},
            "subjects": [{"kind": "ServiceAccount", "name": "operator", "namespace": self.cluster.namespace}],
        }
        for obj in (role, binding):
            kubectl("apply", "-n", namespace, "-f", "-", text=json.dumps(obj))
            self.created_objects.append({"kind": obj["kind"], "name": name, "namespace": namespace})

    def remove(self) -> None:
        for obj in self.created_objects:
            namespace_flags = ("-n", obj["namespace"]) if obj["namespace"] else ()
            kubectl("delete", obj["kind"], obj["name"], *namespace_flags, check=False)
        self.created_objects.clear()


def write_kubeconfig(namespace: str, account: str, folder: pathlib.Path) -> str:
    """Write a kubeconfig with a token for the ServiceAccount, and return its path."""
    token = kubectl("create", "token", account, "-n", namespace).strip()
    config = json.loads(kubectl("config", "view", "--raw", "-o", "json"))
    config["users"] = [{"name": account, "user": {"token": token}}]
    context = {"cluster": config["clusters"][0]["name"], "user": account, "namespace": namespace}
    config["contexts"] = [{"name": account, "context": context}]
    path = folder / f"{account}.kubeconfig"
    path.write_text(json.dumps({**config, "current-context": account}))
    return str(path)


def run_kubectl_as(kubeconfig: str, *args: str, text: str | None = None) -> str:
    """Run kubectl with this kubeconfig, and return stdout and stderr even if the command fails."""
    command = ["kubectl", "--kubeconfig", kubeconfig, *args]
    result = subprocess.run(command, check=False, input=text, capture_output=True, text=True, timeout=60)
    return result.stdout + result.stderr


def build_role(kind: str, name: str, rules: list[Object]) -> Object:
    """Return a Role or a ClusterRole."""
    return {
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": kind,
        "metadata": {"name": name},
        "rules": rules,
    }


def load_documented_roles(file: str) -> list[Object]:
    """Return the Role, the ClusterRole and the Role for restore tests from a file in docs/permissions."""
    return list(yaml.safe_load((PERMISSIONS_DIR / f"{file}.yml").read_text())["items"])


def remove_permission(rules: list[Object], without: Without) -> list[Object]:
    """Return the RBAC rules without one verb on one resource. None removes nothing."""
    remaining = []
    for rule in rules:
        for resource in rule["resources"]:
            verbs = [
                verb
                for verb in rule["verbs"]
                if without is None or (verb, resource) != (without.verb, without.resource)
            ]
            remaining += [{**rule, "resources": [resource], "verbs": verbs}] if verbs else []
    return remaining
