# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares the move of members to other nodes: pulls the image there and finds out how long a move takes."""

from __future__ import annotations

import dataclasses
import typing as t

from ...aliases import Log, Object
from ...cluster import members, views
from ...cluster.content import has_incomplete_snapshots
from ...cluster.model import Observation, Pvc
from ...context import ModuleContext
from ...errors import PcError, Unreachable, end_sentence
from ...k8s.client import require_statefulset
from ...nodes.drain import MemberMove, NodeLayout
from ...nodes.observe import read_node_layout
from ...operation.downtime_estimates import RestartCosts
from ...operation.restart_costs import read_restart_costs
from ...reasons import get_rule
from ...volumes import storage_timings
from .. import images
from ..pull import pre_pull_image
from . import move_trial, node_changes
from .node_changes import NO_NODE_CHANGES, UNMEASURED_BASIS, MoveCosts, NodeChanges

MEASUREMENT, MEASURED_STEP = "move", "move_seconds"
MAX_PULLING_NODES = 20  # a large cluster has hundreds of possible destinations
PULL_TIMEOUT_SECONDS = 300.0


def pull_on_destinations(
    ctx: ModuleContext, statefulset: Object, image: str, nodes: t.Sequence[str], warn: Log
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
        self.is_measurement_pending = False  # a real run would measure a move, but check mode has not

    def predict_node_changes(self, may_prepare: bool) -> NodeChanges:
        """Return the node changes of an upgrade, rollback or restart.

        :param may_prepare: pull the image and measure a move, if a serving member has to move.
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
            self._ctx.take_lease()
            costs = self.prepare_moves(statefulset, layout, pending_moves)
        else:
            costs = self._estimate_costs(self._read_stored_move_seconds())
        return NodeChanges(frozenset(move.ordinal for move in moves), movable_ordinals, costs)

    def prepare_moves(
        self, statefulset: Object, layout: NodeLayout, moves: t.Sequence[MemberMove]
    ) -> MoveCosts:
        """Pull the image on the destinations and return the costs of a move. Check mode writes nothing.

        A move is measured only if no measurement is stored. The caller must hold the Lease.

        :raises Refused: a destination cannot pull the image.
        """
        image = views.parse_statefulset(statefulset, self._ctx.profile).image
        pull_seconds = 0.0 if self._ctx.check_mode else self._pull_image(statefulset, image, layout, moves)
        move = next((move for move in moves if node_changes.needs_detach(layout, move)), None)
        if move is None:
            basis = (
                "Moving a member to another node takes only as long as a restart, because its volume does not"
                " have to be detached from the old node."
            )
            return node_changes.estimate_move_costs(0.0, self._read_start_costs(), basis, pull_seconds)

        move_seconds = self._read_stored_move_seconds()
        if move_seconds is not None:
            return self._estimate_costs(move_seconds, pull_seconds)
        return self._estimate_costs(self._measure_move(statefulset, image, layout, move), pull_seconds)

    def record_completed_moves(self, costs: MoveCosts, latest: Observation) -> None:
        """Store how long a real move took, if no measurement is stored or the stored one was far too low."""
        seconds = node_changes.find_slowest_completed_move(self._observation, latest)
        if seconds is None:
            return
        self._observation = latest
        if self._read_stored_move_seconds() is None or seconds > costs.limits.max_seconds:
            self._store_move_seconds(seconds)

    def _estimate_costs(self, move_seconds: float | None, pull_seconds: float = 0.0) -> MoveCosts:
        if move_seconds is None:
            basis = " ".join([UNMEASURED_BASIS, *self.warnings[-1:]])
        else:
            ctx, annotation = self._ctx, storage_timings.get_timings_annotation(MEASUREMENT)
            basis = (
                f"Moving a volume to another node was measured at {move_seconds:.0f} s. To measure again,"
                f" remove the annotation {annotation} from StatefulSet {ctx.name}."
            )
        return node_changes.estimate_move_costs(move_seconds, self._read_start_costs(), basis, pull_seconds)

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
        self, statefulset: Object, image: str, layout: NodeLayout, moves: t.Iterable[MemberMove]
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

    def _measure_move(
        self, statefulset: Object, image: str, layout: NodeLayout, move: MemberMove
    ) -> float | None:
        """Measure and store how long a volume move takes. Return None if that is not possible now."""
        ctx, pvc = self._ctx, self._find_pvc()
        if pvc is None:
            return None
        try:
            obstacle = move_trial.explain_why_trial_is_impossible(ctx, pvc, layout.volumes.get(pvc.ordinal))
            if not obstacle and self._ctx.check_mode:
                self.is_measurement_pending = True
                return None
            if not obstacle:
                ctx.log(
                    "measuring how long a volume takes to move to another node, once, with a temporary"
                    f" volume of StorageClass {pvc.storage_class}"
                )
                seconds = move_trial.measure_volume_move(ctx, statefulset, image, layout, move, pvc)
                self._store_move_seconds(seconds)
                return seconds
        except PcError as error:
            if get_rule(error.reason).control_lost:
                raise
            obstacle = str(error)
        self._warn(
            f"Cannot measure how long a volume takes to move to another node: {end_sentence(obstacle)}"
        )
        return None

    def _find_pvc(self) -> Pvc | None:
        return next((member.pvc for member in self._observation.members if member.pvc), None)

    def _read_stored_move_seconds(self) -> float | None:
        pvc, sts = self._find_pvc(), self._observation.sts
        if pvc is None or sts is None:
            return None
        timings = storage_timings.read_storage_timings(
            sts.annotations, MEASUREMENT, pvc.storage_class or "", [MEASURED_STEP], self._ctx.kube.now()
        )
        return timings.get(MEASURED_STEP)

    def _store_move_seconds(self, seconds: float) -> None:
        ctx, pvc = self._ctx, self._find_pvc()
        storage_class = pvc.storage_class or "" if pvc else ""
        storage_timings.save_storage_timings(
            ctx.kube, ctx.namespace, ctx.name, MEASUREMENT, storage_class, {MEASURED_STEP: seconds}
        )

    def _warn(self, message: str) -> None:
        self.warnings.append(message)
        self._ctx.log(f"warning: {message}")
