# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Change the number of members, one member at a time
    description:
      - The other members do not restart. The PVC of a removed member is deleted, and its volume is kept.
      - If the role is interrupted, run it again to continue. The result is in the variable C(scale_result).
    options:
      scale_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      scale_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      scale_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      scale_replicas:
        description: Number of members. It must be odd. The default is the current number.
        type: int
      scale_force:
        description: Take over the configuration if another field manager has set it.
        type: bool
        default: false
        version_added: 0.2.0
      scale_confirm:
        description: The cluster's name, as confirmation. Required if moving all raft leaders to one member would stop all writes.
        type: str
      scale_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next step, and before the role ends.
        type: raw
      scale_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      scale_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      scale_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      scale_gather:
        description: >-
          Allow moving all raft leaders to one member first. The server cannot add or remove a member while the raft groups have
          different leaders.
        type: bool
        default: false
      scale_snapshot_class:
        description: The VolumeSnapshotClass for copying a volume. The default is the class of the volume's CSI driver.
        type: str
      scale_rclone_image:
        description: The container image with rclone and a shell, for the pods that read volumes.
        type: str
      scale_mover_resources:
        description: Resource requests and limits of the pods that read volumes.
        type: dict
      scale_discard_messages:
        description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
        type: list
        elements: str
        version_added: 0.2.0
      scale_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. If empty,
          no file is written.
        type: path
