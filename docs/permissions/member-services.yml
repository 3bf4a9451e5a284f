# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Optional, for the profile v0_4: gives each member a fixed address, so that a restart does not stall MQTT clients.
# Apply with -n NAMESPACE, and bind the Role to the account.
# An account that only upgrades or restarts members needs only the first rule.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: placement-center-member-services
rules:
  - {apiGroups: [""], resources: [pods], verbs: [patch]} # takes a terminating pod out of its Service
  - {apiGroups: [""], resources: [services, endpoints], verbs: [get, create, patch]}
  - {apiGroups: [""], resources: [endpoints/restricted], verbs: [create]} # OpenShift requires this for ClusterIPs in Endpoints
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [delete]}
