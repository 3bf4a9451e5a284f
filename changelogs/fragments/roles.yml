---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    Four files in ``docs/permissions`` replace the 28 files of RBAC roles. Each includes the one before it: ``observer.yml``, ``backup.yml``, ``operator.yml``
    and ``admin.yml``. Apply and bind one of them for each account, and delete the earlier roles; the page "Upgrade the collection" has a table. The Jobs that
    ``schedule`` created keep working, and so does an account that only runs ``status``, ``backup`` or ``drill``.
  - >-
    Every playbook that can change the cluster checks its account's permissions first, also in check mode. It fails with ``forbidden``, and names every missing
    permission and the file that grants it. A missing permission no longer makes a playbook skip a step.
  - >-
    report - no longer reads the Secret with the backup signing key, and runs with ``observer.yml``. To have the signatures checked, set
    ``pc_backup_signing_key_file``. Delete the Role ``placement-center-report``, which allows reading that key.
minor_changes:
  - pc_backup_info - the new option ``read_key_secret`` lists backups for an account that may not read the signing key.
security_fixes:
  - >-
    A missing permission no longer turns off the check for an unfinished restore, the lock of ``destroy``, the block on evictions, the check of quotas, the
    test of a backup on a server, or the search for other StatefulSets before ``drill`` deletes its namespace.
