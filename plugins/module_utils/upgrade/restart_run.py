# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_restart``: restarts members one at a time, or moves them off the given nodes."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster import history, members, report, views
from ..cluster.model import Health, Observation, Reason
from ..context import ModuleContext
from ..errors import BadInput, Refused, raise_first, report_changed_on_error
from ..k8s.client import require_statefulset
from ..nodes import drain
from ..nodes.observe import read_node_layout
from ..operation.restart_costs import read_restart_costs
from ..operation.run_context import run_with_lease
from ..progress import Progress
from . import checks, forecast, restart, stage
from .run import build_upgrade_options, run_rollout, validate_timing_options

# The value of the StatefulSet's state annotation while each operation runs.
STATE_BY_OPERATION = {"restart": "restarting", "drain": "draining"}


def restart_members(ctx: ModuleContext) -> dict[str, t.Any]:
    """Restart one member or all members, and return the module's result.

    If the ``nodes`` option is set, move the members off those nodes instead.
    """
    params, progress = ctx.params, ctx.progress
    if params["nodes"] is not None and not params["nodes"]:
        raise BadInput(
            "nodes", [], "it must name at least one node.", "Set ``pc_node`` to the nodes to drain."
        )
    if params["nodes"] and params["ordinal"] is not None:
        raise BadInput(
            "ordinal",
            params["ordinal"],
            "it cannot be combined with the option nodes, because a drain selects the members by node.",
            "Omit ``pc_ordinal`` to drain nodes, or omit ``pc_node`` to restart one member.",
        )
    validate_timing_options(ctx)

    operation = "drain" if params["nodes"] else "restart"
    # Try the Lease first. If another operation is running, the error then names it instead of its symptoms.
    if not ctx.check_mode:
        with run_with_lease(ctx, operation):
            pass
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    observation, health = stage.observe_health_after_transient_problems(
        ctx, records_installs=not ctx.check_mode
    )
    return (_run_drain if params["nodes"] else _run_restart)(
        ctx, ClusterStateBeforeRestart(statefulset, observation, health), progress
    )


class ClusterStateBeforeRestart(t.NamedTuple):
    """The state of the cluster before the restart or drain changes anything."""

    statefulset: Object  # the raw API object
    observation: Observation
    health: Health


def _run_restart(
    ctx: ModuleContext, initial: ClusterStateBeforeRestart, progress: Progress
) -> dict[str, t.Any]:
    observation, ordinal = initial.observation, ctx.params["ordinal"]
    requested = restart.select_ordinals_to_restart(observation, ordinal)
    scope = "all" if ordinal is None else str(ordinal)
    already_restarted = restart.list_already_restarted_ordinals(observation, scope)
    restart_plan = restart.plan_restart(
        observation, scope, [candidate for candidate in requested if candidate not in already_restarted]
    )
    raise_first(
        [
            *checks.check_members_schedulable(observation, restart_plan.list_pending_ordinals(observation)),
            *_check_preconditions(ctx, initial, restart_plan),
        ]
    )
    if restart_plan.is_resumed:
        skipped = ", ".join(map(str, already_restarted)) or "none"
        progress.log(
            f"resuming an unfinished restart; members already restarted within the last hour: {skipped}"
        )
    return _plan_and_restart_pods(ctx, initial, restart_plan, "restart", progress)


def _run_drain(
    ctx: ModuleContext, initial: ClusterStateBeforeRestart, progress: Progress
) -> dict[str, t.Any]:
    """Restart the members on the given nodes. The nodes are cordoned, so the new pods start elsewhere."""
    observation, cordon = initial.observation, ctx.params["cordon"]
    node_names = sorted(set(ctx.params["nodes"]))
    layout = read_node_layout(ctx.kube, initial.statefulset, observation, node_names)
    moves = drain.plan_member_moves(layout, node_names)
    restart_plan = restart.plan_restart(
        observation, f"on:{','.join(node_names)}", [move.ordinal for move in moves]
    )
    # A node may have been deleted since an unfinished drain was started.
    existing_nodes = [name for name in node_names if name in layout.nodes]
    refusals = drain.check_drain_preconditions(
        ctx.name, layout, existing_nodes if restart_plan.is_resumed else node_names, cordon, moves
    )
    raise_first([*refusals, *(_check_preconditions(ctx, initial, restart_plan) if moves else ())])

    did_cordon = cordon and _cordon_nodes(ctx, layout, existing_nodes)
    if not moves and not restart_plan.is_resumed:
        return _build_nothing_to_drain_result(initial, node_names, did_cordon)
    if restart_plan.is_resumed:
        progress.log("resuming an unfinished drain")
    for line in drain.format_move_plan(ctx.name, moves):
        progress.log(line)
    with report_changed_on_error(changed=did_cordon):
        result = _plan_and_restart_pods(ctx, initial, restart_plan, "drain", progress)
    result = {
        **result,
        "changed": did_cordon or result["changed"],
        "moves": [move._asdict() for move in moves],
    }
    return (
        result
        if ctx.check_mode
        else {**result, "free": _verify_drained_nodes(ctx, initial.statefulset, node_names, result, progress)}
    )


