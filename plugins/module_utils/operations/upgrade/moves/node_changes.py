# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts which members change their node when they restart, and how long they are then down. Pure.

A restart on the same node takes seconds. On another node the volume must first be detached and attached,
which takes a minute or more on some clouds.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterable

from ....base.aliases import Object
from ....cluster import members
from ....cluster.model import Member, Observation
from ....cluster.nodes import scheduling
from ....cluster.nodes.drain import MemberMove, NodeLayout
from ....cluster.nodes.next_pod import predict_pod
from ....cluster.volumes.pvc_findings import needs_remount_to_resize
from ....engine.restarts.downtime_estimates import RestartCosts

DETACHED_MOVE_SECONDS = 60.0  # the downtime to assume for a member whose volume must be detached
MOVE_SAFETY_FACTOR, MIN_MOVE_MARGIN_SECONDS = 1.25, 5.0  # for any other move
UNATTACHED_VOLUME_TYPES = ("hostPath", "local", "nfs")


class MoveCosts(t.NamedTuple):
    """How long a member is down when it moves to another node."""

    expected_seconds: float
    max_seconds: float
    basis: str  # a sentence for the user that says where the figures come from


def estimate_move_with_detach(pull_seconds: float = 0.0) -> MoveCosts:
    """Return the downtime of a member whose volume must be detached and attached.

    :param pull_seconds: the time to pull the image, if the new node may not have it.
    """
    seconds = DETACHED_MOVE_SECONDS + pull_seconds
    basis = (
        "A volume must be detached and attached to change nodes, so its member is assumed to be down for"
        f" {seconds:.0f} s."
    )
    return MoveCosts(seconds, seconds, basis)


def estimate_move_without_detach(restart: RestartCosts, pull_seconds: float = 0.0) -> MoveCosts:
    """Return the downtime of a member whose volume is not attached to a node, as with NFS."""
    seconds = pull_seconds + restart.downtime_ms / 1000
    basis = (
        "Moving a member to another node takes only as long as a restart, because its volume does not have"
        " to be detached from the old node."
    )
    return MoveCosts(seconds, max(MOVE_SAFETY_FACTOR * seconds, seconds + MIN_MOVE_MARGIN_SECONDS), basis)


class NodeChanges(t.NamedTuple):
    """The members that get another node when they restart, and those that the scheduler is free to move."""

    moving_ordinals: frozenset[int] = frozenset()
    movable_ordinals: frozenset[int] = frozenset()
    costs: MoveCosts = estimate_move_with_detach()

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


def needs_mounted_volumes(before_restart: Iterable[Member], observation: Observation) -> bool:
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
