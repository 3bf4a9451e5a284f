---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Restore preconditions
introduction: |
  For the procedure, see :doc:`restore`. The *backup manifest* describes a backup. It is the entry ``manifest.json`` in the ConfigMap that has the
  backup's name.
codes:
  backup_missing:
    meaning: |
      The requested backup was not found in the namespace's ConfigMaps, among the volume snapshots, or in the repository in ``pc_backup_repository``.
      With ``pc_backup_id=latest``, the code means that no backup is finished, verified and correctly signed. The message lists every known backup and
      its problem, as ``pc_backup_info`` does.
    hint: >-
      Set ``pc_backup_id`` to a backup that the message lists. If the backup is stored elsewhere, set ``pc_backup_repository``. If its signing key is
      missing, set ``pc_backup_signing_key_file``.
  secret_missing:
    meaning: |
      The Secret with the restic repository's password and access keys, or with a declared MQTT user's password, does not exist in the namespace.

      *To confirm:* Run ``kubectl get secret NAME-backup``.
    hint: >-
      Create the Secret that contains the backup repository's password. If its namespace is missing, create the namespace first. Or set ``pc_backup_secret``
      to an existing Secret.
  secrets_omitted:
    meaning: |
      A backup could not store a Secret, or a restore cannot bring back the administrator credentials. This is a warning.
    hint: >-
      Remove the cause that the message names, and repeat the backup or the restore's plan. Only a restic backup contains the administrator credentials.
  other_names:
    meaning: |
      The backup belongs to a cluster with a different name or namespace. The raft membership in the backup contains the original members' DNS names.
      Restored members would connect to those names, and could reach the original cluster.

      *To confirm:* See ``cluster`` in ``manifest.json``.
    hint: >-
      Set ``pc_namespace`` and ``pc_name`` to the namespace and name of the cluster that was backed up.
  other_cluster:
    meaning: |
      The backup was taken in a different Kubernetes cluster, or ``latest`` could be the backup of a clone.

      *To confirm:* Compare ``kubectl get namespace kube-system -o jsonpath={.metadata.uid}`` with ``cluster.uid`` in the backup manifest.
    hint: >-
      To restore into a different Kubernetes cluster on purpose, set ``pc_restore_clone`` to true. The restored members keep the original members'
      addresses, so do this only if the original members no longer run at those addresses.
  other_profile:
    meaning: |
      The backup was taken with a different server profile than ``pc_profile`` or the existing StatefulSet has.

      *To confirm:* Compare ``cluster.profile`` in the backup manifest with the StatefulSet's annotation ``placement-center.robustmq.io/profile``.
    hint: >-
      Unset ``pc_profile``. If the existing StatefulSet has a different profile than the backup, delete it with the ``robustmq.placement_center.destroy``
      playbook; the restore then recreates it.
  replicas_differ:
    meaning: |
      The StatefulSet has a different number of members than the raft membership in the backup.

      *To confirm:* Compare the StatefulSet's ``spec.replicas`` with ``cluster.replicas`` in the backup manifest.
    hint: >-
      Choose a backup with as many members as the StatefulSet has. Or delete the StatefulSet with the ``robustmq.placement_center.destroy`` playbook; the
      restore then recreates it as it was at the time of the backup.
  driver_differs:
    meaning: |
      The backup's snapshot was taken by a different CSI driver than the one that provisions the members' volumes.

      *To confirm:* See ``provisioner`` in the StorageClass.
    hint: >-
      Restore a backup that was taken with the ``restic`` method, or recreate the StorageClass with the CSI driver that took the snapshot.
  object_foreign:
    meaning: |
      The backup manifest lists the Kubernetes objects that a restore recreates. One of those objects is invalid, or has a kind or name that never
      occurs in a backup of this cluster.

      *To confirm:* See ``objects`` in the backup manifest.
    hint: >-
      Do not restore this backup, because its manifest was tampered with. Use a different backup.
  pod_privileged:
    meaning: |
      The StatefulSet that is saved in the backup would give its pods privileges that the cluster's pods do not already have. Examples are the node's
      network or processes, a ``hostPath`` volume, a ServiceAccount and added capabilities. The message lists the privileges.

      *To confirm:* See ``objects`` in the backup manifest.
    hint: >-
      If the restored pods should have the privileges that the message lists, create the StatefulSet yourself, with those privileges and 0 replicas. Then
      run the playbook again. A restore accepts privileges that the existing StatefulSet already has.
  folder_shared:
    meaning: |
      Two PersistentVolumes have the same folder on the same node, or a new one would. minikube's provisioner, for example, names a folder after the PVC.
      Writing to one of these volumes, or deleting it, changes the data of both.
    hint: >-
      Check that the unused PersistentVolume has the reclaim policy Retain. Then delete that PersistentVolume object, which keeps the folder.
  snapshots_on_nodes:
    meaning: |
      The backup's VolumeSnapshots are on the same node's disk as their volumes. They undo a mistake, but are lost with that node.
    hint: >-
      Back up to a restic repository outside these nodes: run ``robustmq.placement_center.backup`` with
      ``-e pc_backup_method=restic -e pc_backup_repository=s3:https://HOST/BUCKET``. The page docs/docsite/rst/backup.rst shows
      the Secret that it needs.
  volume_foreign:
    meaning: |
      The operation would change a PersistentVolume that belongs to an unrelated PVC, or a backup manifest names a snapshot that belongs to another
      namespace. The volume is not changed, and the snapshot is not read.

      *To confirm:* Run ``kubectl get pv VOLUME -o jsonpath='{.spec.claimRef}'``.
    hint: >-
      Find out why this cluster refers to a volume or snapshot that is not its own. Search for the volume's or snapshot's name in the members' PVCs, the
      ConfigMap NAME-restore (the restore's saved progress) and the backup manifest. In the object that contains the name, metadata.managedFields shows
      which client wrote it.
    details: |
      - If the ConfigMap ``NAME-restore`` names the volume and no restore is in progress, delete that ConfigMap.

      - If the volume belonged to this cluster and was assigned to another PVC, assign it back with
        ``kubectl patch pv VOLUME --type merge -p '{"spec":{"claimRef":{"namespace":"NAMESPACE","name":"PVC","uid":null,"resourceVersion":null}}}'``.
