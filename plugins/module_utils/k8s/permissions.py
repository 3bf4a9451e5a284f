# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What looking at a cluster and collecting evidence need of RBAC. The Roles in docs/permissions grant exactly
this, which a test compares.
"""

from __future__ import annotations

import typing as t


class Permission(t.NamedTuple):
    """One verb on one resource, in the cluster's namespace or (``everywhere``) at the cluster scope."""

    verb: str
    resource: str
    group: str = ""
    is_cluster_scoped: bool = False


HEALTH_PERMISSIONS = (
    Permission("get", "statefulsets", "apps"),
    Permission("list", "pods"),
    Permission("watch", "pods"),
    Permission("get", "pods/proxy"),
    Permission("create", "pods/proxy"),
    Permission("get", "configmaps"),
    Permission("list", "persistentvolumeclaims"),
    Permission("list", "events"),
    Permission("list", "poddisruptionbudgets", "policy"),
    Permission("list", "endpointslices", "discovery.k8s.io"),
    Permission("get", "nodes", "", True),
)


PVC_GUARD_PERMISSION = Permission("patch", "persistentvolumeclaims")  # of a deployment that guards claims


# Of a deployment whose server has an administrator.
ADMIN_SECRET_PERMISSIONS = (Permission("get", "secrets"), Permission("create", "secrets"))


HISTORY_PERMISSIONS = (Permission("list", "controllerrevisions", "apps"),)


# Beside HEALTH and HISTORY. The program gets a pod before its log.
EVIDENCE_PERMISSIONS = (
    Permission("get", "pods"),
    Permission("get", "pods/log"),
    Permission("list", "services"),
    Permission("list", "configmaps"),
    Permission("list", "networkpolicies", "networking.k8s.io"),
    Permission("list", "leases", "coordination.k8s.io"),
)
