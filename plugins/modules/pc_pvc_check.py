#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_pvc_check
short_description: Check the members' PVCs and the free space on their volumes
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Compares a StatefulSet's PVCs with its volume claim templates and ordinals. PVCs are matched by name,
    never by label. Changes nothing.
  - For each PVC, checks its PersistentVolume, its StorageClass, its driver's VolumeSnapshotClasses, the pods
    that mount it, and the byte and inode usage that the kubelet measured.
  - Also checks the managed broker's PVC, whose size and StorageClass may differ from its template.
  - With O(min_free_percent=0), the module still returns the usage figures that are available.
  - If the module cannot get a piece of information that it needs, RV(ignore:ok) is false. It never skips the
    check silently.
  - The kubelet measures free space, by default once a minute, and the module reads the figures through the
    API server. That needs C(get) on C(nodes/proxy), a powerful permission that you may prefer not to grant.
    Without it the figures are missing, which is only a warning unless O(min_free_percent) requires them.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.free_space.checked
  - robustmq.placement_center.attributes
options:
  previous:
    description:
      - A registered earlier result of this module. If set, RV(claims) reports how fast each volume has filled
        since then, and when it will be full.
      - No growth is reported for a PVC or volume that has been replaced since then, or that has no newer
        measurement.
    type: dict
    default: {}
  must_pass:
    description: Whether to fail the task if a check fails. RV(reason) is then the code of the first entry in
      RV(reasons).
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Check the PVCs and the free space of the members and the broker
  robustmq.placement_center.pc_pvc_check:
    namespace: robustmq
  register: volumes

- name: Show the PVCs as a table
  ansible.builtin.debug:
    msg: "{{ volumes.table }}"

- name: Wait, because the kubelet measures a volume only about once a minute
  ansible.builtin.pause:
    minutes: 5

- name: Check again to measure growth
  robustmq.placement_center.pc_pvc_check:
    namespace: robustmq
    previous: "{{ volumes }}"
  register: later

- name: Fail if a volume will be full within 48 hours
  ansible.builtin.assert:
    that: every_volume | map(attribute='hours_until_full') | reject('none') | select('lt', 48) | list == []
  vars:
    every_volume: "{{ later.claims + [later.broker_claim] | select | list }}"

- name: Fail on any problem, with an account that may not read node statistics
  robustmq.placement_center.pc_pvc_check:
    namespace: robustmq
    min_free_percent: 0
    must_pass: true
"""

RETURN = r"""
ok:
  description: Whether all PVCs passed the checks.
  type: bool
  returned: always
summary:
  description: One-sentence summary of the result.
  type: str
  returned: always
reasons:
  description: All problems with the PVCs. Empty if RV(ok) is true.
  type: list
  elements: dict
  returned: always
  contains:
    code: {description: Stable reason code of the problem., type: str, returned: always}
    claim: {description: Name of the affected PVC., type: str, returned: always}
    ordinal: {description: The ordinal in the PVC's name., type: int, returned: always}
    message: {description: Description of the problem., type: str, returned: always}
concerns:
  description: Warnings that do not fail the check, in the same format as RV(reasons).
  type: list
  elements: dict
  returned: always
broker_claim:
  description: The managed broker's PVC, in the format of an entry of RV(claims). Null without such a broker.
  type: dict
  returned: always
  version_added: "0.4.0"
claims:
  description:
    - One entry for each combination of ordinal and volume claim template. Unknown values are null.
    - RV(claims[].expandable) comes from the StorageClass, and RV(claims[].snapshot_capable) from the driver's
      VolumeSnapshotClasses.
  type: list
  elements: dict
  returned: always
  contains:
    ordinal: {description: Ordinal of the member., type: int, returned: always}
    template: {description: Name of the volume claim template., type: str, returned: always}
    claim: {description: Name of the PVC., type: str, returned: always}
    phase:
      description: Phase of the PVC, one of V(Missing), V(Pending), V(Bound), V(Lost) and V(Terminating).
      type: str
      returned: always
    bound: {description: Whether the PVC is bound to a PersistentVolume., type: bool, returned: always}
    uid: {description: UID of the PVC., type: str, returned: always}
    size: {description: Requested size of the PVC., type: str, returned: always}
    capacity: {description: Actual capacity of the PVC., type: str, returned: always}
    class: {description: Name of the StorageClass., type: str, returned: always}
    modes: {description: Access modes and volume mode., type: list, elements: str, returned: always}
    volume: {description: Name of the PersistentVolume., type: str, returned: always}
    reclaim_policy:
      description: What happens to the PersistentVolume when the PVC is deleted.
      type: str
      returned: always
    driver: {description: Name of the CSI driver., type: str, returned: always}
    expandable: {description: Whether the PVC can be expanded., type: bool, returned: always}
    snapshot_capable: {description: Whether the PVC supports snapshots., type: bool, returned: always}
    pods: {description: Pods that mount the PVC., type: list, elements: str, returned: always}
    measured: {description: When the kubelet measured the file system., type: str, returned: always}
    capacity_bytes: {description: Size of the file system in bytes., type: int, returned: always}
    used_bytes: {description: Number of bytes that are not free., type: int, returned: always}
    free_bytes: {description: Number of bytes that the member can still write., type: int, returned: always}
    inodes: {description: Total number of inodes., type: int, returned: always}
    inodes_used: {description: Number of inodes that are not free., type: int, returned: always}
    inodes_free: {description: Number of free inodes., type: int, returned: always}
    free_percent:
      description: Percentage of free bytes or of free inodes, whichever is lower.
      type: float
      returned: always
    bytes_per_hour: {description: Growth in bytes per hour since O(previous)., type: int, returned: always}
    hours_until_full:
      description: Hours until the volume is full at the current growth rate. Null if usage is not growing.
      type: float
      returned: always
orphans:
  description: PVCs for ordinals that the StatefulSet does not have, such as those left after scaling in. Each
    is also listed in RV(concerns).
  type: list
  elements: dict
  returned: always
  sample: [{"code": "orphan", "claim": "data-placement-center-3", "ordinal": 3, "size": "20Gi",
    "volume": "pvc-1f0c", "reclaim_policy": "Retain", "message": "..."}]
foreign:
  description: PVCs that are named like a member's PVC but were created for something else. If the StatefulSet
    has that ordinal, the PVC is also listed in RV(reasons).
  type: list
  elements: dict
  returned: always
table:
  description: The PVCs as the lines of a human-readable table.
  type: list
  elements: str
  returned: always
observed_in_ms:
  description: Duration of the check, in milliseconds.
  type: int
  returned: always
requests:
  description: Number of API requests that the check made.
  type: int
  returned: always
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.pvc_check.run import (
    check_pvcs,
)

SPEC: dict[str, t.Any] = {
    "min_free_percent": {"type": "int"},
    "previous": {"type": "dict", "default": {}},
    "must_pass": {"type": "bool", "default": False, "no_log": False},
}


def main() -> None:
    """Entry point."""
    run(check_pvcs, SPEC, read_only=True)


if __name__ == "__main__":
    main()
