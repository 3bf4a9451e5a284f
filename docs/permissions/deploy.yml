# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Beside observe.yml: playbooks deploy and destroy. Apply with -n NAMESPACE, and bind all to the user. The namespace exists already;
# whoever lets deploy make it grants create and patch on namespaces too, and delete, by which it goes again where something is refused. With
# create on pods a new set's are rehearsed before it is made. The profile v0_4 needs administrator.yml too.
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
      - {apiGroups: [""], resources: [pods], verbs: [delete]} # one that never started on a corrected template; those that a deleted set has left
      - {apiGroups: [""], resources: [services], verbs: [get, create, patch, delete]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch, delete]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [""], resources: [resourcequotas], verbs: [list]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [patch, delete]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [list]} # destroy names what a killed replacement has left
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
