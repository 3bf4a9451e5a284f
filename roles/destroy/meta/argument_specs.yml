# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Delete a cluster and keep its data
    description:
      - >-
        You must confirm with the cluster's name. The PVCs and their volumes, the StorageClass, the namespace and the Secret C(NAME-admin)
        are kept. A later deployment with the same size and StorageClass uses the same data again.
      - >-
        With C(destroy_claims), the PVCs are deleted too. This includes guarded PVCs, even in a Terminating namespace that is waiting
        for them.
    options:
      destroy_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      destroy_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      destroy_confirm:
        description: The cluster's name, as confirmation. The role fails on any other value.
        type: str
        default: ""
      destroy_claims:
        description: Also delete the PVCs. Volumes of a StorageClass with the reclaim policy Retain are still kept.
        type: bool
        default: false
      destroy_purge:
        description: >-
          Also delete the PVCs, the retained volumes, the schedules, the alerts and the Secrets. Backups stay, and so does their
          signing key.
        type: bool
        default: false
        version_added: 0.7.0
      destroy_wait_timeout:
        description: Seconds to wait until the pods are deleted.
        type: raw
