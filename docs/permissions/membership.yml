# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Beside observe.yml and replace_member.yml: playbooks scale, gather, hibernate, wake, fence and recover; beside upgrade.yml: a resize in place.
# Apply with -n NAMESPACE, and bind it to the user. The network policy has the name of the StatefulSet: name yours.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: placement-center-membership
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, create, patch, delete]}
  - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [create]}
  - {apiGroups: [""], resources: [resourcequotas, limitranges], verbs: [list]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], resourceNames: [placement-center], verbs: [get, patch]}
