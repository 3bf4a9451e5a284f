#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_placement
short_description: Says what the loss of a node or a zone would cost a placement-center cluster
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Tells of members that share a node or a zone, and of network policies that nothing is seen to enforce.
    None of it speaks against health. Changes nothing.
  - What the account may not list, nodes and DaemonSets, is left out; O(what_if) needs the nodes.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  what_if:
    description: Names of nodes and zones. Of each it says whether writes would stop without it, for how long,
      and where its members could go.
    type: list
    elements: str
    default: []
  show:
    description: Show RV(screen) when the module has ended.
    type: bool
    default: false
  progress_file:
    description: Set by the action plugin; nothing is written to it.
    type: path
"""

EXAMPLES = r"""
- name: Would writes go on without this zone?
  robustmq.placement_center.pc_placement:
    namespace: robustmq
    what_if: [eu-west-1a]
  register: placement
  failed_when: placement.outages[0].stopped | length > 0
"""

RETURN = r"""
concerns:
  description: Worth knowing, as M(robustmq.placement_center.pc_health) has them.
  type: list
  elements: dict
  returned: success
outages:
  description: One for each of O(what_if).
  type: list
  elements: dict
  returned: success
  contains:
    place: {description: The node or zone., type: str}
    stopped: {description: Raft groups that would have no majority of members that are well., type: list}
    elections: {description: Other groups that would lose their leader., type: list}
    topics: {description: Topics with a shard whose good copies are all there; null if unknown., type: list}
    election_ms: {description: For how long writes are expected to wait for a new one., type: int}
    moves: {description: Its members as M(robustmq.placement_center.pc_restart) has them., type: list}
screen:
  description: All of it for people, line by line, each with a state that gives its colour.
  type: list
  elements: dict
  returned: success
reason:
  description: Stable code of the refusal or failure.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils import compat

compat.compile_once()  # most of the time of a look is that of its imports

from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.status.placement import (
    check_placement,
)

SPEC: dict[str, t.Any] = {
    "what_if": {"type": "list", "elements": "str", "default": []},
    "show": {"type": "bool", "default": False},
    "progress_file": {"type": "path"},
}


def main() -> None:
    """Entry point."""
    run(check_placement, SPEC, read_only=True)


if __name__ == "__main__":
    main()
