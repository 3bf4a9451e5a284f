#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_scale
short_description: Add or remove members one at a time while the cluster keeps serving
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - If the server cannot fill an empty volume, a new member starts on a copy of a healthy voter's volume. A
    member counts as added once it has caught up and its records have been compared with those of the others.
    No other member is restarted.
  - To scale in, the module removes the member with the highest ordinal from every raft group and then stops
    it. Its PVC is deleted. Its PersistentVolume is kept and marked as retired, so that no voter uses it
    again.
  - On RobustMQ 0.4, replicated message shards are moved off a member before it leaves. If a leaving member
    has the only good copy of a shard, the module fails with C(messages_at_risk) unless O(discard_messages)
    names its pod.
  - The module can be interrupted at any time. Run it again to continue, or run it with the previous number of
    members to undo the change.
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
  - robustmq.placement_center.gather
  - robustmq.placement_center.rclone
  - robustmq.placement_center.pods
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  replicas:
    description: Desired number of members, which must be odd. If unset, the module uses the StatefulSet's
      current replica count.
    type: int
  force:
    description: Whether to take ownership of the server configuration, which lists the members, if another
      field manager such as Helm or kubectl has set it. Otherwise the module fails with C(field_conflict)
      before it changes anything.
    type: bool
    version_added: "0.2.0"
    default: false
"""

EXAMPLES = r"""
- name: Scale to five members
  robustmq.placement_center.pc_scale:
    namespace: robustmq
    replicas: 5
"""

RETURN = r"""
state:
  description: Outcome of the operation. V(done) if it finished, V(planned) in check mode, or V(held) if it
    stopped before the end.
  type: str
  returned: success or held
plan:
  description: The planned steps and their expected impact, as lines of text. Empty if the cluster already
    had the requested number of members.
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.gather.run import (
    GATHER_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale.run import (
    scale_cluster,
)

SPEC: dict[str, t.Any] = {
    "replicas": {"type": "int"},
    "force": {"type": "bool", "default": False},
    **GATHER_SPEC,
    **SEED_SPEC,
}


def main() -> None:
    """Entry point."""
    run(scale_cluster, SPEC, needs=needs.for_volume_operation)


if __name__ == "__main__":
    main()
