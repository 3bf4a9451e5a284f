# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The RBAC permissions needed to observe and to deploy a cluster.

A test compares the permissions for observing with the Role in docs/permissions/observe.yml.
"""

from __future__ import annotations

import typing as t


class Permission(t.NamedTuple):
    """One RBAC verb on one resource, either in the cluster's namespace or at cluster scope."""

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


# Needed to deploy a cluster whose PVCs are protected from deletion.
PVC_GUARD_PERMISSION = Permission("patch", "persistentvolumeclaims")


# Needed to deploy a server version that has an administrator account.
ADMIN_SECRET_PERMISSIONS = (Permission("get", "secrets"), Permission("create", "secrets"))


# Needed to create the member Services and to point the members' DNS names at them.
MEMBER_DNS_PERMISSIONS = (
    *(Permission(verb, kind) for kind in ("services", "endpoints") for verb in ("get", "create", "patch")),
    Permission("delete", "endpointslices", "discovery.k8s.io"),
)
