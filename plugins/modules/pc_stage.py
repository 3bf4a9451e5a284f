#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_stage
short_description: Puts a new pod template where it restarts nobody
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Changes image, configuration, resources, probes, environment, grace period or preStop handler of the
    members' template in one write that also raises the partition to the number of members, so that no pod is
    restarted. M(robustmq.placement_center.pc_partition_step) then moves them.
  - Only what is given is changed; every other field stays as it is, whoever set it.
  - A changed configuration becomes an immutable ConfigMap that the new template names, so that each revision
    carries its own.
  - The image is brought to every node that runs a member before anything is changed; where it cannot be had,
    that is the refusal.
  - With nothing to change it writes nothing, and returns the plan of an update that is under way.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  template:
    description: A whole pod template, as M(robustmq.placement_center.pc_apply) returns it, instead of the
      fields below.
    type: dict
  image:
    description: The new image, by tag or digest.
    type: str
  config:
    description: Keys of the server's configuration, over those that it has now; unknown keys are refused, and
      those of another release.
    type: dict
  log_level:
    description: Level of the server's log, V(trace), V(debug), V(info), V(warn) or V(error). Empty leaves it
      as it is.
    type: str
    default: ""
  resources:
    description: Requests and limits of the container; replaces those that it has.
    type: dict
  probes:
    description: A preset (V(tcp), V(basic), V(tuned), V(update)) or a table over one, as in
      M(robustmq.placement_center.pc_apply).
    type: raw
  env:
    description: Environment variables, over those that it has now.
    type: dict
  grace_period:
    description: Seconds that a member is given to stop.
    type: int
  pre_stop:
    description: A Kubernetes lifecycle handler, run before a member is told to stop, in place of the one that
      it has; an empty one removes it.
    type: dict
  order:
    description:
      - With V(ordinal) the highest ordinal goes first, and a pod that is evicted meanwhile comes back on its
        old revision.
      - With V(leader_last) followers go first and leaders last. Kubernetes has no partition for that, so the
        set is C(OnDelete) while it lasts, and a pod that is evicted meanwhile comes back on the new revision.
      - V(auto) is the one in which writes are expected to wait less, and V(ordinal) where that is the same.
    type: str
    choices: [auto, ordinal, leader_last]
    default: ordinal
  allow_downgrade:
    description: An older version is meant.
    type: bool
    default: false
  allow_unknown_version:
    description: An image without a version in its tag is meant.
    type: bool
    default: false
  force:
    description: Take over the configuration where another field manager has set it, as in a ConfigMap that
      was applied by hand.
    type: bool
    default: false
  bring_image:
    description: Bring the image to the members' nodes first, by a short-lived pod on each that does not have
      it; on all of them where each new pod asks the registry (C(imagePullPolicy=Always)).
    type: bool
    default: true
  image_timeout:
    description: Seconds that this may take.
    type: int
    default: 300
  min_free_percent:
    description: How much of every member's volume must be free; 0 asks nothing, and needs no right to node
      statistics.
    type: int
    default: 0
  backup_max_age:
    description: Refuse unless the newest backup that counts is younger than this, in hours; 0 asks for none.
    type: int
    default: 0
  proof_max_age:
    description: Refuse unless a cluster was restored from a backup (C(drill)) less than this ago, in days; 0
      asks for none.
    type: int
    default: 0
  signing_key_file:
    description: The file with the key that backups were signed with, where that is not in the Secret
      C(NAME-backup-key).
    type: path
  progress_file:
    description: Set by the action plugin. A file on the host that runs the module, to which progress is
      appended.
    type: path
"""

EXAMPLES = r"""
- name: Put 0.4.0 where it restarts nobody
  robustmq.placement_center.pc_stage:
    namespace: robustmq
    image: robustmq/placement-center:0.4.0

- name: What would a change of the configuration do?
  robustmq.placement_center.pc_stage:
    namespace: robustmq
    config: {raft: {heartbeat_interval_ms: 250}}
  check_mode: true
  register: planned
"""

RETURN = r"""
staged:
  description: Digest of the template that is staged.
  type: str
  returned: success
previous:
  description: The revision that a rollback returns to.
  type: str
  returned: success
plan:
  description: Who goes when, what it is expected to cost, and in C(notes) what no order spares.
  type: dict
  returned: success
  sample: {"order": "ordinal", "members": [{"ordinal": 2, "name": "placement-center-2", "from": "0.3.0", "to":
    "0.4.0", "leads": []}],
           "forecast": {"ordinal": {"order": [2, 1, 0], "elections": 0, "write_gap_ms": 1850}}, "notes": []}
changes:
  description: The fields of the template that differ.
  type: list
  elements: str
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

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import DRESS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import LAG_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.stage_run import (
    stage_template,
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
    "order": {"type": "str", "choices": ["auto", "ordinal", "leader_last"], "default": "ordinal"},
    "allow_downgrade": {"type": "bool", "default": False},
    "allow_unknown_version": {"type": "bool", "default": False},
    "force": {"type": "bool", "default": False},
    "bring_image": {"type": "bool", "default": True},
    "image_timeout": {"type": "int", "default": 300},
    **LAG_SPEC,
    "min_free_percent": {"type": "int", "default": 0},
    "backup_max_age": {"type": "int", "default": 0},
    "proof_max_age": {"type": "int", "default": 0},
    "signing_key_file": {"type": "path", "no_log": False},  # its name
    "progress_file": {"type": "path"},
    **DRESS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(stage_template, SPEC)


if __name__ == "__main__":
    main()
