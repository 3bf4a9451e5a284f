---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - playbooks backup, restore and drill - ``pc_backup_service_account`` sets the ServiceAccount of restic's pods, for workload identity.
  - playbooks backup, restore and drill - the keys of the backup Secret are also files in ``/credentials``, so restic can use a Google key
    file or an AWS credentials file.
  - playbooks backup, restore and drill - with restic's published image, an ``sftp:`` or ``rclone:`` repository or a local path now fails
    with ``repository_unsupported`` before anything is written. Other images are not restricted.
bugfixes:
  - The default restic and rclone images now start with ``docker.io/``, because CRI-O 1.34 (OpenShift 4.21) rejects ambiguous short names.
    The images are the same. An admission policy that matches image names must allow the full names.
  - playbook deploy - on OpenShift, the first deployment into a new namespace now uses a user ID from the project's range.
  - playbooks restore and drill - on OpenShift, a user ID from the backup that is outside the project's range is replaced with the
    project's first ID. A restore into an existing StatefulSet writes the files as that StatefulSet's user.
  - playbook backup - retention no longer prunes the data of a restic snapshot that could not be removed, and no longer reports such a
    backup as removed. It does not prune an append-only repository.
  - playbook backup - if retention fails partway, ``removed`` now lists the backups that were deleted.
