# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Recover a cluster from its remaining members and volumes
    description:
      - Unless you confirm with the cluster's name, the role only reports its plan and the data that would be lost.
      - If the role is interrupted, run it again to continue. The result is in the variable C(recover_result).
    options:
      recover_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      recover_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      recover_image:
        description: The image that the cluster last ran. Needed only if the StatefulSet is gone.
        type: str
        version_added: 0.3.0
      recover_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      recover_replicas:
        description: The original number of members. Needed if no remaining PVC records it.
        type: int
      recover_size:
        description: The new size of the PVCs, if the volumes are full.
        type: str
      recover_admin_secret:
        description: The Secret with the administrator credentials. The default is C(NAME-admin).
        type: str
      recover_confirm:
        description: The cluster's name, as confirmation. Without it, the role changes nothing.
        type: str
      recover_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next step, and before the role ends.
        type: raw
      recover_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      recover_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      recover_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      recover_gather:
        description: >-
          Allow moving all raft leaders to one member first. The server cannot add or remove a member while the raft groups have
          different leaders.
        type: bool
        default: false
      recover_snapshot_class:
        description: The VolumeSnapshotClass for copying a volume. The default is the class of the volume's CSI driver.
        type: str
      recover_signing_key_file:
        description: File with the key that signs backup manifests. Needed if the key is not in the namespace.
        type: path
      recover_rclone_image:
        description: The container image with rclone and a shell, for the pods that read volumes.
        type: str
      recover_mover_resources:
        description: Resource requests and limits of the pods that read volumes.
        type: dict
      recover_scratch:
        description: An existing namespace in which the surviving member's copy is tested. By default, a namespace is created.
        type: str
      recover_discard_messages:
        description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
        type: list
        elements: str
        version_added: 0.2.0
      recover_lost:
        description: Ordinals of the members whose volume still exists but is unusable.
        type: list
        elements: int
      recover_survivor:
        description: Ordinal of the surviving member to recover from, even if other members or backups have newer data.
        type: int
      recover_volumes:
        description: >-
          Names of the PersistentVolumes that the members and the broker should use, such as those from before a restore. The current
          volumes are kept.
        type: list
        elements: str
        version_added: 0.3.0
      recover_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. If empty,
          no file is written.
        type: path
