# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user of the cluster with the documented Roles and no other right."""

from __future__ import annotations

import json
import pathlib
import subprocess

import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.permissions import Permission

from tests.integration.support.cluster import Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until

POLICY_DENIAL = "writes to its own namespaces alone"  # by the policy of fence.yml
PERMISSIONS_DIR = pathlib.Path(__file__).parents[4] / "docs/permissions"


class Operator:
    """A service account with the rights of some files, and a kubeconfig of its own."""

    def __init__(
        self, cluster: Cluster, folder: pathlib.Path, *files: str, without: Permission | None = None
    ) -> None:
        self.cluster, self.created_objects = cluster, list[Object]()
        kubectl("create", "namespace", cluster.namespace)
        kubectl("create", "serviceaccount", "operator", "-n", cluster.namespace)
        for file in files:
            for role in load_documented_roles(file):
                self.grant(role, without)
        self.kubeconfig = write_kubeconfig(cluster.namespace, "operator", folder)

    def grant_in_namespace(self, namespace: str, file: str) -> None:
        """The Roles of a file in another namespace than the cluster's."""
        for role in load_documented_roles(file):
            self.grant({**role, "metadata": {**role["metadata"], "namespace": namespace}})

    def apply_admission_policy(self, *namespaces: str) -> None:
        """The documented policy, with this account's name and these namespaces put in."""
        text = (PERMISSIONS_DIR / "fence.yml").read_text()
        own = f"system:serviceaccount:{self.cluster.namespace}:operator"
        for said, meant in (
            ("system:serviceaccount:robustmq:operator", own),
            ("['robustmq', 'robustmq-drill']", str(list(namespaces))),
            ("placement-center-fence", f"placement-center-fence-{self.cluster.namespace}"),
        ):
            assert said in text
            text = text.replace(said, meant)
        kubectl("apply", "-f", "-", text=text)
        for made in yaml.safe_load(text)["items"]:
            self.created_objects.insert(
                0, {"kind": made["kind"], "name": made["metadata"]["name"], "namespace": ""}
            )

        rule = {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create"]}
        role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "rules": [rule]}
        self.grant({**role, "metadata": {"name": "fence-trial", "namespace": "default"}})
        trial = ("create", "configmap", "fence-trial", "-n", "default", "--dry-run=server")
        wait_until(
            lambda: POLICY_DENIAL in run_kubectl_as(self.kubeconfig, *trial), message="the fence stands"
        )

    def grant(self, role: Object, without: Permission | None = None) -> None:
        """Make a Role of its own name, and bind it."""
        space = role["metadata"].get("namespace", self.cluster.namespace)
        name = f"{role['metadata']['name']}-{self.cluster.namespace}"
        role = {**role, "metadata": {"name": name}, "rules": remove_permission(role["rules"], without)}
        binding = {
            "apiVersion": "rbac.authorization.k8s.io/v1",
            "kind": f"{role['kind']}Binding",
            "metadata": {"name": name},
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": role["kind"], "name": name},
            "subjects": [{"kind": "ServiceAccount", "name": "operator", "namespace": self.cluster.namespace}],
        }
        for made in (role, binding):
            kubectl("apply", "-n", space, "-f", "-", text=json.dumps(made))
            self.created_objects.append({"kind": made["kind"], "name": name, "namespace": space})

    def remove(self) -> None:
        for made in self.created_objects:
            space = ("-n", made["namespace"]) if made["namespace"] else ()
            kubectl("delete", made["kind"], made["name"], *space, check=False)


def write_kubeconfig(namespace: str, account: str, folder: pathlib.Path) -> str:
    """A file with the login of a service account."""
    token = kubectl("create", "token", account, "-n", namespace).strip()
    config = json.loads(kubectl("config", "view", "--raw", "-o", "json"))
    config["users"] = [{"name": account, "user": {"token": token}}]
    context = {"cluster": config["clusters"][0]["name"], "user": account, "namespace": namespace}
    config["contexts"] = [{"name": account, "context": context}]
    path = folder / f"{account}.kubeconfig"
    path.write_text(json.dumps({**config, "current-context": account}))
    return str(path)


def run_kubectl_as(login: str, *words: str, text: str | None = None) -> str:
    """What kubectl tells who has this kubeconfig, whether he may or not."""
    command = ["kubectl", "--kubeconfig", login, *words]
    done = subprocess.run(command, check=False, input=text, capture_output=True, text=True, timeout=60)
    return done.stdout + done.stderr


def load_documented_roles(file: str) -> list[Object]:
    """The Roles and ClusterRoles of a file."""
    found = yaml.safe_load((PERMISSIONS_DIR / f"{file}.yml").read_text())
    return list(found.get("items", [found]))


def remove_permission(rules: list[Object], without: Permission | None) -> list[Object]:
    """The rules without one verb on one resource."""
    kept = []
    for rule in rules:
        for resource in rule["resources"]:
            verbs = [
                v
                for v in rule["verbs"]
                if without is None or (v, resource) != (without.verb, without.resource)
            ]
            kept += [{**rule, "resources": [resource], "verbs": verbs}] if verbs else []
    return kept
