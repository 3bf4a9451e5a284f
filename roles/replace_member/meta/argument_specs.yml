# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Replace a member's lost volume while the other members keep serving
    description:
      - >-
        The member gets a copy of another member's volume. It gets an empty volume only if raft can still fill one, which needs
        an unpurged log and one member that leads every raft group. The other members must form a majority.
      - >-
        Until the replacement has finished, health checks report C(replacement_unfinished), and no update can start. The old volume
        is kept.
      - >-
        If the role is interrupted, run it again to continue. The result is in the variable C(replace_member_result). Its key C(kept)
        has the command that deletes the old volume.
    options:
      replace_member_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      replace_member_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      replace_member_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      replace_member_confirm:
        description: The cluster's name, as confirmation. Required if moving all raft leaders to one member would stop all writes.
        type: str
      replace_member_stable_seconds:
        description: Seconds that the cluster must stay healthy before the role ends.
        type: raw
      replace_member_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      replace_member_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself. Also how long a member may be stuck joining raft before
          the role completes the join.
        type: raw
      replace_member_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      replace_member_ordinal:
        description: The member's ordinal, which is the number at the end of its pod name.
        type: int
        required: true
      replace_member_gather:
        description: >-
          Allow moving all raft leaders to one member first. The server cannot add or remove a member while the raft groups have
          different leaders.
        type: bool
        default: false
      replace_member_snapshot_class:
        description: The VolumeSnapshotClass for copying a volume. The default is the class of the volume's CSI driver.
        type: str
      replace_member_rclone_image:
        description: The container image with rclone, which copies the files if the storage does not support snapshots.
        type: str
      replace_member_mover_resources:
        description: Resource requests and limits of the pod that copies the files.
        type: dict
      replace_member_discard:
        description: The member's pod name, as confirmation. Required to replace a volume that does not appear to be lost.
        type: str
        default: ""
      replace_member_discard_messages:
        description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
        type: list
        elements: str
        version_added: 0.2.0
      replace_member_node_off:
        description: The name of the member's node, as confirmation that the node is powered off. The node is then marked as out of service.
        type: str
      replace_member_fill:
        description: >-
          How the new volume gets its data. With C(join), it starts empty and receives the data through raft. With C(seed), it
          is a copy of a healthy voter's volume, and the raft membership does not change. C(files) is like C(seed), but copies
          that voter's files instead of taking a snapshot. C(auto) uses a copy if one is possible and a join would be blocked or
          might not transfer all data.
        type: str
      replace_member_seed_from:
        description: Ordinal of the member whose volume is copied. By default, the role chooses among the members whose data is complete.
        type: int
      replace_member_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: str
