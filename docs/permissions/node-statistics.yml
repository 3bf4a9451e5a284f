# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Optional, in addition to observe.yml: reads the volumes' free space, the servers' memory use, and the cluster's DNS domain at the first deployment.
# Bind the ClusterRole to the account. Without it, status warns that the free space is unknown.
# get on nodes/proxy allows more than reading: an account that can reach a kubelet can run commands in every pod on that node.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: placement-center-node-statistics
rules:
  - {apiGroups: [""], resources: [nodes/proxy], verbs: [get]}
