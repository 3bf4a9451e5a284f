# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
major_changes:
  - >-
    schedule - the Jobs need no image of your own, and always run the release with which you ran ``schedule``. ``status`` warns with ``schedule_outdated`` if
    that release is older than yours.
  - >-
    hibernate - ``pc_move=true`` prepares a move to another Kubernetes cluster. It stops the broker before the last backup, and no playbook starts that broker
    again until ``wake`` is confirmed.
breaking_changes:
  - >-
    destroy - also deletes the ClusterRoles and the admission policy of the suspended schedules, if the account has the roles in ``admin.yml``. Resume the
    schedules with the ``schedule`` playbook, and not by editing a CronJob.
minor_changes:
  - backup - ``pc_rotate_password=true`` changes the restic repository's password to ``RESTIC_NEW_PASSWORD`` in the backup Secret.
  - backup - repairs a restic repository with damaged or missing files, stores the lost data again, and warns with ``data_damaged``.
  - backup - after a restore of the newest backup, or after a move, retention covers the earlier backups too.
  - backup - the volume of a ``pvc:`` repository gets the reclaim policy ``Retain``. If the account may not patch it, the backup warns with ``reclaim_delete``.
  - backup, schedule - the summary of a first backup prints the commands that save the signing key and the repository's Secret.
  - monitoring - the new alert ``PlacementCenterBackupNotStarted`` fires if the Job of a scheduled backup or restore test has no running pod.
  - pc_backup_info - the new option ``read_key_secret`` lists backups for an account that may not read the signing key.
  - restore - stops and starts all members together, which shortens the clients' outage.
  - restore - brings back the StorageClass that ``deploy`` created, the name of the broker's TLS Secret, and hard spread constraints that the nodes can satisfy.
  - restore, drill - ``pc_backup_id=latest`` fails with ``manifest_unknown_schema``, instead of using an older backup, if a later release wrote the newest one.
  - restore, drill - errors name the damaged key of a manifest or journal, and the other clusters whose backups a repository has.
security_fixes:
  - >-
    schedule - the Jobs' ServiceAccounts could patch every PersistentVolume and delete every VolumeSnapshotContent. An admission policy now limits them to
    the cluster's namespace and the drill's namespace.
bugfixes:
  - backup - a backup that started together with an upgrade could store a pod template that no member had run.
  - backup - fails after 30 seconds, instead of 900, if no volume is being created for the repository's PVC.
  - backup - a cold backup starts the stopped member again after about a minute if the repository goes away, and its refusal names the member that is down.
  - backup - rejects a line break in ``pc_backup_repository``.
  - backup, restore, drill - a restic pod that is deleted is replaced, instead of failing the run with ``mover_killed``.
  - monitoring - ``PlacementCenterBackupFailed`` needs no scheduled ``status``, and also fires if a scheduled Job fails before the playbook can record that.
  - restore, broker - after the loss of the namespace, the broker gets its earlier certificate. A certificate that you have supplied or replaced stays.
  - restore - a snapshot backup could not be restored after a second loss of the namespace (``snapshot_failed``).
  - restore, drill - a truncated pack file is reported as ``data_damaged``, and the restore undoes itself.
  - restore, drill - a Longhorn backup (``bak://``) no longer counts as lost when the nodes of its volumes are gone.
  - status - reports an unfinished restore first, also while the members are healthy, and advises no playbook that an unfinished restore or backup blocks.