def _check_preconditions(
    ctx: ModuleContext, initial: ClusterStateBeforeRestart, restart_plan: restart.RestartPlan
) -> list[Refused]:
    """Return the failed preconditions of a restart.

    The cluster must be healthy, and each member must be able to start again with the same pod template.

    A resumed restart skips the health check, because a member may still be down. The rolling update waits for
    that member.
    """
    unchanged_template = stage.StagedTemplate(initial.statefulset, initial.statefulset, {})
    pending_members = [
        member
        for member in initial.observation.members
        if member.ordinal in restart_plan.list_pending_ordinals(initial.observation)
    ]
    return [
        *members.check_no_update_in_progress(initial.observation),
        *stage.check_pods_can_start(ctx.kube, unchanged_template),
        *(
            ()
            if restart_plan.is_resumed
            else checks.check_cluster_health(initial.observation, initial.health, pending_members)
        ),
    ]


def _plan_and_restart_pods(
    ctx: ModuleContext,
    initial: ClusterStateBeforeRestart,
    restart_plan: restart.RestartPlan,
    operation: str,
    progress: Progress,
) -> dict[str, t.Any]:
    """Log the restart order and the expected disruption, restart the pods, and return the result."""
    observation, sts = initial.observation, initial.observation.sts
    image, config_map, digest = (sts.image, sts.config_map, sts.template_hash) if sts else ("", "", "")
    costs = read_restart_costs(ctx.kube, ctx.namespace, observation, ctx.profile, config_map)
    ordinals = restart_plan.list_pending_ordinals(observation)
    plan = forecast.build_rollout_plan(
        observation, initial.health, image, "leader_last", costs, ctx.profile.client_impact_warning, ordinals
    )
    for line in forecast.format_rollout_plan(plan):
        progress.log(line)

    # A restart changes the update strategy only if the user set a partition, or to finish an earlier update.
    partition = ctx.params["rest_partition"]
    options = replace(
        build_upgrade_options(ctx, leader_last=True, max_updated_members=None),
        rest_partition=partition
        if partition or history.has_unfinished_rollout(initial.statefulset)
        else None,
        required_template_digest=digest,
    )
    return {
        **run_rollout(
            ctx, lambda _observation: options, STATE_BY_OPERATION[operation], operation, restart_plan
        ),
        "plan": plan,
    }


def _cordon_nodes(ctx: ModuleContext, layout: drain.NodeLayout, node_names: t.Iterable[str]) -> bool:
    """Cordon the nodes, and return whether any of them was still schedulable."""
    schedulable = [name for name in node_names if drain.is_node_schedulable(layout, name)]
    patch = {"spec": {"unschedulable": True}}
    for name in schedulable:
        ctx.kube.merge_patch("Node", "", name, patch, dry_run=True)
    for name in schedulable if not ctx.check_mode else ():
        ctx.kube.merge_patch("Node", "", name, patch)
    return bool(schedulable)


def _build_nothing_to_drain_result(
    initial: ClusterStateBeforeRestart, node_names: list[str], did_cordon: bool
) -> dict[str, t.Any]:
    reason = Reason(
        "node_without_member", f"There is nothing to drain: no member runs on {', '.join(node_names)}."
    )
    return {
        "changed": did_cordon,
        "state": "done",
        "reason": reason.code,
        "msg": reason.message,
        "free": node_names,
        "moves": [],
        "plan": {},
        "receipt": {},
        "receipt_path": "",
        "summary": report.format_health_summary(initial.observation, initial.health),
        "healthy": initial.health.healthy,
    }


def _verify_drained_nodes(
    ctx: ModuleContext, statefulset: Object, node_names: list[str], result: Object, progress: Progress
) -> list[str]:
    """Return the names of the drained nodes that no longer run a member.

    :raises Refused: the drain finished, but a node was uncordoned meanwhile and runs a member again.
    """
    pods = views.find_owned_pods(ctx.kube.list_objects("Pod", ctx.namespace).items, statefulset).values()
    occupied_nodes = {pod["spec"].get("nodeName") for pod in pods}
    drained_nodes = [name for name in node_names if name not in occupied_nodes]
    if drained_nodes:
        progress.log(f"no member runs on these nodes now: {', '.join(drained_nodes)}")
    if result["state"] == "done" and drained_nodes != node_names:
        reoccupied = ", ".join(name for name in node_names if name in occupied_nodes)
        raise Refused(
            "node_open",
            f"A member was scheduled on node {reoccupied} again, because another user or tool made the node"
            " schedulable during the drain.",
            partial_result=result,
        )
    return drained_nodes
