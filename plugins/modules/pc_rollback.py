#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_rollback
short_description: Brings all members back to an earlier revision, one at a time, each behind proof
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Puts the template of an earlier revision back, with the configuration that it names, and replaces the
    members that are not on it, the newest first, through the same gates as
    M(robustmq.placement_center.pc_partition_step).
  - A pod that is stuck on a broken revision is deleted, with its UID as the precondition, because Kubernetes
    does not replace it by itself.
  - It may be killed at any moment. Run again it goes on from what it finds. When all are back, another run
    writes nothing.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.lag
  - robustmq.placement_center.steps
options:
  revision:
    description:
      - Name of the revision, as M(robustmq.placement_center.pc_history) lists it. Without it, the one from
        which the last update began.
    type: str
  unfinished_only:
    description:
      - Take back only an update, or go on with a way back, that has not come to its end. Otherwise nothing is
        done (V(nothing_unfinished)), so that the last good update stays after one that was refused.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Back to where the update began
  robustmq.placement_center.pc_rollback:
    namespace: robustmq

- name: Back to a revision by name
  robustmq.placement_center.pc_rollback:
    namespace: robustmq
    revision: placement-center-6d5f8b7c4

- name: Whatever has become of the update before, end on a revision that has served
  robustmq.placement_center.pc_rollback:
    namespace: robustmq
    unfinished_only: true
"""

RETURN = r"""
state:
  description: V(done), V(paused), or V(held).
  type: str
  returned: always
revision:
  description: The revision that members are brought back to; empty where nothing was unfinished.
  type: str
  returned: always
next_action:
  description: In check mode, what would be done first.
  type: str
  returned: check mode
changes:
  description: The fields of the template that differ.
  type: list
  elements: str
  returned: always
receipt:
  description: What each step took, caused and cost.
  type: dict
  returned: always
receipt_path:
  description: The file that holds it; empty where nothing was done, none was wanted, or none could be
    written.
  type: str
  returned: always
  sample: /var/tmp/receipts/robustmq/placement-center/20260101T000000.000Z-update-1a2b3c.json
summary:
  description: The verdict at the end, in one sentence.
  type: str
  returned: always
healthy:
  description: Nothing speaks against the cluster's health at the end.
  type: bool
  returned: always
reason:
  description: Stable code of the refusal, hold or failure; without one V(nothing_unfinished), where
    O(unfinished_only) left all as it is.
  type: str
  returned: failure, or nothing was unfinished
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import history, views
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import LABELS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import in_use, plan, settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import raise_first
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import live_set
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease import (
    Lease,
    unfinished_restore,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.progress import Progress
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import versions
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import stage
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.pull import bring_back
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.run import (
    STEP_SPEC,
    goal_of,
    left_alone,
    roll,
)

SPEC: dict[str, t.Any] = {
    "revision": {"type": "str"},
    "unfinished_only": {"type": "bool", "default": False},
    **STEP_SPEC,
    **LABELS_SPEC,
}


def work(job: ModuleContext) -> dict[str, t.Any]:
    """Find the revision, put its template back, bring the members back."""
    kube = job.kube
    live = live_set(kube, job.namespace, job.name)
    if job.params["unfinished_only"] and not history.unfinished(live):
        return left_alone(job)
    revisions = history.owned(kube.find("ControllerRevision", job.namespace).items, live)
    target = history.target(revisions, live, job.params["revision"])
    template = history.template_of(target)
    staged = stage.rehearse(
        kube,
        live,
        template,
        stage.Rules(leader_last=True, state="rolling-back", returning=target["metadata"]["name"]),
    )
    pods = views.owned(kube.find("Pod", job.namespace).items, live).values()
    running = {views.container(p["spec"], job.profile.container)["image"] for p in pods}
    wanted = views.container(template["spec"], job.profile.container)["image"]
    moved = [
        r
        for r in versions.refusals(job.profile, running, wanted, True, True)
        if r.reason == "storage_format_moved"
    ]
    what = f"revision {target['metadata']['name']}"
    where = settings.Cluster(
        job.namespace, job.name, live["spec"].get("replicas", 1), "cluster.local", job.profile
    )
    again = stage.copy_again(kube, where, template)
    raise_first(
        [*moved, *stage.unable(kube, staged, again, what), *stage.other_peers(kube, job.profile, staged)]
    )
    change = in_use.TemplateChange(kube, job.profile, live, template, again)
    if not history.unfinished(live):  # an unfinished change of the raft groups must be undone
        raise_first(change.refusals())
    facts = {
        "warnings": change.open_engine_port(dry_run=True),
        "revision": target["metadata"]["name"],
        "changes": sorted(
            plan.changed_paths("", live["spec"]["template"], staged.would_be["spec"]["template"])
        ),
    }
    if job.check_mode:
        raise_first(unfinished_restore(job.kube, job.namespace, job.name))
        return {
            "changed": staged.changed,
            "state": "planned",
            "next_action": "stage" if staged.changed else "step",
            **facts,
        }
    if staged.changed:
        say = Progress(job.params["progress_file"]).say
        with Lease(kube, job.namespace, job.name, "rollback", tell=say):
            bring_back(kube, job.profile, staged.would_be, wanted, pods, say)
            change.open_engine_port(dry_run=False)
            stage.apply(kube, again or stage.plain_config(kube, where, template), force=False)
            stage.write(kube, staged)

    def goal(seen: Observation) -> t.Any:
        return goal_of(job, False, None, back=True)

    done = roll(job, goal, "rolling-back", "rollback")
    return {**done, **facts, "changed": staged.changed or done["changed"]}


def main() -> None:
    """Entry point."""
    run(work, SPEC)


if __name__ == "__main__":
    main()
