# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook ``drain``: restarts the members of cordoned nodes, so that they start elsewhere."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster import report, views
from ..cluster.model import Reason
from ..context import ModuleContext
from ..errors import Refused, raise_first, report_changed_on_error
from ..nodes import drain
from ..nodes.observe import read_node_layout
from ..operation.lock import ClusterLock
from ..operation.model import MAX_COUNTED_GAP_SECONDS, Stability
from ..progress import Progress
from . import restart, restart_steps, stage
from .decide import UpgradeOptions
from .moves.broker_move import move_broker
from .moves.drain_gate import wait_until_write_rate_allows_drain
from .moves.move_preparation import MovePreparation
from .moves.node_changes import NodeChanges
from .restart_steps import ClusterStateBeforeRestart
from .run import adapt_options_to_cluster


class PreparedDrain(t.NamedTuple):
    """A drain that has passed its checks. No node has been cordoned and no member has stopped."""

    layout: drain.NodeLayout
    moves: list[drain.MemberMove]
    restart_plan: restart.RestartPlan
    options: UpgradeOptions
    stability: Stability | None = None
    notes: t.Sequence[str] = ()  # for the plan
    warnings: t.Sequence[str] = ()


def drain_nodes(ctx: ModuleContext, node_names: list[str]) -> dict[str, t.Any]:
    """Move the members and then the broker off these nodes, and return the module's result."""
    with ClusterLock(ctx, "drain"):
        initial = restart_steps.observe_before_restart(ctx)
        prepared = _prepare_drain(ctx, node_names, initial)
    result = _run_drain(ctx, node_names, initial, prepared)
    is_finished = ctx.check_mode or result["state"] == "done"
    return move_broker(ctx, node_names, result) if is_finished else result


def _prepare_drain(
    ctx: ModuleContext, node_names: list[str], initial: ClusterStateBeforeRestart
) -> PreparedDrain:
    """Check the drain's preconditions, pull the image on the destinations, and check the write rate."""
    observation, health = initial.observation, initial.health
    cordon = ctx.params["cordon"]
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
    raise_first(
        [*refusals, *(restart_steps.check_preconditions(ctx, initial, restart_plan) if moves else ())]
    )

    options = restart_steps.build_options(ctx, initial)
    if not moves:
        return PreparedDrain(layout, moves, restart_plan, options)
    if cordon:
        _cordon_nodes(ctx, layout, node_names, dry_run=True)

    preparation = MovePreparation(ctx, observation)
    costs = preparation.prepare_moves(initial.statefulset, layout, moves)
    changes = NodeChanges(frozenset(move.ordinal for move in moves), costs=costs)
    options = adapt_options_to_cluster(ctx, observation, replace(options, node_changes=changes))
    if ctx.kube.now() - observation.timestamp > MAX_COUNTED_GAP_SECONDS:
        observation, health = stage.observe_health_after_transient_problems(
            ctx, records_installs=not ctx.check_mode
        )
    stability = wait_until_write_rate_allows_drain(ctx, options, observation, health)
    return PreparedDrain(layout, moves, restart_plan, options, stability, [costs.basis], preparation.warnings)


def _run_drain(
    ctx: ModuleContext, node_names: list[str], initial: ClusterStateBeforeRestart, prepared: PreparedDrain
) -> dict[str, t.Any]:
    """Restart the members on the given nodes. The nodes are cordoned, so the new pods start elsewhere."""
    progress = ctx.progress
    moves, restart_plan, changes = prepared.moves, prepared.restart_plan, prepared.options.node_changes
    did_cordon = ctx.params["cordon"] and _cordon_nodes(ctx, prepared.layout, node_names, ctx.check_mode)
    if not moves and not restart_plan.is_resumed:
        return _build_nothing_to_drain_result(initial, node_names, did_cordon)
    if restart_plan.is_resumed:
        progress.log("resuming an unfinished drain")
    for line in drain.format_move_plan(ctx.name, moves):
        progress.log(line)

    with report_changed_on_error(changed=did_cordon):
        costs = restart_steps.read_costs(ctx, initial.observation)
        if moves:
            costs = replace(costs, downtime_ms=round(1000 * changes.costs.expected_seconds))
        plan = restart_steps.build_plan(ctx, initial, restart_plan, costs)
        plan["notes"] += prepared.notes
        result = restart_steps.restart_pods(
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
