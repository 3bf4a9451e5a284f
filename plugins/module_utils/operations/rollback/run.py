# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_rollback``: restores an earlier pod template and restarts the members with it."""

from __future__ import annotations

import contextlib
import typing as t

from ...base.aliases import Object
from ...base.errors import FieldConflict, raise_first
from ...cluster import history, members, views
from ...cluster.health import report
from ...cluster.model import Reason
from ...engine.context import ModuleContext
from ...engine.messages.message_watch import warn_before_stopping
from ...engine.operation import Plan
from ...k8s.client import require_statefulset
from ...records.manifest import Manifest
from ...render import active_config, admin_credentials, settings
from ...render.changes import iter_changed_paths
from ..upgrade import stage, storage_format
from ..upgrade.broker_step import continue_with_broker
from ..upgrade.decide import has_member_to_restart
from ..upgrade.pull import pre_pull_rollback_image
from ..upgrade.run import RollingUpdate, build_upgrade_options, validate_timing_options


def roll_back(ctx: ModuleContext) -> Object:
    """Restore an earlier revision's pod template, restart the members on it, and return the result."""
    rollback = Rollback(ctx)
    result = stage.defer_if_offline(ctx, rollback)
    return continue_with_broker(ctx, result, rollback.image) if result.get("revision") else result


class Rollback(RollingUpdate):
    """Stages an earlier revision's pod template, and gives it to all members."""

    name = "rollback"
    state_annotation = "rolling-back"
    image = ""  # of the chosen revision

    def plan(self) -> Plan:
        """Choose the revision, and dry-run its pod template."""
        ctx, kube = self.ctx, self.ctx.kube
        statefulset = require_statefulset(kube, ctx.namespace, ctx.name)
        if ctx.options.unfinished_only and not history.has_unfinished_rollout(statefulset):
            return Plan(False, _build_nothing_to_roll_back_result(ctx))
        revisions = history.list_owned_revisions(
            kube.list_objects("ControllerRevision", ctx.namespace).items, statefulset
        )
        self._target = history.choose_rollback_revision(revisions, statefulset, ctx.options.revision)
        revision, current = self._target["metadata"]["name"], statefulset["spec"]["template"]
        self._template = admin_credentials.keep_current_credentials(
            ctx.profile, history.get_revision_template(self._target), current
        )
        self.image = ctx.profile.find_container(self._template["spec"])["image"]
        options = stage.StageOptions(
            leader_last=True, state_annotation=self.state_annotation, rollback_revision=revision
        )
        staged = self._staged = stage.dry_run_pod_template_patch(kube, statefulset, self._template, options)
        self.options = build_upgrade_options(ctx, False, None, is_rollback=True)
        changes = iter_changed_paths("", current, staged.patched_statefulset["spec"]["template"])
        self.result |= {"revision": revision, "changes": sorted(changes)}
        if ctx.check_mode:
            changed = staged.changed or has_member_to_restart(self.observer.observe(), self.options)
            return Plan(True, {"changed": changed, "next_action": "stage" if staged.changed else "step"})
        validate_timing_options(ctx)
        return Plan(True, {}) if staged.changed else self.plan_remaining_update(self.observer.observe())

    def check(self) -> None:
        """Check that the members can run the earlier template, and warn about what the rollback keeps."""
        ctx, kube, staged, template = self.ctx, self.ctx.kube, self._staged, self._template
        statefulset, revision = staged.statefulset, self.result["revision"]
        self._pods = views.find_owned_pods(
            kube.list_objects("Pod", ctx.namespace).items, statefulset
        ).values()
        pods = [views.parse_pod(pod, ctx.profile.container_name) for pod in self._pods]
        errors, warnings = storage_format.check_rollback(
            ctx.profile, statefulset, pods, self._target, self._find_backup
        )
        if template != history.get_revision_template(self._target):
            warnings.append(
                f"The members keep the current administrator credentials. Revision {revision}"
                " had other credentials, which a rollback does not bring back."
            )
        self._spec = settings.ClusterSpec(
            ctx.namespace, ctx.name, statefulset["spec"].get("replicas", 1), "cluster.local", ctx.profile
        )
        self._config_maps = stage.rebuild_missing_config_map(kube, self._spec, template)
        pod_errors, fit = stage.check_pods_can_start(ctx, staged, self._config_maps, revision)
        raise_first(
            [*errors, *pod_errors, *stage.check_rollback_config_member_count(kube, ctx.profile, staged)]
        )
        self._change = active_config.TemplateChange(
            kube, ctx.profile, statefulset, template, self._config_maps
        )
        is_unfinished = history.has_unfinished_rollout(statefulset)
        if not is_unfinished:  # if an unfinished rollout changed the raft groups, that change must be undone
            raise_first(self._change.check_raft_group_counts())
        self._change.open_engine_port(dry_run=True)
        self.result["warnings"] = warnings
        for line in fit.describe():
            ctx.log(f"plan: {line}")
        if not ctx.check_mode:
            for warning in warnings:  # a rollback that fails returns no warnings
                ctx.log(f"warning: {warning}")
            fit.carry_out(ctx)
        if staged.changed or is_unfinished:
            observation = self.observer.observe()
            outdated = members.list_outdated_members(observation, observation.sts) if observation.sts else []
            warn_before_stopping(
                ctx, observation, None if staged.changed else [each.ordinal for each in outdated]
            )

    def _find_backup(self, image: str) -> Manifest | None:
        from ...backups.store import BackupStore  # most rollbacks do not load the backup package

        manifests = BackupStore(self.ctx.kube, self.ctx.namespace, self.ctx.name).list_usable_manifests()
        return next((each for each in manifests if each.cluster.image == image), None)

    def act(self) -> Object:
        """Stage the earlier template, unless a killed run has done so, and restart the members."""
        if self._staged.changed:
            self._stage_template()
        return super().act()

    def _stage_template(self) -> None:
        ctx, kube, staged = self.ctx, self.ctx.kube, self._staged
        pre_pull_rollback_image(
            kube, ctx.profile, staged.patched_statefulset, self.image, self._pods, ctx.log
        )
        self._change.open_engine_port(dry_run=False)
        stage.apply_config_maps(kube, self._config_maps, force=False)
        # The revision mounts its own copy, so another tool may keep the cluster's main ConfigMap.
        with contextlib.suppress(FieldConflict):
            main_config_map = stage.build_rollback_config_map(kube, self._spec, self._template)
            stage.apply_config_maps(kube, main_config_map, force=False)
        stage.write_pod_template(kube, staged)
        self.changed = True


def _build_nothing_to_roll_back_result(ctx: ModuleContext) -> dict[str, t.Any]:
    """Return the module result for the case that there is nothing to roll back.

    The result still reports the cluster's health.
    """
    reason = Reason(
        "nothing_unfinished",
        "There is no unfinished update to roll back: the last update finished, or none was started.",
    )
    observation, health = stage.observe_health_after_transient_problems(ctx, records_installs=False)
    return {
        "changed": False,
        "state": "done",
        "reason": reason.code,
        "msg": reason.message,
        "revision": "",
        "changes": [],
        "summary": report.format_health_summary(observation, health),
        "healthy": health.healthy,
        "receipt": {},
        "receipt_path": "",
    }
