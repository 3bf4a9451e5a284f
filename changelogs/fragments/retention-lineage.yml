---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - backup - a backup of a recreated or restored cluster no longer makes the earlier backups expire. Before, the backup of an empty cluster could delete the
    backup that had the data. The earlier backups now stay until you delete them, and the run warns with ``earlier_backups_kept``. If backups run as
    CronJobs or in AWX, rebuild their image to get this fix.
  - backup - a backup that has vanished from its restic repository is reported and no longer counts. A title line in a key file no longer signs.
  - restore - neither a restic lock nor a failed restore that stopped no member blocks a restore.
    A recreated StatefulSet gets the current administrator password.
  - restore, upgrade - clusters of one member work.
  - recover, replace_member, restore - new PVCs get the finalizer of ``pc_guard_claims``.
  - deploy - the empty volume of a member that stored messages is accepted only with ``pc_discard_messages``.
  - status - a passed restore test still counts after its backup has expired.
minor_changes:
  - backup - the summary says where the backup is, and names the deleted backups. ``pc_list_kept`` and ``pc_delete_kept``
    list and delete backups and kept volumes.
  - backup - a volume can have about 20,000 files. A backup of more than 3,000 files has manifest schema 4.
  - restore - ``pc_restore_storage_class`` restores to another StorageClass.
  - recover - binds the volume of a deleted PVC again, accepts volumes that another tool restored, and returns to the volumes in ``pc_volumes``.
  - wake - accepts volumes that another tool restored, with ``pc_confirm``.
  - scale - removes a voter that has no pod.
  - schedule - checks the backup settings and shows the next run times. ``destroy`` suspends the schedules.
  - status - warns about a suspended or overdue schedule, an unused repository and an incomplete backup. The last also has a metric and an alert.
