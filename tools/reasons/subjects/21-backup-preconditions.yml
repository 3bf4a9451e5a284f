---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Backup preconditions
introduction: |
  For the procedure, see :doc:`backup`. A *cold backup* stops one member while its volume is copied.
codes:
  live_copy_refused:
    meaning: |
      ``pc_backup_source=live`` reads the database files while the server writes to them, and you have not accepted that risk.
    hint: >-
      Set ``pc_backup_source`` to ``snapshot`` (copies a volume snapshot) or ``cold`` (stops a member for the copy). A copy of a running member's files can
      be unreadable or miss writes. To accept that risk and copy the live files anyway, set ``pc_grade_c`` to true.
  voter_not_fit:
    meaning: |
      The volume of the member that you selected with ``pc_ordinal`` cannot be copied, for one of these reasons:

      - The member is not a caught-up voter in every raft group.
      - The member's PVC is being deleted.
      - ``pc_backup_source=cold`` is set, and the member does not have the highest ordinal. A cold backup stops the member by scaling the StatefulSet
        down, which can stop only the last pod.

      *To confirm:* See the column ``LAG`` of ``status``.
    hint: >-
      Unset ``pc_ordinal`` so that a suitable member is chosen for you, or wait until the requested member has caught up.
  no_voter_fit:
    meaning: |
      ``backup`` or ``replace_member`` found no member whose volume it can copy. Such a member must be a caught-up voter in every raft group and have
      its own PVC. A copy from any other member would be missing writes.
    hint: >-
      Make the members healthy, or wait until one of them has caught up. Then run the playbook again.
  not_safe_to_stop:
    meaning: |
      A cold backup (``pc_backup_source=cold``) stops the member with the highest ordinal. Without that member, a raft group would have no majority of
      caught-up voters.

      *To confirm:* See ``restart_safe`` in the result of the ``pc_health`` module.
    hint: >-
      Repair the unhealthy member first; ``status`` says how. Or set ``pc_backup_source=snapshot`` to copy from a volume snapshot, which stops no member.
  no_snapshot_class:
    meaning: |
      The volumes cannot be snapshotted. No VolumeSnapshotClass exists for their CSI driver, the class in ``pc_snapshot_class`` does not exist, or the
      Kubernetes cluster has no snapshot API.

      This is a warning in ``pc_pvc_check``, and an error for a backup that uses snapshots. If the driver has no VolumeSnapshotClass,
      ``replace_member`` and ``scale`` copy a member's files instead.

      *To confirm:* Run ``kubectl get volumesnapshotclasses``.
    hint: >-
      If the CSI driver supports snapshots, install the snapshot controller and a VolumeSnapshotClass. To back up without snapshots, set
      ``pc_backup_repository`` to a restic repository, and leave ``pc_backup_method`` and ``pc_backup_source`` unset. That backup stops a member for the
      copy.
  write_refused:
    meaning: |
      No member accepted the collection's test write, such as the test record that every backup writes first. The cluster has no leader with a majority,
      or cannot store the write. The message quotes the last error.
    hint: >-
      Make the members healthy and check that their volumes have free space. Then run the playbook again.
  clock_off:
    meaning: |
      Warning. The clock of the host that runs the module differs from the Kubernetes cluster's clock. Backups are dated by the cluster's clock.

      *To confirm:* Compare the output of ``date`` on that host and on a control plane node.
    hint: >-
      Correct the clock of the host that runs the module.
