# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The RBAC rules of the scheduled Jobs. Pure. A test compares them with the Roles in docs/permissions."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.broker_names import list_possible_names

SNAPSHOTS = "snapshot.storage.k8s.io"
NETWORKING = "networking.k8s.io"
COORDINATION = "coordination.k8s.io"


def _build_rule(group: str, resources: str, verbs: str, names: t.Sequence[str] = ()) -> Object:
    rule = {"apiGroups": [group], "resources": resources.split(), "verbs": verbs.split()}
    return {**rule, "resourceNames": list(names)} if names else rule


_HEALTH_RULES = (
    _build_rule("", "pods", "list watch"),
    _build_rule("", "pods/proxy", "get create"),
    _build_rule("", "persistentvolumeclaims events", "list"),
    _build_rule("policy", "poddisruptionbudgets", "list"),
    _build_rule("discovery.k8s.io", "endpointslices", "list"),
)
DRILL_NAMESPACE_RULES = (
    *_HEALTH_RULES,
    _build_rule("", "configmaps", "get list create delete"),
    _build_rule("", "secrets services persistentvolumeclaims", "list create delete"),
    _build_rule(NETWORKING, "networkpolicies", "list create delete"),
    _build_rule("apps", "statefulsets", "get list create delete"),
)


def build_namespace_rules(
    playbook: str, name: str, is_cold: bool = False, pod_secrets: t.Sequence[str] = ()
) -> list[Object]:
    """Return the rules that a playbook needs in the cluster's namespace.

    :param is_cold: backups stop a member, so they change the StatefulSet and its PodDisruptionBudget.
    :param pod_secrets: the Secrets that a drill copies for its test members.
    """
    rules = [
        *_HEALTH_RULES,
        _build_rule("apps", "statefulsets", "get"),
        _build_rule("apps", "controllerrevisions", "list"),
        _build_rule("", "configmaps", "get list"),
        _build_rule(NETWORKING, "networkpolicies", "get"),
        _build_rule(COORDINATION, "leases", "get"),
    ]
    if playbook == "status":
        return [*rules, _build_rule("batch", "cronjobs jobs", "list")]

    rules += [
        _build_rule("batch", "jobs", "get list create delete"),
        _build_rule("", "pods persistentvolumeclaims", "get create delete"),
        _build_rule("", "pods/log services", "get"),
        _build_rule(SNAPSHOTS, "volumesnapshots", "get list watch create delete"),
        _build_rule("", "configmaps", "create patch delete"),
        _build_rule("", "secrets", "get", [f"{name}-backup-key"]),
        _build_rule("", "secrets", "create"),
        _build_rule(NETWORKING, "networkpolicies", "create"),
        _build_rule(NETWORKING, "networkpolicies", "patch", [f"{name}-copies"]),
        _build_rule("policy", "poddisruptionbudgets", "get"),
        _build_rule("", "limitranges", "list"),
        _build_rule(COORDINATION, "leases", "create patch"),
    ]
    if playbook == "backup" and is_cold:
        rules += [
            _build_rule("apps", "statefulsets", "patch"),
            _build_rule("policy", "poddisruptionbudgets", "patch"),
        ]
    if playbook == "drill" and pod_secrets:
        rules.append(_build_rule("", "secrets", "get", pod_secrets))
    return rules


def build_probe_rules(name: str, mqtt_secret: str) -> list[Object]:
    """Return the further rules with which ``status`` sends MQTT test messages."""
    secrets = (
        [mqtt_secret] if mqtt_secret else [f"{broker}-credentials" for broker in list_possible_names(name)]
    )
    return [_build_rule("", "pods/portforward", "get create"), _build_rule("", "secrets", "get", secrets)]


def build_cluster_rules(playbook: str) -> list[Object]:
    """Return the rules for cluster-scoped objects that a playbook needs."""
    rules = [
        _build_rule("", "nodes persistentvolumes", "get"),
        _build_rule("storage.k8s.io", "storageclasses", "get"),
        _build_rule(SNAPSHOTS, "volumesnapshotclasses", "list"),
    ]
    if playbook == "status":
        return rules
    return [
        *rules,
        _build_rule("", "namespaces", "get"),
        _build_rule("", "nodes", "list"),
        _build_rule("", "persistentvolumes", "patch"),
        _build_rule(SNAPSHOTS, "volumesnapshotcontents", "get list patch delete"),
    ]
