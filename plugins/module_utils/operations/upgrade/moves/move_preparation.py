# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares the move of members to other nodes: pulls the image there and estimates how long a move takes."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Sequence

from ....base.aliases import Log, Object
from ....base.errors import PcError, Unreachable, end_sentence
from ....cluster import members, views
from ....cluster.health.content import has_incomplete_snapshots
from ....cluster.model import Observation
from ....cluster.nodes.drain import MemberMove, NodeLayout
from ....cluster.nodes.observe import read_node_layout
from ....engine.context import ModuleContext
from ....engine.restarts.downtime_estimates import RestartCosts
from ....engine.restarts.restart_costs import read_restart_costs
from ....k8s.client import require_statefulset
from .. import images
from ..pull import pre_pull_image
from . import node_changes
from .node_changes import NO_NODE_CHANGES, MoveCosts, NodeChanges

MAX_PULLING_NODES = 20  # a large cluster has hundreds of possible destinations
PULL_TIMEOUT_SECONDS = 300.0


def pull_on_destinations(
    ctx: ModuleContext, statefulset: Object, image: str, nodes: Sequence[str], warn: Log
) -> dict[str, float]:
    """Pull the image on the first of these nodes, and return each pull's seconds; none after a warning.

    :raises Refused: a node cannot pull the image, so the pod could not start there.
    """
    timeout_seconds = min(PULL_TIMEOUT_SECONDS, ctx.waiter.timeout_seconds)
    try:
        return pre_pull_image(
            ctx.kube, ctx.profile, statefulset, image, nodes[:MAX_PULLING_NODES], timeout_seconds, ctx.log
        )
    except PcError as error:
        if error.reason == "image_unavailable":
            raise
        warn(
            "Cannot pre-pull the image on the destination nodes, so a moving pod may be down for longer while"
            f" its image is pulled. {end_sentence(str(error))}"
        )
        return {}


class MovePreparation:
    """Works out which members move and what that costs, before the first member stops."""

    def __init__(self, ctx: ModuleContext, observation: Observation) -> None:
        self._ctx = ctx
        self._observation = observation
        self.warnings: list[str] = []

    def predict_node_changes(self, may_prepare: bool) -> NodeChanges:
        """Return the node changes of an upgrade, rollback or restart.

        :param may_prepare: pull the image on the destinations, if a serving member has to move.
        """
        ctx, observation = self._ctx, self._observation
        outdated = members.list_outdated_members(observation, observation.sts) if observation.sts else []
        is_relevant = observation.displaced_ordinals or has_incomplete_snapshots(ctx.profile.raft_snapshots)
        if not outdated or not is_relevant:
            return NO_NODE_CHANGES
        try:
            statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
            layout = read_node_layout(ctx.kube, statefulset, observation, places=())
        except Unreachable:  # a member on a cordoned node still counts as moving
            return NO_NODE_CHANGES

        moves, movable_ordinals = node_changes.predict_node_changes(layout, statefulset["spec"]["template"])
        serving_ordinals = {member.ordinal for member in outdated if members.is_serving(member)}
        pending_moves = [move for move in moves if move.ordinal in serving_ordinals]
        if pending_moves and may_prepare:
            costs = self.prepare_moves(statefulset, layout, pending_moves)
        else:
            costs = self._estimate_costs(layout, moves)
        return NodeChanges(frozenset(move.ordinal for move in moves), movable_ordinals, costs)

    def prepare_moves(
        self, statefulset: Object, layout: NodeLayout, moves: Sequence[MemberMove]
    ) -> MoveCosts:
        """Pull the image on the destinations and return the costs of a move. Check mode writes nothing.

        The caller must hold the Lease.

        :raises Refused: a destination cannot pull the image.
        """
        image = views.parse_statefulset(statefulset, self._ctx.profile).image
        pull_seconds = 0.0 if self._ctx.check_mode else self._pull_image(statefulset, image, layout, moves)
        return self._estimate_costs(layout, moves, pull_seconds)

    def _estimate_costs(
        self, layout: NodeLayout, moves: Sequence[MemberMove], pull_seconds: float = 0.0
    ) -> MoveCosts:
        """Return the costs of the slowest move. Without moves, assume the worst for an unforeseen move."""
        if not moves or any(node_changes.needs_detach(layout, move) for move in moves):
            return node_changes.estimate_move_with_detach(pull_seconds)
        return node_changes.estimate_move_without_detach(self._read_start_costs(), pull_seconds)

    def _read_start_costs(self) -> RestartCosts:
        """Return the costs of a restart, without the time that earlier pods waited for their volumes."""
        ctx, observation = self._ctx, self._observation
        config_map = observation.sts.config_map if observation.sts else ""
        costs = read_restart_costs(ctx.kube, ctx.namespace, observation, ctx.profile, config_map)
        pods = [member.pod for member in observation.members if member.pod]
        fastest_start = min((pod.seconds_to_ready for pod in pods if pod.seconds_to_ready), default=0)
        server_ms = ctx.profile.restart_downtime_ms + costs.replay_ms
        start_ms = max(server_ms, min(1000 * fastest_start, costs.downtime_ms))
        return dataclasses.replace(costs, downtime_ms=start_ms)

    def _pull_image(
        self, statefulset: Object, image: str, layout: NodeLayout, moves: Iterable[MemberMove]
    ) -> float:
        """Pull the image on the destinations. Return how long a pull takes if a destination is left out."""
        pods = [member.pod for member in self._observation.members if member.pod and member.pod.ready]
        nodes_with_image = {pod.node for pod in pods if pod.image == image}
        missing = sorted(
            {
                name
                for move in moves
                for name in move.to
                if not images.is_image_on_node(layout.nodes[name], image)
            }
            - nodes_with_image
        )
        if not missing:
            return 0.0
        seconds_by_node = pull_on_destinations(self._ctx, statefulset, image, missing, self._warn)
        return max(seconds_by_node.values(), default=0.0) if len(missing) > MAX_PULLING_NODES else 0.0

    def _warn(self, message: str) -> None:
        self.warnings.append(message)
        self._ctx.log(f"warning: {message}")
