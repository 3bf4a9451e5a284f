#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_placement
short_description: Report how the loss of a node or zone would affect a placement-center cluster
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Warns about members that share a node or a zone, and about a NetworkPolicy whose current rules have not
    passed the test of a deployment. These warnings do not make the cluster unhealthy. Changes nothing.
  - If the account may not list nodes, the module skips the checks that need them. O(what_if) requires
    permission to list nodes.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  what_if:
    description: Names of nodes and zones whose loss to simulate. For each, the module reports whether writes
      would stop, for how long, and to which nodes the affected members could move.
    type: list
    elements: str
    default: []
  show:
    description: Whether to print RV(screen) when the module finishes.
    type: bool
    default: false
  progress_file:
    description: Set by the action plugin. This module writes nothing to the file.
    type: path
"""

EXAMPLES = r"""
- name: Fail if the loss of a zone would stop writes
  robustmq.placement_center.pc_placement:
    namespace: robustmq
    what_if: [eu-west-1a]
  register: placement
  failed_when: placement.outages[0].stopped | length > 0
"""

RETURN = r"""
concerns:
  description: Warnings, in the format that M(robustmq.placement_center.pc_health) returns.
  type: list
  elements: dict
  returned: success
outages:
  description: The simulated outage of each node or zone in O(what_if).
  type: list
  elements: dict
  returned: success
  contains:
    place: {description: Name of the node or zone., type: str}
    stopped: {description: Raft groups that would be left without a majority of healthy members., type: list}
    elections: {description: Raft groups that would keep their majority but lose their leader., type: list}
    topics:
      description: Topics with a shard whose good copies are all on this node or in this zone. Null if
        unknown.
      type: list
      version_added: "0.2.0"
    election_ms:
      description: Expected time for which writes wait for a new leader, in milliseconds.
      type: int
    moves:
      description: The affected members and the nodes to which they could move, in the format that
        M(robustmq.placement_center.pc_restart) returns.
      type: list
screen:
  description: The report as human-readable lines. Each line has a state that sets its colour.
  type: list
  elements: dict
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.placement import (
    report_member_placement,
)

SPEC: dict[str, t.Any] = {
    "what_if": {"type": "list", "elements": "str", "default": []},
    "show": {"type": "bool", "default": False},
    "progress_file": {"type": "path"},
}


def main() -> None:
    """Entry point."""
    run(report_member_placement, SPEC, read_only=True)


if __name__ == "__main__":
    main()
