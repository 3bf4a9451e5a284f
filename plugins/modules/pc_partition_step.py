#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_partition_step
short_description: Update members to the staged revision one at a time, with health checks
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Before the module restarts a member, all other members must be Ready, alive and caught up, and every raft
    group must keep a majority without that member. In addition, the pod template must be unchanged, no pod
    may be Terminating, no volume may be low on space, and this run must own the operation's Lease.
  - After the restart, the member must have a new pod that runs the staged revision and is Ready. It must be a
    voter in every raft group, and must have applied all entries that the leader had when it rejoined. This
    must stay true for O(stable_seconds) before the module continues or returns.
  - A write probe sends test writes through the leader throughout. The reported write gap is the longest time
    between two acknowledged writes.
  - The module can be interrupted at any time. All its state is stored in Kubernetes, so run it again to
    continue.
  - If a check keeps failing, the module stops, reports the reason, and leaves the cluster as it is.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.release
  - robustmq.placement_center.lag
  - robustmq.placement_center.steps
  - robustmq.placement_center.free_space
  - robustmq.placement_center.waits
  - robustmq.placement_center.waits.stable_seconds
  - robustmq.placement_center.waits.wait_patience
  - robustmq.placement_center.receipt
  - robustmq.placement_center.progress
options:
  in_place:
    description:
      - Whether to keep the members' pods where the change allows it.
      - If only the image changes, each server restarts inside its pod.
      - If only CPU and memory change, the pods are resized without a restart. That needs O(to=all), and a
        Kubernetes that supports it. Lowering a memory limit always replaces the pods.
    type: bool
    default: true
  lease_holder:
    description: The return value C(lease_holder) of a M(robustmq.placement_center.pc_stage) task that has
      kept the cluster's Lease. This task takes that Lease over.
    type: str
    default: ""
  planned_image:
    description: In check mode, the image that M(robustmq.placement_center.pc_stage) would have staged. The
      plan of O(update_broker) uses it.
    type: str
    default: ""
    version_added: 0.8.0
  to:
    description:
      - How far to take the update.
      - V(next) updates one member.
      - V(all) updates every member.
      - An ordinal updates members until the member with that ordinal runs the staged revision.
      - V(canary) updates one member, but only if no member runs the staged revision yet.
    type: str
    default: next
"""

EXAMPLES = r"""
- name: Stage the new image, which restarts no member
  robustmq.placement_center.pc_stage:
    namespace: robustmq
    image: ghcr.io/robustmq/robustmq:v0.4.11

- name: Show the next action without taking it
  robustmq.placement_center.pc_partition_step:
    namespace: robustmq
  check_mode: true

- name: Update one member and require 30 seconds of health
  robustmq.placement_center.pc_partition_step:
    namespace: robustmq
    stable_seconds: 30
  register: step
"""

RETURN = r"""
state:
  description: Outcome of the update. V(done) if all members are updated, V(canary) if the update went as far
    as O(to) requested, V(paused) if updates are paused, or V(held) if it stopped because of a problem.
    V(planned) in check mode.
  type: str
  returned: always
next_action:
  description: The first action that the module would take outside check mode.
  type: str
  returned: check mode
