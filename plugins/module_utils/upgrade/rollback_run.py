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
from .pull import pre_pull_rollback_image
from .run import build_no_rollback_result, build_upgrade_options, run_rollout


def roll_back(job: ModuleContext) -> dict[str, t.Any]:
    """Find the revision, put its template back, bring the members back."""
    kube = job.kube
    live = require_statefulset(kube, job.namespace, job.name)
    if job.params["unfinished_only"] and not history.has_unfinished_rollout(live):
        return build_no_rollback_result(job)
    revisions = history.list_owned_revisions(
        kube.list_objects("ControllerRevision", job.namespace).items, live
    )
    target = history.choose_rollback_revision(revisions, live, job.params["revision"])
    template = history.get_revision_template(target)
    staged = stage.dry_run_template(
        kube,
        live,
        template,
        stage.StageOptions(
            leader_last=True, state_annotation="rolling-back", rollback_revision=target["metadata"]["name"]
        ),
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
    again = stage.rebuild_missing_config_map(kube, where, template)
    raise_first(
        [
            *moved,
            *stage.check_pods_can_start(kube, staged, again, what),
            *stage.check_peer_count(kube, job.profile, staged),
        ]
    )
    change = active_config.TemplateChange(kube, job.profile, live, template, again)
    if not history.has_unfinished_rollout(live):  # an unfinished change of the raft groups must be undone
        raise_first(change.list_refusals())
    facts = {
        "warnings": change.open_engine_port(dry_run=True),
        "revision": target["metadata"]["name"],
        "changes": sorted(
            plan.iter_changed_paths(
                "", live["spec"]["template"], staged.patched_statefulset["spec"]["template"]
            )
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
            pre_pull_rollback_image(kube, job.profile, staged.patched_statefulset, wanted, pods, say)
            change.open_engine_port(dry_run=False)
            stage.apply_config_maps(
                kube, again or stage.build_rollback_config_map(kube, where, template), force=False
            )
            stage.write_template(kube, staged)

    def goal(seen: Observation) -> t.Any:
        return build_upgrade_options(job, False, None, is_rollback=True)

    done = run_rollout(job, goal, "rolling-back", "rollback", changed=staged.changed)
    return {**done, **facts}
