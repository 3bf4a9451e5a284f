# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""The filter that condenses registered results into a job artifact."""

from __future__ import annotations

DOCUMENTATION = r"""
name: outcome
short_description: Condense registered results into a job artifact
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Builds one small dictionary from the registered results of a role. The roles of this collection publish it
    as the artifact C(placement_center_PLAYBOOK), which AWX passes to the next job.
positional: host, evidence, way_back, otherwise
options:
  _input:
    description: The registered results in task order. Use an empty dictionary for a task that did not run.
    type: list
    elements: dict
    required: true
  host:
    description: The inventory host that the results belong to.
    type: str
    required: true
  evidence:
    description: The result of collecting the support bundle, if any.
    type: dict
  way_back:
    description: The result of the rollback, if any.
    type: dict
  otherwise:
    description: The state to report if the result has none.
    type: str
    default: done
"""

EXAMPLES = r"""
- name: Save the outcome as a job artifact
  ansible.builtin.set_stats:
    aggregate: false
    data:
      mine: "{{ [health | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"
"""

RETURN = r"""
_value:
  description:
    - A dictionary with the keys V(host), V(state), V(reason) (the reason code, empty if nothing failed),
      V(message), V(healthy) (null if health was not checked), V(changed), V(receipt) (the key of the
      operation record in the ConfigMap C(NAME-receipts)), V(id) (the backup ID), V(way_back) (the state of
      the rollback after a failed update) and V(file) (the path of the support bundle or report).
  type: dict
"""

import typing as t
from collections.abc import Callable

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import outcome


class FilterModule:
    """Registers the ``outcome`` filter with Ansible."""

    def filters(self) -> dict[str, Callable[..., t.Any]]:
        """Return a mapping from the filter name ``outcome`` to its function."""
        return {"outcome": outcome.build_job_artifact}
