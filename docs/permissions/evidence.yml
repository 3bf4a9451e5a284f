# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbook evidence and the module pc_evidence, in addition to observe.yml. It gives no access to Secrets.
# Apply with -n NAMESPACE, and bind the Role to the account.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: placement-center-evidence
rules:
  - {apiGroups: [""], resources: [pods, pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [services, configmaps], verbs: [list]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [list]}
