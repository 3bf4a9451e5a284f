# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_restart``, and its drain: the members of cordoned nodes restart, and so start elsewhere."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import BadInput, Refused, raise_first, report_changed_on_error
from ...base.options import ModuleOptions
from ...cluster import views
from ...cluster.health import report
from ...cluster.model import Reason
from ...cluster.nodes import drain
from ...cluster.nodes.observe import read_node_layout
from ...engine.context import ModuleContext
from ...engine.model import MAX_COUNTED_GAP_SECONDS
from ...engine.operation import Plan, run_operation
from . import restart, stage
from .moves.broker_move import BrokerMove
from .moves.drain_gate import wait_until_write_rate_allows_drain
from .moves.move_preparation import MovePreparation
from .moves.node_changes import MoveCosts, NodeChanges
from .restart_run import Restart
from .run import adapt_options_to_cluster


class RestartRequest(t.NamedTuple):
    """The members that the user wants to restart."""

    ordinal: int | None  # None for all members, and for a drain
    node_names: list[str]  # the nodes to drain, sorted; empty for a restart


def parse_request(params: ModuleOptions) -> RestartRequest:
    """Return the module parameters as a request for a restart or a drain.

    :raises BadInput: ``nodes`` is empty, or is combined with ``ordinal``.
    """
    if params.nodes is not None and not params.nodes:
        raise BadInput(
            "nodes", [], "it must name at least one node.", "Set ``pc_node`` to the nodes to drain."
        )
    if params.nodes and params.ordinal is not None:
        raise BadInput(
            "ordinal",
            params.ordinal,
            "it cannot be combined with the option nodes, because a drain selects the members by node.",
            "Omit ``pc_ordinal`` to drain nodes, or omit ``pc_node`` to restart one member.",
        )
    return RestartRequest(params.ordinal, sorted(set(params.nodes or ())))


def restart_or_drain(ctx: ModuleContext) -> Object:
    """Restart members, or move the members and then the broker off the given nodes. Return the result."""
    request = parse_request(ctx.options)
    if not request.node_names:
        return run_operation(Restart(ctx, request.ordinal))
    result = run_operation(Drain(ctx, request.node_names))
    if not (ctx.check_mode or result["state"] == "done"):
        return result
    with report_changed_on_error(changed=result["changed"] and not ctx.check_mode):
        return run_operation(BrokerMove(ctx, request.node_names, result))


