#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_fence
short_description: Keeps one member from starting, so that its disk can be looked at
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - The member stops while the others serve. The pod C(NAME-fence) mounts its claim read-only at C(/source),
    and keeps the member from every node.
  - When that is lifted the member starts on its own volume, or on a copy of another's where it has missed
    more than the server's log keeps.
  - It may be killed at any moment; run again it goes on.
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
  ordinal:
    description: The member, as in its pod's name.
    type: int
    required: true
  fenced:
    description: V(false) lifts the fence.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Fence member 1
  robustmq.placement_center.pc_fence:
    namespace: robustmq
    ordinal: 1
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
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import SEED_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.fence_run import set_fence
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run

SPEC: dict[str, t.Any] = {
    "ordinal": {"type": "int", "required": True},
    "fenced": {"type": "bool", "default": True},
    **SEED_SPEC,
}


def main() -> None:
    """Entry point."""
    run(set_fence, SPEC)


if __name__ == "__main__":
    main()
