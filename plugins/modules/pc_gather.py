#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_gather
short_description: Move the leadership of all raft groups to one member
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Stops the member that leads the fewest raft groups, and keeps it from starting until the other members
    have elected new leaders. Those groups accept no writes during the election. The winner cannot be chosen,
    so several rounds may be needed.
  - If the stopped member would miss more entries than the raft log retains, it restarts on a copy of another
    member's volume.
  - The module can be interrupted at any time. Run it again to continue. The block that keeps a member from
    starting expires by itself.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.waits
  - robustmq.placement_center.waits.stable_seconds
  - robustmq.placement_center.waits.wait_patience
  - robustmq.placement_center.receipt
  - robustmq.placement_center.progress
  - robustmq.placement_center.seed
  - robustmq.placement_center.rclone
  - robustmq.placement_center.pods
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  confirm:
    description: Name of the cluster, as a confirmation. Required only if stopping a member leaves no raft
      majority, which stops all writes.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Make one member the leader of all raft groups
  robustmq.placement_center.pc_gather:
    namespace: robustmq
"""

RETURN = r"""
state:
  description: Outcome of the operation. V(done) if it finished, V(planned) in check mode, or V(held) if it
    stopped before the end.
  type: str
  returned: success or held
plan:
  description: The planned steps and their expected impact, as lines of text. Empty if the cluster was already
    in the requested state.
  type: list
  elements: str
  returned: success or held
summary:
  description: One-line summary of the outcome.
  type: str
  returned: success
broker_failed_writes:
  description: How many messages the broker failed to store during the operation. Null if that is unknown.
  type: int
  returned: when the run stopped members of a cluster that has a broker
receipt_path:
  description: Path of the receipt (operation record) file. Empty if no file was written.
  type: str
  returned: when the module changed something
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
rounds:
  description: Number of times that the module stopped a member to force an election.
  type: int
  returned: success
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import SEED_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.gather.run import (
    GATHER_SPEC,
    move_leaders_to_one_member,
)

SPEC: dict[str, t.Any] = {"confirm": GATHER_SPEC["confirm"], **SEED_SPEC}


def main() -> None:
    """Entry point."""
    run(move_leaders_to_one_member, SPEC)


if __name__ == "__main__":
    main()