class Drain(Restart):
    """Cordons nodes, and restarts the members on them."""

    name = "drain"
    state_annotation = "draining"

    def __init__(self, ctx: ModuleContext, node_names: list[str]) -> None:
        super().__init__(ctx)
        self._node_names = node_names

    def plan(self) -> Plan:
        """Choose where each member can go, and the nodes to cordon.

        :raises Refused: a node is unknown, or a member could not leave its node.
        """
        ctx, node_names, observation = self.ctx, self._node_names, self.observe_for_plan()
        layout = self._layout = read_node_layout(ctx.kube, self.statefulset, observation, node_names)
        moves = self._moves = drain.plan_member_moves(layout, node_names)
        self.restart_plan = restart.plan_restart(
            observation, f"on:{','.join(node_names)}", [move.ordinal for move in moves]
        )
        # A node may have been deleted since an unfinished drain was started.
        checked = [name for name in node_names if name in layout.nodes or not self.restart_plan.is_resumed]
        cordon = ctx.options.cordon
        if refusals := drain.check_drain_preconditions(ctx.name, layout, checked, cordon, moves):
            raise_first([*refusals, *(self.list_failed_preconditions() if moves else ())])

        self._to_cordon = [name for name in node_names if cordon and drain.is_node_schedulable(layout, name)]
        self._has_restarts = self.blocks_evictions = bool(moves) or self.restart_plan.is_resumed
        self.result["moves"] = [move._asdict() for move in moves]
        return Plan(self._has_restarts or bool(self._to_cordon), {}, observation.evictions_blocked)

    def check(self) -> None:
        """Check the preconditions, pull the image on the destinations, and check the write rate."""
        ctx, moves = self.ctx, self._moves
        if moves:
            raise_first(self.list_failed_preconditions())
        self._cordon_nodes(dry_run=True)
        if not self._has_restarts:
            return
        costs, notes = self.read_costs(), []
        if moves:
            move_costs = self._prepare_moves()
            costs = replace(costs, downtime_ms=round(1000 * move_costs.expected_seconds))
            notes.append(move_costs.basis)
        if self.restart_plan.is_resumed:
            ctx.log("resuming an unfinished drain")
        for line in drain.format_move_plan(ctx.name, moves):
            ctx.log(line)
        self.announce_restarts(costs, notes)

    def _prepare_moves(self) -> MoveCosts:
        ctx, observation, health = self.ctx, self.observation, self.health
        preparation = MovePreparation(ctx, observation)
        costs = preparation.prepare_moves(self.statefulset, self._layout, self._moves)
        ctx.warnings.extend(preparation.warnings)
        changes = NodeChanges(frozenset(move.ordinal for move in self._moves), costs=costs)
        self.options = adapt_options_to_cluster(ctx, observation, replace(self.options, node_changes=changes))
        if ctx.kube.now() - observation.timestamp > MAX_COUNTED_GAP_SECONDS:
            observation, health = stage.observe_health_after_transient_problems(
                ctx, records_installs=not ctx.check_mode
            )
        self.initial_stability = wait_until_write_rate_allows_drain(ctx, self.options, observation, health)
        return costs

    def build_preview(self, plan: Plan) -> Object:
        """Return the result of check mode, or of a drain that has nothing to do."""
        result = super().build_preview(plan) if self._has_restarts else self._build_nothing_to_drain_result()
        return {**result, "changed": result["changed"] or bool(self._to_cordon)}

    def act(self) -> Object:
        """Cordon the nodes, and restart their members."""
        self._cordon_nodes(dry_run=False)
        if not self._has_restarts:
            return self._build_nothing_to_drain_result()
        result = super().act()
        return {**result, "free": _verify_drained_nodes(self.ctx, self.statefulset, self._node_names, result)}

    def _cordon_nodes(self, dry_run: bool) -> None:
        for name in self._to_cordon:
            self.ctx.kube.merge_patch("Node", "", name, {"spec": {"unschedulable": True}}, dry_run=dry_run)
            self.changed |= not dry_run

    def _build_nothing_to_drain_result(self) -> Object:
        nodes = ", ".join(self._node_names)
        reason = Reason("node_without_member", f"There is nothing to drain: no member runs on {nodes}.")
        return {
            **self.result,
            "changed": False,
            "state": "done",
            "reason": reason.code,
            "msg": reason.message,
            "free": self._node_names,
            "plan": {},
            "summary": report.format_health_summary(self.observation, self.health),
            "healthy": self.health.healthy,
        }


def _verify_drained_nodes(
    ctx: ModuleContext, statefulset: Object, node_names: list[str], result: Object
) -> list[str]:
    """Return the names of the drained nodes that no longer run a member.

    :raises Refused: the drain finished, but a node was uncordoned meanwhile and runs a member again.
    """
    pods = views.find_owned_pods(ctx.kube.list_objects("Pod", ctx.namespace).items, statefulset).values()
    occupied_nodes = {pod["spec"].get("nodeName") for pod in pods}
    drained_nodes = [name for name in node_names if name not in occupied_nodes]
    if drained_nodes:
        ctx.log(f"no member runs on these nodes now: {', '.join(drained_nodes)}")
    if result["state"] == "done" and drained_nodes != node_names:
        reoccupied = ", ".join(name for name in node_names if name in occupied_nodes)
        raise Refused(
            "node_open",
            f"A member was scheduled on node {reoccupied} again, because another user or tool made the node"
            " schedulable during the drain.",
            partial_result=result,
        )
    return drained_nodes
