#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_protect
short_description: Lets only some users delete a placement-center cluster
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Makes a ValidatingAdmissionPolicy by which nobody but O(users) and Kubernetes' controllers
    may delete the StatefulSet, its members' claims, or their namespace. It holds after some seconds.
  - It needs Kubernetes 1.30 or later. On an older server O(state=present) fails with V(kubernetes_too_old).
  - It guards against a slip and against a tool that prunes. Whoever may delete the policy can lift it.
  - M(robustmq.placement_center.pc_destroy) removes it.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  state:
    description: Whether the cluster is protected.
    type: str
    choices: [present, absent]
    default: present
  users:
    description:
      - Names of the users and groups who may. An account that restores, replaces a member, grows claims or
        destroys has to be among them.
      - Without any it is this account, and a protection that is there stays as it is.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Nobody deletes it but the account of AWX
  robustmq.placement_center.pc_protect:
    namespace: robustmq
    users: [system:serviceaccount:awx:placement-center]
"""

RETURN = r"""
summary:
  description: Who may delete it now.
  type: str
  returned: success
reason:
  description: Stable code of the refusal or failure.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.protection_run import (
    set_protection,
)

SPEC: dict[str, t.Any] = {
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "users": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    """Entry point."""
    run(set_protection, SPEC)


if __name__ == "__main__":
    main()
