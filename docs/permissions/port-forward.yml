# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Optional, beside observe.yml: reach the members although a NetworkPolicy blocks the API server's pod proxy. Apply with -n NAMESPACE, and bind
# it to the user. For the playbook drill, also apply it in the drill's namespace.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: placement-center-port-forward
rules:
  - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
