# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbook drill with pc_drill_namespace, in addition to observe.yml and backup.yml.
# Apply with -n DRILL_NAMESPACE, and bind the Role to the account there. Keep nothing of value in that namespace.
# If the members have a pull Secret, also grant get on that Secret in the cluster's namespace, so that the test members get a copy. Otherwise
# they can run only on nodes that already have the image.
# If your own pod template refers to other Secrets, the account must be able to read those too.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: placement-center-drill
rules:
  - {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, delete]}
  - {apiGroups: [""], resources: [secrets, services, persistentvolumeclaims], verbs: [list, create, delete]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list, create, delete]}
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get, list, create, delete]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
  - {apiGroups: [""], resources: [pods], verbs: [create, patch]} # optional: runs the test broker, and tests an upgrade
  - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]} # optional: reads the test broker's messages
  - {apiGroups: [""], resources: [events], verbs: [list]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
