#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_replace_member
short_description: Gives a member that has lost its volume a new one, while the others serve
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - For one member whose volume is lost or broken, or lacks records, while a majority lives. It is taken out
    of every raft group, gets an empty volume, joins anew and is proven; or (O(fill)) it keeps its vote, and
    gets a copy of a whole voter's volume.
  - Refused unless a majority of caught-up voters lives without the member, and, where it leaves and joins,
    one live member leads every raft group. Both go group by group on the one that is asked, and stay half
    done where different members lead; RobustMQ has no transfer of leadership.
  - Refused where the member answers as a voter and lacks nothing, unless O(discard) names its pod.
  - Fails with C(messages_at_risk) if the member has the only good copy of a message shard, unless
    O(discard_messages) names its pod. A member that leads replicated shards stays stopped until the server
    has moved their leadership.
  - The old claim is deleted and held by a finalizer until the member votes nowhere. A StatefulSet makes no
    pod while its claim is being deleted, so nobody starts on an empty volume while the member has a vote.
  - The old volume stays (C(Retain)); RV(kept) has the command that removes it.
  - It may be killed at any moment. Run again it goes on from what it finds; what cannot be seen is in an
    annotation of the StatefulSet. A member that has left or joined only some groups is finished.
  - A member that a run before this one has replaced, and that serves, is left alone.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.waits
  - robustmq.placement_center.seed
  - robustmq.placement_center.gather
  - robustmq.placement_center.labels
  - robustmq.placement_center.rclone
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  ordinal:
    description: The ordinal of the member, as in its pod's name.
    type: int
    required: true
  discard:
    description:
      - The name of the member's pod, typed by the operator. Its volume is replaced although nothing says that
        it is lost.
      - Empty replaces only what is lost; any other name is refused.
    type: str
    default: ""
  node_off:
    description:
      - The name of the member's node, typed by an operator who knows that it is switched off. A node that is
        only cut off looks the same from here, and its member would then run twice.
      - Unless its kubelet reports or a member answers from it within 15 seconds, it gets the taint
        C(node.kubernetes.io/out-of-service), by which Kubernetes removes all of its pods. The member keeps
        its volume where another node reaches that, and gets a new one otherwise, or with O(discard).
    type: str
  fill:
    description:
      - V(join) gives it an empty volume, which the others fill.
      - V(seed) gives it a copy of another voter's volume, made by a VolumeSnapshot or file by file after it
        has stopped. Nobody leaves or joins, so that it works while the groups are led by different members.
      - V(auto) is V(seed) once the log no longer reaches back to its beginning and snapshots fill nobody
        (profile C(v0_4); C(v0_1) from 2 MB on), and while the groups are led apart; else V(join).
    type: str
    choices: [auto, seed, join]
    default: auto
  seed_from:
    description:
      - The ordinal of the member whose volume is copied. It means V(seed) for O(fill).
      - Refused where that member lacks records itself. Where two members disagree, and neither is known to
        lack anything, it says which one is right.
      - When unset, the best of those that hold everything.
    type: int
"""

EXAMPLES = r"""
- name: What would be done?
  robustmq.placement_center.pc_replace_member:
    namespace: robustmq
    ordinal: 1
  check_mode: true
  register: planned

- name: Give member 1 a new volume, since its own is lost
  robustmq.placement_center.pc_replace_member:
    namespace: robustmq
    ordinal: 1

- name: Give member 1 a new volume although it serves, for example since its disk is slow
  robustmq.placement_center.pc_replace_member:
    namespace: robustmq
    ordinal: 1
    discard: placement-center-1
"""

RETURN = r"""
state:
  description:
    - V(done), V(planned) in check mode, or V(held).
    - V(undone) where another run had begun, and the member was back by itself before its volume was given up.
  type: str
  returned: success or held
member:
  description: Name of the member's pod.
  type: str
  returned: success or held
plan:
  description: The steps that were still to be taken at first, in their order; C(object) is what each is
    about.
  type: list
  elements: dict
  returned: success or held
  sample:
    - {"step": "hold", "object": "data-placement-center-1"}
    - {"step": "delete", "object": "data-placement-center-1"}
    - {"step": "stop", "object": "placement-center-1"}
    - {"step": "leave", "object": "placement-center-1", "groups": ["metadata_0"]}
    - {"step": "release", "object": "data-placement-center-1"}
    - {"step": "join", "object": "placement-center-1", "groups": ["metadata_0"]}
  # where messages are lost, first: discard_messages, with "why" and up to 100 "topics"
  # with node_off first: taint, and move or replace
  # with a copy: hold, delete, stop, copy (and "why" it is one), release, start
  # before the copy of a stopped member: pause, with "why", the "seconds" expected, and "bytes" of files
groups:
  description: Every raft group at the end, and what the member is in it.
  type: list
  elements: dict
  returned: success or held
  contains:
    group: {description: Its name., type: str}
    leader: {description: Raft id of its leader; null where it has none., type: int}
    voters: {description: Raft ids of its voters., type: list}
    member: {description: "V(voter), V(learner), V(none), or V(unknown) where the group has no leader.", type:
      str}
kept:
  description: Volumes that the member had before and that stay, each with the command that removes it
    together with its data.
  type: list
  elements: dict
  returned: success or held
  contains:
    volume: {description: Name of the PersistentVolume., type: str}
    remove: {description: The command., type: str}
receipt_path:
  description: The receipt as a file; empty where none was written.
  type: str
  returned: success or held
concerns:
  description: What else is worth knowing.
  type: list
  elements: str
  returned: success or held
summary:
  description: What became of it, in one line.
  type: str
  returned: success
reason:
  description: Stable code of the refusal, hold or failure.
  type: str
  returned: failure
reasons:
  description: All reasons of a hold, the first one first.
  type: list
  elements: dict
  returned: held
refusals:
  description: Every refusal, not only the first.
  type: list
  elements: dict
  returned: when refused
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import SEED_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.gather_run import (
    GATHER_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.replace_run import (
    run_replacement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import seed

SPEC: dict[str, t.Any] = {
    "ordinal": {"type": "int", "required": True},
    "discard": {"type": "str", "default": ""},
    "node_off": {"type": "str"},
    "fill": {"type": "str", "choices": list(seed.FILLS), "default": seed.AUTO},
    "seed_from": {"type": "int"},
    **GATHER_SPEC,
    **SEED_SPEC,
}


def main() -> None:
    """Entry point."""
    run(run_replacement, SPEC)


if __name__ == "__main__":
    main()
