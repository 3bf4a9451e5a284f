#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_rollback
short_description: Brings all members back to an earlier revision, one at a time, each behind proof
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Puts the template of an earlier revision back, with the configuration that it names, and replaces the
    members that are not on it, the newest first, through the same gates as
    M(robustmq.placement_center.pc_partition_step).
  - A pod that is stuck on a broken revision is deleted, with its UID as the precondition, because Kubernetes
    does not replace it by itself.
  - It may be killed at any moment. Run again it goes on from what it finds. When all are back, another run
    writes nothing.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.lag
  - robustmq.placement_center.steps
options:
  revision:
    description:
      - Name of the revision, as M(robustmq.placement_center.pc_history) lists it. Without it, the one from
        which the last update began.
    type: str
  unfinished_only:
    description:
      - Take back only an update, or go on with a way back, that has not come to its end. Otherwise nothing is
        done (V(nothing_unfinished)), so that the last good update stays after one that was refused.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Back to where the update began
  robustmq.placement_center.pc_rollback:
    namespace: robustmq

- name: Back to a revision by name
  robustmq.placement_center.pc_rollback:
    namespace: robustmq
    revision: placement-center-6d5f8b7c4

- name: Whatever has become of the update before, end on a revision that has served
  robustmq.placement_center.pc_rollback:
    namespace: robustmq
    unfinished_only: true
"""

RETURN = r"""
state:
  description: V(done), V(paused), or V(held).
  type: str
  returned: always
revision:
  description: The revision that members are brought back to; empty where nothing was unfinished.
  type: str
  returned: always
next_action:
  description: In check mode, what would be done first.
  type: str
  returned: check mode
changes:
  description: The fields of the template that differ.
  type: list
  elements: str
  returned: always
receipt:
  description: What each step took, caused and cost.
  type: dict
  returned: always
receipt_path:
  description: The file that holds it; empty where nothing was done, none was wanted, or none could be
    written.
  type: str
  returned: always
  sample: /var/tmp/receipts/robustmq/placement-center/20260101T000000.000Z-update-1a2b3c.json
summary:
  description: The verdict at the end, in one sentence.
  type: str
  returned: always
healthy:
  description: Nothing speaks against the cluster's health at the end.
  type: bool
  returned: always
reason:
  description: Stable code of the refusal, hold or failure; without one V(nothing_unfinished), where
    O(unfinished_only) left all as it is.
  type: str
  returned: failure, or nothing was unfinished
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import LABELS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.rollback_run import roll_back
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.run import (
    STEP_SPEC,
)

SPEC: dict[str, t.Any] = {
    "revision": {"type": "str"},
    "unfinished_only": {"type": "bool", "default": False},
    **STEP_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(roll_back, SPEC)


if __name__ == "__main__":
    main()
