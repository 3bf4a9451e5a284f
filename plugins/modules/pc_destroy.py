#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_destroy
short_description: Delete a placement-center cluster, keeping its data by default
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Deletes the cluster's StatefulSet, Services, PodDisruptionBudget, NetworkPolicy and ConfigMaps, each with
    its UID as a precondition, and waits until the pods are gone. The NetworkPolicy is deleted after the pods.
  - The admission policy created by M(robustmq.placement_center.pc_protect) is deleted last, if the account
    may read it.
  - Fails if another operation is running on the cluster or a restore is unfinished.
  - Also deletes pods that were orphaned when the StatefulSet was deleted with C(--cascade=orphan).
  - PVCs and PersistentVolumes are kept. If the StatefulSet's C(persistentVolumeClaimRetentionPolicy) would
    delete the PVCs, the module first sets it to C(Retain). An annotation on each PVC records the image that
    wrote its data.
  - With O(delete_claims), the module also deletes the PVCs and removes the finalizer that
    M(robustmq.placement_center.pc_apply) put on them. PersistentVolumes with the reclaim policy C(Retain) are
    still kept. If the account may update them, the module marks them as retired, so that a later deployment
    starts without them and needs no confirmation.
  - A PVC that is already Terminating disappears with the last pod that mounts it. If the module cannot
    confirm that its PersistentVolume will be retained, it fails with C(claim_terminating) and changes
    nothing.
  - Deletes the temporary volume copies and related objects that an interrupted
    M(robustmq.placement_center.pc_replace_member) left behind. Copies that cannot be deleted are listed in
    RV(kept_copies).
  - Keeps a Service, PodDisruptionBudget or NetworkPolicy that has the cluster's name but selects other pods,
    such as a Service that now points to another cluster.
  - Suspends the cluster's CronJobs, if the account may list and patch them.
  - Keeps the StorageClass and the namespace, because other workloads may use them.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  confirm:
    description: Name of the cluster, as a confirmation. The task fails with any other value.
    type: str
    required: true
  delete_claims:
    description: Whether to also delete the members' PVCs.
    type: bool
    default: false
  purge:
    description: Whether to also delete the Secrets that the collection has created for the cluster and its
      broker. The backup signing key stays while the cluster has backups. The summary lists the retained
      volumes as due for deletion, which the role C(destroy) then does with C(pc_backup).
    type: bool
    default: false
    version_added: "0.7.0"
  wait_timeout:
    description: Seconds to wait for the member pods to be deleted.
    type: int
    default: 180
"""

EXAMPLES = r"""
- name: Delete the cluster and keep its data
  robustmq.placement_center.pc_destroy:
    namespace: robustmq
    confirm: placement-center
"""

RETURN = r"""
actions:
  description:
    - The action taken on each object, or in check mode the action that would be taken.
    - C(retain) means that the StatefulSet was changed so that it does not delete its PVCs. C(give up) means
      that a PersistentVolume is kept and marked as retired.
  type: list
  elements: dict
  returned: always
  sample: [{"action": "delete", "kind": "StatefulSet", "name": "placement-center"}]
kept:
  description:
    - The PVCs that are kept, with their PersistentVolumes.
    - If the account may list PersistentVolumes, these entries are followed by the volumes that keep their
      data after their PVCs were deleted, in this run or earlier.
  type: list
  elements: dict
  returned: always
  sample: [{"claim": "data-placement-center-0", "volume": "pvc-1b4e"}]
kept_secrets:
  description: Secrets that were created for the cluster and its broker, and are kept. A later deployment
    reuses them.
  type: list
  elements: str
  returned: success
kept_copies:
  description: Kind and name of each temporary volume copy that could not be deleted, because it changed
    meanwhile.
  type: list
  elements: str
  returned: success
  sample: ["VolumeSnapshot placement-center-seed-1-4f3a9c"]
summary:
  description: One-line summary of what is deleted and what is kept.
  type: str
  returned: always
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.destroy.run import (
    destroy_cluster,
)

SPEC: dict[str, t.Any] = {
    "confirm": {"type": "str", "required": True},
    "delete_claims": {"type": "bool", "default": False},
    "purge": {"type": "bool", "default": False},
    "wait_timeout": {"type": "int", "default": 180},
}


def main() -> None:
    """Entry point."""
    run(destroy_cluster, SPEC)


if __name__ == "__main__":
    main()
