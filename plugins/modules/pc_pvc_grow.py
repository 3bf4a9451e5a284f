#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_pvc_grow
short_description: Expand the members' PVCs one at a time while the cluster keeps serving
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Requests the new size for one PVC, waits until its file system has grown, and continues only while the
    cluster is healthy. No pod is restarted, unless the driver cannot expand a mounted file system.
  - The module checks all preconditions first and reports all failures together. The StorageClass must allow
    expansion, no PVC may shrink, the ResourceQuota must allow the new size, no update may be in progress, and
    every member must be healthy. The exception is a member whose volume is full, and its PVC is expanded
    first.
  - A volume claim template is immutable, so the module finally deletes the StatefulSet without its pods and
    recreates it with the new size. The new StatefulSet adopts the pods, PVCs and revisions, and no rolling
    update starts.
  - The module can be interrupted at any time. Run it again to continue. The StatefulSet's definition is saved
    in the ConfigMap C(NAME-recreate) until the StatefulSet has been recreated.
  - If there is nothing to change, the module writes nothing.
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
  size:
    description: New size of every member's PVC, as a Kubernetes quantity. Required unless O(broker_size) is
      set.
    type: str
  broker_size:
    description:
      - New size of the managed broker's PVC, which is expanded after the members' PVCs. If unset or smaller
        than the PVC, the PVC keeps its size.
      - If the broker's volume was full and has grown, the module restarts the broker, unless
        O(restart=false).
    type: str
    version_added: "0.4.0"
  restart:
    description:
      - Whether to restart a member whose file system does not grow while it is mounted. The restart uses the
        same health checks as an update. With V(false), the operation stops with C(resize_offline) instead.
      - Before the restart, the module waits O(wait_patience) seconds for the file system to grow. If the
        kubelet has not started the resize, the module waits at least 180 seconds.
    type: bool
    default: true
  measure:
    description:
      - Whether to wait until the kubelet reports that the file system has the new size. This needs permission
        to read node statistics (C(get) on C(nodes/proxy)).
      - The module relies on the PVC's status instead if this option is V(false), the permission is missing,
        or no kubelet measures the volume.
    type: bool
    default: true
  stable_seconds:
    description: Seconds for which the cluster must stay healthy without interruption before the module
      expands the next PVC, and before it finishes.
  step_timeout:
    description: Seconds for which a PVC's expansion may make no progress, or a health check may keep failing,
      before the operation stops.
  wait_patience:
    description: Seconds for which the storage driver may keep failing to expand a volume. The operation then
      stops and reports the driver's error.
    default: 30
"""

EXAMPLES = r"""
- name: Show the plan without changing anything
  robustmq.placement_center.pc_pvc_grow:
    namespace: robustmq
    size: 40Gi
  check_mode: true
  register: planned

- name: Expand every PVC to 40Gi
  robustmq.placement_center.pc_pvc_grow:
    namespace: robustmq
    size: 40Gi
"""

RETURN = r"""
state:
  description: Outcome of the operation. V(done) if it finished, V(planned) in check mode, or V(held) if it
    stopped before the end.
  type: str
  returned: success or held
plan:
  description: The PVCs to expand, in order. C(from) is the original size, C(to) is O(size), and C(now) is the
    stage of the PVC's expansion when the run started.
  type: list
  elements: dict
  returned: success or held
  sample: [{"claim": "data-placement-center-2", "ordinal": 2, "from": "20Gi", "to": "40Gi", "now": "small"}]
broker_plan:
  description: The changes to the managed broker and its PVC, as lines of text.
  type: list
  elements: str
  returned: success
  version_added: "0.4.0"
claims:
  description: State of the PVCs at the end of the run.
  type: list
  elements: dict
  returned: success or held
  contains:
    claim: {description: Name of the PVC., type: str}
    ordinal: {description: Ordinal of the member., type: int}
    size: {description: Requested size of the PVC., type: str}
    capacity: {description: Actual capacity of the PVC., type: str}
    error: {description: The error of a failed expansion. Otherwise empty., type: str}
    filesystem_bytes:
      description: Size of the file system in bytes, as measured by the kubelet.
      type: int
    seconds:
      description: Seconds from the resize request until the PVC had the new size. Null if it already had that
        size.
      type: float
template:
  description: Size in the volume claim template before and after the run. Empty without O(size).
  type: dict
  returned: success or held
  sample: {"from": "20Gi", "to": "40Gi"}
repaired:
  description: Whether this run recreated a StatefulSet that an interrupted earlier run had deleted.
  type: bool
  returned: success or held
receipt_path:
  description: Path of the receipt (operation record) file. Empty if no file was written.
  type: str
  returned: success or held
concerns:
  description: Warnings that did not make the task fail.
  type: list
  elements: str
  returned: success or held
summary:
  description: One-line summary of the outcome.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
reasons:
  description: All reasons why the operation stopped, starting with the main reason.
  type: list
  elements: dict
  returned: held
refusals:
  description: All preconditions that failed, not only the first.
  type: list
  elements: dict
  returned: when a precondition fails
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    LABELS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.loop import WAIT_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.expand.run import (
    expand_volumes,
)

SPEC: dict[str, t.Any] = {
    "size": {"type": "str"},
    "broker_size": {"type": "str"},
    "restart": {"type": "bool", "default": True},
    "measure": {"type": "bool", "default": True},
    **WAIT_SPEC,
    "wait_patience": {"type": "int", "default": 30},
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(expand_volumes, SPEC)


if __name__ == "__main__":
    main()
