# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The RBAC rules of the scheduled Jobs. Pure. A test compares them with the Roles in docs/permissions."""

from __future__ import annotations

import typing as t

from ..aliases import Object, Options
from ..backup.plan import resolve_source
from ..cluster import names
from ..cluster.broker_names import get_credentials_name, list_possible_names

SNAPSHOTS = "snapshot.storage.k8s.io"
NETWORKING = "networking.k8s.io"
COORDINATION = "coordination.k8s.io"


def _build_rule(group: str, resources: str, verbs: str, only: t.Sequence[str] = ()) -> Object:
    rule = {"apiGroups": [group], "resources": resources.split(), "verbs": verbs.split()}
    return {**rule, "resourceNames": list(only)} if only else rule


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
DRILL_BROKER_RULES = (
    _build_rule("", "pods", "create patch"),
    _build_rule("", "pods/portforward", "get create"),
)


def build_secret_rule(secret_names: t.Sequence[str]) -> Object:
    """Return the rule for reading these Secrets. The list must not be empty, which would mean all."""
    return _build_rule("", "secrets", "get", secret_names)


def _get_backup_source(playbook: str, variables: Options) -> str:
    """Return how a backup reads the volumes, or an empty string for another playbook."""
    return resolve_source(variables.get("pc_backup_source", "auto")) if playbook == "backup" else ""


def build_namespace_rules(
    playbook: str, name: str, variables: Options, pod_secrets: t.Sequence[str] = ()
) -> list[Object]:
    """Return the rules that a playbook with these variables needs in the cluster's namespace.

    :param pod_secrets: the Secrets that a drill copies for its test members.
    """
    rules = [
        *_HEALTH_RULES,
        _build_rule("apps", "statefulsets", "get"),
        _build_rule("apps", "controllerrevisions", "list"),
        _build_rule("", "configmaps", "get list"),
        _build_rule(NETWORKING, "networkpolicies", "get list"),
        _build_rule(COORDINATION, "leases", "get"),
    ]
    if playbook == "status":
        return [*rules, _build_rule("batch", "cronjobs jobs", "list")]

    scope = names.get_drill_lease_scope(name) if playbook == "drill" else name
    leases = [names.get_operation_lease_name(scope), names.get_last_run_lease_name(name, playbook)]
    rules += [
        _build_rule("batch", "jobs", "get list create delete"),
        _build_rule("", "persistentvolumeclaims", "get create delete"),
        _build_rule("", "pods pods/log services", "get"),
        _build_rule(SNAPSHOTS, "volumesnapshots", "get list"),
        _build_rule("", "configmaps", "create patch delete"),
        build_secret_rule([names.get_signing_key_secret_name(name)]),
        _build_rule("policy", "poddisruptionbudgets", "get"),
        _build_rule("", "limitranges", "list"),
        _build_rule(COORDINATION, "leases", "create"),
        _build_rule(COORDINATION, "leases", "patch", leases),
    ]
    if playbook == "drill":
        return [*rules, build_secret_rule(pod_secrets)] if pod_secrets else rules

    rules += [
        _build_rule("", "pods", "create delete"),
        _build_rule("", "secrets", "create"),  # the signing key
        # RBAC can limit ``create`` to a name here, because the object is created by a server-side apply.
        _build_rule(NETWORKING, "networkpolicies", "create patch", [f"{name}-copies"]),
    ]
    source = _get_backup_source(playbook, variables)
    if source == "snapshot":
        rules.append(_build_rule(SNAPSHOTS, "volumesnapshots", "watch create delete"))
    elif source == "cold":
        rules.append(_build_rule("apps", "statefulsets", "patch", [name]))
        rules.append(_build_rule("policy", "poddisruptionbudgets", "patch", [name]))
    return rules


def build_probe_rules(name: str, mqtt_secret: str, tls_secret: str) -> list[Object]:
    """Return the further rules with which ``status`` sends MQTT test messages and checks the certificate."""
    secrets = (
        [mqtt_secret]
        if mqtt_secret
        else [get_credentials_name(broker) for broker in list_possible_names(name)]
    )
    secrets += [tls_secret] if tls_secret else []
    return [_build_rule("", "pods/portforward", "get create"), build_secret_rule(secrets)]


def build_cluster_rules(playbook: str, variables: Options) -> list[Object]:
    """Return the rules for cluster-scoped objects that a playbook with these variables needs."""
    rules = [
        _build_rule("", "nodes persistentvolumes", "get"),
        _build_rule("storage.k8s.io", "storageclasses", "get"),
        _build_rule(SNAPSHOTS, "volumesnapshotclasses", "list"),
    ]
    if playbook == "status":
        return rules
    rules += [
        _build_rule("", "namespaces", "get"),
        _build_rule("", "persistentvolumes", "patch"),  # the reclaim policy of temporary volumes
        _build_rule(SNAPSHOTS, "volumesnapshotcontents", "list"),
    ]
    source = _get_backup_source(playbook, variables)
    if source == "snapshot":
        rules.append(_build_rule(SNAPSHOTS, "volumesnapshotcontents", "get patch delete"))
    elif source == "cold":
        rules.append(_build_rule("", "nodes", "list"))
    return rules
