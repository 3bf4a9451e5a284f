#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
# This file only holds the documentation. The action plugin of the same name does the work.
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_summary
short_description: Print the summary at the end of a role
version_added: "0.2.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Prints the result of an operation, its cost, its warnings and the next step. Every role of this collection
    ends with this task. It is not meant for your own tasks.
  - Adds the outcome to the job artifact C(placement_center_clusters), under the inventory host and
    O(operation).
  - Runs on the controller and does not contact the cluster.
  - Prints to stderr if the stdout callback is C(json) or C(jsonl).
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
  - ansible.builtin.action_common_attributes.conn
  - ansible.builtin.action_common_attributes.flow
options:
  operation:
    description: The name of the playbook.
    type: str
    default: ""
  namespace:
    description: The namespace of the cluster.
    type: str
    default: ""
  name:
    description: The name of the cluster.
    type: str
    default: ""
  results:
    description: The registered results, with the main result last. Empty and skipped results are ignored.
    type: list
    elements: dict
    default: []
  notes:
    description: Additional lines to print.
    type: list
    elements: str
    default: []
  screen_shown:
    description:
      - Whether the status screens in O(results) have been printed. If so, the summary counts their warnings
        and does not repeat them.
    type: bool
    default: false
    version_added: "0.4.0"
  data:
    description: Values to show as JSON after the summary.
    type: dict
    default: {}
  artifact:
    description: The outcome to save. By default it is built from O(results).
    type: dict
  fail:
    description: Fail with this message and print no summary. A role sets it to fail again after a C(rescue).
    type: str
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
    details: The summary is about the host that the task runs for.
  connection:
    support: none
  diff_mode:
    support: none
  platform:
    platforms: all
    support: full
"""

EXAMPLES = r"""
- name: Show the summary
  robustmq.placement_center.pc_summary:
    operation: backup
    namespace: robustmq
    name: placement-center
    results: ["{{ backup_made | default({}) }}"]
"""

RETURN = r"""
reason:
  description: The reason code of the first failure in O(results).
  type: str
  returned: if O(fail) is set
"""
