#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_rollback
short_description: Roll members back to an earlier revision one at a time, with health checks
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Restores the pod template of an earlier revision, including the configuration that it refers to. Then
    restarts the members that run another revision, newest first, with the same health checks as
    M(robustmq.placement_center.pc_partition_step).
  - Kubernetes does not replace a pod that is stuck on a broken revision, so the module deletes it, with its
    UID as a precondition.
  - The module can be interrupted at any time. Run it again to continue. Once all members are rolled back,
    another run writes nothing.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.release
  - robustmq.placement_center.release.offline
  - robustmq.placement_center.lag
  - robustmq.placement_center.steps
  - robustmq.placement_center.free_space
  - robustmq.placement_center.waits
  - robustmq.placement_center.waits.stable_seconds
  - robustmq.placement_center.waits.wait_patience
  - robustmq.placement_center.receipt
  - robustmq.placement_center.progress
options:
  in_place:
    description: Whether to restart each server inside its pod if only the image changes.
    type: bool
    default: true
    version_added: 0.8.0
  revision:
    description: Name of the revision to return to, as listed by M(robustmq.placement_center.pc_history). If
      unset, the module uses the revision from which the last update started.
    type: str
  unfinished_only:
    description:
      - Whether to roll back only if an update or a rollback is unfinished. If neither is, the module changes
        nothing and returns V(nothing_unfinished).
      - Use this after a failed update. If that update was rejected before it started, the module then does
        not undo the previous, successful update.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Roll back to the revision from which the last update started
  robustmq.placement_center.pc_rollback:
    namespace: robustmq

- name: Roll back to a specific revision
  robustmq.placement_center.pc_rollback:
    namespace: robustmq
    revision: placement-center-6d5f8b7c4

- name: Roll back only if the last update did not finish
  robustmq.placement_center.pc_rollback:
    namespace: robustmq
    unfinished_only: true
"""

RETURN = r"""
state:
  description: Outcome of the rollback. V(done) if it finished, V(paused) if updates are paused, V(held) if it
    stopped because of a problem, or V(planned) in check mode.
  type: str
  returned: always
revision:
  description: Name of the revision that the members return to. Empty if O(unfinished_only) found nothing
    unfinished.
  type: str
  returned: always
next_action:
  description: The first action that the module would take outside check mode.
  type: str
  returned: check mode
changes:
  description: The pod template fields that differ.
  type: list
  elements: str
  returned: always
receipt:
  description: The operation record, with the duration and impact of each step.
  type: dict
  returned: always
offline:
  description: Whether the task changed nothing because of O(defer_offline). The other values are then
    missing.
  type: bool
  returned: success
broker_restart:
  description: The broker's C(image_before) and C(image), the clients' C(outage_seconds), its C(cause), and
    the C(receipt_path).
  type: dict
  returned: when the managed broker has restarted
broker_failed_writes:
  description: How many messages the broker failed to store during the operation. Null if that is unknown.
  type: int
  returned: when the run stopped members of a cluster that has a broker
receipt_path:
  description: Path of the receipt file. Empty if the run left no receipt, O(receipt_dest) is an empty string,
    or the file could not be written.
  type: str
  returned: always
  sample: /var/tmp/receipts/robustmq/placement-center/20260101T000000.000Z-update-1a2b3c.json
summary:
  description: One-sentence summary of the cluster's health at the end of the run.
  type: str
  returned: always
healthy:
  description: Whether the cluster passed the health check at the end of the run.
  type: bool
  returned: always
reason:
  description: Stable reason code that identifies why the task failed. If the task succeeded because
    O(unfinished_only) found nothing to do, the code is V(nothing_unfinished).
  type: str
  returned: failure, or nothing was unfinished
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    LABELS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.rollback.run import (
    roll_back,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.broker_step import (
    BROKER_STEP_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.run import (
    ROLLOUT_SPEC,
)

SPEC: dict[str, t.Any] = {
    "revision": {"type": "str"},
    "unfinished_only": {"type": "bool", "default": False},
    "in_place": {"type": "bool", "default": True},
    "defer_offline": {"type": "bool", "default": False},
    **BROKER_STEP_SPEC,
    **ROLLOUT_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(roll_back, SPEC)


if __name__ == "__main__":
    main()
