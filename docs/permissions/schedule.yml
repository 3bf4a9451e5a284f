# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbook schedule, in addition to observe.yml, backup.yml and drill.yml: an account can grant only the permissions that it has.
# Apply with -n NAMESPACE, and bind both to the user. For a scheduled drill, also apply and bind the Role in the drill's namespace.
# This is for administrators: the ClusterRole can change and delete any ClusterRole and ClusterRoleBinding, and any admission policy.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-schedule
    rules:
      - {apiGroups: [batch], resources: [cronjobs], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [apps], resources: [deployments], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [""], resources: [services, serviceaccounts], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: [get, list, create, patch, delete]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-schedule
    rules:
      - {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles, clusterrolebindings], verbs: [get, list, create, patch, delete]}
      - apiGroups: [admissionregistration.k8s.io] # keeps the Jobs away from other teams' volumes and snapshots
        resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
        verbs: [get, create, patch, delete]
