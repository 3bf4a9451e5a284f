---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Copying and verifying a volume
introduction: |
  ``backup``, ``replace_member`` and ``recover`` copy volumes. They verify a copy by starting a temporary server on it.
codes:
  fence_not_reached:
    meaning: |
      The member to be copied has not yet applied all entries that were committed when the copy was requested. The playbook waits for it. This code is
      unrelated to the ``fence`` playbook.

      *To confirm:* See the column ``LAG`` of ``status``.
    hint: >-
      Wait for the member to catch up. If it does not, check its disk and network.
  bracket_broken:
    meaning: |
      The leader, term or voters of a raft group changed while the volume was copied, or could not be read afterwards. ``backup`` then discards the
      volume snapshots and tries again, and fails after three attempts.

      *To confirm:* Run ``status`` several times, and compare the terms.
    hint: >-
      Read the members' logs to find out why the raft groups hold elections so often, then run the playbook again.
  snapshot_failed:
    meaning: |
      A VolumeSnapshot is not ready after ``pc_step_timeout``, and the message quotes the CSI driver's last error. The code is also reported if no
      snapshot controller is running.

      *To confirm:* Run ``kubectl describe volumesnapshot``.
    hint: >-
      Fix the error that the CSI driver reports, then run the playbook again. It removes what the failed run left behind. If the error was transient and the
      snapshot is only slow, increase ``pc_step_timeout``.
  snapshot_gone:
    meaning: |
      Another user or controller deleted a VolumeSnapshot, its VolumeSnapshotContent or a snapshot in the restic repository.

      *To confirm:* Run ``kubectl get volumesnapshot,volumesnapshotcontent`` or ``restic snapshots``.
    hint: >-
      Find out what deletes the snapshots. Then take a new backup, or restore a different one. A backup stays listed even after its snapshot is gone. To
      remove that backup, put its ID in ``pc_delete_kept``.
  source_empty:
    meaning: |
      The member's volume contains no files, or only empty files.

      *To confirm:* List the data directory with ``kubectl exec POD -- ls DIRECTORY``, if the image contains ``ls``.
    hint: >-
      Check that the member's data directory is on its PVC. An empty copy is never accepted as a backup.
  source_small:
    meaning: |
      The member's volume contains less than half as many bytes as the newest verified backup.

      *To confirm:* See ``bytes`` in the result of the ``pc_backup_info`` module.
    hint: >-
      Check why the member has much less data than at the last verified backup. If that is expected, set ``pc_allow_small`` to true to back up the data
      anyway.
  listing_incomplete:
    meaning: |
      A Job prints the volume's files and their hashes to its log, and that list was cut off. The code is also reported if restic's list of snapshots
      does not contain the new backup.

      *To confirm:* Compare the kubelet's ``containerLogMaxSize`` with the size of the list, which has one line for each file.
    hint: >-
      Run the playbook again. If the list of files is cut off again, increase the kubelet's containerLogMaxSize.
  copy_does_not_open:
    meaning: |
      The temporary server that verifies a volume's copy exited when it started on that copy, or it runs but does not respond. The message quotes its
      exit code and last error, or the connection error.

      *To confirm:* Also read the log of the member that was copied.
    hint: >-
      Keep your older backups. Copy the member's volume again while no client writes, or while the member is stopped (for a backup, set ``pc_backup_source``
      to cold). If the server cannot open that copy either, the member's volume is damaged.
    details: |
      A cold backup can stop only the member with the highest ordinal.
  copy_short:
    meaning: |
      A temporary server opened a volume's copy to verify it, but the copy is missing entries that were committed before it was taken, or has a
      different term or different voters. The message names the raft group.

      Some server versions do not sync their raft log to disk (see :doc:`limits`). On those versions, if the first copy is incomplete, the
      playbook waits and takes a second copy. It reports this code only if the second copy is incomplete too.
    hint: >-
      Run the playbook again to make a new copy. If that copy is also missing raft entries, do not rely on volume snapshots from this storage system.
  not_opened:
    meaning: |
      To verify a copy of a volume, the playbook starts a temporary server on the copy. That server must not be able to reach the members. This code
      means that the verification did not run, for one of these reasons:

      - The server could not be started. The message quotes the error from Kubernetes.
      - The server crashed twice. The message names the signal.
      - The server could not be isolated. The message names the address through which it could have reached a member.

      In ``backup`` this is a warning: the files were read back and verified, but no server has opened them. The backup is usable, and is listed with
      verification level 1 (``level: 1``) instead of 2; see :doc:`backup`. In ``replace_member`` and ``recover`` the code is an error.
    hint: >-
      Verifying the copy needs a temporary server pod. Make sure that the cluster has capacity for one more member pod, or fix the cause that the message
      names.
  copies_inconsistent:
    meaning: |
      Warning from ``backup``, ``drill`` and ``restore``. The backup has a copy of each member's volume, but it could not be verified that these copies
      can run together as one raft cluster. The backup is safe to restore. However, the members that the warning names are restored from another
      member's copy instead of their own, so they lose the messages that they stored.

      *To confirm:* ``pc_backup_info`` lists the backup with ``complete: false``.
    hint: >-
      Make every member healthy. If the raft leaders are on different members, run the ``gather`` playbook. Then take a new backup.
  messages_not_covered:
    meaning: |
      Warning from ``backup``, ``drill`` and ``restore``. The backup cannot restore the messages of the topics that the warning names. Those messages
      are in one of these places:

      - On the volume of a broker that the collection does not manage.
      - On the managed broker's volume, if that could not be copied. Repair or remove the broker with the ``broker`` playbook.
      - Only in memory.
      - On a member whose volume has no usable copy in the backup. If the backup contains only one volume, this applies to all other members.

      *To confirm:* The result of ``backup`` lists the topics in ``shards.not_covered``.
    hint: >-
      To back up all MQTT messages, take a new backup while all members and the broker are healthy, so that it contains every volume. MQTT messages on a
      broker's own volume are backed up only if this collection manages that broker, and its StatefulSet and PVC exist.
