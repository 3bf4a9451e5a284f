# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - backup - a backup that started together with an upgrade could store a pod template that no member had run. Every operation now checks its
    preconditions under the cluster's Lease, and ``upgrade`` and ``deploy`` hold the Lease from staging a template to the last restart.
  - A variable or module option larger than 2 MiB now fails at once with ``bad_input``, and no longer keeps a run busy for minutes. The limit is
    32 MiB for MQTT users and for an inline kubeconfig.
minor_changes:
  - deploy - a deployment that has something to write now takes the cluster's Lease, and fails with ``operation_running`` while another operation runs.
  - pc_stage, pc_partition_step - the options ``keep_lease`` and ``lease_holder`` pass the Lease from the first task to the second.
  - pc_partition_step, pc_rollback - a run that finds the update finished returns at once, and no longer waits for ``stable_seconds``.
