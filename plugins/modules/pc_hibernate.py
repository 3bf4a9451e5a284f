#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_hibernate
short_description: Stop all members of a healthy cluster, or start them again
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Records each member's volume, raft term and log index in an annotation on the StatefulSet. Then stops all
    followers together, and the leader last.
  - Waking the cluster requires the same volumes and the same pod template. Clients are blocked until all
    members are running, contain the same data, and have at least the recorded term and log index.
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
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  state:
    description: V(asleep) stops all members. V(awake) starts them again. V(moving) stops only the managed
      broker, before the last backup of a move to another Kubernetes cluster. No module starts that broker
      again until V(awake) is confirmed.
    type: str
    choices: [asleep, awake, moving]
    default: asleep
  confirm:
    description: The cluster's name, as confirmation for waking the members on volumes that another tool
      has restored, or for cancelling a move.
    type: str
    default: ""
    version_added: "0.3.0"
  last_backup:
    description: With O(state=asleep), the ID of the backup that was taken after O(state=moving). The members
      stop only if that backup has every volume with messages.
    type: str
    default: ""
    version_added: "0.7.0"
"""

EXAMPLES = r"""
- name: Stop all members
  robustmq.placement_center.pc_hibernate:
    namespace: robustmq

- name: Start the members again
  robustmq.placement_center.pc_hibernate:
    namespace: robustmq
    state: awake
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
last_backup:
  description: The ID of the backup to restore in the other Kubernetes cluster. Empty if there is no move.
  type: str
  returned: success, with O(state=asleep)
  version_added: "0.7.0"
served:
  description: Whether the cluster was still awake when the task started. If it was, a backup was still
    possible.
  type: bool
  returned: success, with O(state=asleep)
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    LABELS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.loop import WAIT_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.hibernate.run import (
    hibernate_or_wake,
)

SPEC: dict[str, t.Any] = {
    "confirm": {"type": "str", "default": ""},
    "state": {"type": "str", "choices": ["asleep", "awake", "moving"], "default": "asleep"},
    "last_backup": {"type": "str", "default": ""},
    **WAIT_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(hibernate_or_wake, SPEC)


if __name__ == "__main__":
    main()
