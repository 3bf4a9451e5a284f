# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For every playbook that changes the members or the broker, and for evidence and monitoring.
# It includes backup.yml.
# Apply with -n NAMESPACE. Bind the Role placement-center-operator there with a RoleBinding.
# Bind the ClusterRole with a ClusterRoleBinding.
# For drill, also apply with -n DRILL_NAMESPACE, and bind only the Role placement-center-operator-drill there.
# Keep nothing of value in that namespace.
# `make reference` generates this file.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-operator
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
      # To run Jobs that read and copy volumes:
      - {apiGroups: [batch], resources: [jobs], verbs: [get, create, delete]}
      - {apiGroups: [""], resources: [pods, pods/log, services, persistentvolumeclaims], verbs: [get]}
      - {apiGroups: [""], resources: [limitranges], verbs: [list]}
      # To create temporary PVCs, and store manifests:
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [create, delete]}
      - {apiGroups: [""], resources: [configmaps], verbs: [create, patch, delete]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get]}
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
      # To create the backup signing key:
      - {apiGroups: [""], resources: [secrets], verbs: [create]}
      # To take a backup:
      - {apiGroups: [""], resources: [pods], verbs: [create, delete]}
      # To take and delete snapshots:
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [watch, create, delete]}
      # To check that the quotas admit a pod:
      - {apiGroups: [""], resources: [resourcequotas], verbs: [list]}
      # To pause an update:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get, patch]}
      # To change the members and the broker:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [create, delete]}
      - {apiGroups: [""], resources: [pods, services], verbs: [create, patch, delete]}
      - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [watch, patch]}
      - {apiGroups: [""], resources: [secrets], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [""], resources: [events], verbs: [create]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [create, patch, delete]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, patch, delete]}
      - {apiGroups: [batch], resources: [cronjobs], verbs: [patch]}
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [patch]}
      # To resize pods without a restart:
      - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
      # To give the members fixed addresses:
      - {apiGroups: [""], resources: [endpoints], verbs: [get, create, patch]}
      - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [delete]}
      # To give the members fixed addresses on OpenShift:
      - {apiGroups: [""], resources: [endpoints/restricted], verbs: [create]}
      # To collect a support bundle:
      - {apiGroups: [""], resources: [services], verbs: [list]}
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [list]}
      # To set up monitoring:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
      - {apiGroups: [""], resources: [services], verbs: [get]}
      - {apiGroups: [""], resources: [pods], verbs: [list]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get, list]}
      - {apiGroups: [batch], resources: [cronjobs], verbs: [list]}
      - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch, delete]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create, patch, delete]}
      # To configure the Prometheus Operator and Grafana:
      - {apiGroups: [""], resources: [configmaps], verbs: [create, patch, delete]}
      - {apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules], verbs: [get, create, patch, delete]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-operator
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
      # To run Jobs that read and copy volumes:
      - {apiGroups: [""], resources: [namespaces], verbs: [get]}
      # To retain, bind and delete PersistentVolumes:
      - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
      # To take and delete snapshots:
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [get, patch, delete]}
      # To find retained volumes:
      - {apiGroups: [""], resources: [persistentvolumes], verbs: [list]}
      # To change the members and the broker:
      - {apiGroups: [storage.k8s.io], resources: [storageclasses, volumeattachments], verbs: [list]}
      # To manage the StorageClass:
      - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get, list, patch]}
      - {apiGroups: [storage.k8s.io], resources: [csidrivers], verbs: [list]}
      # To create the StorageClass:
      - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [create]}
      # To find the labels that Prometheus selects:
      - {apiGroups: [monitoring.coreos.com], resources: [prometheuses, prometheusagents, thanosrulers], verbs: [list]}
      - {apiGroups: [""], resources: [namespaces], verbs: [get]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-operator-drill
    rules:
      # To run a restore test:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
      - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
      - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
      - {apiGroups: [""], resources: [configmaps], verbs: [get]}
      - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
      - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
      - {apiGroups: [""], resources: [configmaps], verbs: [list, create, delete]}
      - {apiGroups: [""], resources: [secrets, services, persistentvolumeclaims], verbs: [list, create, delete]}
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list, create, delete]}
      - {apiGroups: [apps], resources: [statefulsets], verbs: [list, create, delete]}
      # To read the broker's messages, and test an upgrade:
      - {apiGroups: [""], resources: [pods], verbs: [create, patch]}
      - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
