#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_hibernate
short_description: Stops all members of a healthy cluster, or wakes them
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Each member's volume, term and index are noted on the StatefulSet; the followers stop together, and the
    leader last.
  - To wake it needs the same volumes and the same pod template. Clients are kept away until all members are
    there, hold the same, and have all that they had.
  - It may be killed at any moment; run again it goes on.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.waits
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  state:
    description: What it is to be.
    type: str
    choices: [asleep, awake]
    default: asleep
"""

EXAMPLES = r"""
- name: Stop it
  robustmq.placement_center.pc_hibernate:
    namespace: robustmq

- name: Start it again
  robustmq.placement_center.pc_hibernate:
    namespace: robustmq
    state: awake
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
served:
  description: It had not begun to hibernate before this task, so that a backup could be made.
  type: bool
  returned: success, with O(state=asleep)
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import LABELS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.sleep_run import (
    hibernate_or_wake,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.run_context import WAIT_SPEC

SPEC: dict[str, t.Any] = {
    "state": {"type": "str", "choices": ["asleep", "awake"], "default": "asleep"},
    **WAIT_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(hibernate_or_wake, SPEC)


if __name__ == "__main__":
    main()
