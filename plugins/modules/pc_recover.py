#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_recover
short_description: Finds out what is left of a cluster, and brings it back from that
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Without O(confirm) it says what it would do and what would be lost. Where too few volumes are left to
    elect, it has the server open a copy of each for that, alone and out of reach, and removes the copies
    again; in check mode it makes none.
  - With a majority of the volumes, the other members are kept from starting until that has elected, and get
    new volumes. So does one that has founded a cluster of its own.
  - With fewer, the newest survivor's copy is kept as a signed backup. No survivor's volume is written to.
  - What other modules do is left to them, and named in RV(then); the role C(recover) does all of it.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.waits
  - robustmq.placement_center.seed
  - robustmq.placement_center.gather
  - robustmq.placement_center.mover
  - robustmq.placement_center.rclone
  - robustmq.placement_center.pods
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  confirm:
    description: The cluster's name, typed by the operator.
    type: str
    default: ""
  lost:
    description: Ordinals whose volume is there and of no use, as one on which the server crashes.
    type: list
    elements: int
    default: []
  survivor:
    description: The ordinal of the survivor to go on from, whatever others and the backups have.
    type: int
  replicas:
    description: How many members there were, where no claim is left that says it.
    type: int
  size:
    description: What the claims are to grow to, if they are full.
    type: str
"""

EXAMPLES = r"""
- name: What is left?
  robustmq.placement_center.pc_recover:
    namespace: robustmq
"""

RETURN = r"""
state:
  description: V(done), V(planned), or V(held).
  type: str
  returned: success or held
plan:
  description: What was to be done and what it costs, line by line; empty where all was as wanted.
  type: list
  elements: str
  returned: success or held
summary:
  description: What became of it, in one line.
  type: str
  returned: success
receipt_path:
  description: The receipt as a file; empty where none was written.
  type: str
  returned: when something was done
reason:
  description: Stable code of the refusal, hold or failure.
  type: str
  returned: failure
kept:
  description: Volumes that members no longer use, with the command that removes each with its data.
  type: list
  elements: dict
  returned: when there are some
then:
  description: The playbooks that have the rest, in their order; of V(drill), V(restore), V(rollback),
    V(expand) and V(deploy).
  type: list
  elements: str
  returned: success
id:
  description: The backup that was made of a survivor; empty where none was.
  type: str
  returned: success
entries:
  description: For each raft group of that survivor the entry up to which all was C(committed), the C(last) of
    its log, and the last that the newest C(backup) is sure to have.
  type: list
  elements: dict
  returned: success
  sample: [{"group": "metadata_0", "committed": 1040, "last": 1041, "backup": 812}]
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.options import MOVER_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import SEED_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.gather_run import (
    GATHER_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.recover.run import recovered

SPEC: dict[str, t.Any] = {
    "lost": {"type": "list", "elements": "int", "default": []},
    "survivor": {"type": "int"},
    "replicas": {"type": "int"},
    "size": {"type": "str"},
    **GATHER_SPEC,
    **MOVER_SPEC,
    **SEED_SPEC,
}


def main() -> None:
    """Entry point."""
    run(recovered, SPEC)


if __name__ == "__main__":
    main()
