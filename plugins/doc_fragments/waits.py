# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that set how long an operation waits."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``WAIT_SPEC``."""

    DOCUMENTATION = r"""
options:
  stable_seconds:
    description: Seconds for which the cluster must stay healthy without interruption before the operation
      counts as finished.
    type: int
    default: 10
  step_timeout:
    description:
      - Seconds that a step may go without progress before the operation stops.
      - With O(profile=v0_1), the timeout is at least 140 seconds plus O(stable_seconds), because a new or
        restarted member can be cut off from its leader for that long.
    type: int
    default: 900
  wait_patience:
    description:
      - Seconds for which a pod may stay in an error state that rarely clears by itself before the operation
        stops.
      - If a member is joining the raft groups and makes no progress for this long, the module completes the
        join.
    type: int
    default: 15
  receipt_dest:
    description:
      - Directory for receipts (operation records), on the host where the task runs. The module writes each
        receipt to the subdirectory C(NAMESPACE/NAME) and keeps the last ten. An empty string means that no
        file is written.
      - If unset, the directory is C(robustmq-placement-center/receipts) in the user's state directory
        (C($XDG_STATE_HOME), or else C(~/.local/state)).
      - If the file cannot be written, the task does not fail. The module adds a warning to C(concerns), in
        the result or in the returned receipt.
    type: path
  progress_file:
    description: File to which the module appends progress lines, on the host where the task runs. The action
      plugin sets this option; you do not need to.
    type: path
"""
