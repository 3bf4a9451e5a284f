# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbook drill without pc_drill_namespace, instead of drill.yml. Bind the ClusterRole to the account.
# Each restore test creates a namespace with an unpredictable name, so these permissions apply to all namespaces.
# An account that can create StatefulSets in kube-system is in effect a cluster administrator. Prefer drill.yml, or apply fence.yml first.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: placement-center-drill-anywhere
rules:
  - {apiGroups: [""], resources: [namespaces], verbs: [list, create, delete]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get, create]}
  - {apiGroups: [""], resources: [secrets, services], verbs: [create]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, create]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create]}
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get, list, create]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
  - {apiGroups: [""], resources: [pods], verbs: [create, patch]} # optional: runs the test broker, and tests an upgrade
  - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]} # optional: reads the test broker's messages
  - {apiGroups: [""], resources: [events], verbs: [list]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
