#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_offline_upgrade
short_description: Change to an image that cannot run beside the current one, with all servers stopped
version_added: "0.8.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Use this module if M(robustmq.placement_center.pc_stage) or M(robustmq.placement_center.pc_rollback)
    reports that only an offline upgrade works. Without O(confirm), it forecasts the outage, changes nothing,
    and fails.
  - While the cluster serves, the module takes a backup, restores it in a test namespace, and upgrades that
    copy.
  - It then stops the managed broker, takes a second backup, and restarts all servers with the new image.
    Clients can connect only after the members and the broker have passed their checks.
  - If a step fails before that, the cluster returns to its image and to the second backup.
  - The module can be interrupted at any time. The next run continues, and needs no confirmation.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.mover
  - robustmq.placement_center.waits
  - robustmq.placement_center.waits.stable_seconds
  - robustmq.placement_center.waits.wait_patience
  - robustmq.placement_center.receipt
  - robustmq.placement_center.progress
  - robustmq.placement_center.rclone
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  image:
    description: The new image. A trial must have shown that it reads the cluster's data.
    type: str
    default: ""
  rollback:
    description: Whether to return to the image of O(revision). If an offline upgrade is unfinished, the
      module undoes that upgrade instead.
    type: bool
    default: false
  revision:
    description: The revision of a rollback. If unset, it is the revision from which the last update started.
    type: str
  confirm:
    description: Name of the cluster, to accept the outage.
    type: str
    default: ""
  scratch:
    description: An existing namespace for the rehearsal. If empty, the module creates a namespace and deletes
      it.
    type: str
    default: ""
  bring_image:
    description: Whether to pull the image on the nodes of the members and the broker first.
    type: bool
    default: true
  image_timeout:
    description: Seconds to wait for the image pulls of O(bring_image).
    type: int
    default: 300
  method:
    description: How both backups are stored, as in M(robustmq.placement_center.pc_backup).
    type: str
    choices: [snapshot, restic]
  source:
    description: Where restic reads the data from, as in M(robustmq.placement_center.pc_backup).
    type: str
    choices: [auto, snapshot, cold, live]
    default: auto
  grade_c:
    description: Whether to allow O(source=live).
    type: bool
    default: false
  snapshot_class:
    description: Name of the VolumeSnapshotClass. If empty, the module uses that of the volumes' CSI driver.
    type: str
    default: ""
  include_secrets:
    description: Whether the backups have the broker's TLS key, as in M(robustmq.placement_center.pc_backup).
    type: bool
  stable_seconds:
    description: Seconds for which the new members must run before clients can connect.
"""

EXAMPLES = r"""
- name: Test the image, and stage it if a rolling upgrade works
  robustmq.placement_center.pc_stage:
    namespace: robustmq
    image: "{{ next_image }}"
    defer_offline: true
  register: staged

- name: Show the plan and the expected outage
  robustmq.placement_center.pc_offline_upgrade:
    namespace: robustmq
    image: "{{ next_image }}"
  check_mode: true
  when: staged.offline

- name: Upgrade, and accept the outage
  robustmq.placement_center.pc_offline_upgrade:
    namespace: robustmq
    image: "{{ next_image }}"
    confirm: placement-center
  when: staged.offline
"""

RETURN = r"""
state:
  description: V(done) if all servers run the image, V(rolled_back) if the upgrade was undone, or V(planned).
  type: str
  returned: success, unconfirmed or undone
plan:
  description: The steps and the expected outage, as lines of text.
  type: list
  elements: str
  returned: success, unconfirmed or undone
backup:
  description: ID of the backup that was taken while the broker was stopped. Empty if there is none.
  type: str
  returned: success, unconfirmed or undone
kept:
  description: The PersistentVolumes that the new image has used, each with the command that deletes it.
  type: list
  elements: dict
  returned: when undone
broker_restart:
  description: The broker's C(image_before) and C(image), the clients' C(outage_seconds), its C(cause), and
    the C(receipt_path).
  type: dict
  returned: when the managed broker has restarted
receipt_path:
  description: Path of the receipt (operation record) file. Empty if no file was written.
  type: str
  returned: success, unconfirmed or undone
summary:
  description: The outcome, or the lines of the plan.
  type: list
  elements: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    OBJECT_DEFAULTS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_options import MOVER_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.loop import WAIT_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.options import (
    BACKUP_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.offline.run import (
    upgrade_offline,
)

SPEC: dict[str, t.Any] = {
    "image": {"type": "str", "default": ""},
    "rollback": {"type": "bool", "default": False},
    "revision": {"type": "str"},
    "confirm": {"type": "str", "default": ""},
    "scratch": {"type": "str", "default": ""},
    "bring_image": {"type": "bool", "default": True},
    "image_timeout": {"type": "int", "default": 300},
    **{
        name: BACKUP_SPEC[name]
        for name in ("method", "source", "grade_c", "snapshot_class", "include_secrets")
    },
    **MOVER_SPEC,
    **WAIT_SPEC,
    **OBJECT_DEFAULTS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(upgrade_offline, SPEC, needs=needs.for_offline_upgrade)


if __name__ == "__main__":
    main()
