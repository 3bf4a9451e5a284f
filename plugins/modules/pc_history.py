#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_history
short_description: List the revisions of a placement-center cluster and the members that run each one
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Reads the StatefulSet, its pods, its ControllerRevisions and the receipts. Changes nothing and does not
    contact the members. Warns if a member or the managed broker does not have the latest image.
  - Kubernetes keeps C(spec.revisionHistoryLimit) old revisions, ten by default. A revision that is used again
    gets the highest number and is listed only once.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  show:
    description: Whether to print RV(table) when the module finishes.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Show the revision history
  robustmq.placement_center.pc_history:
    namespace: robustmq
    show: true
  register: history

- name: Show the image that a rollback would return to
  ansible.builtin.debug:
    msg: "{{ (history.revisions | selectattr('name', 'equalto', history.previous) | first).image }}"
  when: history.previous != ''

- name: Check that all members run the same revision
  ansible.builtin.assert:
    that: history.members | map(attribute='revision') | unique | length == 1
"""

RETURN = r"""
revisions:
  description: The StatefulSet's revisions, newest first.
  type: list
  elements: dict
  returned: success
  contains:
    name: {description: Name of the ControllerRevision., type: str, returned: success}
    number: {description: Revision number. The highest is the newest., type: int, returned: success}
    image: {description: Image of the member container., type: str, returned: success}
    version:
      description: The image's tag, or the start of its digest if it has no tag.
      type: str
      returned: success
    config_map:
      description: Name of the ConfigMap with the server's configuration.
      type: str
      returned: success
    created: {description: When the revision was created., type: str, returned: success}
    age: {description: Age of the revision., type: str, returned: success}
    change:
      description: Differences from the previous revision's pod template, one line for each field. Values of
        environment variables are not shown.
      type: list
      elements: str
      returned: success
    current:
      description: Whether this is the StatefulSet's current revision. Pods with an ordinal below the
        partition are recreated from it.
      type: bool
      returned: success
    target:
      description: Whether this revision matches the StatefulSet's pod template.
      type: bool
      returned: success
    staged:
      description: Whether the partition keeps some or all members from updating to this revision.
      type: bool
      returned: success
    members:
      description: Ordinals of the members that run this revision.
      type: list
      elements: int
      returned: success
  sample: [{"name": "placement-center-7c9f", "number": 2, "image": "ghcr.io/robustmq/robustmq:v0.4.11",
    "version": "v0.4.11",
            "config_map": "placement-center-config-dca223d415", "created": "2026-01-01T00:00:00Z", "age":
            "5m",
            "change": ["image: ghcr.io/robustmq/robustmq:v0.4.10 -> ghcr.io/robustmq/robustmq:v0.4.11"],
            "current": false, "target": true, "staged": true, "members": [2]}]
members:
  description: Status of each member, by ordinal.
  type: list
  elements: dict
  returned: success
  contains:
    ordinal: {description: Ordinal of the member., type: int, returned: success}
    name: {description: Name of the member's pod., type: str, returned: success}
    ready: {description: Whether the pod is Ready., type: bool, returned: success}
    age: {description: Age of the pod. Empty if the pod does not exist., type: str, returned: success}
    version: {description: Tag of the pod's image., type: str, returned: success}
    revision: {description: Name of the revision that the pod was created from., type: str, returned: success}
    phase: {description: "The pod's phase, or V(Terminating) or V(Missing).", type: str, returned: success}
  sample: [{"ordinal": 2, "name": "placement-center-2", "ready": true, "age": "4m", "version": "v0.4.11",
            "revision": "placement-center-7c9f", "phase": "Running"}]
operations:
  description: The stored receipts (operation records), newest first. C(outage_seconds) and C(cause) belong to
    a restart of the broker.
  type: list
  elements: dict
  returned: success
  version_added: 0.8.0
  sample: [{"operation": "broker", "started": "2026-01-01T00:00:00.000Z", "state": "done", "user": "awx",
            "image": "ghcr.io/robustmq/robustmq:v0.4.11", "outage_seconds": 5.9, "cause": "new image"}]
partition:
  description: The StatefulSet's partition. Members with a lower ordinal keep their revision when the pod
    template changes.
  type: int
  returned: success
state:
  description: State of the last operation, one of V(rolling), V(canary), V(paused), V(held), V(rolling-back),
    V(restarting), V(draining) and V(done). Empty if no operation has run.
  type: str
  returned: success
reason:
  description: If the task succeeds, the reason code with which the last operation stopped. If the task fails,
    the reason code of the failure.
  type: str
  returned: always
paused:
  description: Whether updates are paused by the C(pause) playbook.
  type: bool
  returned: success
previous:
  description: Name of the revision that a rollback returns to by default. Empty if there is none.
  type: str
  returned: success
summary:
  description: One-line summary of the last operation's state.
  type: str
  returned: success
table:
  description: The revision history as human-readable lines.
  type: list
  elements: str
  returned: success
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.revisions import (
    list_revisions,
)

SPEC: dict[str, t.Any] = {"show": {"type": "bool", "default": False}}


def main() -> None:
    """Entry point."""
    run(list_revisions, SPEC, read_only=True)


if __name__ == "__main__":
    main()
