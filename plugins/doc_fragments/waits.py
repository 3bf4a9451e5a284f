# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that set how long an operation waits."""

from __future__ import annotations


class ModuleDocFragment:
    """One section for each option, because some modules have only one or two of them."""

    DOCUMENTATION = r"""
options:
  step_timeout:
    description:
      - Seconds that a step may go without progress, for example while a member is down or a health check
        fails, before the operation stops.
      - With O(profile=v0_1), the timeout is at least 140 seconds plus O(stable_seconds), because a new or
        restarted member can be cut off from its leader for that long.
    type: int
    default: 900
"""

    STABLE_SECONDS = r"""
options:
  stable_seconds:
    description: Seconds for which the cluster must stay healthy without interruption before the operation
      moves on to the next member, and before it finishes.
    type: int
    default: 10
"""

    WAIT_PATIENCE = r"""
options:
  wait_patience:
    description:
      - Seconds for which a pod may stay in an error state that rarely clears by itself. The module then stops
        waiting and reports the reason code of that state.
      - Examples are an unschedulable pod, a failed image pull, a container that exits at startup, and a pod
        that cannot be created. Increase the value if an autoscaler needs time to add nodes.
    type: int
    default: 15
"""
