---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Stored backups and signatures
introduction: |
  Each backup has a *backup manifest*, a signed JSON file that describes the cluster and lists the backed-up files. The ``pc_backup_info`` module lists
  all backups and the problem of each.
codes:
  backup_unfinished:
    meaning: |
      The run that took this backup ended before it finished the backup manifest. The backup cannot be restored, and the next backup removes its
      remains.

      *To confirm:* See ``unfinished`` in the result of ``pc_backup_info``.
    hint: >-
      Run the ``backup`` playbook again to take a new backup.
  members_differed:
    meaning: |
      The backup was taken while the members' records differed (:doc:`status`). It does not count as a usable backup, and ``latest`` skips it.

      *To confirm:* See ``difference`` in ``manifest.json``.
    hint: >-
      Use this backup only if no usable backup has the data that you need. Once the members agree again, take a new backup.
  backup_unverified:
    meaning: |
      The backup was taken with ``pc_backup_verify=false``, so its files were never read back. It does not count as a usable backup.

      *To confirm:* ``pc_backup_info`` shows ``level: 0`` for the backup.
    hint: >-
      Run the ``backup`` playbook with ``pc_backup_verify=true``, so that the new copy is read back and verified.
  manifest_damaged:
    meaning: |
      The backup's manifest cannot be parsed, does not match its hash, or has an invalid key. It was changed or truncated.

      *To confirm:* Read the ConfigMap that has the backup's name, and run ``sha256sum`` on its ``manifest.json``.
    hint: >-
      Do not restore from this backup manifest. A backup normally has two copies of its manifest: one in a ConfigMap and one with the backup's data. If the
      second copy exists, delete the backup's ConfigMap and run the playbook again to use that copy. Otherwise use a different backup.
  manifest_unknown_schema:
    meaning: |
      The backup manifest has a format or a storage method that this version of the collection does not support.

      *To confirm:* See ``schema`` in ``manifest.json``.
    hint: >-
      Use the version of this collection that wrote the backup, or a newer version. To use an older backup instead, set ``pc_backup_id`` to its ID.
  manifest_too_large:
    meaning: |
      The backup manifest exceeds Kubernetes' size limit for a ConfigMap or an annotation.
    hint: >-
      Check for unusually large ConfigMaps of the members, and for many files or long file names on their volumes. The backup manifest contains those
      ConfigMaps and file names.
  signature_unknown:
    meaning: |
      The backup manifest matches its hash, but no signing key verifies who wrote it. Either no key is available, or an earlier release signed the
      manifest with a comment or title of the key file.

      *To confirm:* Run ``kubectl get secret NAME-backup-key``.
    hint: >-
      Set ``pc_backup_signing_key_file`` to your saved copy of the backup signing key. If that key is lost, or a comment has signed the backup, a restore
      can use the backup unverified: set ``pc_accept_unsigned`` to true.
  signature_bad:
    meaning: |
      The backup manifest's signature matches none of the available signing keys. The backup was signed with a different key, or the manifest is forged.

      *To confirm:* In the result of ``pc_backup_info``, compare the backup's ``key`` with ``signing_keys``.
    hint: >-
      Set ``pc_backup_signing_key_file`` to the key that was in use when the backup was taken. If you already did, the manifest was forged or altered: do
      not restore this backup.
  signing_key_invalid:
    meaning: |
      The Secret ``NAME-backup-key`` has no entry ``key``, or that entry cannot sign a backup because it is shorter than 16 bytes, is only a comment, or
      is encrypted with ansible-vault.

      *To confirm:* Run ``kubectl get secret NAME-backup-key -o yaml``.
    hint: >-
      Restore the Secret from your copy of the backup signing key, or set ``pc_backup_signing_key_file``. To replace the key, move the old key to another
      entry of the Secret, where it still verifies older backups. Then store a new key in the entry 'key'. If there are no backups yet, you can instead
      delete the Secret; the next backup creates a new key.
  signing_key_legacy:
    meaning: |
      Warning. The signature of a backup, a restore test or a restore's saved progress was not created with a proper key. An earlier release of the
      collection used one of these as the signing key:

      - A comment or a title line of the key file. Such a signature counts as none, so a restore needs ``pc_accept_unsigned``.
      - A key that is too short, which an attacker could guess. The signature is accepted.
      - The key file's raw content, including its comments and text encoding. The signature is accepted.

      ``backup`` also warns about a title that has signed nothing, and about a key that looks like a sentence.

      *To confirm:* The message names the backup and what signed it. Check that you expect a backup with that ID.
    hint: >-
      Take a new backup, so that you have one that is signed with a strong key. Older backups may be signed with a key that an attacker could guess, such as
      a short key, or a comment or title line that was read as a key. Remove those lines from the signing key's file or Secret when you no longer need the
      older backups.
  signing_key_new:
    meaning: |
      Warning. No signing key was found, so a new key was created. Existing backups were signed with another key, and now fail with ``signature_bad``.

      *To confirm:* In the result of ``pc_backup_info``, compare each backup's ``key`` with ``signing_keys``.
    hint: >-
      Add your saved copy of the old key to the Secret NAME-backup-key, as an additional entry with any name. Without the old key, the existing backups
      cannot be verified.
  repository_unused:
    meaning: |
      ``pc_backup_repository`` is set, but the backups are only VolumeSnapshots, so no separate copy exists.
    hint: >-
      To store backups in the repository, give your backups and schedules ``pc_backup_repository``, and unset ``pc_backup_method``. If you want only
      VolumeSnapshots, unset ``pc_backup_repository``.
  earlier_backups_kept:
    meaning: |
      Warning. Some backups are probably from before the cluster was recreated or restored, so the retention rules do not delete them. See
      :doc:`backup`.
    hint: >-
      Check whether the cluster is missing data. If so, restore a backup from before the cluster was recreated or restored. The retention rules do not
      delete those earlier backups. When you no longer need them, list their IDs in ``pc_delete_kept`` to delete them.
  retention_failed:
    meaning: |
      Warning. Expired backups could not be deleted. The new backup is not affected.
    hint: >-
      Fix the error that the message reports. The next backup tries again to remove the old backups. If the repository is append-only, set
      ``pc_keep_last`` to 0, and unset ``pc_keep_daily`` and ``pc_keep_weekly``.
