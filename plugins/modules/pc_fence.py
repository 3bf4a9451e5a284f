#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_fence
short_description: Stop one member and keep it stopped so that its volume can be inspected
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Stops one member while the others keep serving. The pod C(NAME-fence) mounts the member's PVC read-only at
    C(/source), and prevents the member's pod from being scheduled on any node.
  - When the fence is lifted, the member starts on its own volume. If it has missed more entries than the raft
    log retains, it starts on a copy of another member's volume.
  - The module can be interrupted at any time. Run it again to continue.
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
  ordinal:
    description: Ordinal of the member, which is the number at the end of its pod name.
    type: int
    required: true
  fenced:
    description: V(true) stops the member and keeps it stopped. V(false) lifts the fence and lets the member
      start again.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Stop member 1 so that its volume can be inspected
  robustmq.placement_center.pc_fence:
    namespace: robustmq
    ordinal: 1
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
receipt_path:
  description: Path of the receipt (operation record) file. Empty if no file was written.
  type: str
  returned: when the module changed something
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
kept:
  description: PersistentVolumes that members no longer use, each with the command that deletes the volume and
    its data.
  type: list
  elements: dict
  returned: when volumes were retained
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import SEED_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.fence.run import (
    fence_or_unfence_member,
)

SPEC: dict[str, t.Any] = {
    "ordinal": {"type": "int", "required": True},
    "fenced": {"type": "bool", "default": True},
    **SEED_SPEC,
}


def main() -> None:
    """Entry point."""
    run(fence_or_unfence_member, SPEC)


if __name__ == "__main__":
    main()
