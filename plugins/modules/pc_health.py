#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_health
short_description: Check the health of a placement-center cluster
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Reads the StatefulSet, its pods and its PVCs. Queries all members in parallel for their health and raft
    status, through the API server's pod proxy. Changes nothing.
  - If the module cannot get a piece of information that it needs, it reports the cluster as unhealthy. It
    never skips the check silently.
  - With O(wait_timeout), the module watches the pods and polls raft until the cluster has been healthy for
    O(stable_seconds) without interruption. It prints one line each time a member's state changes.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.free_space.checked
  - robustmq.placement_center.waits.wait_patience
  - robustmq.placement_center.progress
  - robustmq.placement_center.signing_key
  - robustmq.placement_center.attributes
options:
  signing_key_file:
    version_added: "0.2.0"
  stable_seconds:
    description: Seconds for which the cluster must stay healthy without interruption. A value above V(0)
      requires a larger O(wait_timeout).
    type: int
    default: 0
  assume_stable:
    description: End at once if the first check finds a healthy cluster. O(stable_seconds) then applies only
      after a problem. If the API server does not answer a request while all pods are Ready, the check is
      repeated and does not count as a problem.
    type: bool
    default: false
    version_added: "0.4.0"
  count_ready_time:
    description: If the first check finds a healthy cluster, count the time for which all members have been
      Ready towards O(stable_seconds). The module still watches the cluster for 2 seconds.
    type: bool
    default: false
  wait_timeout:
    description: Seconds to wait for the cluster to become healthy. With V(0), the module checks once and does
      not wait.
    type: int
    default: 0
  measure_timeout:
    description:
      - Seconds to keep checking if the only problem is that a volume has not been measured since its member
        started. The kubelet measures volumes once a minute.
      - V(0) means no such wait. This option is ignored if O(wait_timeout) is set.
    type: int
    default: 0
  content:
    description:
      - When to compare the records that the members store. Some server versions omit data from their raft
        snapshots, so two members can have the same raft index but different records.
      - V(auto) compares the records only if the server has this defect and a member may have received a raft
        snapshot.
      - V(full) always compares the records.
      - V(off) never compares the records.
    type: str
    choices: [auto, full, "off"]
    default: auto
  checks:
    description: Custom health checks, which are evaluated against this module's result. The cluster is
      unhealthy if a check is not true or cannot be evaluated.
    type: list
    elements: dict
    default: []
    suboptions:
      that:
        description: JMESPath expression that must be true. False, null and empty values fail the check. The
          expression is compiled before the module reads the cluster.
        type: str
        required: true
      says:
        description: Message to report if the check fails.
        type: str
        required: true
  protection:
    description:
      - Whether to also report the last backup, the last restore test and the last result of each operation,
        in RV(protection) and RV(operations).
      - Without a signing key, the signatures of backups are not checked.
      - Values that the account may not read are reported as unknown. These findings are only warnings, and
        never make the cluster unhealthy.
    type: bool
    version_added: "0.2.0"
    default: false
  backup_max_age:
    description: With O(protection), warn if the newest usable backup is older than this many hours. V(0)
      means no limit.
    type: int
    version_added: "0.2.0"
    default: 0
  probe:
    version_added: "0.3.0"
    description: Send MQTT test messages through a broker, and count the cluster as unhealthy if they do not
      flow. This creates a few topics. It applies to the profile V(v0_4), and not in check mode.
    type: bool
    default: false
  mqtt_secret:
    version_added: "0.3.0"
    description: Secret with the keys C(username) and C(password) for O(probe). If empty, the probe uses the
      credentials that the broker's pod references.
    type: str
    default: ""
  proof_max_age:
    description: With O(protection), warn if no backup has passed a restore test within this many days. V(0)
      means no limit.
    type: int
    version_added: "0.2.0"
    default: 0
  metrics_dest:
    description:
      - Where to publish the result as Prometheus metrics. This is a file, a folder, or the URL of a
        Pushgateway. An empty string selects a file in the user's state directory.
      - Without this option, and in check mode, no metrics are published.
    type: str
    version_added: "0.2.0"
  inventory_host:
    description:
      - Distinguishes the metrics from those of a cluster with the same namespace and name. The value becomes
        the label C(inventory_host), and part of the Pushgateway group or of the file's name in a folder.
      - The default is the host's name if the inventory's C(pc_*) variables describe such a cluster.
      - C(#VALUE) at the end of the URL in O(metrics_dest) takes precedence.
    type: str
    version_added: "0.3.0"
  show:
    description: Whether to print the coloured report of the C(status) playbook when the module finishes.
    type: bool
    default: false
  must_pass:
    description: Whether to fail the task if the cluster is unhealthy. RV(reason) is then the code of the
      first entry in RV(reasons).
    type: bool
    default: false
  repository:
    description: The restic repository that backups should use. If it is set and all backups are
      VolumeSnapshots, the result has a warning. The repository is not contacted.
    type: str
    version_added: "0.3.0"
"""

EXAMPLES = r"""
- name: Check the cluster's health
  robustmq.placement_center.pc_health:
    namespace: robustmq
  register: health

- name: Show which members can be restarted safely
  ansible.builtin.debug:
    msg: "{{ health.restart_safe }}"

- name: Also require 20 percent free space, a single version and few restarts
  robustmq.placement_center.pc_health:
    namespace: robustmq
    min_free_percent: 20
    checks:
      - that: >-
          length(members[].version | sort(@)) == length(members) && members[0].version == members[-1].version
        says: the members run different versions
      - that: "max(members[].restarts) < `5`"
        says: a member keeps restarting

- name: Wait until the cluster has been healthy for 30 seconds, or fail
  robustmq.placement_center.pc_health:
    namespace: robustmq
    stable_seconds: 30
    wait_timeout: 600
    must_pass: true
"""

RETURN = r"""
messages_flow:
  description: Whether the test messages of O(probe) were accepted and delivered on their own topics. Null if
    that was not tested.
  type: bool
  returned: success
broker_failed_writes:
  description: How many messages the broker has failed to store since it started. Null if that is unknown, if
    there is no broker, or if neither O(protection) nor O(probe) is set.
  type: int
  returned: success
broker_failed_topics:
  description: How often the managed broker has failed to create a topic since it started. Null if that is
    unknown, or if neither O(protection) nor O(probe) is set.
  type: int
  returned: success
  version_added: "0.8.0"
broker_listeners:
  description: For each exposed listener of the managed broker, whether it passed its test; null if untested.
  type: dict
  returned: success
  version_added: "0.4.0"
broker_certificate:
  description: The certificate that the managed broker serves, with C(expires) in Unix time, C(expiring) and
    C(matches_secret). Null if it was not read.
  type: dict
  returned: success
  version_added: "0.4.0"
broker_statistics:
  description: The managed broker's C(connections), C(sessions), C(subscriptions), C(topics),
    C(received_messages), C(sent_messages) and C(failed_logins). Null if they were not read.
  type: dict
  returned: success
  version_added: "0.4.0"
memory:
  description: For each member and the managed broker, C(pod), the server's resident memory C(used_bytes), and
    C(limit_bytes), which is null without a limit. Empty unless O(protection) is set and the account may read
    the kubelets' statistics.
  type: list
  elements: dict
  returned: success
  version_added: "0.5.0"
healthy:
  description: Whether the cluster passed all health checks.
  type: bool
  returned: always
summary:
  description: One-sentence summary of the cluster's health.
  type: str
  returned: always
writes_possible:
  description: Whether every raft group has a leader that a majority of voters follows.
  type: bool
  returned: always
reasons:
  description: All problems that make the cluster unhealthy. Empty if the cluster is healthy.
  type: list
  elements: dict
  returned: always
  contains:
    code: {description: Stable reason code of the problem., type: str, returned: always}
    member: {description: Ordinal of the affected member., type: int, returned: always}
    group: {description: Name of the affected raft group., type: str, returned: always}
    message: {description: Description of the problem., type: str, returned: always}
    next:
      description: Recommended action. Empty if there is no advice beyond the message.
      type: str
      returned: always
concerns:
  description: Warnings that do not make the cluster unhealthy, in the same format as RV(reasons).
  type: list
  elements: dict
  returned: always
  sample: [{"code": "restarted", "member": 2, "group": null, "message": "...", "next": "..."}]
members:
  description: Status of each member, by ordinal.
  type: list
  elements: dict
  returned: always
  sample: [{"ordinal": 0, "id": 1, "name": "placement-center-0", "ready": true, "phase": "Running", "age":
    "5m", "version": "v0.4.11",
            "image": "ghcr.io/robustmq/robustmq:v0.4.11", "revision": "placement-center-6d5f",
            "node": "node-1", "node_ready": true,
            "restarts": 0, "last_exit": "", "uid": "8d0c", "claim": "data-placement-center-0",
            "disk": {"capacity_bytes": 21003583488, "free_bytes": 20981000000, "inodes": 1310720,
            "inodes_free": 1310700,
                     "free_percent": 99.9, "measured": "2026-01-01T00:00:00Z"},
            "roles": {"metadata_0": "Leader"}, "terms": {"metadata_0": 1}, "votes": {"metadata_0": "term 1 for
            1, committed"},
            "applied": {"metadata_0": 12}, "lags": {"metadata_0": 0}, "content": null}]
groups:
  description: Status of each raft group, with the leader's ordinal, the term, and the raft IDs of the voters.
  type: list
  elements: dict
  returned: always
  sample: [{"name": "metadata_0", "leader": 0, "term": 1, "voters": [1, 2, 3], "writes_possible": true}]
log_hold_room:
  description: How many more entries the log hold can keep, for each raft group in which it is seen to work.
  type: dict
  returned: always
  version_added: "0.3.0"
  sample: {"offset_0": 197000}
single_copy_topics:
  description:
    - One entry for each member that has the only good copy of a message shard (RobustMQ 0.4), with the number
      of affected topics and up to 100 of their names. Shards known to be empty are omitted.
    - Null if no member lists the shards. Also null if O(wait_timeout) is set, because the module then does
      not read them.
  type: list
  version_added: "0.2.0"
  elements: dict
  returned: always
  sample: [{"member": 1, "count": 2, "topics": ["$retain-message", "sensors/1"]}]
profile:
  description: The server profile in use, from O(profile) or detected from the StatefulSet.
  type: str
  returned: always
  sample: v0_4
rollout:
  description: The StatefulSet's replica count, partition, revisions and image, and whether its controller has
    observed the latest spec.
  type: dict
  returned: always
  sample: {"replicas": 3, "observed": true, "partition": 0, "current_revision": "placement-center-6d5f",
           "update_revision": "placement-center-6d5f", "image": "ghcr.io/robustmq/robustmq:v0.4.11"}
budgets:
  description: The PodDisruptionBudgets that select the members, and how many disruptions each currently
    allows.
  type: list
  elements: dict
  returned: always
  sample: [{"name": "placement-center", "disruptions_allowed": 1}]
events:
  description: Warning events from the last ten minutes for the StatefulSet, its pods and its PVCs, oldest
    first.
  type: list
  elements: dict
  returned: always
  sample: [{"object": "Pod/placement-center-2", "reason": "Unhealthy", "message": "Readiness probe failed",
    "count": 3, "at": "2026-01-01T00:00:00Z"}]
restart_safe:
  description: Ordinals of the members that could go down now without any raft group losing its majority.
  type: list
  elements: int
  returned: always
restart:
  description: For each member, whether a restart is safe, and why.
  type: list
  elements: dict
  returned: always
  sample: [{"ordinal": 2, "safe": true, "reason": "..."}]
broker:
  description:
    - The settings that a broker needs to connect, in the format that M(robustmq.placement_center.pc_apply)
      returns. Null if the StatefulSet does not exist.
  type: dict
  version_added: "0.2.0"
  returned: always
quorum_at_risk:
  description: Whether the failure of one more member would stop writes, or writes have already stopped.
  type: bool
  version_added: "0.2.0"
  returned: always
credentials_expire:
  description: Unix time at which this task's Kubernetes credentials expire. Null if that is unknown, or if
    they are renewed automatically.
  type: int
  version_added: "0.2.0"
  returned: always
protection:
  description:
    - The newest usable backup and the last restore test. Times are Unix times; V(0) means that there is none.
    - C(backup_complete) is V(true) if that backup restores every member's data, including its messages.
    - C(unprotected_entries) counts, by raft group, the entries that a restore of that backup could lose.
    - A null value is unknown. If the backups could not be read, C(unknown_because) says why.
  type: dict
  version_added: "0.2.0"
  returned: when O(protection=true) and the API server answers
  sample: {"backup_id": "20260101-013000-ab12", "backup_time": 1767231000, "restore_test_time": 0,
           "unprotected_entries": {"metadata_0": 120}, "signatures_checked": true, "unknown_because": "",
           "backup_complete": true}
operations:
  description: Whether an operation is running, whether one has stopped halfway, whether the cluster
    hibernates, and how each operation last ended. A null value is unknown.
  type: dict
  version_added: "0.2.0"
  returned: when O(protection=true) and the API server answers
  sample: {"running": false, "unfinished": false, "hibernated": false,
           "last": [{"operation": "backup", "state": "done", "succeeded": true, "reason": "",
                     "ended": 1767231030, "credentials_expire": null}]}
metrics_dest:
  description: The file or URL that received the metrics.
  type: str
  version_added: "0.2.0"
  returned: when metrics were published
screen:
  description: The lines of the report that the C(status) playbook prints. Each line has a state (V(good),
    V(bad) or V(note)) that sets its colour.
  type: list
  elements: dict
  returned: always
  sample: [{"text": "...", "state": "good"}]
waited_seconds:
  description: Seconds that the module waited for the cluster to become healthy.
  type: float
  returned: always
observed_in_ms:
  description: Duration of the last health check, in milliseconds.
  type: int
  returned: always
requests:
  description: Number of API requests in the last health check.
  type: int
  returned: always
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.run import (
    HEALTH_SPEC,
    check_health_and_publish,
)

SPEC = HEALTH_SPEC


def main() -> None:
    """Entry point."""
    run(check_health_and_publish, SPEC, read_only=True)


if __name__ == "__main__":
    main()
