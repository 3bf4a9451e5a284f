#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_replace_member
short_description: Replace one member's volume while the other members keep serving
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Use this module if one member's volume is lost, damaged or missing records, and a majority of members is
    still running. The module removes the member from every raft group, gives it an empty volume, adds it
    again and checks its health. Depending on O(fill), the member instead stays a voter and gets a copy of a
    healthy voter's volume.
  - Fails unless the other members form a majority of caught-up voters.
  - If the member must leave and rejoin, the task also fails unless one running member leads all raft groups.
    The server applies a membership change to one group after another, and stops at the first group that it
    does not lead. RobustMQ has no command to transfer leadership.
  - Fails if the member responds as a voter and has all records, unless O(discard) names its pod.
  - Fails with C(messages_at_risk) if the member has the only good copy of a message shard, unless
    O(discard_messages) names its pod. A member that leads replicated shards stays stopped until the server
    has moved their leadership.
  - The module deletes the old PVC, and a finalizer keeps it in Terminating until the member is no longer a
    voter in any group. A StatefulSet creates no pod while its PVC is Terminating, so a voter never starts on
    an empty volume.
  - The old PersistentVolume is kept, with the reclaim policy C(Retain). RV(kept) has the command that deletes
    it.
  - The module can be interrupted at any time. Run it again to continue from the cluster's state and from an
    annotation on the StatefulSet. If the member has left or joined only some groups, the module completes the
    change.
  - If an earlier run has replaced the member and the member is serving, the module changes nothing.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.waits
  - robustmq.placement_center.waits.stable_seconds
  - robustmq.placement_center.waits.wait_patience
  - robustmq.placement_center.receipt
  - robustmq.placement_center.progress
  - robustmq.placement_center.seed
  - robustmq.placement_center.gather
  - robustmq.placement_center.labels
  - robustmq.placement_center.rclone
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  ordinal:
    description: Ordinal of the member to replace, which is the number at the end of its pod name.
    type: int
    required: true
  discard:
    description:
      - Name of the member's pod, as a confirmation that its volume should be replaced even though it does not
        appear to be lost.
      - If empty, the module replaces only a lost volume. The task fails with any other name.
    type: str
    default: ""
  node_off:
    description:
      - Name of the member's node, as a confirmation that the node is powered off. Verify that it really is.
        To Kubernetes, a node that is only cut off from the network looks the same, and the member would then
        run on two nodes at once.
      - The module waits 15 seconds for a status report from the node's kubelet or a response from a member on
        the node. If neither arrives, it adds the taint C(node.kubernetes.io/out-of-service). Kubernetes then
        removes all pods from the node.
      - The member keeps its volume if another node can attach it. Otherwise, or with O(discard), it gets a
        new volume.
    type: str
  fill:
    description:
      - How the member's new volume gets its data.
      - V(join) gives the member an empty volume, which the other members fill through raft.
      - V(seed) gives the member a copy of another voter's volume. The copy comes from a VolumeSnapshot.
        Without a VolumeSnapshotClass, V(seed) works like V(files). The raft membership does not change, so
        this also works if the raft groups have different leaders.
      - V(files) copies the files of another voter, which keeps running, even if a VolumeSnapshotClass exists.
      - V(auto) uses V(seed) in two cases. The first is that the raft groups have different leaders, because a
        member can then neither leave nor rejoin. The second is that old raft log entries have been purged and
        the server's raft snapshots cannot fill an empty volume. The snapshots have this defect with the
        profiles C(v0_4) and C(v0_1). In every other case, V(auto) uses V(join).
      - Even in those two cases, V(auto) uses V(join) if the server cannot start on another member's data
        (profile C(contract)), or if a copy is not possible. A copy is not possible if a dry run
        fails. With the profile C(v0_1), V(auto) also uses V(join) below 2 MB of data,
        unless the member is already stuck in a raft snapshot transfer. If the leaders differ, the join then
        fails with C(join_blocked).
      - With the profile C(v0_4) and a purged raft log, V(auto) never uses V(join), because the member would
        miss records. The task fails if no copy is possible.
    type: str
    choices: [auto, seed, join, files]
    default: auto
  seed_from:
    description:
      - Ordinal of the member whose volume is copied. With this option, O(fill=auto) means O(fill=seed).
      - The task fails if that member is missing records. If two members have different records and neither is
        known to be missing any, this option decides which member is correct.
      - If unset, the module chooses the best source among the members that have all records.
    type: int
