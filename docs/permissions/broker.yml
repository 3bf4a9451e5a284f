# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbook broker, in addition to observe.yml. With a managed broker, restore, recover and wake need it too.
# Apply with -n NAMESPACE, and bind the Role to the account.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: placement-center-broker
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [create, patch, delete]}
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  - {apiGroups: [""], resources: [pods], verbs: [create]} # tests the NetworkPolicy, and new settings on a trial server
  - {apiGroups: [""], resources: [pods, pods/resize], verbs: [patch]} # optional: changes CPU and memory without a restart
  - {apiGroups: [""], resources: [services, configmaps], verbs: [get, create, patch, delete]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, create, patch]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, patch, delete]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [create]} # optional: binds an earlier volume of any size
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, list, create, patch, delete]}
  - {apiGroups: [""], resources: [resourcequotas, limitranges], verbs: [list]} # optional: checks that the quotas admit a new pod
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
