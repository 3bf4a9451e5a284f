# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_restart``: restarts members one at a time, or moves them off the given nodes."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..aliases import Object, Options
from ..cluster import history, members, report, views
from ..cluster.model import Health, Observation, Reason
from ..context import ModuleContext
from ..errors import BadInput, Refused, raise_first, report_changed_on_error
from ..k8s.client import require_statefulset
from ..nodes import drain
from ..nodes.observe import read_node_layout
from ..operation.downtime_estimates import RestartCosts
from ..operation.message_watch import warn_before_stopping
from ..operation.model import MAX_COUNTED_GAP_SECONDS, Stability
from ..operation.restart_costs import read_restart_costs
from ..operation.run_context import RunContext
from ..operation.service_removal import forecast_client_stall
from ..progress import Progress
from . import checks, forecast, restart, stage
from .decide import UpgradeOptions
from .moves.broker_move import move_broker
from .moves.drain_gate import wait_until_write_rate_allows_drain
from .moves.move_control import MoveControl
from .moves.move_preparation import MovePreparation
from .moves.node_changes import NodeChanges
from .moves.volume_keeper import can_keep_volumes_mounted
from .run import adapt_options_to_cluster, build_upgrade_options, run_rollout, validate_timing_options

# The value of the StatefulSet's state annotation while each operation runs.
STATE_BY_OPERATION = {"restart": "restarting", "drain": "draining"}


class RestartRequest(t.NamedTuple):
    """The members that the user wants to restart."""

    ordinal: int | None  # None for all members, and for a drain
    node_names: list[str]  # the nodes to drain, sorted; empty for a restart
    cordon: bool


def parse_request(params: Options) -> RestartRequest:
    """Return the module parameters as a request for a restart or a drain.

    :raises BadInput: ``nodes`` is empty, or is combined with ``ordinal``.
    """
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
    return RestartRequest(params["ordinal"], sorted(set(params["nodes"] or ())), params["cordon"])


def restart_members(ctx: ModuleContext) -> dict[str, t.Any]:
    """Restart one member or all members, and return the module's result.

    If the ``nodes`` option is set, move the members off those nodes instead.
    """
    request = parse_request(ctx.params)
    validate_timing_options(ctx)

    operation = "drain" if request.node_names else "restart"
    with RunContext(ctx, operation) as run:
        # Take the Lease first. If another operation is running, the error names it instead of its symptoms.
        if not ctx.check_mode:
            require_statefulset(ctx.kube, ctx.namespace, ctx.name)  # a mistyped name gets no Lease
            run.take_lease()
        statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        observation, health = stage.observe_health_after_transient_problems(
            ctx, records_installs=not ctx.check_mode
        )
        initial = ClusterStateBeforeRestart(statefulset, observation, health)
        prepared_drain = _prepare_drain(run, request, initial) if request.node_names else None
    if prepared_drain:
        result = _run_drain(ctx, request, initial, prepared_drain)
        is_finished = ctx.check_mode or result["state"] == "done"
        return move_broker(ctx, request.node_names, result) if is_finished else result
    return _run_restart(ctx, request.ordinal, initial)


class ClusterStateBeforeRestart(t.NamedTuple):
    """The state of the cluster before the restart or drain changes anything."""

    statefulset: Object  # the raw API object
    observation: Observation
    health: Health


def _run_restart(
    ctx: ModuleContext, ordinal: int | None, initial: ClusterStateBeforeRestart
) -> dict[str, t.Any]:
    observation = initial.observation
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
        ctx.progress.log(
            f"resuming an unfinished restart; members already restarted within the last hour: {skipped}"
        )
    plan = _build_plan(ctx, initial, restart_plan, _read_costs(ctx, observation))
    return _restart_pods(ctx, observation, restart_plan, "restart", plan, _build_options(ctx, initial))


class PreparedDrain(t.NamedTuple):
    """A drain that has passed its checks. No node has been cordoned and no member has stopped."""

    layout: drain.NodeLayout
    moves: list[drain.MemberMove]
    restart_plan: restart.RestartPlan
    options: UpgradeOptions
    stability: Stability | None = None
    pauses_writes: bool = False
    notes: t.Sequence[str] = ()  # for the plan
    warnings: t.Sequence[str] = ()


