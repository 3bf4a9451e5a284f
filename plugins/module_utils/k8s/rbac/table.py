# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every permission that a playbook uses, by purpose.

This table is the only list of permissions. The check before a run, the scheduled Jobs' Roles and the files in
docs/permissions (``make reference``) all come from it.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import partial

from .model import ADMIN, BACKUP, OBSERVER, OPERATOR, Need, Rule, Scope

ADMISSION = "admissionregistration.k8s.io"
COORDINATION = "coordination.k8s.io"
DISCOVERY = "discovery.k8s.io"
MONITORING = "monitoring.coreos.com"
NETWORKING = "networking.k8s.io"
RBAC = "rbac.authorization.k8s.io"
SNAPSHOTS = "snapshot.storage.k8s.io"
STORAGE = "storage.k8s.io"
POLICIES = "validatingadmissionpolicies validatingadmissionpolicybindings"

_in_namespace = partial(Rule, Scope.NAMESPACE)
_in_drill_namespace = partial(Rule, Scope.DRILL_NAMESPACE)
_in_cluster = partial(Rule, Scope.CLUSTER)

NEEDS: list[Need] = []  # in the order in which the files show them


def _add(role: str, purpose: str, *rules: Rule, alternative: str = "") -> Need:
    NEEDS.append(Need(role, purpose, rules, alternative))
    return NEEDS[-1]


def _move(scope: Scope, rules: tuple[Rule, ...]) -> list[Rule]:
    return [rule._replace(scope=scope) for rule in rules]


def read_secrets(names: Iterable[str]) -> Need:
    """Return the need to read these Secrets, whose names the user has chosen. No name gives no rule."""
    joined = " ".join(names).strip()  # an empty list in a rule would mean all Secrets
    return Need(OPERATOR, "read Secrets", (_in_namespace("", "secrets", "get", joined),) if joined else ())


def forward_ports(pods: Sequence[str]) -> Need:
    """Return the need to forward ports of only these pods."""
    rules = tuple(rule._replace(names=" ".join(pods)) for rule in FORWARD_PORTS.rules)
    return FORWARD_PORTS._replace(rules=rules)


def change_secret(name: str) -> Need:
    """Return the need to read and change one Secret, whose name the user has chosen."""
    return Need(
        OPERATOR, "change the repository's password", (_in_namespace("", "secrets", "get patch", name),)
    )


MEMBER_HEALTH_RULES = (
    _in_namespace("apps", "statefulsets", "get"),
    _in_namespace("", "pods", "list watch"),
    _in_namespace("", "pods/proxy", "get create"),
    _in_namespace("", "configmaps", "get"),
    _in_namespace("", "persistentvolumeclaims events", "list"),
    _in_namespace("policy", "poddisruptionbudgets", "list"),
    _in_namespace(DISCOVERY, "endpointslices", "list"),
)

# observer.yml

OBSERVE = _add(
    OBSERVER,
    "check the cluster's health",
    *MEMBER_HEALTH_RULES,
    _in_namespace("", "configmaps", "list"),
    _in_namespace("apps", "controllerrevisions", "list"),
    _in_namespace(NETWORKING, "networkpolicies", "get"),
    _in_namespace(COORDINATION, "leases", "get"),
    _in_cluster("", "nodes persistentvolumes", "get"),
    _in_cluster(STORAGE, "storageclasses", "get"),
    _in_cluster(SNAPSHOTS, "volumesnapshotclasses", "list"),
)
SHOW_STATUS = _add(
    OBSERVER,
    "check the NetworkPolicies and the schedules",
    _in_namespace(NETWORKING, "networkpolicies", "list"),
    _in_namespace("batch", "cronjobs jobs", "list"),
)
FIND_API_SERVER = _add(
    OBSERVER,
    "find the API server's addresses for the NetworkPolicy",
    Rule(Scope.DEFAULT_NAMESPACE, DISCOVERY, "endpointslices", "list", "kubernetes"),
)
FORWARD_PORTS = _add(
    OBSERVER,
    "reach the broker, and members whose pod proxy is blocked",
    _in_namespace("", "pods/portforward", "get create"),
)
LIST_NODES = _add(OBSERVER, "check where members can run", _in_cluster("", "nodes", "list"))
LIST_BACKUPS = _add(
    OBSERVER,
    "list the backups",
    _in_namespace("batch", "jobs", "list"),
    _in_namespace(SNAPSHOTS, "volumesnapshots", "get list"),
    _in_cluster(SNAPSHOTS, "volumesnapshotcontents", "list"),
)

# backup.yml

