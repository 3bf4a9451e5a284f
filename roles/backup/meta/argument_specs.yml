---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Backs up the members' volumes and verifies the copies
    description:
      - No member is stopped, but with `source` cold. May be killed at any moment; the next run removes what is left.
    options:
      backup_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      backup_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      backup_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      backup_method:
        description: How the copy is kept, as the option C(method) of C(pc_backup).
        type: str
      backup_source:
        description: Of what restic copies; C(snapshot), C(cold) (the highest ordinal, stopped meanwhile) or C(live).
        type: str
        choices: [auto, snapshot, cold, live]
      backup_grade_c:
        description: Take a copy of live files all the same.
        type: bool
        default: false
      backup_ordinal:
        description: The member of the main copy. The default is a follower that has caught up.
        type: int
      backup_snapshot_class:
        description: The VolumeSnapshotClass. Without it the driver's own.
        type: str
        default: ""
      backup_verify:
        description: Read every file back, and let the server open the copy.
        type: bool
        default: true
      backup_allow_small:
        description: Take a copy with less than half the bytes of the newest verified backup.
        type: bool
        default: false
      backup_keep_last:
        description: How many verified backups to keep; 0 keeps all, unless another rule is given.
        type: int
      backup_keep_daily:
        description: Of how many days to keep the newest.
        type: int
      backup_keep_weekly:
        description: Of how many weeks to keep the newest.
        type: int
      backup_repository:
        description: The restic repository, as C(s3:https://host/bucket) or C(pvc:CLAIM/folder).
        type: str
        default: ""
      backup_secret:
        description: Secret with RESTIC_PASSWORD and the repository's keys. Without it C(NAME-backup).
        type: str
        default: ""
      backup_ca:
        description: Certificate of the repository's own CA, as PEM text or the file with it.
        type: str
      backup_restic_image:
        description: Image with restic.
        type: str
      backup_rclone_image:
        description: Image with rclone, which hashes the files.
        type: str
      backup_mover_resources:
        description: Requests and limits of the pods that run them.
        type: dict
        default: {}
      backup_signing_key_file:
        description: File with the key that signs manifests. Without it Secret C(NAME-backup-key).
        type: str
      backup_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      backup_step_timeout:
        description: Seconds that one part may stand still.
        type: int
