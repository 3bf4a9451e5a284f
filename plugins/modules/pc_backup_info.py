#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_backup_info
short_description: List a cluster's backups, their verification status, and leftovers of unfinished backups
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Reads the backup manifests that are stored in the cluster's namespace, and those stored with the
    snapshots, which survive the deletion of the namespace. Checks the hash and the signature of each
    manifest. Changes nothing.
  - If O(repository) is set, a temporary Job also reads the manifests in that restic repository. Use this to
    find the backups of a cluster that no longer exists.
options:
  read_key_secret:
    description:
      - Whether to read the signing key from its Secret if O(signing_key_file) is not set.
      - With V(false) and no key file, the account needs no access to Secrets. The signatures are then not
        checked, so a forged backup counts as usable.
    type: bool
    default: true
    version_added: "0.7.0"
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.mover
  - robustmq.placement_center.waits
  - robustmq.placement_center.progress
  - robustmq.placement_center.rclone
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
"""

EXAMPLES = r"""
- name: List the backups
  robustmq.placement_center.pc_backup_info:
    namespace: robustmq
  register: known

- name: Check that the newest usable backup is less than a day old
  ansible.builtin.assert:
    that: known.newest.age_seconds < 86400
"""

RETURN = r"""
backups:
  description: All known backups, newest first.
  type: list
  elements: dict
  returned: success
  contains:
    id: {description: ID of the backup., type: str}
    created: {description: When the backup was created., type: str}
    age_seconds: {description: "Age of the backup, in seconds.", type: int}
    grade:
      description: Consistency grade. V(A) is a copy of a stopped member, V(B) a snapshot, and V(C) a copy of
        live files.
      type: str
    method: {description: "How the backup is stored, V(snapshot) or V(restic).", type: str}
    level:
      description: Verification level. V(1) means that every file was read back, V(2) that the server opened
        the copy, and V(3) that a cluster was restored from it.
      type: int
    complete:
      description: Whether a restore brings back the data of every member.
      type: bool
      version_added: "0.2.0"
    counts:
      description: Whether the backup is usable, which means that a restore accepts it without an override.
      type: bool
    reason: {description: Reason code of the backup's problem. Empty if there is none., type: str}
    where:
      description: Where the manifest was found, one of V(cluster), V(storage) and V(repository).
      type: str
    bytes: {description: "Total size of the backed-up files, in bytes.", type: int}
    fence: {description: The commit index of each raft group when the backup started., type: dict}
    proven:
      description: When a cluster was restored from this backup. Empty if that never happened.
      type: str
    signature_checked:
      description: Whether a signing key was available.
      type: bool
      version_added: "0.7.0"
    key: {description: ID of the key that signed the backup; see RV(signing_keys)., type: str}
newest:
  description: The newest usable backup, in the same format as RV(backups). Empty if there is none.
  type: dict
  returned: success
signing_keys:
  description:
    - IDs of the known signing keys. The first key signs the next backup.
    - A comment that an earlier release used as a key is listed only while a backup names it.
  type: list
  elements: str
  returned: success
unfinished:
  description: Leftovers of interrupted backup runs. The next backup removes them.
  type: list
  elements: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""


from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.listing import list_backups
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    OBJECT_DEFAULTS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_options import MOVER_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs

SPEC = {
    **MOVER_SPEC,
    **OBJECT_DEFAULTS_SPEC,
    "read_key_secret": {"type": "bool", "default": True, "no_log": False},
}


def main() -> None:
    """Entry point."""
    run(list_backups, SPEC, read_only=True, needs=needs.for_backup_info)


if __name__ == "__main__":
    main()
