#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_backup_info
short_description: Lists the backups of a cluster, what each is worth, and what is left of unfinished ones
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Reads the manifests that the cluster keeps, and those that lie beside snapshots, which outlive the
    namespace. Each is held against its hash and its signature. It changes nothing.
  - With O(repository) the manifests in a restic repository are read too, by a Job that is removed again; that
    is how the backups of a cluster that is gone are found.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.mover
  - robustmq.placement_center.rclone
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
"""

EXAMPLES = r"""
- name: Which backups are there?
  robustmq.placement_center.pc_backup_info:
    namespace: robustmq
  register: known

- name: The newest that counts is younger than a day
  ansible.builtin.assert:
    that: known.newest.age_seconds < 86400
"""

RETURN = r"""
backups:
  description: Every backup that is known, the newest first.
  type: list
  elements: dict
  returned: success
  contains:
    id: {description: Its id., type: str}
    created: {description: When it was made., type: str}
    age_seconds: {description: How old it is., type: int}
    grade: {description: 'V(A), V(B) or V(C).', type: str}
    method: {description: How it is kept., type: str}
    level: {description: How far it is proven; 3 means that a cluster was restored from it., type: int}
    complete: {description: Whether a restore brings back the data of every member., type: bool}
    counts: {description: Whether a restore would take it without further questions., type: bool}
    reason: {description: Stable code of what is wrong with it; empty where nothing is., type: str}
    where: {description: 'Where its manifest was read: V(cluster), V(storage) or V(repository).', type: str}
    bytes: {description: Size of all files., type: int}
    fence: {description: Raft group and log index., type: dict}
    proven: {description: When a cluster was restored from it; empty for never., type: str}
    key: {description: 'Id of the key that has signed it, one of RV(signing_keys).', type: str}
newest:
  description: The newest that counts; empty where there is none.
  type: dict
  returned: success
signing_keys:
  description: Ids of the signing keys that are known; the first signs the next backup.
  type: list
  elements: str
  returned: success
unfinished:
  description: What runs that were killed have left; the next backup removes it.
  type: list
  elements: str
  returned: success
reason:
  description: Stable code of the failure.
  type: str
  returned: failure
"""


from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.listing import (
    list_backups,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import DRESS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.options import (
    MOVER_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run

SPEC = {**MOVER_SPEC, **DRESS_SPEC}


def main() -> None:
    """Entry point."""
    run(list_backups, SPEC, read_only=True)


if __name__ == "__main__":
    main()
