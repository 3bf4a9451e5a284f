---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The RBAC rules of release 0.6.0, by scope: some of its documented files, and what its schedule playbook granted the Jobs.
observe.yml:
  Role:
    - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
    - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
    - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
    - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get]}
    - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get]}
    - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
  ClusterRole:
    - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
    - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
backup.yml:
  Role:
    - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, delete]}
    - {apiGroups: [""], resources: [pods], verbs: [get, create, delete]}
    - {apiGroups: [""], resources: [pods/log], verbs: [get]}
    - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, delete]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list, watch, create, delete]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, patch, delete]}
    - {apiGroups: [""], resources: [secrets], resourceNames: [placement-center-backup-key], verbs: [get]}
    - {apiGroups: [""], resources: [secrets], verbs: [create]}
    - {apiGroups: [""], resources: [services], verbs: [get]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], resourceNames: [placement-center-copies], verbs: [patch]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, patch]}
    - {apiGroups: [apps], resources: [statefulsets], verbs: [patch]}
    - {apiGroups: [""], resources: [limitranges], verbs: [list]}
    - {apiGroups: [""], resources: [resourcequotas], verbs: [list]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
  ClusterRole:
    - {apiGroups: [""], resources: [namespaces], verbs: [get]}
    - {apiGroups: [""], resources: [nodes], verbs: [list]}
    - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [get, list, patch, delete]}
upgrade.yml:
  Role:
    - {apiGroups: [apps], resources: [statefulsets], verbs: [get, patch]}
    - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get, create, patch]}
    - {apiGroups: [""], resources: [secrets], verbs: [create]}
    - {apiGroups: [""], resources: [pods], verbs: [get, create, delete]}
    - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [patch]}
    - {apiGroups: [""], resources: [events], verbs: [create]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, patch]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, patch]}
    - {apiGroups: [""], resources: [limitranges], verbs: [list]}
    - {apiGroups: [""], resources: [resourcequotas], verbs: [list]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
  ClusterRole:
    - {apiGroups: [""], resources: [nodes], verbs: [list]}
snapshot-job:
  Role:
    - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
    - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
    - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
    - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
    - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
    - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get, list]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
    - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, delete]}
    - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, delete]}
    - {apiGroups: [""], resources: [pods, pods/log, services], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [create, patch, delete]}
    - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [placement-center-backup-key]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get]}
    - {apiGroups: [""], resources: [limitranges], verbs: [list]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [patch], resourceNames: [placement-center-operation, placement-center-last-backup]}
    - {apiGroups: [""], resources: [pods], verbs: [create, delete]}
    - {apiGroups: [""], resources: [secrets], verbs: [create]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, patch], resourceNames: [placement-center-copies]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [watch, create, delete]}
  ClusterRole:
    - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
    - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
    - {apiGroups: [""], resources: [namespaces], verbs: [get]}
    - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [list]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [get, patch, delete]}
cold-job:
  Role:
    - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
    - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
    - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
    - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
    - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
    - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get, list]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
    - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, delete]}
    - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, delete]}
    - {apiGroups: [""], resources: [pods, pods/log, services], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [create, patch, delete]}
    - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [placement-center-backup-key]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get]}
    - {apiGroups: [""], resources: [limitranges], verbs: [list]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [patch], resourceNames: [placement-center-operation, placement-center-last-backup]}
    - {apiGroups: [""], resources: [pods], verbs: [create, delete]}
    - {apiGroups: [""], resources: [secrets], verbs: [create]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, patch], resourceNames: [placement-center-copies]}
    - {apiGroups: [apps], resources: [statefulsets], verbs: [patch], resourceNames: [placement-center]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [patch], resourceNames: [placement-center]}
  ClusterRole:
    - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
    - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
    - {apiGroups: [""], resources: [namespaces], verbs: [get]}
    - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [list]}
    - {apiGroups: [""], resources: [nodes], verbs: [list]}
live-job:
  Role:
    - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
    - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
    - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
    - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
    - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
    - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get, list]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
    - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, delete]}
    - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, delete]}
    - {apiGroups: [""], resources: [pods, pods/log, services], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [create, patch, delete]}
    - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [placement-center-backup-key]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get]}
    - {apiGroups: [""], resources: [limitranges], verbs: [list]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [patch], resourceNames: [placement-center-operation, placement-center-last-backup]}
    - {apiGroups: [""], resources: [pods], verbs: [create, delete]}
    - {apiGroups: [""], resources: [secrets], verbs: [create]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, patch], resourceNames: [placement-center-copies]}
  ClusterRole:
    - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
    - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
    - {apiGroups: [""], resources: [namespaces], verbs: [get]}
    - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [list]}
drill-job:
  Role:
    - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
    - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
    - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
    - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
    - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
    - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get, list]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
    - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, delete]}
    - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, delete]}
    - {apiGroups: [""], resources: [pods, pods/log, services], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [create, patch, delete]}
    - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [placement-center-backup-key]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get]}
    - {apiGroups: [""], resources: [limitranges], verbs: [list]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [patch], resourceNames: [placement-center-drill-operation, placement-center-last-drill]}
  ClusterRole:
    - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
    - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
    - {apiGroups: [""], resources: [namespaces], verbs: [get]}
    - {apiGroups: [""], resources: [persistentvolumes], verbs: [patch]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [list]}
  DrillRole:
    - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
    - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
    - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
    - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, delete]}
    - {apiGroups: [""], resources: [secrets, services, persistentvolumeclaims], verbs: [list, create, delete]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list, create, delete]}
    - {apiGroups: [apps], resources: [statefulsets], verbs: [get, list, create, delete]}
    - {apiGroups: [""], resources: [pods], verbs: [create, patch]}
    - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
status-job:
  Role:
    - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
    - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create]}
    - {apiGroups: [""], resources: [persistentvolumeclaims, events], verbs: [list]}
    - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
    - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
    - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
    - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]}
    - {apiGroups: [""], resources: [configmaps], verbs: [get, list]}
    - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get]}
    - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
    - {apiGroups: [batch], resources: [cronjobs, jobs], verbs: [list]}
  ClusterRole:
    - {apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [get]}
    - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
