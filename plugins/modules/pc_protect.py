#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_protect
short_description: Restrict who can delete a placement-center cluster
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Creates a ValidatingAdmissionPolicy that allows only O(users) and the Kubernetes controllers to delete the
    StatefulSet, the members' PVCs or their namespace. The policy takes effect after a few seconds.
  - The policy also covers the managed broker's StatefulSet and PVC.
  - Requires Kubernetes 1.30 or later. On an older version, O(state=present) fails with V(kubernetes_too_old).
  - The policy protects against mistakes and against tools that prune objects. Anyone who may delete the
    policy can remove the protection.
  - M(robustmq.placement_center.pc_destroy) deletes the policy.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  state:
    description: V(present) creates the admission policy, and V(absent) deletes it.
    type: str
    choices: [present, absent]
    default: present
  users:
    description:
      - Names of the users and groups that may delete the protected objects. Include every account that
        restores the cluster, replaces a member, expands PVCs or destroys the cluster.
      - If empty, a new policy allows only the current account, and an existing policy keeps its users.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Allow only the AWX service account to delete the cluster
  robustmq.placement_center.pc_protect:
    namespace: robustmq
    users: [system:serviceaccount:awx:placement-center]
"""

RETURN = r"""
summary:
  description: One-line summary of who may delete the cluster.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.protect.run import (
    set_deletion_protection,
)

SPEC: dict[str, t.Any] = {
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "users": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    """Entry point."""
    run(set_deletion_protection, SPEC, needs=needs.for_protect)


if __name__ == "__main__":
    main()
