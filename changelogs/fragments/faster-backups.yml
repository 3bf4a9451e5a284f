# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    backup, restore, drill - restic and rclone share one pod for each volume. In a backup's result,
    ``seconds.restic`` and ``seconds.fill`` therefore include the hashing of the files.
  - >-
    restore, drill - four volumes are filled at a time instead of two, unless the namespace has a ResourceQuota
    or the repository is a PVC.
  - restore - no longer waits up to 15 seconds for Kubernetes to bind the new PVCs.
  - >-
    backup - the pods that verify the copies prefer another node than the managed broker's, and the test server
    requests almost no CPU, so that it does not delay MQTT deliveries.