"""

EXAMPLES = r"""
- name: Show the plan without changing anything
  robustmq.placement_center.pc_replace_member:
    namespace: robustmq
    ordinal: 1
  check_mode: true
  register: planned

- name: Replace the lost volume of member 1
  robustmq.placement_center.pc_replace_member:
    namespace: robustmq
    ordinal: 1

- name: Replace the volume of a member that is still serving, for example because its disk is slow
  robustmq.placement_center.pc_replace_member:
    namespace: robustmq
    ordinal: 1
    discard: placement-center-1
"""

RETURN = r"""
state:
  description:
    - Outcome of the operation. V(done) if it finished, V(planned) in check mode, or V(held) if it stopped
      before the end.
    - V(undone) if an earlier run had started the replacement, but the member recovered by itself before its
      volume was released.
  type: str
  returned: success or held
member:
  description: Name of the member's pod.
  type: str
  returned: success or held
plan:
  description: The steps that remained when the run started, in order. C(object) names the object that each
    step acts on.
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
  # If messages will be lost, the first step is discard_messages, with "why" and up to 100 "topics".
  # With node_off, the plan starts with taint, which has a "warning", followed by move or replace.
  # If a volume is copied, the steps are hold, delete, stop, copy, release and start.
  # The copy step has "why".
groups:
  description: State of each raft group at the end of the run, and the member's role in it.
  type: list
  elements: dict
  returned: success or held
  contains:
    group: {description: Name of the raft group., type: str}
    leader: {description: Raft ID of the leader. Null if the group has no leader., type: int}
    voters: {description: Raft IDs of the voters., type: list}
    member:
      description: The member's role, one of V(voter), V(learner) and V(none). V(unknown) if the group has no
        leader.
      type: str
kept:
  description: The member's previous PersistentVolumes, which are retained, each with the command that deletes
    the volume and its data.
  type: list
  elements: dict
  returned: success or held
  contains:
    volume: {description: Name of the PersistentVolume., type: str}
    remove: {description: Command that deletes the volume and its data., type: str}
broker_failed_writes:
  description: How many messages the broker failed to store during the operation. Null if that is unknown.
  type: int
  returned: when the run stopped members of a cluster that has a broker
receipt_path:
  description: Path of the receipt (operation record) file. Empty if no file was written.
  type: str
  returned: success or held
concerns:
  description: Warnings that did not make the task fail.
  type: list
  elements: str
  returned: success or held
summary:
  description: One-line summary of the outcome.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
reasons:
  description: All reasons why the operation stopped, starting with the main reason.
  type: list
  elements: dict
  returned: held
refusals:
  description: All preconditions that failed, not only the first.
  type: list
  elements: dict
  returned: when a precondition fails
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import SEED_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.gather.run import (
    GATHER_SPEC,
    run_after_moving_leaders_if_needed,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import seed
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.replace_member import (
    run_replacement,
)

SPEC: dict[str, t.Any] = {
    "ordinal": {"type": "int", "required": True},
    "discard": {"type": "str", "default": ""},
    "node_off": {"type": "str"},
    "fill": {"type": "str", "choices": list(seed.FILL_MODES), "default": seed.FILL_AUTO},
    "seed_from": {"type": "int"},
    **GATHER_SPEC,
    **SEED_SPEC,
}


def main() -> None:
    """Entry point."""
    run(lambda ctx: run_replacement(ctx, run_after_moving_leaders_if_needed), SPEC)


if __name__ == "__main__":
    main()
