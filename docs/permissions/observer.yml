# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbooks status, fleet, history and report. It grants no write to objects, and no Secret.
# Apply with -n NAMESPACE. Bind the Role placement-center-observer there with a RoleBinding.
# Bind the ClusterRole with a ClusterRoleBinding.
# `make reference` generates this file.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-observer
    rules:
      # To check the cluster's health:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
      - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
      - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get]}
      - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
      - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
      - {apiGroups: [""], resources: [configmaps], verbs: [list]}
      - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get]}
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
      # To check the NetworkPolicies and the schedules:
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
      - {apiGroups: [batch], resources: [cronjobs, jobs], verbs: [list]}
      # To reach the broker, and members whose pod proxy is blocked:
      - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
      # To list the backups:
      - {apiGroups: [batch], resources: [jobs], verbs: [list]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-observer
    rules:
      # To check the cluster's health:
      - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
      - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
      # To find the API server's addresses for the NetworkPolicy:
      - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list], resourceNames: [kubernetes]}
      # To check where members can run:
      - {apiGroups: [""], resources: [nodes], verbs: [list]}
      # To list the backups:
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [list]}
