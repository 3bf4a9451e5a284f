# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    Evictions that a killed run has blocked stay blocked until the cluster is healthy. A refused ``restart`` or ``drain``, or any other run that took the Lease,
    allowed evictions while a member was still down.
  - >-
    backup - retention no longer deletes the last backup of the managed broker's messages. A backup counts as incomplete if the broker's StatefulSet is missing,
    or if its PVC is missing, unbound or Terminating.
  - >-
    recover - refuse a mixture of the volumes of two destroyed clusters. ``destroy`` records which volumes belong together, and warns if it may not patch
    PersistentVolumes. Volumes without that record can still be recovered.
