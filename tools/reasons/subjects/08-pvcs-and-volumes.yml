---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: PVCs and volumes
introduction: |
  The health check and the ``pc_pvc_check`` module both report these codes.
codes:
  claim_missing:
    meaning: |
      A member's PersistentVolumeClaim (PVC) does not exist. If the member's volume is lost, see :doc:`repair`. During a member replacement, the
      code can also mean that the PVC or PersistentVolume with the member's new data, copied from a healthy member, was deleted.

      ``deploy`` reports this code if an earlier cluster with the same name has left PVCs behind, but too many of its PVCs are missing or unbound. The
      members without a bound PVC would start on empty volumes, and could bootstrap a separate cluster. See :doc:`disaster`.

      *To confirm:* Run ``kubectl get pvc``.
    hint: >-
      If the PVC was deleted while its pod is still running, take a backup before that pod stops.
  claim_pending:
    meaning: |
      A PVC is not bound to a volume.

      *To confirm:* Run ``kubectl describe pvc PVC``.
    hint: >-
      Fix the error that the provisioner reports in the PVC's events; the ``pc_pvc_check`` module shows it too. The provisioner retries automatically.
  claim_lost:
    meaning: |
      The PersistentVolume of a member's PVC no longer exists, or is no longer bound to that PVC.

      *To confirm:* Run ``kubectl get pvc,pv``.
    hint: >-
      Do not restart any member: the other members still have the data. Bring the lost volume back, or run the ``replace_member`` playbook with
      ``pc_ordinal=ORDINAL`` to give this member a new volume. If the member is still running, also set ``pc_discard`` to the name of its pod.
  claim_terminating:
    meaning: |
      A member's PVC or its PersistentVolume is being deleted. The deletion is delayed only while a pod mounts the PVC, or while the PVC has this
      collection's finalizer (``pc_guard_claims``). See :doc:`disaster`.

      *To confirm:* Run ``kubectl get pvc,pv``. The finalizer is ``placement-center.robustmq.io/guard``.
    hint: >-
      If the deletion was a mistake, leave the member's pod in place, and run the ``recover`` playbook ("A PVC was deleted by mistake" in the disaster
      runbook). If a playbook is waiting for the deletion, find the pod or finalizer that blocks it.
  claim_shared:
    meaning: |
      A pod that is not a member mounts a member's PVC with write access. If two server processes run on that volume, they destroy the member's data. A
      read-only mount is reported only when an operation must delete the PVC.

      *To confirm:* Check ``spec.volumes`` of the pod that the message names.
    hint: >-
      Immediately delete the pod that mounts the member's PVC but is not a member.
  volume_empty:
    meaning: |
      The member's volume is empty, so the volume guard does not start the server. The member would otherwise vote without its data, or bootstrap a
      second cluster. Usually the PVC was deleted and Kubernetes has recreated it. The earlier volume then still exists as ``Released``.

      *To confirm:* Run ``kubectl logs POD`` and ``kubectl get pvc,pv``.
    hint: >-
      Run the ``recover`` playbook. It gives the member its earlier volume if that still exists, and otherwise the other members' data. If a replacement or
      a scaling operation is unfinished, repeat that playbook instead.
  claim_unknown:
    meaning: |
      A member does not use the volume that the collection expects. The StatefulSet's annotation ``placement-center.robustmq.io/claims`` lists each
      member's volume, and the message names the listed volume and the actual one.

      Usually the PVC was deleted, and Kubernetes recreated it empty. On the profile ``v0_4``, the member then does not start (``volume_empty``). Without the
      volume guard, the member catches up and shows lag 0. However, on server versions whose raft snapshots do not contain all data (see
      :doc:`limits`), the member is still missing older data.

      ``replace_member``, ``restore`` and ``expand`` update the annotation themselves.

      The code is only a warning in these cases:

      - The PVC was recreated and is bound to the same volume as before.
      - The annotation cannot be parsed.
      - The StatefulSet does not have the annotation yet, for example because an earlier release of the collection created the StatefulSet. Only
        ``pc_pvc_check`` reports this case.

      *To confirm:* Run ``kubectl get pvc,pv``. Check the age of the PVC, and whether the previous volume still exists as ``Released``.
    hint: >-
      Run the ``deploy`` playbook. It checks the data on this member's volume against the other members. It then either records the volume as verified, or
      reports what is wrong.
    details: |
      If half or more of the members use volumes that the annotation does not list, ``deploy`` cannot accept those volumes. The members may all have
      lost the same data, and comparing them with each other would not reveal that. In this case:

      - If those volumes started empty, follow :doc:`disaster`.

      - If you know that they contain all the data, run ``recover`` ("Another tool restored the volumes" in :doc:`disaster`). As a last resort,
        ``kubectl annotate statefulset NAME placement-center.robustmq.io/claims-`` lets the next ``deploy`` record the current volumes.
