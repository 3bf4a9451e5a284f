# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts which members change their node when they restart, and how long they are then down. Pure.

A restart on the same node takes seconds. On another node the volume must first be detached and attached,
which takes a minute or more on some clouds.
"""

from __future__ import annotations

import math
import typing as t

from ...aliases import Object
from ...cluster import members, scheduling
from ...cluster.content import DOWNTIME_SAFETY_FACTOR
from ...cluster.model import Member, Observation
from ...cluster.next_pod import predict_pod
from ...cluster.pvc_findings import needs_remount_to_resize
from ...nodes.drain import MemberMove, NodeLayout
from ...operation.downtime_estimates import DowntimeLimits, RestartCosts

UNMEASURED_MOVE_SECONDS = 60.0  # the downtime to assume for a move that could not be measured
# A volume is detached only after the kubelet's next status report, which comes every 10 s. The trial move
# starts just after such a report, so it is close to the slowest case and needs only a small margin.
MOVE_SAFETY_FACTOR, MIN_MOVE_MARGIN_SECONDS = 1.25, 5.0
UNATTACHED_VOLUME_TYPES = ("hostPath", "local", "nfs")


class MoveCosts(t.NamedTuple):
    """How long a member is down when it moves to another node."""

    expected_seconds: float
    limits: DowntimeLimits
    basis: str  # a sentence for the user that says where the figures come from


def estimate_move_costs(
    volume_move_seconds: float | None, restart: RestartCosts, basis: str, pull_seconds: float = 0.0
) -> MoveCosts:
    """Return the downtime of a member that moves, and what a write pause during the move would cost.

    :param volume_move_seconds: the time to detach, attach and mount a volume; None if it was not measured.
    :param restart: the costs of a restart whose volume is already mounted.
    :param pull_seconds: the time to pull the image, if the new node may not have it.
    """
    start_seconds = restart.downtime_ms / 1000
    if volume_move_seconds is None:
        expected_seconds = max_seconds = UNMEASURED_MOVE_SECONDS + pull_seconds
    else:
        expected_seconds = volume_move_seconds + pull_seconds + start_seconds
        max_seconds = max(MOVE_SAFETY_FACTOR * expected_seconds, expected_seconds + MIN_MOVE_MARGIN_SECONDS)

    # The second member starts after the moved one. After a long pause the members also elect a leader.
    pause_seconds = max_seconds + start_seconds
    if 1000 * pause_seconds > sum(restart.election_timeout_range_ms):
        pause_seconds += (restart.election_timeout_range_ms[1] + restart.election_settle_ms) / 1000
    limits = DowntimeLimits(max_seconds, DOWNTIME_SAFETY_FACTOR * start_seconds, math.ceil(pause_seconds))
    return MoveCosts(expected_seconds, limits, basis)


UNMEASURED_BASIS = (
    "The time to move a volume to another node was not measured, so a member that changes nodes is"
    f" assumed to be down for {UNMEASURED_MOVE_SECONDS:.0f} s."
)
UNMEASURED_MOVE_COSTS = MoveCosts(
    UNMEASURED_MOVE_SECONDS,
    DowntimeLimits(UNMEASURED_MOVE_SECONDS, UNMEASURED_MOVE_SECONDS),
    UNMEASURED_BASIS,
)


class NodeChanges(t.NamedTuple):
    """The members that get another node when they restart, and those that the scheduler is free to move."""

    moving_ordinals: frozenset[int] = frozenset()
    movable_ordinals: frozenset[int] = frozenset()
    costs: MoveCosts = UNMEASURED_MOVE_COSTS

    def will_move(self, ordinal: int, observation: Observation) -> bool:
        """Return whether the member gets another node, also if its node was cordoned only during the run."""
        return ordinal in self.moving_ordinals or ordinal in observation.displaced_ordinals


NO_NODE_CHANGES = NodeChanges()


def predict_node_changes(layout: NodeLayout, template: Object) -> tuple[list[MemberMove], frozenset[int]]:
    """Return the moves that restarts with this pod template cause, and the other members that could move.

    A member moves if its node would reject its new pod. It also moves if it shares its node with another
    member while a node without a member could take it, because the scheduler spreads the members.
    """
    node_by_ordinal = {ordinal: str(pod["spec"].get("nodeName", "")) for ordinal, pod in layout.pods.items()}
    moves, movable_ordinals = [], set()
    for ordinal, node in sorted(node_by_ordinal.items()):
        peer_nodes = [name for other, name in node_by_ordinal.items() if other != ordinal]
        schedulable = scheduling.list_schedulable_nodes(
            predict_pod(layout.pods[ordinal], template),
            layout.volumes.get(ordinal),
            layout.nodes.values(),
            peer_nodes,
        )
        destinations = tuple(name for name in schedulable if name != node)
        if not node or not destinations:
            continue
        if node not in schedulable or (node in peer_nodes and set(destinations) - set(peer_nodes)):
            moves.append(MemberMove(ordinal, node, destinations))
        else:
            movable_ordinals.add(ordinal)
    return moves, frozenset(movable_ordinals)


def needs_detach(layout: NodeLayout, move: MemberMove) -> bool:
    """Return whether the member's volume must be detached from its node. If that is unknown, return True."""
    spec = (layout.volumes.get(move.ordinal) or {}).get("spec", {})
    if "csi" not in spec or move.node not in layout.nodes:
        return not any(volume_type in spec for volume_type in UNATTACHED_VOLUME_TYPES)
    return scheduling.is_volume_attached(layout.volumes[move.ordinal], layout.nodes[move.node])


def can_share_volume_with_helper_pod(member: Member) -> bool:
    """Return whether a second pod on the member's node may mount the member's PVC."""
    return member.pvc is not None and "ReadWriteOncePod" not in member.pvc.modes


def should_keep_volumes_mounted(layout: NodeLayout, observation: Observation) -> bool:
    """Return whether a restart on the same node is shorter if a helper pod keeps the volume mounted.

    Return False while a volume is being resized, because a file system may need a new mount to grow.
    """
    if any(member.pvc and needs_remount_to_resize(member.pvc) for member in observation.members):
        return False
    return all(map(can_share_volume_with_helper_pod, observation.members)) and any(
        needs_detach(layout, MemberMove(member.ordinal, member.pod.node, ()))
        for member in observation.members
        if member.pod and member.pod.node
    )


def needs_mounted_volumes(before_restart: t.Iterable[Member], observation: Observation) -> bool:
    """Return whether one of these members has no running new pod yet, and none of them has left its node."""
    is_waiting = False
    for old in before_restart:
        new = members.find_member(observation, old.ordinal)
        if not (old.pod and new and new.pod and new.pod.node) or new.pod.uid == old.pod.uid:
            is_waiting = True
        elif new.pod.node != old.pod.node:
            return False
        else:
            is_waiting |= not new.pod.container_running
    return is_waiting


def find_slowest_completed_move(before: Observation, after: Observation) -> float | None:
    """Return the longest time that a pod on a new node waited for its volume; None if no member has moved."""
    old_nodes = {member.ordinal: member.pod.node for member in before.members if member.pod}
    waits = [
        member.pod.sandbox_setup_seconds
        for member in after.members
        if member.pod
        and member.pod.sandbox_setup_seconds is not None
        and old_nodes.get(member.ordinal) not in (None, "", member.pod.node)
    ]
    return max(waits, default=None)
