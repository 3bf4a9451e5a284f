# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that restart members one at a time."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the options that ``pc_partition_step``, ``pc_rollback`` and ``pc_restart`` share."""

    DOCUMENTATION = r"""
options:
  stable_seconds:
    description: Seconds for which the cluster must stay healthy without interruption before the module
      restarts the next member, and before it finishes. Must be less than O(step_timeout).
    type: int
    default: 10
  step_timeout:
    description:
      - Seconds that a step may go without progress, for example while a member is down or a health check
        fails, before the operation stops.
      - With O(profile=v0_1), the timeout is at least 140 seconds plus O(stable_seconds), because a restarted
        member can be cut off from its leader for that long.
    type: int
    default: 900
  wait_patience:
    description: Seconds for which a pod may stay in an error state that rarely clears by itself, such as a
      failed image pull. The operation then stops with the reason code of that state.
    type: int
    default: 15
  min_free_percent:
    description: Minimum free space on every member's volume, in percent. V(0) skips the check, so no
      permission to read node statistics is needed.
    type: int
    default: 0
  write_probe:
    description: Whether to send test writes through the raft leader while members restart, and read them back
      at the end. The writes use a single key, C(placement-center-canary).
    type: bool
    default: true
  max_write_gap_ms:
    description: Longest acceptable interruption of writes, in milliseconds. After a longer interruption, the
      operation stops before it restarts the next member. V(0) means no limit.
    type: int
    default: 0
  pause_writes:
    description:
      - Maximum number of seconds for which the module may pause writes while a member restarts.
      - A pause is needed if clients would write more during the restart than the raft log retains, so that
        the member would permanently miss records (C(log_window)). With V(0), the operation stops in that
        case.
      - To pause writes, the module restarts a second member at the same time. No client can write until one
        of the two is back. The cluster must have three members.
    type: int
    default: 0
  rest_partition:
    description: Value of the StatefulSet's C(partition) after the operation. A value other than V(0) must be
      at least the number of members. It keeps Kubernetes from restarting members when another tool changes
      the pod template.
    type: int
    default: 0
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
