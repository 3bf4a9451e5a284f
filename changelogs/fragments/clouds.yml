# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - A restic backup of VolumeSnapshots starts 5 pods instead of 11. Its result then has no ``seconds.fill``.
  - A restore in place starts the broker once instead of twice, while it watches the members, so clients return sooner.
  - The time for which the members have been Ready counts as stable time, before an update's first restart and at the end of ``deploy``.
  - The default images are Python 3.15.3, restic 0.20.0, rclone 1.76.1 and Pushgateway 1.11.5. kubernetes.core 7 is supported.
bugfixes:
  - An upgrade no longer repeats its last wait if the StatefulSet controller is slow to see the final write.
  - Helper pods wait for a node that an autoscaler is adding, so the first ``deploy`` works on GKE Autopilot, EKS Auto Mode and Karpenter.
  - On a cluster that prefers IPv6, ``deploy`` fails at once with ``ip_family_unsupported``.
  - The rollback of a restore starts the broker also if the members need more than 15 seconds to start.
  - A move opens its repository before it stops the broker.
  - A test server, restic or rclone that crashes is reported with its signal and its error, and not as a damaged volume.
security_fixes:
  - The test of a NetworkPolicy fails if an ``ipBlock`` admits pods to a port without authentication.
