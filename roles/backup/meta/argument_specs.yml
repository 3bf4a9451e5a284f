# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Back up the members' and the broker's volumes and verify the copies
    description:
      - >-
        Copies the volume of one member that has caught up, and the managed broker's volume. The other members' volumes are copied
        too if members may store topics, or if snapshots are lost with their node. Each copy is read back, and a server is started
        on it in an isolated pod.
      - No member is stopped unless the source is C(cold). The retention rules never delete the newest verified backup.
      - >-
        You can interrupt the role at any time; the next run removes the leftovers. The result is in the variable C(backup_made).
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
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      backup_confirm:
        description: The cluster's name, as confirmation for deleting backups and kept volumes.
        type: str
        version_added: 0.3.0
      backup_step_timeout:
        description: Seconds that one step may run without progress.
        type: raw
      backup_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      backup_ordinal:
        description: Ordinal of the member whose volume is the backup's main source. The default is a follower that has caught up.
        type: int
      backup_method:
        description: >-
          Where the backup is stored. C(snapshot) uses VolumeSnapshots, and C(restic) uses a restic repository. If unset, C(restic)
          is used if a repository is set, and otherwise C(snapshot).
        type: str
      backup_snapshot_class:
        description: The VolumeSnapshotClass. The default is the class of the volume's CSI driver.
        type: str
        default: ""
      backup_verify:
        description: Verify the backup by reading every file back and starting a server on the copy.
        type: bool
        default: true
      backup_include_secrets:
        description: >-
          Set this to C(false) to keep the broker's TLS key and the administrator credentials out of backups. Devices then reject
          the broker after a total loss, unless you have a copy of its Secret. If unset, the last choice of the broker playbook
          applies, which is C(true) at first.
        type: bool
        version_added: 0.6.0
      backup_allow_small:
        description: Accept a new backup that has less than half the bytes of the newest verified backup.
        type: bool
        default: false
      backup_keep_last:
        description: >-
          Number of verified backups to keep. 0 keeps all backups, unless another retention rule is set. Without any rule, only
          scheduled backups expire.
        type: int
      backup_keep_daily:
        description: Number of days for which the newest backup of the day is kept.
        type: raw
      backup_keep_weekly:
        description: Number of weeks for which the newest backup of the week is kept.
        type: raw
      backup_rotate_password:
        description: >-
          Change the restic repository's password to the value of C(RESTIC_NEW_PASSWORD) in the backup Secret, instead of creating
          a backup.
        type: bool
        version_added: 0.7.0
      backup_list_kept:
        description: List the cluster's backups and kept volumes, instead of creating a backup.
        type: bool
        version_added: 0.3.0
      backup_delete_kept:
        description: >-
          IDs of backups and names of kept volumes to delete with their data, instead of creating a backup. Without a confirmation,
          only the plan is shown.
        type: list
        elements: str
        version_added: 0.3.0
      backup_signing_key_file:
        description: File with the key that signs backup manifests. By default, the key is in the Secret C(NAME-backup-key).
        type: str
      backup_repository:
        description: The restic repository, for example C(s3:https://host/bucket) or C(pvc:PVC_NAME/folder).
        type: str
        default: ""
      backup_secret:
        description: The Secret with RESTIC_PASSWORD and the repository's access keys. The default is C(NAME-backup).
        type: str
        default: ""
      backup_service_account:
        description: The ServiceAccount of the pods that run restic, for workload identity. The default is the members' ServiceAccount.
        type: str
        version_added: 0.2.0
      backup_ca:
        description: The CA certificate of the repository, as PEM text or as the path of a PEM file.
        type: str
      backup_source:
        description: >-
          What restic copies from. One of C(auto), C(snapshot), C(cold) (the member with the highest ordinal, stopped during the
          copy) or C(live).
        type: str
      backup_grade_c:
        description: >-
          Allow restic to copy the files of a running member, which can change during the copy. Such a backup has grade C, the
          least consistent kind.
        type: bool
        default: false
      backup_restic_image:
        description: The container image that provides restic.
        type: str
      backup_rclone_image:
        description: The container image that provides rclone, which hashes the files.
        type: str
      backup_mover_resources:
        description: Resource requests and limits of the restic and rclone pods.
        type: dict
        default: {}
