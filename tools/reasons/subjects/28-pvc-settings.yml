---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: PVC settings
introduction: |
  The ``pc_pvc_check`` module compares the PVCs with the StatefulSet. It reports the codes in this section. It can also report ``no_members``,
  ``replacement_unfinished``, and the codes for PVCs and disk space from earlier sections.
codes:
  no_claim_template:
    meaning: |
      The StatefulSet has no volumeClaimTemplate, so a member's data does not outlive its pod. ``scale`` and ``replace_member`` also report this code if
      there is more than one volumeClaimTemplate.

      *To confirm:* See the StatefulSet's ``spec.volumeClaimTemplates``.
    hint: >-
      A volumeClaimTemplate cannot be added to an existing StatefulSet. Save the members' data, then deploy a new cluster with PVCs.
  claim_unused:
    meaning: |
      The StatefulSet has a volumeClaimTemplate, but no container mounts its PVCs. A member's data is lost when its pod is deleted.

      *To confirm:* See ``volumeMounts`` in the StatefulSet's pod template.
    hint: >-
      Save the members' data before any pod is deleted. Then mount the volume at the server's data directory.
  claim_foreign:
    meaning: |
      A PVC has the name of a member's PVC, but another object owns it or it has the labels of another StatefulSet.

      *To confirm:* See ``labels`` and ``ownerReferences`` in ``kubectl get pvc PVC -o yaml``.
    hint: >-
      The PVC may contain another StatefulSet's data. Check its labels and ownerReferences before a member starts on it.
  claim_size:
    meaning: |
      A PVC requests less storage than the volumeClaimTemplate.

      *To confirm:* Compare ``kubectl get pvc`` with the StatefulSet's ``spec.volumeClaimTemplates``.
    hint: >-
      Run the ``expand`` playbook with ``pc_storage_size=SIZE``, the size in the volumeClaimTemplate. The StorageClass must allow volume expansion.
  claim_larger:
    meaning: |
      Warning. A PVC requests more storage than the volumeClaimTemplate, so a recreated PVC would be smaller than the existing one.

      *To confirm:* Compare ``kubectl get pvc`` with the StatefulSet's ``spec.volumeClaimTemplates``.
    hint: >-
      Run the ``expand`` playbook with ``pc_storage_size`` set to the size of the largest PVC. It also updates the volumeClaimTemplate.
  claim_class:
    meaning: |
      A PVC has a different StorageClass than the volumeClaimTemplate. The StorageClass of a PVC cannot be changed.

      *To confirm:* Compare ``kubectl get pvc`` with the StatefulSet's ``spec.volumeClaimTemplates``.
    hint: &claim_class >-
      When the other members are healthy, give the member a new PVC: run ``robustmq.placement_center.replace_member`` with ``pc_ordinal`` set to the
      member's ordinal and ``pc_discard`` set to the name of its pod. The new PVC gets the settings of the volumeClaimTemplate, and deploying again cannot
      change that template.
  claim_mode:
    meaning: |
      A PVC has different access modes or a different volume mode than the volumeClaimTemplate. These fields cannot be changed.

      *To confirm:* See ``accessModes`` and ``volumeMode`` in ``kubectl get pvc PVC -o yaml``.
    hint: *claim_class
  orphan:
    meaning: |
      Warning. A PVC belongs to an ordinal that the StatefulSet no longer has, as after a scale-down. It contains old data, so ``scale`` does not start
      a new member on it (see ``volume_left``).

      *To confirm:* Compare ``kubectl get pvc`` with the StatefulSet's ``spec.replicas``.
    hint: >-
      Delete the PVC when you no longer need its data.
  reclaim_delete:
    meaning: |
      A PersistentVolume has the reclaim policy ``Delete``, or its policy cannot be read. Deleting the PVC or the namespace could then delete the data.

      ``deploy`` and ``broker`` fail with this code if they cannot set the policy ``Retain``. Backups, restores and repairs only warn.

      *To confirm:* Run ``kubectl get pv``.
    hint: >-
      To keep the data if the PVC is deleted, run ``kubectl patch pv VOLUME -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'``.
  retention_delete:
    meaning: |
      The StatefulSet's PVC retention policy is ``Delete``, so Kubernetes deletes the members' PVCs when the StatefulSet is deleted or scaled down. This
      is normally a warning. It is an error for a cold backup, ``hibernate`` and ``restore``, which scale the StatefulSet down, and for ``expand``,
      which recreates it.

      When ``destroy`` keeps the PVCs, it first sets the StatefulSet's ``persistentVolumeClaimRetentionPolicy`` to ``Retain``. ``destroy`` fails with
      this code if the StatefulSet controller does not apply that change.

      *To confirm:* See the StatefulSet's ``spec.persistentVolumeClaimRetentionPolicy``.
    hint: >-
      Set whenDeleted and whenScaled to ``Retain`` in the StatefulSet's persistentVolumeClaimRetentionPolicy.
