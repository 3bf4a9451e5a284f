---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Restore in progress
introduction: |
  A restore saves its progress in a *journal*, the ConfigMap ``NAME-restore``. It uses the journal to resume or to roll back.
codes:
  restore_unfinished:
    meaning: |
      A restore has started and not finished. No other operation may change the cluster until the restore is finished or rolled back.

      *To confirm:* Run ``kubectl get configmap NAME-restore -o yaml``.
    hint: >-
      Run the ``restore`` playbook again with ``pc_backup_id=BACKUP_ID``, the backup of the unfinished run. To undo that run instead, set
      ``pc_restore_rollback`` to true.
  rollback_unfinished:
    meaning: |
      The rollback of a restore has started and not finished.
    hint: >-
      Run the ``restore`` playbook again with ``pc_restore_rollback=true`` to finish rolling back.
  restore_opened:
    meaning: |
      The restore can no longer be rolled back. Clients already have access to the restored cluster, so a rollback would lose their writes.

      *To confirm:* See ``opened`` in the restore's journal, the ConfigMap ``NAME-restore``.
    hint: >-
      The volumes from before the restore still exist. To list them, run the ``backup`` playbook with ``pc_list_kept=true``. To switch back to those
      volumes, run ``robustmq.placement_center.recover`` with their names in ``pc_volumes``. Everything written since the restore is then lost.
  nothing_to_roll_back:
    meaning: |
      You asked to roll back a restore, but no restore is in progress.

      *To confirm:* The restore's journal, the ConfigMap ``NAME-restore``, does not exist or has ``ended`` set.
    hint: >-
      No action is needed, because no restore is in progress.
  journal_damaged:
    meaning: |
      The journal in which a restore saves its progress cannot be parsed.
    hint: >-
      Put the original content back into the ConfigMap NAME-restore, where the restore saves its progress. If you cannot, you must bind the PVCs to their
      volumes by hand.
  journal_foreign:
    meaning: |
      The restore's journal (its saved progress, in the ConfigMap ``NAME-restore``) describes a different namespace, cluster or volumeClaimTemplate, or
      has an invalid backup ID. The playbook does not act on it.

      *To confirm:* See ``namespace``, ``name``, ``backup`` and ``template`` in the journal.
    hint: >-
      A restore saves its progress in the ConfigMap NAME-restore, but that ConfigMap's content cannot be trusted. Check who can write ConfigMaps in this
      namespace. If no restore of this cluster is in progress, delete that ConfigMap.
  journal_unproven:
    meaning: |
      A signing key exists, but the restore's journal (its saved progress) is not signed with that key. The restore was started with another key or by
      an earlier version of the collection, or another user has written the journal.

      *To confirm:* See the entry ``journal.hmac`` in the ConfigMap ``NAME-restore``.
    hint: >-
      Set ``pc_backup_signing_key_file`` to the key with which the restore was started. That key verifies the restore's saved progress. If an earlier
      version of the collection started the restore, the saved progress is unsigned. In that case, set ``pc_accept_unsigned`` to true to continue without
      verification. Then read the plan, and confirm only if every volume in it is correct.
    details: |
      If the journal is signed and its key is lost, remove the signature with
      ``kubectl patch configmap NAME-restore --type merge -p '{"data":{"journal.hmac":null}}'``. The journal then counts as unsigned, so run ``restore``
      again with ``pc_accept_unsigned=true`` and check the plan.
  identity_unknown:
    meaning: |
      To restore a member from a copy of another member's volume, the playbook must change the member ID in some of the copied files. The playbook
      cannot read those files, or they do not contain the expected ID.

      The playbook saves the original files before it changes the ID. The code is also reported if an earlier run of the restore changed the ID, and the
      saved originals are missing. In that case, roll back with ``pc_restore_rollback=true`` and start the restore again.
    hint: >-
      Report this as a bug, and include the file that the message names. No member was stopped.
  claim_mounted:
    meaning: |
      A pod still mounts a PVC that the restore must replace.

      *To confirm:* See ``Used By`` in ``kubectl describe pvc PVC``.
    hint: >-
      Delete the pod that names the PVC, even if that pod has finished.
  volume_attached:
    meaning: |
      A PersistentVolume is still attached to a node, although no pod uses it.

      *To confirm:* Run ``kubectl get volumeattachment``.
    hint: >-
      Wait for the volume to be detached. If it stays attached, check the CSI driver and the node.
  volume_gone:
    meaning: |
      A PersistentVolume that the restore needs was deleted or is being deleted.

      *To confirm:* Run ``kubectl get pv``.
    hint: >-
      Roll back by running the ``restore`` playbook with ``pc_restore_rollback=true``. Then start a new restore.
  claim_unexpected:
    meaning: |
      A member's PVC is bound to neither the original volume nor the restored volume. Another user created the PVC, or the StatefulSet controller did
      while the StatefulSet was scaled up.

      *To confirm:* Run ``kubectl describe pvc PVC``.
    hint: >-
      Find out what created the PVC. Then delete the PVC and run the playbook again. Its volume is kept if the reclaim policy is ``Retain``.
  index_behind:
    meaning: |
      A restored raft group has an older term or fewer applied entries than the backup manifest records.

      *To confirm:* Compare the result of ``pc_health`` with ``groups`` in the backup manifest.
    hint: &index_behind >-
      Roll back by running the ``restore`` playbook with ``pc_restore_rollback=true``. Then try a different backup.
  content_lost:
    meaning: |
      After a restore or a restore test, a member is missing records that the backup contained when it was verified. The message gives the minimum
      number of missing records.

      *To confirm:* See the field ``content`` in the backup manifest. That field sorts the backup's records by the first character of their keys, and
      has a record count and a checksum for each character.
    hint: *index_behind
  canary_missing:
    meaning: |
      A restored member does not have a test record that was written just before the backup or just after the restore. The message gives the key and the
      expected value.
    hint: >-
      Wait for the member to catch up. If the member still does not receive the test record that was written to the restored cluster, roll back: run the
      ``restore`` playbook with ``pc_restore_rollback=true``. Then try a different backup.
  clients_not_kept_away:
    meaning: |
      Warning. Clients may have written to the restored members before the members were verified. The message gives one of these causes:

      - The members' NetworkPolicy allows addresses that could not be confirmed as the API server's.
      - Another NetworkPolicy allows clients to connect.

      *To confirm:* Run ``kubectl get networkpolicy``.
    hint: >-
      Before the next restore, make sure that clients cannot reach the members while it runs. Either stop the clients yourself, or fix the cause that this
      warning names.
  paper_not_kept:
    meaning: |
      Warning. The cluster was restored, but the playbook could not recreate the ConfigMap that contains the backup manifest.
    hint: >-
      No action is needed. The restore read the backup manifest from the copy that is stored with the backup's data, and later restores can do the same.
