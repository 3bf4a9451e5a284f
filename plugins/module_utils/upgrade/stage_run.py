# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_stage``: checks a new pod template and writes it without restarting a member."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..aliases import Object, Options
from ..cluster import members, sizing, views
from ..cluster.advice import adapt_hints_to_cluster
from ..cluster.model import Health, Observation
from ..context import ModuleContext
from ..deploy import active_config, config, probes, script_setup, settings
from ..deploy import plan as deploy_plan
from ..deploy.manual_scaling import detect_manual_scaling
from ..errors import Refused, raise_first
from ..k8s.client import require_statefulset
from ..k8s.objects import replace_pod_template
from ..operation.downtime_estimates import RestartCosts
from ..operation.lease import check_for_unfinished_restore
from ..operation.message_watch import warn_before_stopping
from ..operation.restart_costs import read_restart_costs
from ..operation.run_context import run_with_lease
from ..operation.service_removal import forecast_client_stall
from ..server.pod_scripts import LOG_HOLD, get_scripts
from . import checks, member_settings, repair, resize_run, stage
from . import template as upgrade_template
from .forecast import build_rollout_plan, format_rollout_plan
from .moves.volume_keeper import can_keep_volumes_mounted
from .pull import pre_pull_image
from .template import TemplateOptions


class StageRequest(t.NamedTuple):
    """The options of ``pc_stage``. Times are in seconds, and a maximum age of 0 means no limit."""

    changes: TemplateOptions
    options: stage.StageOptions
    order: str
    force: bool  # take over the fields of a ConfigMap that another field manager owns
    bring_image: bool
    image_timeout: int
    backup_max_age: int
    proof_max_age: int
    signing_key_file: str | None


def parse_request(params: Options) -> StageRequest:
    """Return the module parameters as a request to stage a pod template."""
    return StageRequest(
        changes=TemplateOptions(**{name: params[name] for name in TemplateOptions._fields}),
        options=stage.StageOptions(params["allow_downgrade"], params["allow_unknown_version"]),
        order=params["order"],
        force=params["force"],
        bring_image=params["bring_image"],
        image_timeout=params["image_timeout"],
        backup_max_age=params["backup_max_age"],
        proof_max_age=params["proof_max_age"],
        signing_key_file=params["signing_key_file"],
    )


def stage_pod_template(ctx: ModuleContext) -> dict[str, t.Any]:
    """Write a new pod template to the StatefulSet without restarting a pod, and return the result.

    The template is checked first, and its image is pulled on the members' nodes.
    """
    request = parse_request(ctx.params)
    changes, options = request.changes, request.options
    if changes.image:
        settings.validate_image(changes.image)
    config.validate_log_level(changes.log_level)
    if changes.probes is not None:
        probes.build_probes(ctx.profile, changes.probes, None)
    kube, progress = ctx.kube, ctx.progress
    statefulset = require_statefulset(kube, ctx.namespace, ctx.name)
    spec = settings.ClusterSpec(
        ctx.namespace, ctx.name, statefulset["spec"].get("replicas", 1), "cluster.local", ctx.profile
    )
    config_map_name = views.find_config_volume(statefulset["spec"]["template"])["configMap"]["name"]
    rebuilt_config_maps = stage.rebuild_missing_config_map(kube, spec, statefulset["spec"]["template"])
    config_maps = stage.build_changed_config_maps(
        kube, spec, statefulset["spec"]["template"], changes, rebuilt_config_maps
    )
    template = changes.template or upgrade_template.build_updated_template(
        spec,
        statefulset["spec"]["template"],
        changes,
        config_maps[-1]["metadata"]["name"] if config_maps else "",
    )
    staged = stage.dry_run_pod_template_patch(kube, statefulset, template, options)
    requested = staged.patched_statefulset["spec"]["template"]
    completed, warnings = member_settings.complete_template(statefulset, requested, changes)
    candidate = replace_pod_template(statefulset, completed)
    script_warnings = script_setup.remove_if_unusable(
        ctx, ctx.profile, candidate, statefulset["spec"]["template"]
    )
    script_warnings += script_setup.remove_if_config_is_unsuitable(ctx.profile, completed, config_maps)
    warnings += script_warnings
    if script_warnings or completed != requested:
        template = completed
        staged = stage.dry_run_pod_template_patch(kube, statefulset, template, options)
    config_maps = [*config_maps, *rebuilt_config_maps]
    observation, health = stage.observe_health_after_transient_problems(
        ctx, records_installs=not ctx.check_mode
    )
    keeps_volumes = can_keep_volumes_mounted(ctx, observation)
    costs = read_restart_costs(kube, ctx.namespace, observation, ctx.profile, config_map_name, keeps_volumes)
    container = views.find_server_container(
        staged.patched_statefulset["spec"]["template"]["spec"], ctx.profile.container_name
    )
    plan = _build_plan(ctx, request.order, observation, health, container, costs)
    plan["notes"] += script_warnings
    undersized = sizing.check_members(ctx.profile, staged.patched_statefulset)
    warnings += [] if changes.template else sizing.format_warnings(undersized)  # a deployment has warned
    if plan["order"] == "leader_last":
        staged = stage.dry_run_pod_template_patch(
            kube, statefulset, template, replace(options, leader_last=True)
        )
    if staged.changed:
        change = active_config.TemplateChange(
            kube, ctx.profile, statefulset, staged.patched_statefulset["spec"]["template"], config_maps
        )
        raise_first(change.check_raft_group_counts())
        plan["notes"] += resize_run.describe_resize_plan(
            ctx, statefulset, staged.patched_statefulset["spec"]["template"]
        )
        raise_first(check_for_unfinished_restore(ctx.kube, ctx.namespace, ctx.name))
        _raise_if_scaled_manually(ctx, statefulset, observation, health)
        health = adapt_hints_to_cluster(observation, health, ctx.namespace)
        stage.apply_config_maps(kube, config_maps, request.force, dry_run=True)
        backup_errors, backup_warnings = _check_recent_backup(ctx, request)
        raise_first(
            [
                *stage.check_preconditions(
                    kube, ctx.profile, observation, health, staged, options, config_maps
                ),
                *backup_errors,
            ]
        )
        warnings += backup_warnings + change.open_engine_port(dry_run=True)
        for line in format_rollout_plan(plan):
            progress.log(line)
        warn_before_stopping(ctx, observation)
        if not ctx.check_mode:
            _pull_image_and_write_template(ctx, request, observation, staged, config_maps, change)
    elif rebuilt_config_maps or (
        observation.sts and members.list_outdated_members(observation, observation.sts)
    ):
        # Check again: the template may have been staged days ago, for a canary update.
        raise_first(stage.check_staged_storage_format(ctx, statefulset))
        raise_first(stage.check_pods_can_start(kube, staged, rebuilt_config_maps))
        warn_before_stopping(ctx, observation)
        if not ctx.check_mode:
            stage.apply_config_maps(kube, rebuilt_config_maps, request.force)
    return {
        "changed": staged.changed or bool(rebuilt_config_maps),
        "staged": views.hash_pod_template(staged.patched_statefulset["spec"]["template"]),
        "previous": upgrade_template.get_previous_revision(statefulset),
        "changes": sorted(
            deploy_plan.iter_changed_paths(
                "", statefulset["spec"]["template"], staged.patched_statefulset["spec"]["template"]
            )
        ),
        "plan": plan,
        "warnings": warnings,
    }


