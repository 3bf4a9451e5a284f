---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Restores a backup into a namespace of its own, proves it, and removes it again
    description:
      - Production is not touched. May be killed at any moment; the next run removes what is left.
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
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      drill_backup_id:
        description: The backup's exact id; C(latest) is the newest that is finished, verified and signed.
        type: str
      drill_scratch:
        description: A prepared namespace for the copies, which stays. Without it one is made for each drill, and removed.
        type: str
        default: ""
      drill_stable_seconds:
        description: Seconds that the copies must be proven without a break.
        type: int
      drill_repository:
        description: The restic repository, where the manifest's own is not meant.
        type: str
        default: ""
      drill_secret:
        description: Secret with RESTIC_PASSWORD and the repository's keys. Without it C(NAME-backup).
        type: str
        default: ""
      drill_ca:
        description: Certificate of the repository's own CA, as PEM text or the file with it.
        type: str
      drill_restic_image:
        description: Image with restic.
        type: str
      drill_rclone_image:
        description: Image with rclone, which hashes the files.
        type: str
      drill_mover_resources:
        description: Requests and limits of the pods that run them.
        type: dict
        default: {}
      drill_signing_key_file:
        description: File with the key that signs manifests. Without it Secret C(NAME-backup-key).
        type: str
      drill_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      drill_step_timeout:
        description: Seconds that one part may stand still.
        type: int
