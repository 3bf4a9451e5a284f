#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_drill
short_description: Test a backup by restoring it into a temporary namespace
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Restores the backup to new volumes and compares every file with the backup manifest. Then starts as many
    test members as the cluster has, in a separate namespace.
  - The test passes when these members are healthy, contain everything that the manifest lists, and return the
    test record that was written before the backup. The backup then gets a signed record of the test and has
    verification level 3. The module deletes everything that it created.
  - If the backup has the managed broker's volume, a test broker starts on it, without connectors, and must
    deliver its messages. If that broker cannot be run, the module warns.
  - The production cluster is not affected. Raft addresses the test members by their production names, so the
    test members have no DNS, and their hosts files map those names to each other. A NetworkPolicy blocks all
    other traffic.
  - If a run is interrupted, the next run removes its leftovers.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.mover
  - robustmq.placement_center.waits
  - robustmq.placement_center.waits.stable_seconds
  - robustmq.placement_center.progress
  - robustmq.placement_center.rclone
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  backup_id:
    description: ID of the backup to test, or V(latest) for the newest backup that is finished, verified and
      signed. RV(id) reports which backup was used.
    type: str
    default: latest
  stable_seconds:
    description: Seconds for which the test members must stay healthy without interruption.
  scratch:
    description:
      - Name of an existing namespace in which to run the test members. It must not be the cluster's own
        namespace. The module keeps this namespace and any other objects in it.
      - With this option, the account needs no permission to create namespaces and no permissions across all
        namespaces.
      - If empty, the module creates a namespace for each test and deletes it afterwards.
    type: str
    default: ""
  next_image:
    description: An image to which the test members and the test broker are upgraded after they have passed.
      The checks are then repeated.
    type: str
    version_added: "0.5.0"
"""

EXAMPLES = r"""
- name: Test that the newest backup can be restored
  robustmq.placement_center.pc_drill:
    namespace: robustmq

- name: Test the backup with an account that has permissions in only two namespaces
  robustmq.placement_center.pc_drill:
    namespace: robustmq
    scratch: robustmq-drill
"""

RETURN = r"""
state:
  description: V(done), or V(planned) in check mode.
  type: str
  returned: success
id:
  description: ID of the tested backup.
  type: str
  returned: success
scratch:
  description: Namespace of the test members.
  type: str
  returned: success
proven:
  description: When the backup passed the restore test. Empty in check mode.
  type: str
  returned: success
seconds:
  description: Seconds from the module's first write until the end of the cleanup.
  type: float
  returned: success and not check mode
summary:
  description: One-line summary of the test result.
  type: str
  returned: success
topics_read:
  description: Number of sampled topics from which the test broker has delivered a message of the backup.
  type: int
  version_added: "0.5.0"
  returned: when a test broker has run
cleaned:
  description: Leftovers of an interrupted run that the module removed, or would remove in check mode.
  type: list
  elements: str
  returned: success
concerns:
  description: Warnings about message data that would be missing after a restore of this backup.
  type: list
  version_added: "0.2.0"
  elements: dict
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timing import STABLE_SECONDS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    OBJECT_DEFAULTS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_options import MOVER_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.drill.run import run_drill

SPEC: dict[str, t.Any] = {
    "backup_id": {"type": "str", "default": "latest"},
    **STABLE_SECONDS_SPEC,
    "scratch": {"type": "str", "default": ""},
    "next_image": {"type": "str"},
    **MOVER_SPEC,
    **OBJECT_DEFAULTS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(run_drill, SPEC, read_only=True, needs=needs.for_drill)


if __name__ == "__main__":
    main()
