# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Optional, for the playbooks upgrade, rollback, restart and drain: sends MQTT test messages through a broker.
# Apply with -n and the broker's namespace, and bind the Role to the account.
# Replace broker-credentials if the broker's password is in another Secret, or if you set pc_mqtt_secret.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: placement-center-client-probe
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [broker-credentials], verbs: [get]}
