#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_stage
short_description: Stage a new pod template without restarting any member
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Changes the image, configuration, resources, probes, environment, grace period, preStop handler, metadata
    or scheduling settings in the members' pod template. The same write raises the StatefulSet's partition to
    the number of members, so no pod is restarted. Use M(robustmq.placement_center.pc_partition_step) to
    update the members afterwards.
  - Only the fields that you set are changed. All other fields stay as they are, whichever field manager set
    them. The exception is a field that the last deployment reported as a leftover. It is removed with any
    change other than one of O(resources) alone.
  - If an earlier release of this collection deployed the cluster, a change fails with V(layout_outdated)
    until M(robustmq.placement_center.pc_apply) has converted the cluster. O(template) is always accepted.
  - A changed configuration is stored in an immutable ConfigMap that the new template refers to, so each
    revision keeps its own configuration.
  - Before it changes anything, the module pulls the image on every node that runs a member. The task fails if
    the image cannot be pulled.
  - If there is nothing to change, the module writes nothing, and returns the plan of any update that is in
    progress.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.free_space
  - robustmq.placement_center.progress
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.signing_key
  - robustmq.placement_center.attributes
  - robustmq.placement_center.release.offline
options:
  template:
    description: A complete pod template, as M(robustmq.placement_center.pc_apply) returns it. Use it instead
      of the options for single fields, such as O(image).
    type: dict
  image:
    description: New container image of the members, with a tag or a digest.
    type: str
  config:
    description: Server settings to merge into the current configuration. The module rejects unknown keys, and
      keys that belong to another release.
    type: dict
  log_level:
    description: Log level of the server, one of V(trace), V(debug), V(info), V(warn) and V(error). If empty,
      the level stays unchanged.
    type: str
    default: ""
  resources:
    description: Resource requests and limits of the member container. They replace the current ones.
    type: dict
  probes:
    description: Probes of the member container. Give a preset (V(tcp), V(basic), V(tuned), V(update),
      V(quick) or V(raft)), or a dictionary that overrides a preset, as in
      M(robustmq.placement_center.pc_apply).
    type: raw
  env:
    description: Environment variables to merge into those of the member container.
    type: dict
  grace_period:
    description: Termination grace period of the member pods, in seconds.
    type: int
  pre_stop:
    description: Kubernetes lifecycle handler (C(preStop)) that runs before a member receives its stop signal.
      It replaces the current handler. An empty dictionary removes the handler.
    type: dict
  member_settings:
    description:
      - Labels, annotations and scheduling settings to add to the members' pod template. Existing entries
        stay. The top-level options of the same names apply only to the objects that this module creates.
      - If another tool created the StatefulSet, the module warns and does not apply these settings.
    type: dict
    version_added: "0.2.0"
    suboptions:
      labels:
        description: Labels of the member pods.
        type: dict
        default: {}
      annotations:
        description: Annotations of the member pods.
        type: dict
        default: {}
      pull_secrets:
        description: Names of image pull Secrets.
        type: list
        elements: str
        default: []
      node_selector:
        description: Node labels that the members require.
        type: dict
        default: {}
      tolerations:
        description: Tolerations of the member pods.
        type: list
        elements: dict
        default: []
      priority_class:
        description: Name of the members' PriorityClass. If empty, it stays unchanged.
        type: str
        default: ""
  order:
    description:
      - Order in which the members are updated.
      - V(ordinal) starts with the highest ordinal. A pod that is evicted during the update comes back on its
        old revision.
      - V(leader_last) updates followers first and leaders last. A partition cannot express this order, so the
        StatefulSet uses the C(OnDelete) strategy during the update. A pod that is evicted during the update
        comes back on the new revision.
      - V(auto) chooses the order with the shorter expected interruption of writes, and V(ordinal) if both are
        equal.
    type: str
    choices: [auto, ordinal, leader_last]
    default: ordinal
  allow_downgrade:
    description: Whether to allow an image with an older version than the current one.
    type: bool
    default: false
  allow_unknown_version:
    description: Whether to allow an image whose tag contains no version or names an unknown release, although
      it has not passed a trial. This does not override a loss of data that a trial has shown.
    type: bool
    default: false
  force:
    description: Whether to take ownership of the configuration if another field manager has set it, for
      example in a ConfigMap that was applied manually.
    type: bool
    default: false
  bring_image:
    description: Whether to pull the image on the members' nodes first. The module runs a short-lived pod on
      each node that does not have the image, or on all these nodes if the members use
      C(imagePullPolicy=Always).
    type: bool
    default: true
  image_timeout:
    description: Seconds to wait for the image pulls of O(bring_image).
    type: int
    default: 300
  canary:
    description: Whether the plan ends after the first member, as an update with C(to=canary) does.
    type: bool
    default: false
    version_added: 0.8.0
  keep_lease:
    description:
      - Whether to keep the cluster's Lease for a M(robustmq.placement_center.pc_partition_step) task that
        follows, so that no other operation can start between the two tasks.
      - Pass RV(lease_holder) to that task. If no task takes the Lease over, it expires after 60 seconds.
    type: bool
    default: false
  backup_max_age:
    description: Maximum age of the newest usable backup, in hours. The task fails if there is no backup this
      recent. V(0) skips the check.
    type: int
    default: 0
  proof_max_age:
    description: Maximum time since a backup last passed a restore test (the C(drill) playbook), in days. The
      task fails if there is no test this recent. V(0) skips the check.
    type: int
    default: 0
