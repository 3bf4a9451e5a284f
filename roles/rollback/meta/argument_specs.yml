# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Return all members to an earlier revision, with health checks
    description:
      - >-
        The most recently updated member is rolled back first. A pod that is stuck on a broken revision is replaced. The result
        is in the variable C(rollback_steps). If C(rollback_steps.offline) is true, C(rollback_offline) has that of the offline
        rollback.
      - >-
        If the rollback fails, or stops for any reason except a pause, the role collects a support bundle. The failure message
        gives the original error, followed by the path of the bundle.
    options:
      rollback_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      rollback_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      rollback_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      rollback_confirm:
        description: The cluster's name, to accept the outage of an offline upgrade.
        type: str
        version_added: 0.8.0
      rollback_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next member restarts, and before the role ends.
        type: raw
      rollback_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      rollback_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      rollback_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      rollback_min_free_percent:
        description: Minimum free space on every volume, in percent. 0 turns the check off and needs no permission to read node statistics.
        type: raw
      rollback_update_broker:
        description: Give the managed broker the members' image once all members have it. That disconnects all MQTT clients.
        type: bool
        default: false
        version_added: 0.8.0
      rollback_in_place:
        description: If only the image changes, restart each server inside its pod.
        type: bool
        default: true
      rollback_bring_image:
        description: Pull the new image on the members' nodes before changing anything.
        type: bool
        default: true
        version_added: 0.8.0
      rollback_image_timeout:
        description: Seconds that pulling the image may take.
        type: raw
        version_added: 0.8.0
      rollback_write_probe:
        description: Send test writes to the leader and MQTT test messages through a broker, and check that both arrive.
        type: bool
        default: true
      rollback_mqtt_secret:
        description: >-
          Secret in the broker's namespace with the C(username) and C(password) for MQTT test messages. By default, the broker's
          own.
        type: str
        version_added: 0.3.0
      rollback_rest_partition:
        description: >-
          The StatefulSet partition to set at the end. Any value but 0 means at least the number of members, so that updates made
          outside this collection restart no member.
        type: int
        default: 0
      rollback_revision:
        description: Name of the revision to return to. Empty means the revision from which the last update started.
        type: str
        default: ""
      rollback_unfinished_only:
        description: Roll back only an unfinished update. If the last update has finished, change nothing.
        type: bool
        default: false
      rollback_method:
        description: >-
          Where the backup is stored. C(snapshot) uses VolumeSnapshots, and C(restic) uses a restic repository. If unset, C(restic)
          is used if a repository is set, and otherwise C(snapshot).
        type: str
        version_added: 0.8.0
      rollback_snapshot_class:
        description: The VolumeSnapshotClass for copying a volume. The default is the class of the volume's CSI driver.
        type: str
        version_added: 0.8.0
      rollback_include_secrets:
        description: >-
          Set this to C(false) to keep the broker's TLS key and the administrator credentials out of backups. Devices then reject
          the broker after a total loss, unless you have a copy of its Secret. If unset, the last choice of the broker playbook
          applies, which is C(true) at first.
        type: bool
        version_added: 0.8.0
      rollback_signing_key_file:
        description: File with the key that signed the backups. Needed if the key is not in the Secret C(NAME-backup-key).
        type: path
        version_added: 0.8.0
      rollback_repository:
        description: The restic repository for the backups of an offline upgrade.
        type: str
        default: ""
        version_added: 0.8.0
      rollback_secret:
        description: The Secret with RESTIC_PASSWORD and the repository's access keys. The default is C(NAME-backup).
        type: str
        default: ""
        version_added: 0.8.0
      rollback_service_account:
        description: The ServiceAccount of the pods that run restic, for workload identity. The default is the members' ServiceAccount.
        type: str
        version_added: 0.8.0
      rollback_ca:
        description: The CA certificate of the repository, as PEM text or as the path of a PEM file.
        type: str
        version_added: 0.8.0
      rollback_source:
        description: >-
          What restic copies from. One of C(auto), C(snapshot), C(cold) (the member with the highest ordinal, stopped during the
          copy) or C(live).
        type: str
        version_added: 0.8.0
      rollback_grade_c:
        description: >-
          Allow restic to copy the files of a running member, which can change during the copy. Such a backup has grade C, the
          least consistent kind.
        type: bool
        default: false
        version_added: 0.8.0
      rollback_restic_image:
        description: The container image that provides restic.
        type: str
        version_added: 0.8.0
      rollback_rclone_image:
        description: The container image with rclone and a shell, for the pods that read volumes.
        type: str
        version_added: 0.8.0
      rollback_mover_resources:
        description: Resource requests and limits of the pods that read volumes.
        type: dict
        version_added: 0.8.0
      rollback_scratch:
        description: An existing namespace in which an offline upgrade is rehearsed. By default, a namespace is created.
        type: str
        default: ""
        version_added: 0.8.0
      rollback_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: path
      rollback_evidence:
        description: Collect a redacted support bundle if the operation fails.
        type: bool
        default: true
      rollback_evidence_dest:
        description: >-
          Directory on the controller for the support bundle. Empty means C(~/.local/state/robustmq-placement-center/evidence)
          (follows C($XDG_STATE_HOME)).
        type: path
        default: ""
