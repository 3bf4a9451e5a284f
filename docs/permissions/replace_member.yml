# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Beside observe.yml: playbook replace_member. Apply with -n NAMESPACE, and bind them to the user. The ClusterRole is needed only where a
# volume's reclaim policy is not Retain. The two named ...-copy are needed only where a member gets a copy of another's volume (pc_fill); who may
# create pods in a namespace can mount its claims and its Secrets. The network policy of opened copies is NAME-copies: name yours. The two named
# ...-files take the place of the ClusterRole ...-copy where the storage has no VolumeSnapshotClass.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-replace-member
    rules:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get, patch]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [patch, delete]}
      - {apiGroups: [""], resources: [pods], verbs: [delete]}
      - {apiGroups: [""], resources: [events], verbs: [create]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, create, patch]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, patch]} # closed while a member is away
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-replace-member
    rules:
      - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-replace-member-copy
    rules:
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list, watch, create, delete]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, watch]}
      - {apiGroups: [""], resources: [pods], verbs: [get, create]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], resourceNames: [placement-center-copies], verbs: [patch]}
      - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-replace-member-copy
    rules:
      - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [get, patch, delete]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-replace-member-files
    rules:
      - {apiGroups: [batch], resources: [jobs], verbs: [get, create, delete]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-replace-member-files
    rules:
      - {apiGroups: [""], resources: [nodes], verbs: [list]} # may the member run where the copy is made?
