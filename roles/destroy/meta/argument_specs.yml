# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Delete a cluster and keep its data
    description:
      - Deletes all objects of one cluster except its PVCs and volumes. You must confirm with the cluster's name.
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
