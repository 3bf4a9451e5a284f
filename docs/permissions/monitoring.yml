# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbook monitoring. It needs no other file.
# Apply with -n NAMESPACE, and bind both roles to the account.
# If backups already exist, add report.yml, so that the first run can read their times.
# With pc_monitoring_dest, the Role's last two rules and the ClusterRole are not needed.
# The ClusterRole is optional. With it, the playbook finds the labels that Prometheus selects.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-monitoring
    rules:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
      - {apiGroups: [""], resources: [configmaps], verbs: [list]}
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch, delete]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create, patch, delete]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, create, patch, delete]}
      - {apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules], verbs: [get, create, patch, delete]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-monitoring
    rules:
      - {apiGroups: [monitoring.coreos.com], resources: [prometheuses, prometheusagents, thanosrulers], verbs: [list]}
      - {apiGroups: [""], resources: [namespaces], verbs: [get]}
