# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Beside observe.yml: playbook restore. Apply with -n NAMESPACE, and bind both to the user. Where the namespace itself is lost, its Roles
# are too: whoever restores it has restore-lost.yml, and everything below in the new one. The Secret with the signing key is
# NAME-backup-key: name yours. The profile v0_4 needs administrator.yml too.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-restore
    rules:
      - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, delete]}
      - {apiGroups: [""], resources: [pods], verbs: [delete]} # where several members are not Ready, Kubernetes stops none
      - {apiGroups: [""], resources: [pods/log], verbs: [get]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, patch, delete]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [""], resources: [secrets], resourceNames: [placement-center-backup-key], verbs: [get]}
      - {apiGroups: [""], resources: [services], verbs: [get, create]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch]} # patch opens one that a killed run has left closed, and can go
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get, create, patch, delete]}
      - {apiGroups: [""], resources: [events], verbs: [create]}
      - {apiGroups: [""], resources: [resourcequotas, limitranges], verbs: [list]}
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-restore
    rules:
      - {apiGroups: [""], resources: [namespaces], verbs: [get]}
      - {apiGroups: [""], resources: [persistentvolumes], verbs: [list, patch]}
      - {apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [list]}
