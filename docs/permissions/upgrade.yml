# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbooks upgrade, rollback, restart and drain, and for a deploy that changes the pod template, in addition to observe.yml.
# Apply with -n NAMESPACE, and bind the Role and the ClusterRole to the account.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-upgrade
    rules:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get, patch]}
      - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, create, patch]}
      - {apiGroups: [""], resources: [secrets], verbs: [create]} # optional: only a dry run, which checks that the template's Secrets exist
      - {apiGroups: [""], resources: [pods], verbs: [get, create, delete]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [patch]}
      - {apiGroups: [""], resources: [events], verbs: [create]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, patch]} # blocks evictions while a member is down
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, patch]} # follows a change of the engine port
      - {apiGroups: [""], resources: [limitranges], verbs: [list]} # sets the resource requests of helper pods
      - {apiGroups: [""], resources: [resourcequotas], verbs: [list]} # optional: checks that the quotas admit a new pod
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-upgrade
    rules:
      - {apiGroups: [""], resources: [nodes], verbs: [list]}
