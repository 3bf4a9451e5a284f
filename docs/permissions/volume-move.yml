# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Optional, in addition to observe.yml and upgrade.yml: drain, upgrade and restart measure once how long a volume takes to move to another node.
# Apply with -n NAMESPACE, and bind both to the user.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-volume-move
    rules:
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [create, delete]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-volume-move
    rules:
      - {apiGroups: [""], resources: [persistentvolumes], verbs: [list, patch]} # so that the temporary volume is deleted