def _prepare_drain(
    run: RunContext, request: RestartRequest, initial: ClusterStateBeforeRestart
) -> PreparedDrain:
    """Check the drain's preconditions, pull the image on the destinations, and check the write rate."""
    ctx, observation, health = run.ctx, initial.observation, initial.health
    cordon, node_names = request.cordon, request.node_names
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

    options = _build_options(ctx, initial)
    if not moves:
        return PreparedDrain(layout, moves, restart_plan, options)
    if cordon:
        _cordon_nodes(ctx, layout, node_names, dry_run=True)
    if not ctx.check_mode and MoveControl(run).finish_interrupted_pause(observation):
        observation, health = stage.observe_health_after_transient_problems(ctx, records_installs=True)

    preparation = MovePreparation(run, observation)
    costs = preparation.prepare_moves(initial.statefulset, layout, moves)
    changes = NodeChanges(frozenset(move.ordinal for move in moves), costs=costs)
    options = adapt_options_to_cluster(ctx, observation, replace(options, node_changes=changes))
    if preparation.is_measurement_pending:
        notes = [
            (
                f"{costs.basis} Without check mode, the playbook first measures how long a volume takes to"
                " change nodes. It then checks that a member that is down for so long can catch up at the"
                " current write rate."
            )
        ]
        return PreparedDrain(layout, moves, restart_plan, options, notes=notes)

    if ctx.kube.now() - observation.timestamp > MAX_COUNTED_GAP_SECONDS:
        observation, health = stage.observe_health_after_transient_problems(
            ctx, records_installs=not ctx.check_mode
        )
    stability, pauses_writes = wait_until_write_rate_allows_drain(run, options, observation, health)
    notes = [costs.basis]
    if pauses_writes:
        seconds = options.max_write_pause_seconds
        notes.append(f"Each move of a member to another node pauses writes for at most {seconds} s.")
    return PreparedDrain(
        layout, moves, restart_plan, options, stability, pauses_writes, notes, preparation.warnings
    )


def _run_drain(
    ctx: ModuleContext, request: RestartRequest, initial: ClusterStateBeforeRestart, prepared: PreparedDrain
) -> dict[str, t.Any]:
    """Restart the members on the given nodes. The nodes are cordoned, so the new pods start elsewhere."""
    progress, node_names = ctx.progress, request.node_names
    moves, restart_plan, changes = prepared.moves, prepared.restart_plan, prepared.options.node_changes
    did_cordon = request.cordon and _cordon_nodes(ctx, prepared.layout, node_names, ctx.check_mode)
    if not moves and not restart_plan.is_resumed:
        return _build_nothing_to_drain_result(initial, node_names, did_cordon)
    if restart_plan.is_resumed:
        progress.log("resuming an unfinished drain")
    for line in drain.format_move_plan(ctx.name, moves):
        progress.log(line)

    with report_changed_on_error(changed=did_cordon):
        costs = _read_costs(ctx, initial.observation)
        if moves:
            costs = replace(costs, downtime_ms=round(1000 * changes.costs.expected_seconds))
        plan = _build_plan(ctx, initial, restart_plan, costs)
        plan["notes"] += prepared.notes
        for order in plan["forecast"].values() if prepared.pauses_writes else ():
            order["write_gap_ms"] = forecast.estimate_paused_moves_gap_ms(changes)
        result = _restart_pods(
            ctx, initial.observation, restart_plan, "drain", plan, prepared.options, prepared.stability
        )
    result = {
        **result,
        "changed": did_cordon or result["changed"],
        "moves": [move._asdict() for move in moves],
        "warnings": [*prepared.warnings, *result.get("warnings", ())],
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


def _read_costs(ctx: ModuleContext, observation: Observation) -> RestartCosts:
    config_map = observation.sts.config_map if observation.sts else ""
    keeps_volumes = can_keep_volumes_mounted(ctx, observation)
    return read_restart_costs(ctx.kube, ctx.namespace, observation, ctx.profile, config_map, keeps_volumes)


def _build_plan(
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


def _build_options(ctx: ModuleContext, initial: ClusterStateBeforeRestart) -> UpgradeOptions:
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


def _restart_pods(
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


def _cordon_nodes(
    ctx: ModuleContext, layout: drain.NodeLayout, node_names: t.Iterable[str], dry_run: bool
) -> bool:
    """Cordon the nodes, and return whether any of them was still schedulable."""
    schedulable = [name for name in node_names if drain.is_node_schedulable(layout, name)]
    for name in schedulable:
        ctx.kube.merge_patch("Node", "", name, {"spec": {"unschedulable": True}}, dry_run=dry_run)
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
