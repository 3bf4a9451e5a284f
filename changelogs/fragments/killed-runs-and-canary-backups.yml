# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    backup - backups, also scheduled ones, continue while a canary waits or an upgrade is paused, instead of failing with ``revisions_differ``. Such a backup
    restores to the image and the pod template that the copied member ran.
bugfixes:
  - >-
    A cancelled ``upgrade`` or ``deploy`` could still write its pod template seconds later. Every write and every wait of every playbook now checks that
    ``ansible-playbook`` is alive and that the run has the Lease. A run that must stop only cleans up.
