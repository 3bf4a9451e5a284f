# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that the playbooks ``restart`` and ``drain`` share."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster import history, members
from ..cluster.model import Health, Observation
from ..context import ModuleContext
from ..definition.new_pod_check import check_member_restart
from ..errors import Refused
from ..k8s.client import require_statefulset
from ..operation.downtime_estimates import RestartCosts
from ..operation.message_watch import warn_before_stopping
from ..operation.model import Stability
from ..operation.restart_costs import read_restart_costs
from ..operation.service_removal import forecast_client_stall
from . import checks, forecast, restart, stage
from .decide import UpgradeOptions
from .moves.volume_keeper import can_keep_volumes_mounted
from .run import build_upgrade_options, run_rollout, validate_timing_options

# The value of the StatefulSet's state annotation while each operation runs.
STATE_BY_OPERATION = {"restart": "restarting", "drain": "draining"}


class ClusterStateBeforeRestart(t.NamedTuple):
    """The state of the cluster before the restart or drain changes anything."""

    statefulset: Object  # the raw API object
    observation: Observation
    health: Health


def observe_before_restart(ctx: ModuleContext) -> ClusterStateBeforeRestart:
    """Take the Lease, and then observe, so that an error names a running operation and not its symptoms."""
    validate_timing_options(ctx)
    if not ctx.check_mode:
        require_statefulset(ctx.kube, ctx.namespace, ctx.name)  # a mistyped name gets no Lease
        ctx.take_lease()
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    observation, health = stage.observe_health_after_transient_problems(
        ctx, records_installs=not ctx.check_mode
    )
    return ClusterStateBeforeRestart(statefulset, observation, health)


def check_preconditions(
    ctx: ModuleContext, initial: ClusterStateBeforeRestart, restart_plan: restart.RestartPlan
) -> list[Refused]:
    """Return the failed preconditions of a restart.

    The cluster must be healthy, and each member must be able to start again with the same pod template.

    A resumed restart skips the health check, because a member may still be down. The rolling update waits for
    that member.
    """
    ordinals = restart_plan.list_pending_ordinals(initial.observation)
    pending_members = [member for member in initial.observation.members if member.ordinal in ordinals]
    return [
        *members.check_no_update_in_progress(initial.observation),
        *checks.check_no_other_operation(initial.statefulset),
        *check_member_restart(ctx, ordinals),
        *(
            ()
            if restart_plan.is_resumed
            else checks.check_cluster_health(initial.observation, initial.health, pending_members)
        ),
    ]


def read_costs(ctx: ModuleContext, observation: Observation) -> RestartCosts:
    """Return how long a member's restart is expected to take."""
    config_map = observation.sts.config_map if observation.sts else ""
    keeps_volumes = can_keep_volumes_mounted(ctx, observation)
    return read_restart_costs(ctx.kube, ctx.namespace, observation, ctx.profile, config_map, keeps_volumes)


def build_plan(
    ctx: ModuleContext,
    initial: ClusterStateBeforeRestart,
    restart_plan: restart.RestartPlan,
    costs: RestartCosts,
) -> dict[str, t.Any]:
    """Return the restart order and the expected disruption."""
    observation = initial.observation
    image = observation.sts.image if observation.sts else ""
    ordinals = restart_plan.list_pending_ordinals(observation)
    return forecast.build_rollout_plan(
        observation,
        initial.health,
        image,
        "leader_last",
        costs,
        forecast_client_stall(ctx, observation),
        ordinals,
    )


def build_options(ctx: ModuleContext, initial: ClusterStateBeforeRestart) -> UpgradeOptions:
    """Return the options of the rolling update that restarts the members."""
    # A restart changes the update strategy only if the user set a partition, or to finish an earlier update.
    options = build_upgrade_options(ctx, leader_last=True, max_updated_members=None)
    partition, sts = options.rest_partition, initial.observation.sts
    return replace(
        options,
        rest_partition=partition
        if partition or history.has_unfinished_rollout(initial.statefulset)
        else None,
        required_template_digest=sts.template_hash if sts else "",
    )


def restart_pods(
    ctx: ModuleContext,
    observation: Observation,
    restart_plan: restart.RestartPlan,
    operation: str,
    plan: dict[str, t.Any],
    options: UpgradeOptions,
    stability: Stability | None = None,
) -> dict[str, t.Any]:
    """Log the plan, restart the pods, and return the result."""
    for line in forecast.format_rollout_plan(plan):
        ctx.progress.log(line)
    warn_before_stopping(ctx, observation, restart_plan.list_pending_ordinals(observation))
    state = STATE_BY_OPERATION[operation]
    result = run_rollout(
        ctx, lambda _observation: options, state, operation, restart_plan, stability=stability
    )
    return {**result, "plan": plan}
