# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""The lookup that fails a play if it would run on no host or run no task, which Ansible treats as success."""

from __future__ import annotations

DOCUMENTATION = r"""
name: targets
short_description: Return a host pattern, or fail if it matches no host
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Returns the pattern unchanged, for the C(hosts) keyword of a play.
  - Fails if the pattern matches no inventory host, or if C(--limit) excludes all matches. Ansible would skip
    such a play and report success, so a backup that never ran would look successful.
  - For the same reason, fails if C(--tags) or C(--skip-tags) exclude every task of a playbook of this
    collection. An imported playbook can inherit tags from the import, so it is skipped as usual.
options:
  _terms:
    description: Host patterns, in the format of the C(hosts) keyword.
    type: list
    elements: raw
    required: true
"""

EXAMPLES = r"""
- name: Check every cluster of a group
  hosts: "{{ lookup('robustmq.placement_center.targets', 'placement_center') }}"
  connection: local
  gather_facts: false
  tasks:
    - name: Check the cluster's health
      robustmq.placement_center.pc_health:
"""

RETURN = r"""
_raw:
  description: The patterns.
  type: list
  elements: raw
"""

import typing as t
from collections.abc import Mapping

from ansible import context
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.plugins.lookup import LookupBase
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.ansible_compat import (
    require_supported_versions,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.started_playbook import (
    find_started_playbook,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.variable_mapping import (
    load_variable_mapping,
)


class LookupModule(LookupBase):
    """The ``targets`` lookup, which fails a play that would match no host or run no task."""

    def run(self, terms: list[t.Any], variables: t.Any = None, **_kwargs: t.Any) -> list[t.Any]:
        """Check that the play would do something, and return the host patterns unchanged.

        :raises AnsibleError: a pattern matches no host, or the tags exclude every task.
        """
        require_supported_versions()
        _fail_if_tags_skip_all_tasks(variables or {})
        # A play's hosts are read in Ansible's main process, so all later tasks find the file in the cache.
        load_variable_mapping(self._loader)
        groups = (variables or {}).get("groups")
        if groups is None:  # no inventory is loaded
            return terms

        limit = variables.get("ansible_limit")
        inventory = InventoryManager(self._loader, parse=False)
        for group, hosts in groups.items():
            inventory.add_group(group)
            for host in hosts:
                inventory.add_host(host, group=group)
        inventory.subset(limit)
        for pattern in terms:
            if not inventory.get_hosts(pattern=pattern):
                limit_note = f" within --limit {limit}" if limit else ""
                raise AnsibleError(
                    f"The pc_hosts pattern {pattern!r} matches no host{limit_note}. Nothing was changed."
                    " Run ansible-inventory --graph to list the hosts."
                )
        return terms


UNTAGGED_SELECTORS = {"all", "untagged"}  # the tags that select untagged tasks


def _fail_if_tags_skip_all_tasks(variables: Mapping[str, t.Any]) -> None:
    """Raise AnsibleError if ``--tags`` or ``--skip-tags`` would skip every task.

    This applies only if the command line names a playbook of this collection.
    """
    run, skipped = (set(variables.get(f"ansible_{kind}_tags") or ()) for kind in ("run", "skip"))
    excludes_all = bool((run and not run & UNTAGGED_SELECTORS) or skipped & UNTAGGED_SELECTORS)
    # Check the command line, because ``playbook_dir`` is the same for an imported playbook.
    if excludes_all and any(find_started_playbook([path]).name for path in context.CLIARGS.get("args") or ()):
        raise AnsibleError(
            "The tag selection would skip every task, because this playbook's tasks have no tags."
            " Nothing was changed. Run the playbook without --tags, --skip-tags, ANSIBLE_RUN_TAGS,"
            " ANSIBLE_SKIP_TAGS and the [tags] section of ansible.cfg."
        )
