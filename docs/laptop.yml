# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The tutorial's variables, for one node with 2 CPUs and 4 GiB of memory. The volumes use the default StorageClass.
pc_namespace: robustmq
pc_image: ghcr.io/robustmq/robustmq:v0.4.11
pc_profile: v0_4  # the server generation: RobustMQ 0.4

# Many laptop clusters enforce no NetworkPolicy. Every pod can then read all data, so remove this line on a shared cluster.
pc_network_policy: false

# Small requests, so that all pods fit next to Kubernetes' own. A server that runs for days needs the defaults.
pc_resources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {cpu: 1000m, memory: 2Gi}
pc_broker_resources:
  requests: {cpu: 100m, memory: 512Mi}
  limits: {memory: 2Gi}

# Backups go to a restic repository on the PVC "backups", and need no snapshots.
pc_backup_repository: pvc:backups/restic
