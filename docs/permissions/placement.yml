# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Beside observe.yml, and optional: status with pc_what_if and its concerns about spread and network policies; a restore after total loss, which
# spreads the new volumes over zones.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: placement-center-placement
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list]}
  - {apiGroups: [apps], resources: [daemonsets], verbs: [list]} # only for the concern policies_unenforced
