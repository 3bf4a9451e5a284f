# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Test a restore in a separate namespace
    description:
      - >-
        Restores the newest usable backup into a test cluster, checks the members' records and the managed broker's messages, and
        deletes the test cluster. The production cluster is not affected.
      - You can interrupt the role at any time; the next run removes the leftovers. The result is in the variable C(drill_done).
    options:
      drill_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      drill_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      drill_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      drill_stable_seconds:
        description: Seconds that the test cluster must stay healthy.
        type: raw
      drill_step_timeout:
        description: Seconds that one step may run without progress.
        type: raw
      drill_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      drill_signing_key_file:
        description: File with the key that signs backup manifests. By default, the key is in the Secret C(NAME-backup-key).
        type: str
      drill_repository:
        description: The restic repository. The default is the repository that the backup manifest names.
        type: str
        default: ""
      drill_secret:
        description: The Secret with RESTIC_PASSWORD and the repository's access keys. The default is C(NAME-backup).
        type: str
        default: ""
      drill_service_account:
        description: The ServiceAccount of the pods that run restic, for workload identity. The default is the members' ServiceAccount.
        type: str
        version_added: 0.2.0
      drill_ca:
        description: The CA certificate of the repository, as PEM text or as the path of a PEM file.
        type: str
      drill_restic_image:
        description: The container image that provides restic.
        type: str
      drill_rclone_image:
        description: The container image that provides rclone, which hashes the files.
        type: str
      drill_mover_resources:
        description: Resource requests and limits of the restic and rclone pods.
        type: dict
        default: {}
      drill_backup_id:
        description: The exact ID of the backup. C(latest) selects the newest backup that is finished, verified and signed.
        type: str
      drill_next_image:
        description: Upgrade the test cluster to this image, and check its records and messages again.
        type: str
        version_added: 0.5.0
      drill_scratch:
        description: >-
          An existing namespace for the restore test, which is kept afterwards. By default, each test creates a namespace and deletes
          it.
        type: str
        default: ""
