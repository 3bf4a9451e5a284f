#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_restart
short_description: Restarts members as they are, one at a time, each behind proof
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Makes the pods of members anew from the template that they have, through the same gates as
    M(robustmq.placement_center.pc_partition_step). Nothing of the template changes, so no revision is added.
  - Whoever leads most raft groups goes last, and a member that is broken first, where a new pod may cure it.
  - A pod is deleted with its UID as the precondition. The StatefulSet says which pods were to go, so that a
    run that follows within the hour one that was killed restarts nobody twice.
  - With O(nodes) only the members go that are on these, to other nodes. It refuses before anything is
    changed where one of them could go nowhere. A node that has no member is well (V(node_without_member)).
  - Nobody else may evict a member meanwhile - the cluster's disruption budget is closed. Where a run was
    killed the next operation opens it.
  - The update strategy stays as it is, unless O(rest_partition) gives it another partition.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.lag
  - robustmq.placement_center.steps
options:
  ordinal:
    description: Restart this member alone.
    type: int
  nodes:
    description: Names of nodes that are to be free of members. They must take no new pods, or O(cordon) be
      set.
    type: list
    elements: str
  cordon:
    description: Cordon these nodes first. They stay so.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Every member once
  robustmq.placement_center.pc_restart:
    namespace: robustmq

- name: Have a node free of members, so that it can be patched
  robustmq.placement_center.pc_restart:
    namespace: robustmq
    nodes: [worker-3]
    cordon: true

- name: What would it cost?
  robustmq.placement_center.pc_restart:
    namespace: robustmq
  check_mode: true
  register: planned
"""

RETURN = r"""
state:
  description: V(done), V(paused), or V(held); in check mode V(planned).
  type: str
  returned: always
next_action:
  description: In check mode, what would be done first.
  type: str
  returned: check mode
plan:
  description: Who goes when, what it is expected to cost, and in C(notes) what no order spares.
  type: dict
  returned: success
moves:
  description: Of a drain, the members that had to leave, and the nodes that would take each. With C(bound)
    another would take its pod, and none reaches its volume.
  type: list
  elements: dict
  returned: when O(nodes) is given
  sample: [{"ordinal": 2, "node": "worker-3", "to": ["worker-1", "worker-4"], "bound": false}]
free:
  description: Of a drain, the nodes that have no member now.
  type: list
  elements: str
  returned: when O(nodes) is given
receipt:
  description: What each step took, caused and cost, as M(robustmq.placement_center.pc_partition_step) has it.
  type: dict
  returned: always
receipt_path:
  description: The file that holds it; empty where nothing was done, none was wanted, or none could be
    written.
  type: str
  returned: always
  sample: /var/tmp/receipts/robustmq/placement-center/20260101T000000.000Z-restart-1a2b3c.json
summary:
  description: The verdict at the end, in one sentence.
  type: str
  returned: always
healthy:
  description: Nothing speaks against the cluster's health at the end.
  type: bool
  returned: always
reason:
  description: Stable code of the refusal, hold or failure; without one V(node_without_member).
  type: str
  returned: failure, or no member was there
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import LABELS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.restart_run import (
    restart_members,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.run import (
    STEP_SPEC,
)

SPEC: dict[str, t.Any] = {
    "ordinal": {"type": "int"},
    "nodes": {"type": "list", "elements": "str"},
    "cordon": {"type": "bool", "default": False},
    **STEP_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(restart_members, SPEC)


if __name__ == "__main__":
    main()
