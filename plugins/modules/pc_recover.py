#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_recover
short_description: Recover a cluster from the volumes that are left
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Without O(confirm), the module only reports what it would do and which data would be lost. If too few
    volumes are left to elect a leader, it inspects them by letting an isolated server open a temporary copy
    of each. It deletes these copies afterwards, and creates none in check mode.
  - If a majority of the volumes is left, the module keeps the other members from starting until that majority
    has elected a leader, and then gives them new volumes. A member that has bootstrapped a separate cluster
    also gets a new volume.
  - If less than a majority is left, the module saves a copy of the most up-to-date surviving volume as a
    signed backup. It never writes to a surviving volume.
  - Steps that belong to other modules are not run, but are listed in RV(then). The C(recover) role runs all
    steps.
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
  - robustmq.placement_center.mover
  - robustmq.placement_center.rclone
  - robustmq.placement_center.pods
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  confirm:
    description: Name of the cluster, as a confirmation. If empty, the module only reports its plan.
    type: str
    default: ""
  lost:
    description: Ordinals of members whose volumes exist but must be treated as lost, for example because the
      server crashes on their data.
    type: list
    elements: int
    default: []
  survivor:
    description: Ordinal of the surviving member to recover from, even if other members or backups have newer
      data. If unset, the module uses the most up-to-date survivor.
    type: int
  replicas:
    description: Number of members that the cluster had. Needed only if no remaining PVC records that number.
    type: int
  size:
    description: Size to which the PVCs should be expanded if they are full, as a Kubernetes quantity.
    type: str
  image:
    description: The image that the cluster last ran. Needed only if the StatefulSet is gone.
    type: str
    version_added: "0.3.0"
  volumes:
    description: Names of the PersistentVolumes that the members and the broker should use, such as
      those from before a restore. The current volumes are kept.
    type: list
    elements: str
    default: []
    version_added: "0.3.0"
"""

EXAMPLES = r"""
- name: Show the recovery plan without recovering
  robustmq.placement_center.pc_recover:
    namespace: robustmq
"""

RETURN = r"""
size:
  description: The largest size with which the new PVCs bind to the remaining volumes. Empty unless a
    deployment must recreate all PVCs.
  type: str
  returned: success
  version_added: "0.3.0"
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
then:
  description: The playbooks that finish the recovery, in the order in which to run them. Possible values are
    V(drill), V(restore), V(rollback), V(expand) and V(deploy).
  type: list
  elements: str
  returned: success
id:
  description: ID of the backup that was created from a surviving volume. Empty if none was created.
  type: str
  returned: success
entries:
  description: Log indexes for each raft group of the surviving member. C(committed) is its last committed
    entry, C(last) is the last entry in its log, and C(backup) is the last entry that the newest backup is
    known to contain.
  type: list
  elements: dict
  returned: success
  sample: [{"group": "metadata_0", "committed": 1040, "last": 1041, "backup": 812}]
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_options import MOVER_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import SEED_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.gather.run import (
    GATHER_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.recover.run import (
    recover_cluster,
)

SPEC: dict[str, t.Any] = {
    "volumes": {"type": "list", "elements": "str", "default": []},
    "lost": {"type": "list", "elements": "int", "default": []},
    "image": {"type": "str"},
    "survivor": {"type": "int"},
    "replicas": {"type": "int"},
    "size": {"type": "str"},
    **GATHER_SPEC,
    **MOVER_SPEC,
    **SEED_SPEC,
}


def main() -> None:
    """Entry point."""
    run(recover_cluster, SPEC, needs=needs.for_volume_operation)


if __name__ == "__main__":
    main()
