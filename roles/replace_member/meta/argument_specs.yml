---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Gives a member that has lost its volume a new one, while the others serve
    description:
      - Refused unless one live member leads every raft group and a majority lives without the member. May be killed at any moment; run again it goes on.
    options:
      replace_member_ordinal:
        description: The ordinal of the member, as in its pod's name.
        type: int
        required: true
      replace_member_discard:
        description: The name of the member's pod, where its volume is to be replaced although nothing says that it is lost.
        type: str
        default: ""
      replace_member_node_off:
        description: The name of the member's node, typed by whoever knows that it is switched off. It is taken out of service.
        type: str
      replace_member_fill:
        description: >-
          What the new volume starts with. C(join): nothing, and the others fill it. C(seed): a copy of a whole voter's volume; nobody leaves or joins.
          C(auto): a copy where the server might not fill an empty one.
        type: str
      replace_member_gather:
        description: Gather the leaders first, where nobody could join or leave otherwise.
        type: bool
        default: false
      replace_member_confirm:
        description: The cluster's name, typed, where gathering the leaders stops all writes.
        type: str
      replace_member_seed_from:
        description: The ordinal of the member whose volume is copied; not given, the best of those that hold everything.
        type: int
      replace_member_snapshot_class:
        description: The VolumeSnapshotClass for a copy; not given, the driver's own.
        type: str
      replace_member_discard_messages:
        description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
        type: list
        elements: str
      replace_member_pause_writes:
        description: Seconds for which writes may stand still, where the member that is copied has to stop for it.
        type: int
      replace_member_rclone_image:
        description: Image with rclone, which copies the files where the storage makes no snapshots.
        type: str
      replace_member_mover_resources:
        description: Requests and limits of the pod that does so.
        type: dict
      replace_member_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      replace_member_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      replace_member_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      replace_member_stable_seconds:
        description: Seconds that everything must be healthy without a break before it is done.
        type: int
      replace_member_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      replace_member_wait_patience:
        description: Seconds to bear a state that seldom mends by itself, and that a join may stand still before it is finished.
        type: int
      replace_member_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      replace_member_receipt_dest:
        description: >-
          Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; not given is
          C(~/.local/state/robustmq-placement-center/receipts) (C($XDG_STATE_HOME)), empty is no file.
        type: str
