#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_backup
short_description: Backs up the members' volumes and verifies the copies
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - On profile V(v0_4) members also store messages, so every member's volume is copied, followers first and
    raft leaders last. On the other profiles one member is copied, and a restore gives that copy to every
    member. Writes are never paused.
  - The main copy is of a voter that had applied everything committed when the backup started. If a leader,
    term or voter changes while snapshots are taken, they are deleted and taken again.
  - Method V(snapshot) keeps a VolumeSnapshot, with C(Retain) whatever its class says. Method V(restic) stores
    the volume in a restic repository, from a claim made of a snapshot, or from the claim of the highest
    ordinal while that is stopped (O(source=cold)).
  - Every file is hashed; with restic it is read back out of the repository into a volume of its own and
    compared. Then the server opens the copy in a pod that reaches no member. What was proven is the V(level)
    in the result.
  - The manifest is written last, signed, and kept in the cluster and beside the data. A run that was killed
    leaves nothing that the next one does not remove.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.mover
  - robustmq.placement_center.rclone
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  method:
    description: How the copy is kept.
    type: str
    choices: [snapshot, restic]
    default: snapshot
  source:
    description:
      - Of what restic copies. V(snapshot) is a claim made of a VolumeSnapshot; V(cold) the claim of the
        highest ordinal, which is stopped for as long as restic reads; V(live) is database files while they
        are written, and wants O(grade_c). On profile V(v0_4), V(cold) reads the other members live.
      - V(auto) is V(snapshot).
    type: str
    choices: [auto, snapshot, cold, live]
    default: auto
  grade_c:
    description: Take a copy of live files all the same. It may not open, and may lack acknowledged writes.
    type: bool
    default: false
  ordinal:
    description: The member of the main copy. The default is the caught-up follower with the highest ordinal.
    type: int
  snapshot_class:
    description: The VolumeSnapshotClass. Without it the driver's default, else its first by name.
    type: str
    default: ""
  verify:
    description: Prove the copy. Without it nothing is read back and nothing is opened.
    type: bool
    default: true
  allow_small:
    description: Take a copy that has less than half the bytes of the newest verified backup.
    type: bool
    default: false
  keep_last:
    description:
      - How many verified backups to keep of those that are kept in the same way and place; 0 keeps all,
        unless another rule is given.
      - The newest verified backup and the newest complete backup are never removed. Nothing is removed after
        a backup that failed.
    type: int
    default: 0
  keep_daily:
    description: Of how many days to keep the newest verified backup.
    type: int
    default: 0
  keep_weekly:
    description: Of how many weeks to keep the newest verified backup.
    type: int
    default: 0
"""

EXAMPLES = r"""
- name: Back up into VolumeSnapshots
  robustmq.placement_center.pc_backup:
    namespace: robustmq

- name: Into S3, the keys being in Secret placement-center-backup
  robustmq.placement_center.pc_backup:
    namespace: robustmq
    method: restic
    repository: s3:https://s3.example.com/placement-center
    keep_last: 7
    keep_weekly: 4
"""

RETURN = r"""
state:
  description: V(done), or V(planned) in check mode.
  type: str
  returned: success
id:
  description: The backup's id.
  type: str
  returned: success and not check mode
level:
  description: How far it is proven; 1 every file was read back, 2 the server opened it.
  type: int
  returned: success and not check mode
grade:
  description: V(A) a stopped member, V(B) a snapshot in one term of one leader, V(C) live files.
  type: str
  returned: success
member:
  description: Ordinal of the main copy.
  type: int
  returned: success
members:
  description: Ordinals of all members whose volume is copied.
  type: list
  elements: int
  returned: success
complete:
  description: Whether a restore brings back the data of every member. If not, RV(concerns) gives the reason.
  type: bool
  returned: success and not check mode
shards:
  description:
    - The message shards, as the lists C(covered) and C(not_covered) with one row per leading node. Null if no
      member could list them.
    - C(reason) is V(on_broker), V(in_memory) or V(no_own_copy) for shards that are not covered. C(topics)
      is cut off in large clusters; C(topic_count) is exact.
  type: dict
  returned: success
  sample: {"covered": [{"node": 1, "shards": 1, "topic_count": 1, "topics": ["$retain-message"], "reason":
    ""}], "not_covered": []}
fence:
  description: Raft group and the log index up to which the copy has everything.
  type: dict
  returned: success and not check mode
  sample: {"metadata_0": 812}
bytes:
  description: Size of all files.
  type: int
  returned: success and not check mode
files:
  description: Number of files.
  type: int
  returned: success and not check mode
seconds:
  description:
    - How long each part took; C(whole) is all of it. C(snapshot) and C(ready) are from its request, and from
      the start, until it could be used.
    - C(restic) is the Job that stores, C(fill) the one that gives back.
  type: dict
  returned: success and not check mode
summary:
  description: What was copied, in one line.
  type: str
  returned: success
removed:
  description: Backups that retention has removed.
  type: list
  elements: str
  returned: success
cleaned:
  description: What a run that was killed had left, and was removed (in check mode would be).
  type: list
  elements: str
  returned: success
concerns:
  description: What else is worth knowing.
  type: list
  elements: dict
  returned: success
reason:
  description: Stable code of the refusal or failure.
  type: str
  returned: failure
refusals:
  description: Every refusal, not only the first.
  type: list
  elements: dict
  returned: when refused
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.methods import METHODS
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.run import back_up
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import DRESS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.options import MOVER_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run

SPEC: dict[str, t.Any] = {
    "method": {"type": "str", "choices": list(METHODS), "default": "snapshot"},
    "source": {"type": "str", "choices": list(plan.SOURCES), "default": "auto"},
    "grade_c": {"type": "bool", "default": False},
    "ordinal": {"type": "int"},
    "snapshot_class": {"type": "str", "default": ""},
    "verify": {"type": "bool", "default": True},
    "allow_small": {"type": "bool", "default": False},
    "keep_last": {"type": "int", "default": 0},
    "keep_daily": {"type": "int", "default": 0},
    "keep_weekly": {"type": "int", "default": 0},
    **MOVER_SPEC,
    **DRESS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(back_up, SPEC, read_only=lambda options: options["source"] != "cold")


if __name__ == "__main__":
    main()
