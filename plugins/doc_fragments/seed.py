# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that may give a member a copy of another's volume."""

from __future__ import annotations


class ModuleDocFragment:
    """``SEED_SPEC`` of ``replace/run`` is its specification."""

    DOCUMENTATION = r"""
options:
  snapshot_class:
    description: The VolumeSnapshotClass for a copy; empty is the driver's only one, or its default.
    type: str
    default: ""
  pause_writes:
    description:
      - Seconds for which writes may stand still, once, where a member cannot be copied while it serves. That
        is where more is written than the log keeps (C(log_window)), or the storage makes no snapshots
        (C(no_snapshot_class)). The refusal names the seconds; V(0) allows none. Where they are allowed,
        they are also taken for a server that does not sync its files.
      - The member that is copied is stopped then. It starts again within these seconds, whether the copy is
        ready or not. Three members are needed.
    type: int
    default: 0
  discard_messages:
    description:
      - Names of the pods whose stored messages may be lost. On RobustMQ 0.4, members store message shards
        that raft does not replicate.
      - An operation that would lose the only good copy of a shard, or make a follower truncate its copy,
        fails with C(messages_at_risk) unless this option names the member. The error names the topics.
      - M(robustmq.placement_center.pc_recover) needs it only where gathering the leaders gives a healthy
        member a new volume. For lost volumes, the confirmation of its plan is enough.
    type: list
    elements: str
    default: []
"""
