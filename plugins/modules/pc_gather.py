#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_gather
short_description: Has one member lead every raft group
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - The member that leads fewest groups is kept from starting until the others have elected; these groups take
    no writes meanwhile. Nobody can choose who is elected, so it may take several rounds.
  - Where it would miss more than the server's log keeps, it comes back on a copy of another member's volume.
  - It may be killed at any moment; run again it goes on. A hold ends by itself.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.waits
  - robustmq.placement_center.seed
  - robustmq.placement_center.rclone
  - robustmq.placement_center.pods
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  confirm:
    description: The cluster's name, typed by the operator, where there is no majority without the member that
      is held, so that all writes stop.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: One leader for all groups
  robustmq.placement_center.pc_gather:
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
rounds:
  description: How often a member was held.
  type: int
  returned: success
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import SEED_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.gather_run import (
    GATHER_SPEC,
    gathered,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run

SPEC: dict[str, t.Any] = {"confirm": GATHER_SPEC["confirm"], **SEED_SPEC}


def main() -> None:
    """Entry point."""
    run(gathered, SPEC)


if __name__ == "__main__":
    main()
