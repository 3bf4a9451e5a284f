# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_rollback``: restores an earlier pod template and moves the members back to it."""

from __future__ import annotations

import typing as t

from ..cluster import history, views
from ..cluster.model import Observation
from ..context import ModuleContext
from ..deploy import active_config, plan, settings
from ..errors import raise_first
from ..k8s.client import require_statefulset
from ..operation.lease import check_for_unfinished_restore
from ..operation.run_context import run_with_lease
from ..server import versions
from . import stage
from .pull import bring_back
from .run import goal_of, left_alone, roll


def roll_back(job: ModuleContext) -> dict[str, t.Any]:
    """Find the revision, put its template back, bring the members back."""
    kube = job.kube
    live = require_statefulset(kube, job.namespace, job.name)
    if job.params["unfinished_only"] and not history.has_unfinished_rollout(live):
        return left_alone(job)
    revisions = history.list_owned_revisions(
        kube.list_objects("ControllerRevision", job.namespace).items, live
    )
    target = history.choose_rollback_revision(revisions, live, job.params["revision"])
    template = history.get_revision_template(target)
    staged = stage.rehearse(
        kube,
        live,
        template,
        stage.Rules(leader_last=True, state="rolling-back", returning=target["metadata"]["name"]),
    )
    pods = views.find_owned_pods(kube.list_objects("Pod", job.namespace).items, live).values()
    running = {views.find_server_container(p["spec"], job.profile.container_name)["image"] for p in pods}
    wanted = views.find_server_container(template["spec"], job.profile.container_name)["image"]
    moved = [
        r
        for r in versions.check_version_change(job.profile, running, wanted, True, True)
        if r.reason == "storage_format_moved"
    ]
    what = f"revision {target['metadata']['name']}"
    where = settings.ClusterSpec(
        job.namespace, job.name, live["spec"].get("replicas", 1), "cluster.local", job.profile
    )
    again = stage.copy_again(kube, where, template)
    raise_first(
        [*moved, *stage.unable(kube, staged, again, what), *stage.other_peers(kube, job.profile, staged)]
    )
    change = active_config.TemplateChange(kube, job.profile, live, template, again)
    if not history.has_unfinished_rollout(live):  # an unfinished change of the raft groups must be undone
        raise_first(change.list_refusals())
    facts = {
        "warnings": change.open_engine_port(dry_run=True),
        "revision": target["metadata"]["name"],
        "changes": sorted(
            plan.iter_changed_paths("", live["spec"]["template"], staged.would_be["spec"]["template"])
        ),
    }
    if job.check_mode:
        raise_first(check_for_unfinished_restore(job.kube, job.namespace, job.name))
        return {
            "changed": staged.changed,
            "state": "planned",
            "next_action": "stage" if staged.changed else "step",
            **facts,
        }
    if staged.changed:
        say = job.progress.log
        with run_with_lease(job, "rollback"):
            bring_back(kube, job.profile, staged.would_be, wanted, pods, say)
            change.open_engine_port(dry_run=False)
            stage.apply(kube, again or stage.plain_config(kube, where, template), force=False)
            stage.write(kube, staged)

    def goal(seen: Observation) -> t.Any:
        return goal_of(job, False, None, back=True)

    done = roll(job, goal, "rolling-back", "rollback", changed=staged.changed)
    return {**done, **facts}
