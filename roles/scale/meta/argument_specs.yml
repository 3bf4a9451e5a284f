---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Changes the number of members, one at a time
    description:
      - Nobody else is restarted; the volume of a member that leaves is kept.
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
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      scale_replicas:
        description: Number of members; odd. Not given, as many as there are.
        type: int
      scale_gather:
        description: Gather the leaders first, where nobody could join or leave otherwise.
        type: bool
        default: false
      scale_confirm:
        description: The cluster's name, typed, where gathering the leaders stops all writes.
        type: str
      scale_snapshot_class:
        description: The VolumeSnapshotClass for a copy; not given, the driver's own.
        type: str
      scale_discard_messages:
        description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
        type: list
        elements: str
      scale_pause_writes:
        description: Seconds for which writes may stand still, where the member that is copied has to stop for it.
        type: int
      scale_rclone_image:
        description: Image with rclone and a shell, for the pods that read volumes.
        type: str
      scale_mover_resources:
        description: Requests and limits of those pods.
        type: dict
      scale_stable_seconds:
        description: Seconds that everything must be proven without a break before the next step, and before the end.
        type: int
      scale_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      scale_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      scale_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      scale_receipt_dest:
        description: Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; empty is no file.
        type: path
