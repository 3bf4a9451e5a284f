# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_restart``: restarts members one at a time, or moves them off the given nodes."""

from __future__ import annotations

import typing as t

from ..aliases import Options
from ..context import ModuleContext
from ..errors import BadInput, raise_first
from ..operation.lock import ClusterLock
from . import restart, restart_steps
from .drain import drain_nodes
from .restart_steps import ClusterStateBeforeRestart


class RestartRequest(t.NamedTuple):
    """The members that the user wants to restart."""

    ordinal: int | None  # None for all members, and for a drain
    node_names: list[str]  # the nodes to drain, sorted; empty for a restart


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
    return RestartRequest(params["ordinal"], sorted(set(params["nodes"] or ())))


def restart_members(ctx: ModuleContext) -> dict[str, t.Any]:
    """Restart one member or all members, and return the module's result.

    If the ``nodes`` option is set, move the members off those nodes instead.
    """
    request = parse_request(ctx.params)
    if request.node_names:
        return drain_nodes(ctx, request.node_names)
    with ClusterLock(ctx, "restart"):
        initial = restart_steps.observe_before_restart(ctx)
    return _run_restart(ctx, request.ordinal, initial)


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
    raise_first(restart_steps.check_preconditions(ctx, initial, restart_plan))
    if restart_plan.is_resumed:
        skipped = ", ".join(map(str, already_restarted)) or "none"
        ctx.progress.log(
            f"resuming an unfinished restart; members already restarted within the last hour: {skipped}"
        )
    plan = restart_steps.build_plan(ctx, initial, restart_plan, restart_steps.read_costs(ctx, observation))
    return restart_steps.restart_pods(
        ctx, observation, restart_plan, "restart", plan, restart_steps.build_options(ctx, initial)
    )