"""

EXAMPLES = r"""
- name: Stage version 0.4.11 without restarting any member
  robustmq.placement_center.pc_stage:
    namespace: robustmq
    image: ghcr.io/robustmq/robustmq:v0.4.11

- name: Preview a configuration change
  robustmq.placement_center.pc_stage:
    namespace: robustmq
    config: {runtime: {server_worker_threads: 4}}
  check_mode: true
  register: planned
"""

RETURN = r"""
offline:
  description: Whether the task changed nothing because of O(defer_offline). The other values are then
    missing.
  type: bool
  returned: success
staged:
  description: Digest of the staged pod template.
  type: str
  returned: success
previous:
  description: Name of the revision that a rollback returns to.
  type: str
  returned: success
plan:
  description: The update order and its expected impact. C(notes) lists effects that no order can avoid.
  type: dict
  returned: success
  sample: {"order": "ordinal", "members": [{"ordinal": 2, "name": "placement-center-2", "from": "v0.4.10",
    "to": "v0.4.11", "leads": []}],
           "forecast": {"ordinal": {"order": [2, 1, 0], "elections": 0, "write_gap_ms": 1850}}, "notes": []}
changes:
  description: The pod template fields that differ.
  type: list
  elements: str
  returned: success
lease_holder:
  description: The holder of the Lease that O(keep_lease) has kept. Empty if the task did not keep a Lease.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
refusals:
  description: All preconditions that failed, not only the first.
  type: list
  elements: dict
  returned: when a precondition fails
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    MAX_LAG_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    OBJECT_DEFAULTS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.stage_run import (
    stage_pod_template,
)

SPEC: dict[str, t.Any] = {
    "template": {"type": "dict"},
    "image": {"type": "str"},
    "config": {"type": "dict"},
    "log_level": {"type": "str", "default": ""},
    "resources": {"type": "dict"},
    "probes": {"type": "raw"},
    "env": {"type": "dict"},
    "grace_period": {"type": "int"},
    "pre_stop": {"type": "dict"},
    "member_settings": {"type": "dict", "options": OBJECT_DEFAULTS_SPEC},
    "order": {"type": "str", "choices": ["auto", "ordinal", "leader_last"], "default": "ordinal"},
    "allow_downgrade": {"type": "bool", "default": False},
    "allow_unknown_version": {"type": "bool", "default": False},
    "force": {"type": "bool", "default": False},
    "bring_image": {"type": "bool", "default": True},
    "image_timeout": {"type": "int", "default": 300},
    "defer_offline": {"type": "bool", "default": False},
    "canary": {"type": "bool", "default": False},
    "keep_lease": {"type": "bool", "default": False},
    **MAX_LAG_SPEC,
    "min_free_percent": {"type": "int", "default": 0},
    "backup_max_age": {"type": "int", "default": 0},
    "proof_max_age": {"type": "int", "default": 0},
    "signing_key_file": {"type": "path", "no_log": False},  # a path, not the key
    "progress_file": {"type": "path"},
    **OBJECT_DEFAULTS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(stage_pod_template, SPEC)


if __name__ == "__main__":
    main()
