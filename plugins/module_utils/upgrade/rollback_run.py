# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_rollback``: restores an earlier pod template and restarts the members with it."""

from __future__ import annotations

import contextlib
import typing as t

from ..broker.findings import add_warning_if_outdated
from ..cluster import history, views
from ..cluster.model import Observation
from ..context import ModuleContext
from ..definition import active_config, admin_credentials, settings
from ..definition.changes import iter_changed_paths
from ..errors import FieldConflict, raise_first
from ..k8s.client import require_statefulset
from ..observers import create_observer
from ..operation.lease import check_for_unfinished_restore
from ..operation.lock import ClusterLock, hold_lease
from ..operation.message_watch import warn_before_stopping
from . import stage, storage_format
from .pull import pre_pull_rollback_image
from .run import (
    build_nothing_to_roll_back_result,
    build_upgrade_options,
    run_rollout,
    validate_timing_options,
)


def roll_back(ctx: ModuleContext) -> dict[str, t.Any]:
    """Restore an earlier revision's pod template, restart the members on it, and return the result."""
    kube = ctx.kube
    statefulset = require_statefulset(kube, ctx.namespace, ctx.name)
    if ctx.params["unfinished_only"] and not history.has_unfinished_rollout(statefulset):
        return build_nothing_to_roll_back_result(ctx)
    revisions = history.list_owned_revisions(
        kube.list_objects("ControllerRevision", ctx.namespace).items, statefulset
    )
    target = history.choose_rollback_revision(revisions, statefulset, ctx.params["revision"])
    earlier = history.get_revision_template(target)
    template = admin_credentials.keep_current_credentials(
        ctx.profile, earlier, statefulset["spec"]["template"]
    )
    staged = stage.dry_run_pod_template_patch(
        kube,
        statefulset,
        template,
        stage.StageOptions(
            leader_last=True, state_annotation="rolling-back", rollback_revision=target["metadata"]["name"]
        ),
    )
    pods = views.find_owned_pods(kube.list_objects("Pod", ctx.namespace).items, statefulset).values()
    target_image = ctx.profile.find_container(template["spec"])["image"]
    storage_format_errors, warnings = storage_format.check_rollback(
        ctx.profile, statefulset, [views.parse_pod(pod, ctx.profile.container_name) for pod in pods], target
    )
    if template != earlier:
        warnings.append(
            f"The members keep the current administrator credentials. Revision {target['metadata']['name']}"
            " had other credentials, which a rollback does not bring back."
        )
    spec = settings.ClusterSpec(
        ctx.namespace, ctx.name, statefulset["spec"].get("replicas", 1), "cluster.local", ctx.profile
    )
    rebuilt_config_maps = stage.rebuild_missing_config_map(kube, spec, template)
    pod_errors, fit = stage.check_pods_can_start(ctx, staged, rebuilt_config_maps, target["metadata"]["name"])
    raise_first(
        [
            *storage_format_errors,
            *pod_errors,
            *stage.check_rollback_config_member_count(kube, ctx.profile, staged),
        ]
    )
    change = active_config.TemplateChange(kube, ctx.profile, statefulset, template, rebuilt_config_maps)
    # An unfinished rollout skips these checks: if it changed the raft groups, that change must be undone.
    if not history.has_unfinished_rollout(statefulset):
        raise_first(change.check_raft_group_counts())
    change.open_engine_port(dry_run=True)
    details = {
        "warnings": warnings,
        "revision": target["metadata"]["name"],
        "changes": sorted(
            iter_changed_paths(
                "", statefulset["spec"]["template"], staged.patched_statefulset["spec"]["template"]
            )
        ),
    }
    for line in fit.describe():
        ctx.progress.log(f"plan: {line}")
    if ctx.check_mode:
        raise_first(check_for_unfinished_restore(ctx.kube, ctx.namespace, ctx.name))
        if staged.changed or history.has_unfinished_rollout(statefulset):
            warn_before_stopping(ctx, create_observer(ctx).observe())
        return {
            "changed": staged.changed,
            "state": "planned",
            "next_action": "stage" if staged.changed else "step",
            **details,
        }
    validate_timing_options(ctx)
    for warning in warnings:  # a rollback that fails returns no warnings
        ctx.progress.log(f"warning: {warning}")
    with ClusterLock(ctx, "rollback"):
        fit.carry_out(ctx)
    if staged.changed:
        log = ctx.progress.log
        with hold_lease(ctx, "rollback"):
            pre_pull_rollback_image(kube, ctx.profile, staged.patched_statefulset, target_image, pods, log)
            change.open_engine_port(dry_run=False)
            stage.apply_config_maps(kube, rebuilt_config_maps, force=False)
            # The revision mounts its own copy, so another tool may keep the cluster's main ConfigMap.
            with contextlib.suppress(FieldConflict):
                stage.apply_config_maps(
                    kube, stage.build_rollback_config_map(kube, spec, template), force=False
                )
            stage.write_pod_template(kube, staged)

    def build_options(observation: Observation) -> t.Any:
        return build_upgrade_options(ctx, False, None, is_rollback=True)

    result = run_rollout(ctx, build_options, "rolling-back", "rollback", changed=staged.changed)
    return add_warning_if_outdated(ctx, {**result, **details})
