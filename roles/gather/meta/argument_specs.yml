---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Has one member lead every raft group
    description:
      - A leader is held until the others have elected; its groups take no writes meanwhile.
    options:
      gather_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      gather_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      gather_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      gather_confirm:
        description: The cluster's name, typed, where gathering the leaders stops all writes.
        type: str
      gather_snapshot_class:
        description: The VolumeSnapshotClass for a copy; not given, the driver's own.
        type: str
      gather_discard_messages:
        description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
        type: list
        elements: str
      gather_pause_writes:
        description: Seconds for which writes may stand still, where the member that is copied has to stop for it.
        type: int
      gather_rclone_image:
        description: Image with rclone and a shell, for the pods that read volumes.
        type: str
      gather_mover_resources:
        description: Requests and limits of those pods.
        type: dict
      gather_stable_seconds:
        description: Seconds that everything must be proven without a break before the next step, and before the end.
        type: int
      gather_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      gather_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      gather_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      gather_receipt_dest:
        description: Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; empty is no file.
        type: path
