# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbooks deploy, broker and destroy, if the StorageClass has the reclaim policy Delete.
# deploy and broker set each new volume's policy to Retain. destroy sets it back when it deletes the PVCs.
# Bind the ClusterRole to the account. fence.yml can limit the permission to the volumes of one namespace.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: placement-center-retain-volumes
rules:
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [get, patch]}
