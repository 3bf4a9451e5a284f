# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Restore a cluster from a backup and keep the old volumes
    description:
      - >-
        Fills and verifies new volumes before it stops the members. Missing objects are recreated from the backup, so the role
        also restores into an empty namespace.
      - Without both confirmations, the role only reports its plan and the data that would be lost.
      - If the role is interrupted, run it again to continue. The result is in the variable C(restore_result).
    options:
      restore_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      restore_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      restore_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      restore_on_failure:
        description: What to do if the restore cannot continue. C(hold) stops it, and C(rollback) undoes it.
        type: str
      restore_admin_secret:
        description: >-
          The Secret with the administrator credentials (profile C(v0_4)). The default is C(NAME-admin). A restic backup normally
          contains the credentials, and a snapshot backup does not.
        type: str
        default: ""
      restore_agent_image:
        description: A copy of the official Python image for the agent in the broker's pod. By default, the broker gets the members'.
        type: str
        version_added: 0.7.0
      restore_confirm_name:
        description: >-
          The cluster's name, as confirmation. Unless both the cluster's name and the backup ID are confirmed, the role does a
          dry run.
        type: str
        default: ""
      restore_stable_seconds:
        description: Seconds that the restored cluster must stay healthy before clients are allowed to connect.
        type: raw
      restore_step_timeout:
        description: Seconds that one step may run without progress.
        type: raw
        default: 900
      restore_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      restore_tls_secret:
        description: >-
          The name of the broker's TLS Secret. An unsigned backup's certificate returns under its own name only if this is that
          name.
        type: str
        version_added: 0.7.0
      restore_ordinal:
        description: For a backup that was taken while the members' records differed, the member whose records all members get.
        type: int
        version_added: 0.6.0
      restore_signing_key_file:
        description: File with the key that signs backup manifests. By default, the key is in the Secret C(NAME-backup-key).
        type: path
      restore_repository:
        description: The restic repository. The default is the repository that the backup manifest names.
        type: str
        default: ""
      restore_secret:
        description: The Secret with RESTIC_PASSWORD and the repository's access keys. The default is C(NAME-backup).
        type: str
        default: ""
      restore_service_account:
        description: The ServiceAccount of the pods that run restic, for workload identity. The default is the members' ServiceAccount.
        type: str
        version_added: 0.2.0
      restore_ca:
        description: The CA certificate of the repository, as PEM text or as the path of a PEM file.
        type: str
      restore_restic_image:
        description: The container image that provides restic.
        type: str
      restore_rclone_image:
        description: The container image that provides rclone, which hashes the files.
        type: str
      restore_mover_resources:
        description: Resource requests and limits of the restic and rclone pods.
        type: dict
        default: {}
      restore_backup_id:
        description: The exact ID of the backup, or C(latest).
        type: str
        default: ""
      restore_confirm_id:
        description: The exact ID of the backup, as confirmation.
        type: str
        default: ""
      restore_rollback:
        description: Undo an unfinished restore. This is possible until the restore allows clients to connect again.
        type: bool
        default: false
      restore_again:
        description: Allow restoring the same backup that the last restore used.
        type: bool
        default: false
      restore_clone:
        description: Accept a backup from another Kubernetes cluster that uses the same names.
        type: bool
        default: false
      restore_accept_unsigned:
        description: >-
          Accept a backup whose signature cannot be verified because the key is lost, or that a comment of the key file has signed.
          Also continue an interrupted restore whose saved progress is not signed.
        type: bool
        default: false
      restore_backup_after:
        description: Back up the restored cluster once clients can connect. This runs the backup role, whose other variables apply.
        type: bool
        default: false
      restore_storage_class:
        description: >-
          StorageClass of the restored volumes, if the StatefulSet no longer exists. If empty, the restore uses the class of the
          existing StatefulSet, or else that of the backup.
        type: str
        version_added: 0.3.0
      restore_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: str