RUN_MOVERS = _add(
    BACKUP,
    "run Jobs that read and copy volumes",
    _in_namespace("batch", "jobs", "get create delete"),
    _in_namespace("", "pods pods/log services persistentvolumeclaims", "get"),
    _in_namespace("", "limitranges", "list"),
    _in_cluster("", "namespaces", "get"),
)
KEEP_COPIES = _add(
    BACKUP,
    "create temporary PVCs, and store manifests",
    _in_namespace("", "persistentvolumeclaims", "create delete"),
    _in_namespace("", "configmaps", "create patch delete"),
    _in_namespace("policy", "poddisruptionbudgets", "get"),
    _in_namespace(COORDINATION, "leases", "create"),
)
PATCH_VOLUMES = _add(
    BACKUP, "retain, bind and delete PersistentVolumes", _in_cluster("", "persistentvolumes", "patch")
)
READ_SIGNING_KEY = _add(
    BACKUP,
    "read the backup signing key",
    _in_namespace("", "secrets", "get", "{name}-backup-key"),
    alternative="A key in ``pc_backup_signing_key_file`` needs no Secret.",
)
CREATE_SIGNING_KEY = _add(BACKUP, "create the backup signing key", _in_namespace("", "secrets", "create"))
READ_CERTIFICATE = _add(
    BACKUP, "back up the broker's renewed certificate", _in_namespace("", "secrets", "get", "broker-tls")
)
BACK_UP = _add(
    BACKUP,
    "take a backup",
    _in_namespace("", "pods", "create delete"),
    _in_namespace(COORDINATION, "leases", "patch", "{name}-operation {name}-last-backup"),
)
VERIFY_COPIES = _add(
    BACKUP,
    "isolate the server that verifies a copy",
    # RBAC can limit ``create`` to a name here, because the object is created by a server-side apply.
    _in_namespace(NETWORKING, "networkpolicies", "create patch", "{name}-copies"),
)
TAKE_SNAPSHOTS = _add(
    BACKUP,
    "take and delete snapshots",
    _in_namespace(SNAPSHOTS, "volumesnapshots", "watch create delete"),
    _in_cluster(SNAPSHOTS, "volumesnapshotcontents", "get patch delete"),
)
STOP_FOR_COPY = _add(
    BACKUP,
    "stop a member for a cold backup",
    _in_namespace("apps", "statefulsets", "patch", "{name}"),
    _in_namespace("policy", "poddisruptionbudgets", "patch", "{name}"),
)
LIST_QUOTAS = _add(BACKUP, "check that the quotas admit a pod", _in_namespace("", "resourcequotas", "list"))
LIST_VOLUMES = _add(BACKUP, "find retained volumes", _in_cluster("", "persistentvolumes", "list"))
DRILL = _add(
    BACKUP,
    "record a restore test",
    _in_namespace(COORDINATION, "leases", "patch", "{name}-drill-operation {name}-last-drill"),
)
DRILL_IN_NAMESPACE = _add(
    BACKUP,
    "run a restore test",
    *_move(Scope.DRILL_NAMESPACE, MEMBER_HEALTH_RULES),
    _in_drill_namespace("", "configmaps", "list create delete"),
    _in_drill_namespace("", "secrets services persistentvolumeclaims", "list create delete"),
    _in_drill_namespace(NETWORKING, "networkpolicies", "list create delete"),
    _in_drill_namespace("apps", "statefulsets", "list create delete"),
)
TEST_BROKER_IN_NAMESPACE = _add(
    BACKUP,
    "read the broker's messages, and test an upgrade",
    _in_drill_namespace("", "pods", "create patch"),
    _in_drill_namespace("", "pods/portforward", "get create"),
)

# operator.yml

