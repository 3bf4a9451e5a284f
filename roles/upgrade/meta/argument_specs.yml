# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Update the members one at a time, with health checks
    description:
      - >-
        Changes only the settings that you pass. If the role is interrupted, run it again to continue. The results are in the variables
        C(upgrade_staged) and C(upgrade_steps). If C(upgrade_staged.offline) is true, C(upgrade_offline) has that of the offline
        upgrade.
      - >-
        If a step fails, or stops for any reason except a canary or a pause, the role collects a support bundle. The failure message
        gives the original error, followed by the path of the bundle.
    options:
      upgrade_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      upgrade_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      upgrade_image:
        description: The new image. Empty keeps the current image.
        type: str
        default: ""
      upgrade_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      upgrade_config:
        description: Server configuration keys that override the current ones.
        type: dict
        default: {}
      upgrade_probes:
        description: A probe preset or a dictionary. Empty keeps the current probes.
        type: raw
        default: ""
      upgrade_on_failure:
        description: >-
          What to do if the update fails. C(hold) stops and changes nothing more. C(rollback) returns the members to the previous
          revision.
        type: str
        default: hold
      upgrade_resources:
        description: Resource requests and limits. Empty keeps the current ones.
        type: dict
        default: {}
      upgrade_log_level:
        description: The server's log level (trace, debug, info, warn or error). Empty keeps the current level.
        type: str
        default: ""
      upgrade_env:
        description: Environment variables that are added to the current ones, or override them.
        type: dict
        default: {}
      upgrade_grace_period:
        description: The termination grace period in seconds. By default, the current value is kept.
        type: raw
      upgrade_pre_stop:
        description: The container's preStop lifecycle handler. By default, the current handler is kept. C({}) removes it.
        type: dict
      upgrade_force:
        description: Take over the configuration if another field manager has set it.
        type: bool
        default: false
      upgrade_confirm:
        description: The cluster's name, to accept the outage of an offline upgrade.
        type: str
        version_added: 0.8.0
      upgrade_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next member restarts, and before the role ends.
        type: raw
      upgrade_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      upgrade_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      upgrade_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      upgrade_min_free_percent:
        description: Minimum free space on every volume, in percent. 0 turns the check off and needs no permission to read node statistics.
        type: raw
        default: 0
      upgrade_update_broker:
        description: Give the managed broker the members' image once all members have it. That disconnects all MQTT clients.
        type: bool
        default: false
        version_added: 0.8.0
      upgrade_canary:
        description: Stop after the first member (the canary) is upgraded. To continue, run again with this variable set to false.
        type: bool
        default: false
      upgrade_order:
        description: >-
          The order of the restarts. One of C(ordinal), C(leader_last) or C(auto), which selects the order with the shorter expected
          write delay.
        type: str
        default: auto
      upgrade_in_place:
        description: >-
          Keep the pods where the change allows it. If only the image changes, the server restarts inside its pod. If only CPU
          and memory change and Kubernetes supports it, the pod is resized without a restart.
        type: bool
        default: true
      upgrade_bring_image:
        description: Pull the new image on the members' nodes before changing anything.
        type: bool
        default: true
      upgrade_image_timeout:
        description: Seconds that pulling the image may take.
        type: raw
      upgrade_allow_downgrade:
        description: Allow a version that is older than the running version.
        type: bool
        default: false
      upgrade_allow_unknown_version:
        description: Allow an image without a known version, although it has not passed a trial.
        type: bool
        default: false
      upgrade_write_probe:
        description: Send test writes to the leader and MQTT test messages through a broker, and check that both arrive.
        type: bool
        default: true
      upgrade_mqtt_secret:
        description: >-
          Secret in the broker's namespace with the C(username) and C(password) for MQTT test messages. By default, the broker's
          own.
        type: str
        version_added: 0.3.0
      upgrade_max_write_gap_ms:
        description: Stop before the next member if a write has waited longer than this many milliseconds. 0 means no limit.
        type: raw
      upgrade_rest_partition:
        description: >-
          The StatefulSet partition to set at the end. Any value but 0 means at least the number of members, so that updates made
          outside this collection restart no member.
        type: int
        default: 0
      upgrade_method:
        description: >-
          Where the backup is stored. C(snapshot) uses VolumeSnapshots, and C(restic) uses a restic repository. If unset, C(restic)
          is used if a repository is set, and otherwise C(snapshot).
        type: str
        version_added: 0.8.0
      upgrade_snapshot_class:
        description: The VolumeSnapshotClass for copying a volume. The default is the class of the volume's CSI driver.
        type: str
        version_added: 0.8.0
      upgrade_include_secrets:
        description: >-
          Set this to C(false) to keep the broker's TLS key and the administrator credentials out of backups. Devices then reject
          the broker after a total loss, unless you have a copy of its Secret. If unset, the last choice of the broker playbook
          applies, which is C(true) at first.
        type: bool
        version_added: 0.8.0
      upgrade_signing_key_file:
        description: File with the key that signed the backups. Needed if the key is not in the Secret C(NAME-backup-key).
        type: str
      upgrade_backup_max_age:
        description: Fail unless the newest usable backup is younger than this many hours. 0 turns the check off.
        type: raw
      upgrade_proof_max_age:
        description: Fail unless a restore test (C(drill)) passed within this many days. 0 turns the check off.
        type: raw
      upgrade_repository:
        description: The restic repository for the backups of an offline upgrade.
        type: str
        default: ""
        version_added: 0.8.0
      upgrade_secret:
        description: The Secret with RESTIC_PASSWORD and the repository's access keys. The default is C(NAME-backup).
        type: str
        default: ""
        version_added: 0.8.0
      upgrade_service_account:
        description: The ServiceAccount of the pods that run restic, for workload identity. The default is the members' ServiceAccount.
        type: str
        version_added: 0.8.0
      upgrade_ca:
        description: The CA certificate of the repository, as PEM text or as the path of a PEM file.
        type: str
        version_added: 0.8.0
      upgrade_source:
        description: >-
          What restic copies from. One of C(auto), C(snapshot), C(cold) (the member with the highest ordinal, stopped during the
          copy) or C(live).
        type: str
        version_added: 0.8.0
      upgrade_grade_c:
        description: >-
          Allow restic to copy the files of a running member, which can change during the copy. Such a backup has grade C, the
          least consistent kind.
        type: bool
        default: false
        version_added: 0.8.0
      upgrade_restic_image:
        description: The container image that provides restic.
        type: str
        version_added: 0.8.0
      upgrade_rclone_image:
        description: The container image with rclone and a shell, for the pods that read volumes.
        type: str
        version_added: 0.8.0
      upgrade_mover_resources:
        description: Resource requests and limits of the pods that read volumes.
        type: dict
        version_added: 0.8.0
      upgrade_scratch:
        description: An existing namespace in which an offline upgrade is rehearsed. By default, a namespace is created.
        type: str
        default: ""
        version_added: 0.8.0
      upgrade_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: path
      upgrade_evidence:
        description: Collect a redacted support bundle if the operation fails.
        type: bool
        default: true
      upgrade_evidence_dest:
        description: >-
          Directory on the controller for the support bundle. Empty means C(~/.local/state/robustmq-placement-center/evidence)
          (follows C($XDG_STATE_HOME)).
        type: path
        default: ""
      upgrade_member_settings:
        description: >-
          Settings to add to the member pods, with the keys labels, annotations, node_selector, tolerations, priority_class and
          pull_secrets.
        type: dict
        version_added: 0.2.0
