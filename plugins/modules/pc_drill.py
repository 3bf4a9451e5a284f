#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_drill
short_description: Restores a backup into a namespace of its own, proves it, and removes it again
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - The copy is brought to new volumes and every file compared; then as many members as the cluster has run on
    it in a namespace of their own, until they are healthy, hold all that the manifest says, and give
    the canary back that was written before the fence. The backup gets a signed proof, and is of level 3 from
    then on. All that was made is removed.
  - Production is not touched. Raft knows the members by production's names; the copies know no DNS, and their
    hosts files lead those names to the copies. A network policy lets them speak to each other alone.
  - A run that was killed leaves nothing that the next one does not remove.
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
  backup_id:
    description: The backup's exact id, or V(latest) for the newest that is finished, verified and signed; the
      result names it.
    type: str
    default: latest
  stable_seconds:
    description: How long in seconds the copies must be proven without a break.
    type: int
    default: 10
  scratch:
    description:
      - A namespace that is there, for the copies to run in. It stays, with whatever else is in it. So a drill
        needs no right to make namespaces, nor any in all of them. It must not be the cluster's own.
      - Without it a namespace is made for each drill, and removed.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Does the newest backup restore?
  robustmq.placement_center.pc_drill:
    namespace: robustmq

- name: The same, by an account that has rights in two namespaces alone
  robustmq.placement_center.pc_drill:
    namespace: robustmq
    scratch: robustmq-drill
"""

RETURN = r"""
state:
  description: V(done), or V(planned) in check mode.
  type: str
  returned: success
id:
  description: The backup.
  type: str
  returned: success
scratch:
  description: The namespace of the copies.
  type: str
  returned: success
proven:
  description: When it was proven; empty in check mode.
  type: str
  returned: success
seconds:
  description: From the first write until all was removed again.
  type: float
  returned: success and not check mode
summary:
  description: What is proven, in one line.
  type: str
  returned: success
cleaned:
  description: What a run that was killed had left, and was removed (in check mode would be).
  type: list
  elements: str
  returned: success
concerns:
  description: Warnings about message data that a restore of this backup would lack.
  type: list
  elements: dict
  returned: success
reason:
  description: Stable code of the refusal or failure.
  type: str
  returned: failure
"""

import time
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import gaps, manifest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.store import Store
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import DRESS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.options import MOVER_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import raise_first
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease import (
    Lease,
    unfinished_restore,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.progress import Progress
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import (
    belongings,
    drill,
    objects,
    plan,
    source,
    sweep,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.sweep import Drills

SPEC: dict[str, t.Any] = {
    "backup_id": {"type": "str", "default": "latest"},
    "stable_seconds": {"type": "int", "default": 10},
    "scratch": {"type": "str", "default": ""},
    **MOVER_SPEC,
    **DRESS_SPEC,
}


def work(job: ModuleContext) -> dict[str, t.Any]:
    """Find the backup, refuse; then restore it elsewhere, prove it, remove it, sign it."""
    drills = Drills(job.namespace, job.name, job.params["scratch"])
    drill.check_place(job, drills)
    progress, store = Progress(job.params["progress_file"]), Store(job.kube, job.namespace, job.name)
    known = store.keys(job.params["signing_key_file"])
    stored, wrong = source.find(job, job.params["backup_id"], known, False, progress)
    profile = plan.profile(stored.paper, job.params["profile"])
    raise_first(plan.manifest_refusals(stored.id, wrong, plan.RestoreOptions(profile)))
    raise_first(plan.other_profile(stored.paper, profile))
    raise_first(belongings.refusals(stored.paper, job.name))
    objects.hosts(stored.paper, profile)
    raise_first(unfinished_restore(job.kube, job.namespace, job.name))
    raise_first(drill.privileged(job, stored))
    drill.check_volumes(job, stored)
    facts: dict[str, t.Any] = {
        "concerns": [warning.row("code", "message") for warning in gaps.list_warnings(stored.paper)],
        "id": stored.id,
        "scratch": drills.prepared or objects.scratch_name(job.name, stored.id),
    }
    if job.check_mode:
        left = [f"{o['kind']}/{o['metadata']['name']}" for o in sweep.leftovers(job.kube, drills)]
        facts["summary"] = f"backup {stored.id} would be proven"
        return {"changed": True, "state": "planned", "proven": "", "cleaned": left, **facts}
    began = time.monotonic()
    with Lease(job.kube, job.namespace, f"{job.name}-drill", "drill", tell=progress.say) as lease:
        proven, cleaned = drill.drilled(job, drills, profile, stored, lease, progress)
    if known:  # without one no backup is found
        store.prove(stored, manifest.proof(stored.id, proven, known[0]))
    facts["summary"] = f"backup {stored.id} is proven: a cluster was restored from it, and is gone again"
    progress.say(facts["summary"])
    return {
        "changed": True,
        "state": "done",
        "proven": proven,
        "cleaned": cleaned,
        "seconds": round(time.monotonic() - began, 1),
        **facts,
    }


def main() -> None:
    """Entry point."""
    run(work, SPEC, read_only=True)


if __name__ == "__main__":
    main()
