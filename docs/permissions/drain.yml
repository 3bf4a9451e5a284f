# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Beside observe.yml and upgrade.yml: playbook drain with pc_cordon. Without it somebody else cordons the nodes, and this is not needed.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: placement-center-drain
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list, patch]}
