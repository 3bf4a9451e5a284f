# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts members one at a time, with the pod template that they already have."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Refused, raise_first
from ...cluster import history, members
from ...cluster.model import Observation
from ...engine.context import ModuleContext
from ...engine.locking.service_removal import forecast_client_stall
from ...engine.messages.message_watch import warn_before_stopping
from ...engine.new_pods.new_pod_check import check_member_restart
from ...engine.operation import Plan
from ...engine.restarts.downtime_estimates import RestartCosts
from ...engine.restarts.restart_costs import read_restart_costs
from ...k8s.client import require_statefulset
from . import checks, forecast, restart, stage
from .moves.volume_keeper import can_keep_volumes_mounted
from .run import RollingUpdate, build_upgrade_options, validate_timing_options


class Restart(RollingUpdate):
    """Restarts one member, or all members."""

    name = "restart"
    state_annotation = "restarting"

    def __init__(self, ctx: ModuleContext, ordinal: int | None = None) -> None:
        """:param ordinal: the member to restart; None means all members."""
        validate_timing_options(ctx)
        super().__init__(ctx)
        self._ordinal = ordinal

    def plan(self) -> Plan:
        """Choose the pods to restart. An interrupted restart skips the members that it has restarted."""
        observation, scope = self.observe_for_plan(), "all" if self._ordinal is None else str(self._ordinal)
        requested = restart.select_ordinals_to_restart(observation, self._ordinal)
        self._skipped = restart.list_already_restarted_ordinals(observation, scope)
        pending = [ordinal for ordinal in requested if ordinal not in self._skipped]
        self.restart_plan = restart.plan_restart(observation, scope, pending)
        return Plan(True, {})

    def observe_for_plan(self) -> Observation:
        """Read the cluster, and derive the options of the rolling update from it."""
        ctx = self.ctx
        self.statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        self.observation, self.health = stage.observe_health_after_transient_problems(
            ctx, records_installs=not ctx.check_mode
        )
        options, sts = (
            build_upgrade_options(ctx, leader_last=True, max_updated_members=None),
            self.observation.sts,
        )
        # A restart changes the update strategy only if the user set a partition, or to finish an update.
        sets_strategy = options.rest_partition or history.has_unfinished_rollout(self.statefulset)
        self.options = replace(
            options,
            rest_partition=options.rest_partition if sets_strategy else None,
            required_template_digest=sts.template_hash if sts else "",
        )
        return self.observation

    def check(self) -> None:
        """Check the preconditions, and log the order of the restarts."""
        raise_first(self.list_failed_preconditions())
        if self.restart_plan.is_resumed:
            skipped = ", ".join(map(str, self._skipped)) or "none"
            self.ctx.log(
                f"resuming an unfinished restart; members already restarted within the last hour: {skipped}"
            )
        self.announce_restarts(self.read_costs())

    def list_failed_preconditions(self) -> list[Refused]:
        """Return errors unless the cluster is healthy, and each member can start again with its template.

        A resumed restart skips the health check, because a member may still be down. The loop waits for it.
        """
        observation = self.observation
        ordinals = self.restart_plan.list_pending_ordinals(observation)
        pending = [member for member in observation.members if member.ordinal in ordinals]
        return [
            *members.check_no_update_in_progress(observation),
            *checks.check_no_other_operation(self.statefulset),
            *check_member_restart(self.ctx, ordinals),
            *(
                ()
                if self.restart_plan.is_resumed
                else checks.check_cluster_health(observation, self.health, pending)
            ),
        ]

    def read_costs(self) -> RestartCosts:
        """Return how long a member's restart is expected to take."""
        ctx, observation = self.ctx, self.observation
        config_map = observation.sts.config_map if observation.sts else ""
        keeps_volumes = can_keep_volumes_mounted(ctx, observation)
        return read_restart_costs(
            ctx.kube, ctx.namespace, observation, ctx.profile, config_map, keeps_volumes
        )

    def announce_restarts(self, costs: RestartCosts, notes: Sequence[str] = ()) -> None:
        """Log the restart order and the expected disruption, and add both to the result."""
        ctx, observation = self.ctx, self.observation
        image = observation.sts.image if observation.sts else ""
        ordinals = self.restart_plan.list_pending_ordinals(observation)
        stall = forecast_client_stall(ctx, observation)
        plan = forecast.build_rollout_plan(
            observation, self.health, image, "leader_last", costs, stall, ordinals
        )
        plan["notes"] += notes
        self.result["plan"] = plan
        for line in forecast.format_rollout_plan(plan):
            ctx.log(line)
        warn_before_stopping(ctx, observation, ordinals)

    def build_preview(self, plan: Plan) -> Object:
        """Return what check mode reports: the plan and its first action."""
        return {**super().build_preview(plan), **self.preview_next_action()}


class RestartForRepair(RollingUpdate):
    """Restarts one member on behalf of another operation. The cluster need not be healthy at first."""

    name = "restart"
    state_annotation = "restarting"

    def __init__(self, ctx: ModuleContext, ordinal: int) -> None:
        validate_timing_options(ctx)
        super().__init__(ctx)
        self._ordinal = ordinal

    def plan(self) -> Plan:
        """Choose the member's current pod."""
        ctx = self.ctx
        self._statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        observation = self._observation = self.observer.observe()
        self.restart_plan = restart.plan_restart(observation, str(self._ordinal), [self._ordinal])
        self.options = replace(
            build_upgrade_options(ctx, True, None),
            rest_partition=None,
            probes_clients=False,  # clients may be waiting for this repair
            required_template_digest=observation.sts.template_hash if observation.sts else "",
        )
        return Plan(True, {})

    def check(self) -> None:
        """Check that no other operation is unfinished, and that the member can start again."""
        raise_first(
            [
                *members.check_no_update_in_progress(self._observation),
                *checks.check_no_other_operation(self._statefulset),
                *check_member_restart(self.ctx, [self._ordinal]),
            ]
        )
        warn_before_stopping(self.ctx, self._observation, [self._ordinal])
