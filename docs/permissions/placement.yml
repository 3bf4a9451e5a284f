# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Optional, in addition to observe.yml. Bind the ClusterRole to the account.
# status uses it for pc_what_if, and for warnings about the spread of members.
# After a total loss, restore uses it to spread the new volumes across zones.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: placement-center-placement
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list]}
