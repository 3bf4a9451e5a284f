# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The RBAC permissions of ``history`` and ``evidence``. Tests compare them with the Roles and real runs."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.permissions import Permission

HISTORY_PERMISSIONS = (Permission("list", "controllerrevisions", "apps"),)

# Needed in addition to HEALTH_PERMISSIONS and HISTORY_PERMISSIONS. The CLI gets a pod before reading its log.
EVIDENCE_PERMISSIONS = (
    Permission("get", "pods"),
    Permission("get", "pods/log"),
    Permission("list", "services"),
    Permission("list", "configmaps"),
    Permission("list", "leases", "coordination.k8s.io"),
)
