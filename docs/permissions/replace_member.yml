# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbook replace_member, in addition to observe.yml.
# Apply with -n NAMESPACE, and bind the Roles and ClusterRoles that you need to the account:
# - The first Role is always needed. The first ClusterRole is needed only if a volume's reclaim policy is not Retain.
# - The two that end in -copy are needed only if a member gets a copy of another member's volume (pc_fill).
# - The two that end in -files replace the ClusterRole -copy if the storage has no VolumeSnapshotClass.
# An account that can create pods can mount every PVC and Secret in the namespace.
# Replace placement-center-copies with NAME-copies, where NAME is your StatefulSet's name.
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
      - {apiGroups: [""], resources: [pods], verbs: [patch, delete]} # patch permits the member's start on an empty volume
      - {apiGroups: [""], resources: [events], verbs: [create]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, create, patch]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, patch]} # blocks evictions while a member is down
      - {apiGroups: [""], resources: [resourcequotas, limitranges], verbs: [list]} # optional: checks that the quotas admit a new pod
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
      - {apiGroups: [""], resources: [nodes], verbs: [list]} # checks that the member can run on the node that gets the copy
