#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_mqtt_users
short_description: Declare the MQTT users of a RobustMQ 0.4 cluster
version_added: "0.4.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Stores users with salted, hashed passwords in the members of a healthy cluster.
  - Restarts the managed broker if a client may be connected as a removed user or with a replaced password.
  - Records the users in the Secret C(NAME-mqtt-ledger), so that a restore does not undo these changes.
  - Every user can read and write every topic.
  - The module can be interrupted at any time. Run it again to continue.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.progress
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
attributes:
  diff_mode:
    support: full
options:
  users:
    description:
      - A list of users. Each has a C(name), and either a C(password) or a C(secret). The value is never
        logged.
      - C(secret) names a Secret in the cluster's namespace. The password is in the Secret's key
        C(password), unless the user has another C(key).
      - To remove all other users except the collection's superusers, pass a dictionary with the list in
        C(declared), and with C(remove_undeclared) set to true.
    type: raw
    required: true
  step_timeout:
    description: Seconds to wait for a member that lags or goes down during the writes.
    type: int
    default: 900
"""

EXAMPLES = r"""
- name: Declare two devices
  robustmq.placement_center.pc_mqtt_users:
    namespace: robustmq
    users:
      - name: door
        password: "{{ vault_door_password }}"
      - name: valve
        secret: device-passwords
        key: valve
"""

RETURN = r"""
state:
  description: V(done), or V(planned) in check mode.
  type: str
  returned: success
summary:
  description: The numbers of new, changed and removed users, as one line.
  type: str
  returned: success
plan:
  description: The changes, as lines of text. Empty if nothing had to change.
  type: list
  elements: str
  returned: success
created:
  description: The names of the new users.
  type: list
  elements: str
  returned: success
updated:
  description: The names of the users whose password was different, or was stored in plain text.
  type: list
  elements: str
  returned: success
removed:
  description: The names of the removed users.
  type: list
  elements: str
  returned: success
undeclared:
  description: The names of the users that were kept although they are not declared.
  type: list
  elements: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timing import STEP_TIMEOUT_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    LABELS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import Unlogged, run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.mqtt_users.run import (
    apply_users,
)

SPEC: dict[str, t.Any] = {
    "users": {"type": Unlogged("raw"), "required": True},
    "progress_file": {"type": "path"},
    **STEP_TIMEOUT_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(apply_users, SPEC)


if __name__ == "__main__":
    main()
