# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbooks deploy and destroy, in addition to observe.yml. The profile v0_4 also needs administrator.yml.
# A StorageClass with the reclaim policy Delete also needs retain-volumes.yml.
# Apply with -n NAMESPACE, and bind the Role and the ClusterRole to the account.
# The namespace must exist. To let deploy create it, also grant create, patch and delete on namespaces. deploy uses delete to remove its new
# namespace if a precondition check fails.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-deploy
    rules:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get, create, patch, delete]}
      - {apiGroups: [""], resources: [pods], verbs: [create]} # tests the NetworkPolicy
      - {apiGroups: [""], resources: [pods], verbs: [delete]} # a pod stuck on a broken template, and pods left by a deleted StatefulSet
      - {apiGroups: [""], resources: [pods], verbs: [patch]} # permits a new member's start on an empty volume
      - {apiGroups: [""], resources: [services], verbs: [get, create, patch, delete]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch, delete]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [""], resources: [resourcequotas], verbs: [list]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [patch, delete]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [list]} # destroy lists leftovers of replace_member
      - {apiGroups: [batch], resources: [cronjobs], verbs: [list, patch]} # optional: destroy suspends the schedules
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-deploy
    rules:
      - {apiGroups: [""], resources: [namespaces], verbs: [get]}
      - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get, list, create, patch]}
      - {apiGroups: [storage.k8s.io], resources: [csidrivers], verbs: [list]}
      - {apiGroups: [""], resources: [nodes], verbs: [list]}
