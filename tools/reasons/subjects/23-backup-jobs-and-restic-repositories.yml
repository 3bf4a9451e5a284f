---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Backup Jobs and restic repositories
introduction: |
  A *data mover* is a Kubernetes Job that runs restic or rclone to copy or verify files. See :doc:`backup`.
codes:
  mover_stuck:
    meaning: |
      The pod of a data mover Job was not created or does not start. The message quotes Kubernetes. If a ResourceQuota requires requests and limits, set
      them in ``pc_mover_resources``.

      *To confirm:* Run ``kubectl describe job JOB`` while the playbook is waiting.
    hint: >-
      Fix what keeps the Job's pod from running. This is often its image, a Secret, a ResourceQuota or a lack of node capacity.
  mover_killed:
    meaning: |
      The pods of a data mover Job were killed repeatedly or ran out of memory, or the Job was deleted. The code is also reported if the pod that
      verifies a copy was deleted.

      *To confirm:* Run ``kubectl get events``.
    hint: >-
      Find out whether the data mover pods (restic or rclone) were evicted, ran out of memory or were deleted by hand. To give them more memory, set
      ``pc_mover_resources``. Then run the playbook again.
  mover_failed:
    meaning: |
      restic or rclone failed with an error that has no code of its own. The message quotes the last output.
    hint: >-
      Fix the error that the message reports, then run the playbook again.
  repository_missing:
    meaning: |
      ``pc_backup_repository`` is not set, or no restic repository exists at that address.

      *To confirm:* Run ``restic cat config`` with the same repository and credentials.
    hint: >-
      Set ``pc_backup_repository`` to the repository that the backup was written to, such as ``s3:https://host/bucket`` or ``pvc:CLAIM/folder``.
  repository_password:
    meaning: |
      The password in the backup Secret does not open the repository.

      *To confirm:* Run ``restic cat config`` with the same repository and credentials.
    hint: >-
      Put the repository's current password into the key RESTIC_PASSWORD of the backup Secret (``pc_backup_secret``). To change the password, add the key
      RESTIC_NEW_PASSWORD, and run ``robustmq.placement_center.backup`` with ``pc_rotate_password`` set to true.
  repository_locked:
    meaning: |
      Another restic process has locked the repository, or a killed process has left its lock there.

      *To confirm:* Run ``restic list locks``.
    hint: >-
      Wait until the other program has released the repository's lock, then run the playbook again. A backup removes a lock that was not renewed for 30
      minutes.
  repository_forbidden:
    meaning: |
      The storage service rejects the access keys, or rejects the request because the node's clock is wrong.

      *To confirm:* Try the same keys with another client, and run ``date`` on the nodes.
    hint: >-
      Correct the storage credentials in the backup Secret, or their permissions. Also check that the nodes' clocks are correct.
  repository_untrusted:
    meaning: |
      restic does not trust the TLS certificate of the storage service. The certificate was signed by a private CA, has expired or is for a different
      host name. The message gives the cause.

      *To confirm:* Run ``openssl s_client -connect HOST:PORT -showcerts``.
    hint: >-
      Set ``pc_backup_ca`` to the certificate of the CA that signed the storage's certificate.
  repository_unreachable:
    meaning: |
      The storage service does not answer, has no such bucket, or returns server errors. restic has retried for 15 minutes, or until ``pc_step_timeout``
      expired. At the start of a backup, and while a cold backup has a member stopped, the limit is 35 to 75 seconds.

      *To confirm:* Connect to the address from a pod in the cluster's namespace, and check the status of the storage service.
    hint: >-
      Correct the address in ``pc_backup_repository``, or allow the data mover pods (restic or rclone) to connect to that address. Then run the playbook
      again.
  repository_unsupported:
    meaning: |
      ``pc_backup_repository`` is an ``sftp:`` or ``rclone:`` repository, a local path or an unknown type. The published restic image cannot use such a
      repository. Nothing was written.
    hint: >-
      Set ``pc_backup_repository`` to a repository that starts with s3:, rest:, azure:, gs:, b2:, swift: or pvc:. For any other repository, set
      ``pc_restic_image`` to your own image that can reach it.
  repository_full:
    meaning: |
      The repository's storage has no free space.

      *To confirm:* Check the bucket's quota, or run ``df`` on the repository's PVC.
    hint: >-
      Free up space in the backup repository or enlarge its storage, then run the playbook again.
  backup_incomplete:
    meaning: |
      A data mover could not read a file, or restic stored fewer files than the volume contains. The message names the file or gives both numbers.
    hint: >-
      Check that the user ID of the members' pods can read every file on the volume, because restic runs as that user. The data that restic stored in this
      run is not a usable backup.
  data_damaged:
    meaning: |
      The data that was read from the backup differs from the data that was stored. A file, or a pack or index of the restic repository, is damaged or
      missing. As a warning of ``backup``, the code means that the playbook has :doc:`repaired the repository <backup>`.

      *To confirm:* Run ``restic check --read-data``.
    hint: >-
      Set ``pc_backup_id`` to another backup, which may be intact. If the cluster still works, run the ``backup`` playbook, which stores the lost data again.
      Find out what damages the storage.
