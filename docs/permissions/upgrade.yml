# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Beside observe.yml: playbooks upgrade, rollback, restart and drain, and deploy on a set whose template changes. Apply with -n NAMESPACE, and bind
# both to the user.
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
      - {apiGroups: [""], resources: [secrets], verbs: [create]} # rehearsed alone, to learn whether one that a template names is there; can go
      - {apiGroups: [""], resources: [pods], verbs: [get, create, delete]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [patch]}
      - {apiGroups: [""], resources: [events], verbs: [create]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, patch]} # closed while a member is away
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, patch]} # follows a change of the engine port
      - {apiGroups: [""], resources: [limitranges], verbs: [list]} # what pods beside the members have to ask for
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-upgrade
    rules:
      - {apiGroups: [""], resources: [nodes], verbs: [list]}
