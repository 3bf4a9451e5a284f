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
  discard_messages:
    description:
      - Names of the pods whose stored messages may be lost. On RobustMQ 0.4, members store message shards
        that raft does not replicate.
      - The task fails with C(messages_at_risk) if it would lose the only good copy of a shard, or make a
        follower truncate its copy. The error names the affected topics. To accept the loss, list the member's
        pod here.
      - With M(robustmq.placement_center.pc_recover), confirming the recovery plan already accepts the loss of
        the messages on lost volumes. That module needs this option only if it moves all raft leaders to one
        member and a healthy member gets a new volume as a result.
    type: list
    version_added: "0.2.0"
    elements: str
    default: []
notes:
  - If a member is joining the raft groups and makes no progress for O(wait_patience) seconds, the module
    completes the join.
"""
