#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
# This file only holds the documentation. The action plugin of the same name does the work.
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_variables
short_description: Reject unknown or invalid playbook variables
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Runs on the controller as the first task of each playbook in this collection. Checks the host's variables
    whose names start with V(pc_).
  - Rejects a variable that no playbook in this collection reads, because a misspelled name would silently
    leave the default in effect. The error suggests the closest valid name.
  - Rejects a name that differs from a valid one only in case, separators or invisible characters, such as
    V(PC_REPLICAS), unless the valid name is set to the same value or to a template.
  - Rejects a variable that the playbook reads and that Ansible cannot render or decrypt, such as a list that
    refers to an undefined variable. The error never shows the value.
  - Rejects a number with a leading zero that YAML reads as octal, such as V(01000).
  - Rejects a value that contains a carriage return, which comes from a file saved with Windows line endings.
  - Rejects a value that does not have the type that the roles expect, and reports a reason code for it.
  - Warns about a variable on the command line that only other playbooks use. For C(deploy), it also warns
    about a variable that another variable turns off.
  - Rejects a run that writes if the inventory describes clusters, but the run neither sets C(pc_hosts) nor
    names its cluster. A run that only reads gets a warning.
  - Ignores registered task results, and mistakes in the variables of other hosts.
  - Returns the current kubeconfig context. The playbook uses that context until it ends, even if the current
    context is switched in the meantime.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
  - ansible.builtin.action_common_attributes.conn
  - ansible.builtin.action_common_attributes.flow
options:
  own:
    description: Names of your own variables that start with V(pc_), which the check ignores. The playbooks
      pass C(pc_own_variables) here.
    type: list
    elements: str
    default: []
  role:
    description: Name of a role of this collection. If it is set, the task checks that role's variables
      and the playbook variables that the role reads. An unknown name is then only a warning. Every role runs
      this check first.
    type: str
    version_added: "0.2.0"
attributes:
  action:
    support: full
  async:
    support: none
  become:
    support: none
  bypass_host_loop:
    support: none
  check_mode:
    support: full
  delegation:
    support: none
    details: The action checks the variables of the host that the task runs for.
  connection:
    support: none
  diff_mode:
    support: none
  platform:
    platforms: all
    support: full
"""

EXAMPLES = r"""
- name: Reject unknown variables
  robustmq.placement_center.pc_variables:

- name: Ignore variables that belong to another role
  robustmq.placement_center.pc_variables:
    own: [pc_owner, pc_ticket]
"""

RETURN = r"""
ambiguity:
  description: A warning if the inventory describes clusters and the run names none; otherwise empty.
  type: str
  returned: success, unless O(role) is set
context:
  description: The current kubeconfig context. Empty if another setting takes precedence over it.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
refusals:
  description: All problems with the variables, each with C(reason), C(message) and C(hint).
  type: list
  elements: dict
  returned: failure
"""
