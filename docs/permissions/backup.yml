# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbook backup and the modules pc_backup and pc_backup_info, in addition to observe.yml.
# Apply with -n NAMESPACE, and bind the Role and the ClusterRole to the account.
# An account that can create Jobs and pods can mount every PVC and Secret in the namespace.
# Replace placement-center-backup-key with NAME-backup-key, where NAME is your StatefulSet's name. If you use a signing key file, you can
# remove that name, and the rule that creates Secrets.
# Replace broker-tls with the name of the broker's TLS Secret. Otherwise a snapshot backup can miss a renewed certificate.
# Replace placement-center-copies with NAME-copies. Otherwise no test server can verify the copies.
# Only a cold backup needs patch on statefulsets.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-backup
    rules:
      - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, delete]}
      - {apiGroups: [""], resources: [pods], verbs: [get, create, delete]}
      - {apiGroups: [""], resources: [pods/log], verbs: [get]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, delete]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list, watch, create, delete]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [""], resources: [secrets], resourceNames: [placement-center-backup-key, broker-tls], verbs: [get]}
      - {apiGroups: [""], resources: [secrets], verbs: [create]}
      - {apiGroups: [""], resources: [services], verbs: [get]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], resourceNames: [placement-center-copies], verbs: [patch]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, patch]} # patch is optional: blocks evictions during a cold backup
      - {apiGroups: [apps], resources: [statefulsets], verbs: [patch]}
      - {apiGroups: [""], resources: [limitranges], verbs: [list]} # sets the resource requests of helper pods
      - {apiGroups: [""], resources: [resourcequotas], verbs: [list]} # optional: checks that the quotas admit a new pod after a cold backup
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-backup
    rules:
      - {apiGroups: [""], resources: [namespaces], verbs: [get]}
      - {apiGroups: [""], resources: [nodes], verbs: [list]} # checks that a member stopped for a cold backup can be scheduled again
      - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [get, list, patch, delete]}
