# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - >-
    backup, broker - every backup now contains the broker's certificate and key, and a restic backup also the administrator credentials.
    The members' data has the copy, next to the MQTT superuser's password. To keep the key out, set ``pc_backup_include_secrets=false``
    before you run ``broker`` or ``backup`` with this release. Otherwise apply ``backup.yml`` again, which now allows reading the Secret
    ``broker-tls``; put your own TLS Secret's name there. Then rebuild the Jobs' image, run ``broker`` and ``schedule``, and take a backup.
  - >-
    backup, schedule - ``pc_backup_repository`` without ``pc_backup_method`` now selects restic. Before, storage with snapshots left the
    repository empty, with only a warning. To keep snapshots, set ``pc_backup_method=snapshot``. Retention does not delete the other
    method's backups, so delete the earlier snapshots with ``pc_delete_kept`` when you no longer need them.
  - >-
    schedule - scheduling ``backup`` or ``drill`` now needs Kubernetes 1.30, and the permission to get, create, patch and delete
    ValidatingAdmissionPolicies and their bindings. Apply ``admin.yml``, and run ``schedule`` with your ``pc_schedules``. Existing
    Jobs keep their unlimited permissions until then. On Kubernetes 1.29, use AWX or cron.
  - >-
    destroy - also deletes the ClusterRoles and the admission policy of the suspended schedules, if the account has the roles in
    ``admin.yml``. Resume the schedules with the ``schedule`` playbook, and not by editing a CronJob.
security_fixes:
  - >-
    schedule - the Jobs' ServiceAccounts could patch every PersistentVolume and delete every VolumeSnapshotContent. An admission policy now
    limits them to the volumes and snapshots of the cluster's namespace and the drill's namespace.
bugfixes:
  - >-
    restore - after a total loss, the broker gets its earlier certificate from a snapshot or restic backup, also if ``deploy`` and
    ``broker`` have run first. A certificate that you have supplied or replaced stays.
  - broker - after the namespace was lost and the members have returned on their volumes, the broker gets its earlier certificate.
  - restore - a snapshot backup could not be restored after a second loss of the namespace (``snapshot_failed``).
