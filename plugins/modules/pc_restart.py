#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_restart
short_description: Restart members one at a time, with health checks
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Recreates member pods from their current pod template, with the same health checks as
    M(robustmq.placement_center.pc_partition_step). The template does not change, so no revision is added.
  - The member that leads the most raft groups is restarted last. A broken member is restarted first if a new
    pod may fix it.
  - Each pod is deleted with its UID as a precondition. An annotation on the StatefulSet lists the pods to
    restart. If a run is interrupted and you run the module again within an hour, no member is restarted
    twice.
  - With O(nodes), the module only moves the members on those nodes to other nodes. If one of them cannot be
    scheduled elsewhere, the task fails before anything is changed. A node without a member is not an error
    (V(node_without_member)).
  - Before a member moves, the module pulls the image on the possible destinations. Unless a measurement is
    stored, it also measures a volume move with a temporary PVC. If the write rate is too high for such a
    move, the task fails with V(log_window) before any node is cordoned.
  - During the run, the cluster's PodDisruptionBudget blocks all other evictions of members. If the run is
    interrupted, the next operation allows evictions again once the cluster is healthy.
  - The StatefulSet's update strategy stays unchanged, unless O(rest_partition) sets a different partition.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.lag
  - robustmq.placement_center.steps
  - robustmq.placement_center.free_space
  - robustmq.placement_center.waits
  - robustmq.placement_center.waits.stable_seconds
  - robustmq.placement_center.waits.wait_patience
  - robustmq.placement_center.receipt
  - robustmq.placement_center.progress
options:
  ordinal:
    description: Ordinal of a single member to restart. If neither this option nor O(nodes) is set, all
      members are restarted.
    type: int
  nodes:
    description: Names of the nodes to move members away from. The nodes must already be unschedulable, unless
      O(cordon) is set.
    type: list
    elements: str
  cordon:
    description: Whether to cordon the nodes in O(nodes) first. They stay cordoned afterwards.
    type: bool
    default: false
  final_stable_seconds:
    description: How long the cluster must stay healthy after the last member has caught up, in seconds. If
      unset, O(stable_seconds) applies.
    type: int
    version_added: "0.2.0"
"""

EXAMPLES = r"""
- name: Restart every member once
  robustmq.placement_center.pc_restart:
    namespace: robustmq

- name: Move the members off a node before it is patched
  robustmq.placement_center.pc_restart:
    namespace: robustmq
    nodes: [worker-3]
    cordon: true

- name: Show the expected impact without restarting anything
  robustmq.placement_center.pc_restart:
    namespace: robustmq
  check_mode: true
  register: planned
"""

RETURN = r"""
state:
  description: Outcome of the restart. V(done) if it finished, V(paused) if updates are paused, V(held) if it
    stopped because of a problem, or V(planned) in check mode.
  type: str
  returned: always
next_action:
  description: The first action that the module would take outside check mode.
  type: str
  returned: check mode
plan:
  description: The restart order and its expected impact. C(notes) lists effects that no order can avoid.
  type: dict
  returned: success
moves:
  description: The members that had to leave O(nodes), and the nodes that could run each of them. C(bound) is
    true if another node could run the pod, but none can attach its volume. C(volume_location) says where a
    new node could mount the volume. It is empty for a local volume and for one that every node can mount.
  type: list
  elements: dict
  returned: when O(nodes) is given
  sample: [{"ordinal": 2, "node": "worker-3", "to": ["worker-1"], "bound": false, "volume_location": ""}]
broker_outage_seconds:
  description: How long MQTT clients were disconnected while the managed broker moved. Null in check mode.
  type: float
  returned: when the managed broker leaves O(nodes)
  version_added: 0.4.0
free:
  description: The nodes in O(nodes) that no longer run a member.
  type: list
  elements: str
  returned: when O(nodes) is given
receipt:
  description: The operation record, with the duration and impact of each step, in the format that
    M(robustmq.placement_center.pc_partition_step) returns.
  type: dict
  returned: always
broker_failed_writes:
  description: How many messages the broker failed to store during the operation. Null if that is unknown.
  type: int
  returned: when the run stopped members of a cluster that has a broker
receipt_path:
  description: Path of the receipt file. Empty if the run left no receipt, O(receipt_dest) is an empty string,
    or the file could not be written.
  type: str
  returned: always
  sample: /var/tmp/receipts/robustmq/placement-center/20260101T000000.000Z-restart-1a2b3c.json
summary:
  description: One-sentence summary of the cluster's health at the end of the run.
  type: str
  returned: always
healthy:
  description: Whether the cluster passed the health check at the end of the run.
  type: bool
  returned: always
reason:
  description: Stable reason code that identifies why the task failed. If the task succeeded because no member
    ran on O(nodes), the code is V(node_without_member).
  type: str
  returned: failure, or when no member ran on the nodes
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    LABELS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.drain import (
    restart_or_drain,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.run import (
    ROLLOUT_SPEC,
)

SPEC: dict[str, t.Any] = {
    "ordinal": {"type": "int"},
    "nodes": {"type": "list", "elements": "str"},
    "cordon": {"type": "bool", "default": False},
    "final_stable_seconds": {"type": "int"},
    **ROLLOUT_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(restart_or_drain, SPEC)


if __name__ == "__main__":
    main()