PAUSE = _add(OPERATOR, "pause an update", _in_namespace("apps", "statefulsets", "get patch"))
OPERATE = _add(
    OPERATOR,
    "change the members and the broker",
    _in_namespace("apps", "statefulsets", "create delete"),
    _in_namespace("", "pods services", "create patch delete"),
    _in_namespace("", "persistentvolumeclaims", "watch patch"),
    _in_namespace("", "secrets", "get list create patch delete"),
    _in_namespace("", "events", "create"),
    _in_namespace("policy", "poddisruptionbudgets", "create patch delete"),
    _in_namespace(NETWORKING, "networkpolicies", "create patch delete"),
    _in_namespace("batch", "cronjobs", "patch"),
    _in_namespace(COORDINATION, "leases", "patch"),
    _in_cluster(STORAGE, "storageclasses volumeattachments", "list"),
)
# backup.yml has these rules too. For an operator's account, the error names operator.yml.
BIND_VOLUMES = PATCH_VOLUMES._replace(role=OPERATOR)
CLONE_VOLUMES = TAKE_SNAPSHOTS._replace(role=OPERATOR, rules=TAKE_SNAPSHOTS.rules + PATCH_VOLUMES.rules)
RETAIN_VOLUMES = BIND_VOLUMES._replace(
    alternative="Without the reclaim policy Retain, deleting a PVC or the namespace deletes the data. A"
    " StorageClass with that policy needs no patch. To accept the risk instead, deploy with"
    " ``pc_storage_reclaim_policy`` set to Delete."
)
RESIZE_PODS = _add(OPERATOR, "resize pods without a restart", _in_namespace("", "pods/resize", "patch"))
FIX_ADDRESSES = _add(
    OPERATOR,
    "give the members fixed addresses",
    _in_namespace("", "endpoints", "get create patch"),
    _in_namespace(DISCOVERY, "endpointslices", "delete"),
    alternative="A cluster that was deployed with ``pc_member_services=false`` needs no Endpoints.",
)
FIX_ADDRESSES_ON_OPENSHIFT = _add(
    OPERATOR,
    "give the members fixed addresses on OpenShift",
    _in_namespace("", "endpoints/restricted", "create"),
)
MANAGE_STORAGE_CLASS = _add(
    OPERATOR,
    "manage the StorageClass",
    _in_cluster(STORAGE, "storageclasses", "get list patch"),
    _in_cluster(STORAGE, "csidrivers", "list"),
    alternative="To use an existing StorageClass as it is, set ``pc_storage_class_managed=false``.",
)
CREATE_STORAGE_CLASS = _add(
    OPERATOR, "create the StorageClass", _in_cluster(STORAGE, "storageclasses", "create")
)
COLLECT_EVIDENCE = _add(
    OPERATOR,
    "collect a support bundle",
    _in_namespace("", "services", "list"),
    _in_namespace(COORDINATION, "leases", "list"),
)
MONITOR = _add(
    OPERATOR,
    "set up monitoring",
    _in_namespace("apps", "statefulsets", "get"),
    _in_namespace("", "services", "get"),
    _in_namespace("", "pods", "list"),
    _in_namespace("", "configmaps", "get list"),
    _in_namespace("batch", "cronjobs", "list"),
    _in_namespace(COORDINATION, "leases", "get create patch delete"),
    _in_namespace(NETWORKING, "networkpolicies", "get create patch delete"),
)
CONFIGURE_PROMETHEUS = _add(
    OPERATOR,
    "configure the Prometheus Operator and Grafana",
    _in_namespace("", "configmaps", "create patch delete"),
    _in_namespace(MONITORING, "podmonitors prometheusrules", "get create patch delete"),
)
FIND_PROMETHEUS = _add(
    OPERATOR,
    "find the labels that Prometheus selects",
    _in_cluster(MONITORING, "prometheuses prometheusagents thanosrulers", "list"),
    _in_cluster("", "namespaces", "get"),
    alternative="Labels in ``pc_monitoring_labels`` need no access to Prometheus.",
)

# admin.yml

READ_KUBELETS = _add(
    ADMIN,
    "read free space, memory use and the DNS domain from the kubelets",
    _in_cluster("", "nodes/proxy", "get"),
)
CHANGE_NODES = _add(ADMIN, "cordon a node, or mark it out of service", _in_cluster("", "nodes", "patch"))
CREATE_NAMESPACE = _add(ADMIN, "create the namespace", _in_cluster("", "namespaces", "create"))
APPLY_NAMESPACE = _add(
    ADMIN,
    "deploy into a new namespace, and remove it after a failed check",
    _in_cluster("", "namespaces", "create patch delete"),
    alternative="Or let an administrator create the namespace first.",
)
IMPORT_SNAPSHOTS = _add(
    ADMIN,
    "recreate lost VolumeSnapshots",
    _in_namespace(SNAPSHOTS, "volumesnapshots", "watch create"),
    _in_cluster(SNAPSHOTS, "volumesnapshotcontents", "get create patch"),
)
PROTECT = _add(
    ADMIN,
    "protect the cluster from deletion",
    _in_cluster(
        ADMISSION, POLICIES, "get create patch delete", "{name}.{namespace}.placement-center.robustmq.io"
    ),
)
DRILL_ANYWHERE = _add(
    ADMIN,
    "run a restore test in a new namespace",
    *_move(Scope.CLUSTER, MEMBER_HEALTH_RULES),
    _in_cluster("", "namespaces", "list create delete"),
    _in_cluster("", "configmaps secrets services persistentvolumeclaims", "create"),
    _in_cluster("apps", "statefulsets", "list create"),
    _in_cluster(NETWORKING, "networkpolicies", "create"),
    alternative="To do without admin.yml, set ``pc_drill_namespace`` to an empty namespace, and bind the"
    " drill Role of backup.yml or operator.yml there.",
)
TEST_BROKER_ANYWHERE = _add(
    ADMIN,
    "read the broker's messages, and test an upgrade, in a new namespace",
    *_move(Scope.CLUSTER, TEST_BROKER_IN_NAMESPACE.rules),
)
_MANAGE = "get list create patch delete"
SCHEDULE = _add(
    ADMIN,
    "schedule Jobs",
    _in_namespace("batch", "cronjobs", _MANAGE),
    _in_namespace("apps", "deployments", _MANAGE),
    _in_namespace("", "configmaps services serviceaccounts", _MANAGE),
    _in_namespace(NETWORKING, "networkpolicies", _MANAGE),
    _in_namespace(RBAC, "roles rolebindings", _MANAGE),
    _in_cluster(RBAC, "clusterroles clusterrolebindings", _MANAGE),
)
SCHEDULE_DRILL = _add(
    ADMIN, "schedule restore tests", _in_drill_namespace(RBAC, "roles rolebindings", _MANAGE)
)
CONFINE_JOBS = _add(
    ADMIN,
    "keep scheduled Jobs away from other teams' volumes and snapshots",
    _in_cluster(ADMISSION, POLICIES, "get create patch delete"),
)
