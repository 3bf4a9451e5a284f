# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that can give a member a copy of another member's volume."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the options that are specific to ``SEED_SPEC``."""

    DOCUMENTATION = r"""
options:
  snapshot_class:
    description: Name of the VolumeSnapshotClass for copying a member's volume. If empty, the module uses the
      CSI driver's default VolumeSnapshotClass, or else its first one by name.
    type: str
    default: ""
  pause_writes:
    description:
      - Maximum number of seconds for which the module may pause writes, once, to copy the volume of a stopped
        member. V(0) allows no pause.
      - A pause is needed if clients would write more during the copy than the raft log retains
        (C(log_window)), or if the storage does not support snapshots (C(no_snapshot_class)). The error
        message states how many seconds are needed. If a pause is allowed, the module also uses it for a
        server that does not sync its files to disk.
      - The module stops the member whose volume it copies. That member starts again within this time, even if
        the copy is not finished. The cluster must have three members.
    type: int
    default: 0
  discard_messages:
    description:
      - Names of the pods whose stored messages may be lost. On RobustMQ 0.4, members store message shards
        that raft does not replicate.
      - An operation that would lose the only good copy of a shard, or make a follower truncate its copy,
        fails with C(messages_at_risk) unless this option names the member. The error names the topics.
      - M(robustmq.placement_center.pc_recover) needs this option only if moving all raft leaders to one
        member gives a healthy member a new volume. For lost volumes, confirming the recovery plan is enough.
    type: list
    elements: str
    default: []
notes:
  - If a member is joining the raft groups and makes no progress for O(wait_patience) seconds, the module
    completes the join.
"""