receipt:
  description: The operation record, with the duration and impact of each step. Empty if no member was
    restarted, unless the run failed after a write. The last ten receipts are kept in the ConfigMap
    C(NAME-receipts).
  type: dict
  returned: always
  contains:
    operation: {description: Name of the operation., type: str}
    user: {description: The Kubernetes user who ran the operation., type: str}
    started: {description: When the operation started., type: str}
    ended: {description: When the operation ended., type: str}
    seconds: {description: "Duration of the operation, in seconds.", type: float}
    state: {description: State in which the operation ended., type: str}
    reason: {description: "Reason code, if the operation stopped or failed.", type: str}
    requests: {description: "Number of API requests, excluding those of the write probe.", type: int}
    forecast:
      description: Expected number of elections and milliseconds without writes in the write probe's raft
        group, as estimated when the first member was restarted.
      type: dict
    measured: {description: The measured values that correspond to RV(receipt.forecast)., type: dict}
    broker:
      description: C(failed_writes) is the number of messages that the broker failed to store, or null if that
        is unknown. Empty if the cluster has no broker.
      type: dict
    clients:
      description:
        - What the MQTT test client observed. Empty unless the profile is V(v0_4). If C(measured) is false,
          C(reason) says why.
        - Otherwise it has the longest C(publish_gap_ms) and C(delivery_delay_ms), which each step has too.
          C(flowing) says whether messages flowed at the end.
        - It also has the C(broker), the C(members) that store a test topic, the numbers of C(acknowledged)
          and C(refused) messages, their C(interval_ms), and the unmeasured time C(excused_ms).
      type: dict
    writer:
      description:
        - Results of the write probe. They include the number of acknowledged writes, the longest gap between
          two of them, and the sum of all gaps of 250 milliseconds or more.
        - C(excused_ms) is time in which the probe itself or the API server stalled. It does not count as a
          gap.
        - C(latency_ms) has the C(median), C(p99) and C(max) latency of acknowledged writes. C(lost) gives the
          keys for which an acknowledged write was missing at the end, and is null if that could not be
          determined.
      type: dict
    totals:
      description:
        - Totals over all steps. They include the numbers of restarted members, blocking problems (C(holds))
          and elections.
        - C(longest_away_ms) is the longest downtime of a member, C(longest_write_gap_ms) the longest write
          gap, and C(most_behind) the largest lag in log entries. Null means unknown.
      type: dict
    notes:
      description: Effects of a leader restart on clients that the write probe does not measure. Filled only
        if a leader was restarted and the server is known to have such effects.
      type: list
      elements: str
    members: {description: Ordinals of all members., type: list, elements: int}
    steps:
      description:
        - One entry for each restarted member. It has the member's revision and image, and each raft group's
          leader, term and last index, both before and after the restart.
        - It also has the duration of each phase in seconds, the groups that the member led, the milliseconds
          until it rejoined its groups, the elections, the write gap, and the problems that delayed the step
          (C(holds)).
        - Times in C(reached), C(lag) and C(leaders) are seconds since the start of the step. C(reached) gives
          the end of each phase. C(lag) has up to 60 pairs of a time and the lag in log entries, which is null
          if the member did not respond. C(leaders) lists each change of a group's leader, with the term and
          the leader's ordinal (C(member)).
        - C(write_latency_ms) has the C(median), C(p99) and C(max) latency of the writes acknowledged during
          the step. It is null if there were none.
      type: list
      elements: dict
broker_restart:
  description: The broker's C(image_before) and C(image), the clients' C(outage_seconds), its C(cause), and
    the C(receipt_path).
  type: dict
  returned: when the managed broker has restarted
broker_failed_writes:
  description: How many messages the broker failed to store during the operation. Null if that is unknown.
  type: int
  returned: when the run stopped members of a cluster that has a broker
receipt_path:
  description: Path of the receipt file. Empty if the run left no receipt, O(receipt_dest) is an empty string,
    or the file could not be written.
  type: str
  returned: always
  sample: /var/tmp/receipts/robustmq/placement-center/20260101T000000.000Z-update-1a2b3c.json
summary:
  description: One-sentence summary of the cluster's health at the end of the run.
  type: str
  returned: always
healthy:
  description: Whether the cluster passed the health check at the end of the run.
  type: bool
  returned: always
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
reasons:
  description: All reasons why the operation stopped, starting with the main reason.
  type: list
  elements: dict
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    LABELS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.broker_step import (
    BROKER_STEP_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.run import (
    ROLLOUT_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.step_run import (
    update_requested_members,
)

SPEC: dict[str, t.Any] = {
    "to": {"type": "str", "default": "next"},
    "in_place": {"type": "bool", "default": True},
    "lease_holder": {"type": "str", "default": ""},
    "planned_image": {"type": "str", "default": ""},
    **BROKER_STEP_SPEC,
    **ROLLOUT_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(update_requested_members, SPEC)


if __name__ == "__main__":
    main()
