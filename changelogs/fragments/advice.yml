# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    backup - a backup that depends on damaged or missing files of a restic repository now repairs the repository, stores the lost data
    again, and warns with ``data_damaged``. Before, every later backup failed.
  - backup - opens and lists a restic repository, and stores the Secrets, while other steps run.
  - restore - stops all members together and starts them together, which shortens the clients' outage.
bugfixes:
  - >-
    status - always reports an unfinished restore first, also while the members are healthy, and advises no playbook that the restore
    blocks. After a killed cold backup, it no longer advises the ``broker`` playbook.
  - restore, drill - a truncated pack file is reported as ``data_damaged``, and the restore undoes itself.
  - backup, restore, drill - a restic pod that is deleted is replaced. Before, the run could fail with ``mover_killed``.
  - backup - fails after 30 seconds and names the PVC if no volume is being created for the repository's PVC. Before, it waited for 900 seconds.
  - backup - a cold backup starts the stopped member again after about a minute if the repository goes away. Before, the member stayed down for 900 seconds.
  - backup - the refusal of a cold backup names the member that is down.
  - backup - a line break in ``pc_backup_repository`` is rejected, and messages keep double backticks inside that path.
