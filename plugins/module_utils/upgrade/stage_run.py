# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_stage``: checks a new pod template and writes it without restarting a member."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster import members, views
from ..cluster.model import Observation
from ..context import ModuleContext
from ..deploy import active_config, config, render, settings
from ..deploy import plan as deploy_plan
from ..errors import Refused, raise_first
from ..k8s.client import require_statefulset
from ..operation.lease import check_for_unfinished_restore
from ..operation.restart_costs import read_restart_costs
from ..operation.run_context import run_with_lease
from ..progress import Progress
from . import resize_run, stage
from . import template as upgrade_template
from .forecast import build_plan, format_plan
from .pull import pre_pull_image


def stage_template(job: ModuleContext) -> dict[str, t.Any]:
    """Check, look, rehearse, refuse; then bring the image and write."""
    want = job.params
    if want["image"]:
        settings.validate_image(want["image"])
    config.validate_log_level(want["log_level"])
    if want["probes"] is not None:
        render.build_probes(job.profile, want["probes"], None)
    kube, progress = job.kube, job.progress
    live = require_statefulset(kube, job.namespace, job.name)
    where = settings.ClusterSpec(
        job.namespace, job.name, live["spec"].get("replicas", 1), "cluster.local", job.profile
    )
    config_map = views.find_config_volume(live["spec"]["template"])["configMap"]["name"]
    again = stage.rebuild_missing_config_map(kube, where, live["spec"]["template"])
    configs = stage.build_changed_config_maps(kube, where, live["spec"]["template"], want, again)
    template = want["template"] or upgrade_template.build_updated_template(
        where, live["spec"]["template"], want, configs[-1]["metadata"]["name"] if configs else ""
    )
    rules = stage.StageOptions(want["allow_downgrade"], want["allow_unknown_version"])
    staged = stage.dry_run_template(kube, live, template, rules)
    configs = [*configs, *again]
    seen, verdict = stage.observe_settled_health(job, records_installs=not job.check_mode)
    costs = read_restart_costs(kube, job.namespace, seen, job.profile, config_map)
    container = views.find_server_container(
        staged.patched_statefulset["spec"]["template"]["spec"], job.profile.container_name
    )
    made = build_plan(
        seen, verdict, container["image"], want["order"], costs, job.profile.client_impact_warning
    )
    if made["order"] == "leader_last":
        staged = stage.dry_run_template(kube, live, template, replace(rules, leader_last=True))
    warnings: list[str] = []
    if staged.changed:
        change = active_config.TemplateChange(
            kube, job.profile, live, staged.patched_statefulset["spec"]["template"], configs
        )
        raise_first(change.list_refusals())
        made["notes"] += resize_run.describe_resize_plan(
            job, live, staged.patched_statefulset["spec"]["template"]
        )
        raise_first(check_for_unfinished_restore(job.kube, job.namespace, job.name))
        stage.apply_config_maps(kube, configs, want["force"], dry_run=True)
        raise_first(
            [
                *stage.check_preconditions(kube, job.profile, seen, verdict, staged, rules, configs),
                *_check_recent_backup(job),
            ]
        )
        warnings = change.open_engine_port(dry_run=True)
        for line in format_plan(made):
            progress.log(line)
        if not job.check_mode:
            _pull_image_and_write_template(job, seen, staged, configs, change, progress)
    elif again or (
        seen.sts and members.list_outdated_members(seen, seen.sts)
    ):  # a canary may have waited for days
        raise_first(stage.check_pods_can_start(kube, staged, again))
        if not job.check_mode:
            stage.apply_config_maps(kube, again, want["force"])
    return {
        "changed": staged.changed or bool(again),
        "staged": views.hash_pod_template(staged.patched_statefulset["spec"]["template"]),
        "previous": upgrade_template.get_previous_revision(live),
        "changes": sorted(
            deploy_plan.iter_changed_paths(
                "", live["spec"]["template"], staged.patched_statefulset["spec"]["template"]
            )
        ),
        "plan": made,
        "warnings": warnings,
    }


def _check_recent_backup(job: ModuleContext) -> list[Refused]:
    """Is there a backup to return to, as young and as proven as was asked for?"""
    want = job.params
    if not want["backup_max_age"] and not want["proof_max_age"]:
        return []
    # here: who asks for none need not load them
    from ..backup import catalog
    from ..backup.store import BackupStore

    store = BackupStore(job.kube, job.namespace, job.name)
    known = store.read_signing_keys(want["signing_key_file"])
    now = job.kube.now()
    rows = [catalog.build_backup_row(each, known, now) for each in store.list_backups(known)]
    return catalog.check_backup_freshness(rows, want["backup_max_age"], want["proof_max_age"], now)


def _pull_image_and_write_template(
    job: ModuleContext,
    seen: Observation,
    staged: stage.StagedTemplate,
    configs: list[Object],
    change: active_config.TemplateChange,
    progress: Progress,
) -> None:
    image = views.find_server_container(
        staged.patched_statefulset["spec"]["template"]["spec"], job.profile.container_name
    )["image"]
    pods = [m.pod for m in seen.members if m.pod and m.pod.node]
    with run_with_lease(job, "stage"):
        if job.params["bring_image"]:
            pre_pull_image(
                job.kube,
                job.profile,
                staged.patched_statefulset,
                image,
                {pod.node for pod in pods},
                job.params["image_timeout"],
                progress.log,
                {pod.node for pod in pods if pod.image == image},
            )
        change.open_engine_port(dry_run=False)
        stage.apply_config_maps(
            job.kube, configs, job.params["force"]
        )  # first: a revision never names what is not there
        stage.write_template(job.kube, staged)
