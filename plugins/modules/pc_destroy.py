#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_destroy
short_description: Takes a placement-center cluster down and keeps its data unless told otherwise
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Deletes the StatefulSet, services, disruption budget, network policy and ConfigMaps of one cluster, each
    under its UID, and waits until its pods are gone; the network policy goes after them.
  - The policy of M(robustmq.placement_center.pc_protect) goes last, where the account may read it.
  - Refuses while another operation is at work on the cluster, or a restore is not finished. An account
    without permission on Leases cannot see another operation, and gets a warning.
  - Pods that a deleted StatefulSet has left behind (C(--cascade=orphan)) go too.
  - Claims and volumes stay, also where the set says that they are deleted with it
    (C(persistentVolumeClaimRetentionPolicy)), which is set to C(Retain) first. Each claim says which image
    has written to it.
  - With O(delete_claims) the claims go too; volumes of a class with C(Retain) still stay. A guard that
    M(robustmq.placement_center.pc_apply) has given them is taken off. Such volumes are marked as given up
    where the account may write them, so that a later deployment starts without them unasked.
  - A claim that somebody has deleted goes with the last pod that mounts it. Where its volume is not seen to
    stay, nothing is done (C(claim_terminating)).
  - Copies of a volume that a killed M(robustmq.placement_center.pc_replace_member) has left go with what was
    made for them; those that may not be removed are in RV(kept_copies).
  - A service, budget or network policy of the cluster's name that selects other pods stays, as a service that
    leads to another cluster by now.
  - The StorageClass and the namespace are shared with others and are left alone.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  confirm:
    description: The cluster's name, typed by the operator. Anything else is refused.
    type: str
    required: true
  delete_claims:
    description: Delete the members' claims as well.
    type: bool
    default: false
  wait_timeout:
    description: How long in seconds to wait for the pods to be gone.
    type: int
    default: 180
"""

EXAMPLES = r"""
- name: Take the cluster down, keep its data
  robustmq.placement_center.pc_destroy:
    namespace: robustmq
    confirm: placement-center
"""

RETURN = r"""
actions:
  description: What was deleted (or would be, in check mode); C(retain) is a StatefulSet that would have
    deleted its claims, C(give up) a volume that stays and is marked so.
  type: list
  elements: dict
  returned: always
  sample: [{"action": "delete", "kind": "StatefulSet", "name": "placement-center"}]
kept:
  description:
    - Claims that stay, with their volumes; then volumes that claims of this cluster have left behind, or
      leave behind now, and that stay with their data, where persistent volumes may be listed.
  type: list
  elements: dict
  returned: always
  sample: [{"claim": "data-placement-center-0", "volume": "pvc-1b4e"}]
kept_secrets:
  description: Secrets that were made for the cluster and stay, with the login of the administrator's API; a
    later deployment takes them again.
  type: list
  elements: str
  returned: success
kept_copies:
  description: Temporary copies of a volume that could not be removed, each with its kind; for want of a
    permission, mostly.
  type: list
  elements: str
  returned: success
  sample: ["VolumeSnapshot placement-center-seed-1-4f3a9c"]
summary:
  description: What stays, in one line.
  type: str
  returned: always
reason:
  description: Stable code of the refusal or failure.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.destroy_run import (
    destroy_cluster,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run

SPEC: dict[str, t.Any] = {
    "confirm": {"type": "str", "required": True},
    "delete_claims": {"type": "bool", "default": False},
    "wait_timeout": {"type": "int", "default": 180},
}


def main() -> None:
    """Entry point."""
    run(destroy_cluster, SPEC)


if __name__ == "__main__":
    main()
