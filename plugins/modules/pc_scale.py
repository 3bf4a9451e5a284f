#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_scale
short_description: Changes the number of members, one at a time, while the others serve
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - A new member starts on a copy of a whole voter's volume where the server would not fill an empty one, and
    counts once it has caught up and was compared. Nobody else is restarted.
  - The highest ordinal leaves every raft group before it stops. Its claim is deleted; its volume is kept and
    marked, and nobody votes from it again.
  - On RobustMQ 0.4, replicated message shards are moved off a member before it leaves. If a leaving member
    has the only good copy of a shard, the module fails with C(messages_at_risk) unless O(discard_messages)
    names its pod.
  - It may be killed at any moment; run again it goes on. With the number of before it goes back.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.waits
  - robustmq.placement_center.seed
  - robustmq.placement_center.gather
  - robustmq.placement_center.rclone
  - robustmq.placement_center.pods
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  replicas:
    description: Number of members; odd. When unset as many as the set has.
    type: int
"""

EXAMPLES = r"""
- name: Five members
  robustmq.placement_center.pc_scale:
    namespace: robustmq
    replicas: 5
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.gather_run import (
    GATHER_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.scale_run import scaled
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run

SPEC: dict[str, t.Any] = {"replicas": {"type": "int"}, **GATHER_SPEC, **SEED_SPEC}


def main() -> None:
    """Entry point."""
    run(scaled, SPEC)


if __name__ == "__main__":
    main()
