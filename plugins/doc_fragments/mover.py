# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that create, list or restore backups."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the restic and signing options in ``MOVER_SPEC``.

    ``step_timeout`` gets its type and default from ``waits``. The fragment that a module lists first provides
    the description.
    """

    DOCUMENTATION = r"""
options:
  repository:
    description:
      - Location of the restic repository, in restic's syntax, such as C(s3:https://host/bucket/folder) or
        C(rest:https://host/folder). Use C(pvc:CLAIM/folder) for a directory on a PVC in the cluster's
        namespace. The repository is created if it does not exist.
      - The location must not contain credentials, because it is visible in a Job's spec. Write an C(@) in a
        directory name as C(%40).
      - C(sftp:) and C(rclone:) repositories need a O(restic_image) of your own. For C(rclone:), add rclone.
        For C(sftp:), add an SSH key, known hosts and an account for the members' user ID.
    type: str
  secret:
    description:
      - Name of the Secret with restic's password (C(RESTIC_PASSWORD)) and the storage's credentials. If
        unset, the name is C(NAME-backup).
      - Each key is an environment variable, and also a file in C(/credentials). To use a credentials file,
        add the file and a variable with its path, such as
        C(GOOGLE_APPLICATION_CREDENTIALS=/credentials/key.json).
    type: str
  service_account:
    description:
      - Name of an existing ServiceAccount in the cluster's namespace for the pods that run restic. Use it to
        reach the repository with a workload identity. If unset, the pods use the members' ServiceAccount.
      - Other pods, such as the members and the pods that verify a copy, never get this ServiceAccount.
    type: str
    version_added: "0.2.0"
  ca:
    description:
      - Certificate of the private CA that signed the repository's TLS certificate. Give PEM text, or the path
        of a PEM file on the host where the task runs.
      - restic then trusts this CA instead of the CAs in its image.
    type: str
  restic_image:
    description: Container image whose entry point is restic 0.17 or later. It must have a fixed tag or a
      digest.
    type: str
    default: docker.io/restic/restic:0.20.0
  signing_key_file:
    description:
      - Path of a file with the key that signs and verifies backup manifests, on the host where the task runs.
        A key must be at least 16 bytes long. If the file has several lines, the first key signs, and all keys
        are accepted for verification.
      - If unset, the key is in the Secret C(NAME-backup-key), which the first backup creates.
      - A file is safer than the Secret. Anyone who can read the Secret can sign manifests, and the Secret is
        lost if the namespace is deleted.
    type: path
  step_timeout:
    description: Seconds that one step, such as a snapshot or a restic Job, may go without progress before the
      task fails.
"""
