# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# For the playbooks backup, and drill with pc_drill_namespace. It includes observer.yml.
# In resourceNames, replace placement-center with your StatefulSet's name, and broker-tls with the name of the
# broker's TLS Secret. Add the Secrets that the members' pods use, such as a pull Secret: drill copies them.
# Apply with -n NAMESPACE. Bind the Role placement-center-backup there with a RoleBinding.
# Bind the ClusterRole with a ClusterRoleBinding.
# For drill, also apply with -n DRILL_NAMESPACE, and bind only the Role placement-center-backup-drill there.
# Keep nothing of value in that namespace.
# `make reference` generates this file.
---
apiVersion: v1
kind: List
items:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-backup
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
      # To read the backup signing key:
      - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [placement-center-backup-key]}
      # To create the backup signing key:
      - {apiGroups: [""], resources: [secrets], verbs: [create]}
      # To back up the broker's renewed certificate:
      - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [broker-tls]}
      # To take a backup:
      - {apiGroups: [""], resources: [pods], verbs: [create, delete]}
      - apiGroups: [coordination.k8s.io]
        resources: [leases]
        verbs: [patch]
        resourceNames: [placement-center-operation, placement-center-last-backup]
      # To isolate the server that verifies a copy:
      - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, patch], resourceNames: [placement-center-copies]}
      # To take and delete snapshots:
      - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [watch, create, delete]}
      # To stop a member for a cold backup:
      - {apiGroups: [apps], resources: [statefulsets], verbs: [patch], resourceNames: [placement-center]}
      - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [patch], resourceNames: [placement-center]}
      # To check that the quotas admit a pod:
      - {apiGroups: [""], resources: [resourcequotas], verbs: [list]}
      # To record a restore test:
      - apiGroups: [coordination.k8s.io]
        resources: [leases]
        verbs: [patch]
        resourceNames: [placement-center-drill-operation, placement-center-last-drill]
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: placement-center-backup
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
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: placement-center-backup-drill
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
