# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbooks status and history, and the modules pc_health, pc_pvc_check and pc_history.
# Apply with -n NAMESPACE, and bind the Role and the ClusterRole to the account.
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
      - {apiGroups: [""], resources: [configmaps], verbs: [get]} # checks that the members' ConfigMaps exist
      - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, list]}
      - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-observe
    rules:
      - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
      - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
