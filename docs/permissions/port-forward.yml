# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Optional, in addition to observe.yml: reaches the members even if a NetworkPolicy blocks the API server's pod proxy.
# The playbook restore also needs it to bring back the Secrets that a backup contains.
# Without it, the playbook broker cannot see which MQTT users are connected, and restarts the broker for every removed user or new password.
# Apply with -n NAMESPACE, and bind the Role to the account.
# For the playbook drill, also apply and bind it in the drill's namespace.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: placement-center-port-forward
rules:
  - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