def _build_plan(
    ctx: ModuleContext,
    order: str,
    observation: Observation,
    health: Health,
    container: Object,
    costs: RestartCosts,
) -> dict[str, t.Any]:
    """Return the plan of the update. If members have crashed, the plan starts with their repair."""
    if observation.sts and LOG_HOLD not in get_scripts(container):  # the plan must not count on the hold
        observation = replace(observation, sts=replace(observation.sts, has_log_hold=False))
    image, warning = container["image"], forecast_client_stall(ctx, observation)
    if not checks.must_repair_first(observation, health):
        return build_rollout_plan(observation, health, image, order, costs, warning)
    # The order leader_last uses the strategy OnDelete, which lets any member get the new template first.
    plan = build_rollout_plan(observation, health, image, "leader_last", costs, warning)
    return repair.put_stopped_members_first(plan, observation)


def _raise_if_scaled_manually(
    ctx: ModuleContext, statefulset: Object, observation: Observation, health: Health
) -> None:
    if not health.healthy and (
        scaling := detect_manual_scaling(ctx, statefulset, observed=(observation, health))
    ):
        raise scaling.reason.to_error()


def _check_recent_backup(ctx: ModuleContext, request: StageRequest) -> tuple[list[Refused], list[str]]:
    """Check that the newest backup and restore test are recent enough. Return the errors and the warnings."""
    if not request.backup_max_age and not request.proof_max_age:
        return [], []
    # Imported here, so that runs without a backup requirement do not load the backup package.
    from ..backup import catalog
    from ..backup.store import BackupStore

    store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
    signing_keys = store.read_verification_keys(request.signing_key_file)
    backups = store.list_backups(signing_keys)
    store.reject_unusable_keys(request.signing_key_file, signing_keys, backups)
    now = ctx.kube.now()
    backups += store.list_deleted_tested_backups()
    rows = [catalog.build_backup_row(backup, signing_keys, now) for backup in backups]
    warnings = catalog.warn_about_legacy_signatures(backups, signing_keys)
    return (
        catalog.check_backup_freshness(rows, request.backup_max_age, request.proof_max_age, now),
        [f"{warning.code}: {warning.message}" for warning in warnings],
    )


def _pull_image_and_write_template(
    ctx: ModuleContext,
    request: StageRequest,
    observation: Observation,
    staged: stage.StagedTemplate,
    config_maps: list[Object],
    change: active_config.TemplateChange,
) -> None:
    image = views.find_server_container(
        staged.patched_statefulset["spec"]["template"]["spec"], ctx.profile.container_name
    )["image"]
    pods = [member.pod for member in observation.members if member.pod and member.pod.node]
    with run_with_lease(ctx, "stage"):
        if request.bring_image:
            pre_pull_image(
                ctx.kube,
                ctx.profile,
                staged.patched_statefulset,
                image,
                {pod.node for pod in pods},
                request.image_timeout,
                ctx.progress.log,
                {pod.node for pod in pods if pod.image == image},
            )
        change.open_engine_port(dry_run=False)
        # Write the ConfigMaps first, so that no revision ever refers to a ConfigMap that does not exist.
        stage.apply_config_maps(ctx.kube, config_maps, request.force)
        stage.write_pod_template(ctx.kube, staged)
