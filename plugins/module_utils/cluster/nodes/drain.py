# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan a node drain: which members must leave the nodes, and where they can move. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable, Iterator, Mapping

from ...base.aliases import Object
from ...base.errors import Refused
from . import scheduling

MAX_NODE_NAMES_SHOWN = 3  # per line of output


class NodeLayout(t.NamedTuple):
    """The Node, pod and PersistentVolume objects that determine where members can run."""

    nodes: Mapping[str, Object]
    pods: Mapping[int, Object]  # member pods by ordinal
    volumes: Mapping[int, Object | None]  # the members' PersistentVolumes by ordinal


class MemberMove(t.NamedTuple):
    """A member that must leave its node, and the nodes that could run its pod and mount its volume."""

    ordinal: int
    node: str
    to: tuple[str, ...]
    bound: bool = False  # another node could run the pod, but none of those can access the volume
    volume_location: str = ""  # where a new node could mount the volume, such as "in zone a"


def plan_member_moves(layout: NodeLayout, drained_nodes: Collection[str]) -> list[MemberMove]:
    """Return a move for each member on the drained nodes, which are treated as cordoned.

    The member with the fewest possible destinations is placed first. Its new node then counts as occupied for
    the remaining members.
    """
    nodes = [
        _copy_as_cordoned(node) if name in drained_nodes else node for name, node in layout.nodes.items()
    ]
    node_by_ordinal = {ordinal: _get_node_name(pod) for ordinal, pod in layout.pods.items()}

    def list_destinations(ordinal: int, volume: Object | None) -> tuple[str, ...]:
        occupied_nodes = [node for other, node in node_by_ordinal.items() if other != ordinal]
        return tuple(scheduling.list_schedulable_nodes(layout.pods[ordinal], volume, nodes, occupied_nodes))

    moves = []
    moving_ordinals = [
        ordinal for ordinal in sorted(node_by_ordinal) if node_by_ordinal[ordinal] in drained_nodes
    ]
    for ordinal in sorted(
        moving_ordinals, key=lambda ordinal: len(list_destinations(ordinal, layout.volumes.get(ordinal)))
    ):
        destinations = list_destinations(ordinal, layout.volumes.get(ordinal))
        moves.append(
            MemberMove(
                ordinal,
                node_by_ordinal[ordinal],
                destinations,
                not destinations and bool(list_destinations(ordinal, None)),
                scheduling.describe_volume_location(layout.volumes.get(ordinal)),
            )
        )
        if destinations:
            node_by_ordinal[ordinal] = destinations[0]
    return sorted(moves)


def check_drain_preconditions(
    sts_name: str,
    layout: NodeLayout,
    drained_nodes: Iterable[str],
    will_cordon: bool,
    moves: Iterable[MemberMove],
) -> Iterator[Refused]:
    """Yield a failed precondition for each reason why the members cannot be moved off these nodes.

    :param will_cordon: the nodes will be cordoned before the drain.
    """
    for name in drained_nodes:
        if name not in layout.nodes:
            yield Refused("node_missing", f"Node {name} does not exist.")

    for move in moves:
        node, pod = layout.nodes.get(move.node), layout.pods[move.ordinal]
        if node is None:
            continue
        if can_return_to_node(node, pod, will_cordon=True):
            message = (
                f"Cannot drain node {move.node}: member {move.ordinal} tolerates the taint of a cordoned"
                " node, so its pod could be scheduled there again."
            )
            yield Refused(
                "node_open",
                message,
                "Remove the toleration that matches node.kubernetes.io/unschedulable from the StatefulSet's"
                " pod template.",
            )
        elif can_return_to_node(node, pod, will_cordon):
            message = (
                f"Cannot drain node {move.node}: it is not cordoned, so member {move.ordinal} could be"
                " scheduled there again."
            )
            yield Refused("node_open", message)
        elif not move.to:
            yield _build_no_destination_error(sts_name, move)


def _build_no_destination_error(sts_name: str, move: MemberMove) -> Refused:
    message = f"Cannot move member {move.ordinal} off node {move.node}: "
    if move.volume_location:
        message += f"its volume needs a node {move.volume_location}, and no other such node can run its pod."
        hint = (
            f"Add a node {move.volume_location}, or uncordon a node there with ``kubectl uncordon NODE``."
            " The member then keeps its volume. Do not wait for a node autoscaler: it adds a node only for"
            " a Pending pod, and this pod has not been evicted. Raise the minimum size of the node group"
            " instead."
        )
        return Refused("nowhere_to_go", message, hint)
    if not move.bound:
        message += "no other node can both run its pod and mount its volume."
        return Refused(
            "nowhere_to_go", message, "Add a node, or uncordon one with ``kubectl uncordon NODE``."
        )
    hint = (
        f"To give the member a new volume on another node, run ``kubectl cordon {move.node}``. Then run the"
        f" ``replace_member`` playbook with ``pc_ordinal={move.ordinal}`` and"
        f" ``pc_discard={sts_name}-{move.ordinal}``."
    )
    return Refused("nowhere_to_go", f"{message}no other node can access its volume.", hint)


def format_move_plan(sts_name: str, moves: Iterable[MemberMove]) -> list[str]:
    """Return one plan line for each member that must move."""
    return [
        f"plan: {sts_name}-{move.ordinal} leaves node {move.node} and {describe_destination_nodes(move)}"
        for move in moves
    ]


def describe_destination_nodes(move: MemberMove) -> str:
    """Describe where a member can move, as a phrase that follows the member's name."""
    if not move.to and move.volume_location:
        return f"needs another node {move.volume_location}, where its volume is"
    if not move.to:
        return "needs a new volume on another node" if move.bound else "cannot move to any other node"
    hidden_count = len(move.to) - MAX_NODE_NAMES_SHOWN
    return f"can move to {', '.join(move.to[:MAX_NODE_NAMES_SHOWN])}" + (
        f" or {hidden_count} more" if hidden_count > 0 else ""
    )


def is_node_schedulable(layout: NodeLayout, name: str) -> bool:
    """Return whether the node exists and is not cordoned."""
    return name in layout.nodes and not (layout.nodes[name].get("spec") or {}).get("unschedulable")


def can_return_to_node(node: Object, pod: Object, will_cordon: bool) -> bool:
    """Return whether a pod's replacement could be scheduled on a node that is being drained."""
    return not scheduling.explain_blocking_taint(_copy_as_cordoned(node) if will_cordon else node, pod)


def _get_node_name(pod: Object) -> str:
    return str(pod["spec"].get("nodeName", ""))


def _copy_as_cordoned(node: Object) -> Object:
    return {**node, "spec": {**(node.get("spec") or {}), "unschedulable": True}}
