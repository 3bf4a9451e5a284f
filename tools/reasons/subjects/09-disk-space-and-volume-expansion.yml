---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Disk space and volume expansion
introduction: |
  For the procedure, see :doc:`scale`.
codes:
  volume_full:
    meaning: |
      A member's or the broker's volume has less free space, or fewer free inodes, than ``pc_min_free_percent`` requires. A broker whose volume is
      nearly full stops.

      *To confirm:* Run ``kubectl exec POD -- df``, if the image contains ``df``.
    hint: >-
      Expand the PVCs before the members can no longer write: run the ``expand`` playbook with a larger ``pc_storage_size``.
  free_space_unknown:
    meaning: |
      The health check needs a volume's free space, but could not read it. The possible causes are:

      - Your account is not allowed to read node statistics.
      - The kubelet has not measured the volume since the member started. It normally measures once a minute.
      - The last measurement is more than 15 minutes old. The node's disks may hang, or the clock of the host that runs the playbook is wrong. The
        message has the time of that measurement.

      *To confirm:* Run ``kubectl get --raw /api/v1/nodes/NODE/proxy/stats/summary``.
    hint: >-
      Grant your account the RBAC verb get on nodes/proxy (see ``docs/permissions/admin.yml``), or skip the free space check with
      ``pc_min_free_percent=0``.
  space_unread:
    meaning: |
      Warning. The volumes' free space is unknown, because your account is not allowed to read node statistics. If you set ``pc_min_free_percent`` above
      0, this becomes the error ``free_space_unknown``.

      *To confirm:* Run ``kubectl auth can-i get nodes/proxy``.
    hint: >-
      Monitor the volumes' free space with your own metrics, or grant the permissions in ``docs/permissions/admin.yml``.
  space_unmeasurable:
    meaning: |
      Warning. The kubelet has no statistics for a member's volume, for one of two reasons:

      - The volume is a ``hostPath`` directory, as on kind and minikube. Its free space is never checked.
      - The CSI driver has reported no statistics ten minutes after the volume was mounted. If you set ``pc_min_free_percent`` above 0, this becomes the
        error ``free_space_unknown``.

      *To confirm:* Run ``kubectl get pv VOLUME -o yaml``. For a directory, run ``df -h PATH`` on the node.
    hint: >-
      Monitor the volume another way. If it is a directory on the node, monitor the node's free disk space.
  claim_resizing:
    meaning: |
      The expansion of a member's PVC has not started or is in progress. Playbooks restart no member in the meantime. ``pc_pvc_check`` reports the
      same state as ``resize_pending``.

      *To confirm:* Run ``kubectl describe pvc PVC``.
    hint: >-
      Wait for the PVC's expansion to finish. If it does not, the ``pc_pvc_check`` module shows the CSI driver's error.
  resize_pending:
    meaning: |
      A PVC requests more than its current capacity. The expansion is in progress or has not started.

      *To confirm:* Run ``kubectl describe pvc PVC``.
    hint: >-
      Wait for the volume to expand. If the PVC has the condition ``FileSystemResizePending``, its file system may grow only after the pod is restarted.
  resize_failed:
    meaning: |
      The expansion of a PVC failed. The message quotes the CSI driver's error. The member keeps serving, so ``status`` only warns, and backups and
      repairs continue. If the volume has grown but its file system has not, the next mount may fail too. Playbooks then refuse to stop that member, also for
      a cold backup. Do not delete its pod.

      *To confirm:* Run ``kubectl describe pvc PVC``.
    hint: >-
      Correct the cause that the CSI driver names, and repeat the expansion. If the size is the cause, set ``pc_storage_size`` to less, but to more than the
      PVC's capacity. To give the member a new volume of the earlier size instead, run ``robustmq.placement_center.replace_member`` with ``pc_ordinal`` set to
      the member's ordinal and ``pc_discard`` set to its pod's name.
  resize_offline:
    meaning: |
      A volume was expanded, but its file system does not grow while it is mounted.

      *To confirm:* The PVC has the condition ``FileSystemResizePending``.
    hint: >-
      Run the ``expand`` playbook with ``pc_expand_restart=true``, which restarts the member so that its file system can grow.
  not_expandable:
    meaning: |
      The StorageClass does not allow volume expansion. This is a warning in ``pc_pvc_check``, and an error in ``expand``.

      *To confirm:* See the column ``ALLOWVOLUMEEXPANSION`` of ``kubectl get storageclass``.
    hint: >-
      If the CSI driver can expand volumes, set ``allowVolumeExpansion: true`` on the StorageClass.
  claim_shrink:
    meaning: |
      The size that you gave to ``expand`` is smaller than a PVC or the volumeClaimTemplate. Volumes cannot shrink.

      *To confirm:* Run ``kubectl get pvc``.
    hint: >-
      Set ``pc_storage_size`` to more than the current size. After a failed expansion you can request less than before, but it must be more than the PVC's
      capacity.
  recreate_pending:
    meaning: |
      ``expand`` deleted the StatefulSet to recreate it with a larger volumeClaimTemplate, and has not recreated it yet. The pods are still running. The
      ConfigMap ``NAME-recreate`` contains the StatefulSet's definition. The code is also reported if that definition is damaged or does not match the
      cluster.

      *To confirm:* Run ``kubectl get configmap NAME-recreate``.
    hint: >-
      Run the ``expand`` playbook again with the same ``pc_storage_size``. It recreates the StatefulSet from the saved definition.
