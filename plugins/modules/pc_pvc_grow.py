#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_pvc_grow
short_description: Grows the members' claims while they serve, one at a time, then the claim template
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Asks for the new size of one claim, waits until its file system has it, and goes on only while the cluster
    is healthy. No pod is restarted, unless the driver grows no file system that is mounted.
  - Everything is checked first and all refusals are told at once. The class must allow growth, no claim may
    get smaller, the quota must have room, no update may be under way, and every member must be well; only a
    member whose volume is full may be ill, and its claim grows first.
  - A claim template cannot be changed, so at the end the StatefulSet is deleted without its pods and made
    again as it was, with the new size. Pods, claims and revisions become its own again; nothing is rolled
    out.
  - It may be killed at any moment. Run again it goes on from what it finds; what is to be made again is kept
    in the ConfigMap C(NAME-recreate) until it is made.
  - With nothing to change it writes nothing.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
options:
  size:
    description: The size of every claim, as a Kubernetes quantity.
    type: str
    required: true
  restart:
    description: Restart a member, behind the gates of an update, whose file system has not grown within
      O(wait_patience) while it is mounted. Without it that holds (C(resize_offline)).
    type: bool
    default: true
  measure:
    description:
      - Wait until the kubelet has measured that the file system itself has the size, where the account may
        read node statistics (C(get) on C(nodes/proxy)).
      - Else, and where no kubelet measures the volume, the claim's own status is believed.
    type: bool
    default: true
  stable_seconds:
    description: How long in seconds everything must be healthy without a break before the next claim, and
      before the end.
    type: int
    default: 10
  step_timeout:
    description: How long in seconds one claim may stand still, and a shut gate may stay shut, before it
      holds.
    type: int
    default: 900
  wait_patience:
    description: How long in seconds the driver may go on failing before it holds with the driver's own words.
    type: int
    default: 30
  receipt_dest:
    description:
      - Folder for the receipt as a file, on the host where the task runs, in NAMESPACE/NAME below it; the
        last ten are kept. An empty string means no file.
      - When unset, C(robustmq-placement-center/receipts) in the user's state directory (C($XDG_STATE_HOME),
        else C(~/.local/state)).
    type: path
  progress_file:
    description: Set by the action plugin. A file on the host that runs the module, to which progress is
      appended.
    type: path
"""

EXAMPLES = r"""
- name: What would be done?
  robustmq.placement_center.pc_pvc_grow:
    namespace: robustmq
    size: 40Gi
  check_mode: true
  register: planned

- name: Grow every claim to 40Gi
  robustmq.placement_center.pc_pvc_grow:
    namespace: robustmq
    size: 40Gi
"""

RETURN = r"""
state:
  description: V(done), V(planned) in check mode, or V(held).
  type: str
  returned: success or held
plan:
  description: The claims that were to grow, in their order; O(size) is what they are to have and C(now) how
    far each was at first.
  type: list
  elements: dict
  returned: success or held
  sample: [{"claim": "data-placement-center-2", "ordinal": 2, "from": "20Gi", "to": "40Gi", "now": "small"}]
claims:
  description: The claims as they are at the end.
  type: list
  elements: dict
  returned: success or held
  contains:
    claim: {description: Its name., type: str}
    ordinal: {description: The member., type: int}
    size: {description: Size asked for., type: str}
    capacity: {description: Size that it has., type: str}
    filesystem_bytes: {description: What the kubelet has measured., type: int}
    seconds: {description: From being asked to having the size; null where it had it already., type: float}
template:
  description: Size of the claim template before and after.
  type: dict
  returned: success or held
  sample: {"from": "20Gi", "to": "40Gi"}
repaired:
  description: A run before this one had deleted the StatefulSet and not made it again; this one has.
  type: bool
  returned: success or held
receipt_path:
  description: The receipt as a file; empty where none was written.
  type: str
  returned: success or held
concerns:
  description: What else is worth knowing.
  type: list
  elements: str
  returned: success or held
summary:
  description: What became of it, in one line.
  type: str
  returned: success
reason:
  description: Stable code of the refusal, hold or failure.
  type: str
  returned: failure
reasons:
  description: All reasons of a hold, the first one first.
  type: list
  elements: dict
  returned: held
refusals:
  description: Every refusal, not only the first.
  type: list
  elements: dict
  returned: when refused
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import LABELS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.expand.run import expand_volumes
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.run_context import WAIT_SPEC

SPEC: dict[str, t.Any] = {
    "size": {"type": "str", "required": True},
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
