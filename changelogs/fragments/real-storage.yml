# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - The forecast of a restart no longer takes the usage of a node's whole disk for a ``local-path`` volume's write-ahead files.
  - >-
    A second restore of a backup no longer writes into the running members' folders if the provisioner names folders after PVCs, as
    minikube's does. No playbook writes to or deletes a volume whose folder another volume has (``folder_shared``).
  - A cold backup uses the log hold, so it works under load.
  - >-
    A live copy of the broker's volume is repeated if the database changed its files meanwhile, counts only if a test server opened it,
    and gives the backup grade C. A backup that cannot copy a Ready broker fails, and satisfies no age limit.
  - A restore and a restore test request the same volumes, in a size that the storage accepts.
  - A dead node no longer blocks the restore of snapshots that are stored on their volumes' nodes.
  - On ``local-path``, a backup, a restore test and a restore no longer fill the running servers' disk with their copies.
  - A restic backup of snapshots works with a ``pvc:`` repository in one zone, and fails at once if no node can mount both volumes.
minor_changes:
  - A backup copies only one member and the broker if no member stores a topic.
  - Without a VolumeSnapshotClass, a backup with ``pc_backup_repository`` uses restic and the cold source.
  - With the log hold, ``replace_member`` and ``scale`` need neither snapshots nor a write pause.
  - >-
    ``backup`` and ``status`` warn about snapshots that are lost with their node (``snapshots_on_nodes``). ``pc_delete_kept`` names the
    backups that depend on a volume.
  - A member whose data folder has been deleted is not Ready, and ``status`` fails if the broker's has.
