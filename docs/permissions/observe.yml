# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# pc_health, pc_pvc_check, pc_history, playbooks status and history. Apply with -n NAMESPACE, and bind both to the user.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-observe
    rules:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
      - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
      - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
      - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get]} # are those there that members mount?
      - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get]} # which labels a broker needs; can go
      - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-observe
    rules:
      - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
      - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
