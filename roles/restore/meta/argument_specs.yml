---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Restores a whole cluster from one backup, and keeps the volumes of before
    description:
      - Without both confirmations it says what would be done and lost, and changes nothing.
      - May be killed at any moment; run again it goes on.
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
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      restore_backup_id:
        description: The backup's exact id, or C(latest).
        type: str
        default: ""
      restore_confirm_name:
        description: The cluster's name, typed. Without it and the id it is the dry run.
        type: str
        default: ""
      restore_confirm_id:
        description: The backup's exact id, typed.
        type: str
        default: ""
      restore_rollback:
        description: Undo a restore that has not let clients in yet.
        type: bool
        default: false
      restore_on_failure:
        description: What becomes of a restore that cannot go on; C(hold) or C(rollback).
        type: str
        choices: [hold, rollback]
      restore_again:
        description: Restore the backup that was restored last once more.
        type: bool
        default: false
      restore_clone:
        description: Take a backup of another Kubernetes cluster, under the same names.
        type: bool
        default: false
      restore_admin_secret:
        description: Secret with the login of the administrator's API (profile C(v0_4)), which no backup has. Without it C(NAME-admin).
        type: str
        default: ""
      restore_accept_unsigned:
        description: Take a backup whose signature cannot be proven since the key is lost; go on with a restore whose journal is not signed.
        type: bool
        default: false
      restore_stable_seconds:
        description: Seconds that the restored members must be proven before clients are let in.
        type: int
      restore_repository:
        description: The restic repository. Without it the one that the manifest names.
        type: str
        default: ""
      restore_secret:
        description: Secret with RESTIC_PASSWORD and the repository's keys. Without it C(NAME-backup).
        type: str
        default: ""
      restore_ca:
        description: Certificate of the repository's own CA, as PEM text or the file with it.
        type: str
      restore_restic_image:
        description: Image with restic.
        type: str
      restore_rclone_image:
        description: Image with rclone, which hashes the files.
        type: str
      restore_mover_resources:
        description: Requests and limits of the pods that run them.
        type: dict
        default: {}
      restore_signing_key_file:
        description: File with the key that signs manifests. Without it Secret C(NAME-backup-key).
        type: path
      restore_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      restore_step_timeout:
        description: Seconds that one part may stand still.
        type: int
        default: 900
      restore_receipt_dest:
        description: >-
          Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; not given is
          C(~/.local/state/robustmq-placement-center/receipts) (C($XDG_STATE_HOME)), empty is no file.
        type: str
      restore_backup_after:
        description: Make a fresh backup of the same cluster once clients are let in, by the role backup and its other variables.
        type: bool
        default: false
