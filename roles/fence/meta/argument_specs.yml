# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Stop one member so that you can inspect its volume
    description:
      - The other members keep serving. An inspection pod mounts the member's PVC read-only.
      - If the role is interrupted, run it again to continue. The result is in the variable C(fence_result).
    options:
      fence_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      fence_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      fence_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      fence_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next step, and before the role ends.
        type: raw
      fence_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      fence_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      fence_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      fence_ordinal:
        description: The member's ordinal, which is the number at the end of its pod name.
        type: int
        required: true
      fence_fenced:
        description: C(true) stops the member. C(false) lets it start again.
        type: bool
        default: true
      fence_snapshot_class:
        description: The VolumeSnapshotClass for copying a volume. The default is the class of the volume's CSI driver.
        type: str
      fence_rclone_image:
        description: The container image with rclone and a shell, for the pods that read volumes.
        type: str
      fence_mover_resources:
        description: Resource requests and limits of the pods that read volumes.
        type: dict
      fence_discard_messages:
        description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
        type: list
        elements: str
        version_added: 0.2.0
      fence_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. If empty,
          no file is written.
        type: path
