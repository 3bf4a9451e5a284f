# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that are to be free of members: who has to leave them, and where to. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import scheduling
from ..errors import Refused

MAX_NODE_NAMES_SHOWN = 3  # names of nodes in a line


class NodeLayout(t.NamedTuple):
    """What a drain is decided on, as the API server has it."""

    nodes: t.Mapping[str, Object]
    pods: t.Mapping[int, Object]  # of the members, by ordinal
    volumes: t.Mapping[int, Object | None]  # likewise


class MemberMove(t.NamedTuple):
    """A member, the node that it has to leave, and those that would take its pod and its volume."""

    ordinal: int
    node: str
    to: tuple[str, ...]
    bound: bool = False  # another node would take its pod, and none its volume


def plan_member_moves(around: NodeLayout, leaving: t.Collection[str]) -> list[MemberMove]:
    """Who has to leave these nodes, which take no new pods then; whoever has the fewest ways chooses first,
    and its place is taken for the others.
    """
    nodes = [_copy_as_cordoned(node) if name in leaving else node for name, node in around.nodes.items()]
    place = {ordinal: _get_node_name(pod) for ordinal, pod in around.pods.items()}

    def ways(ordinal: int, volume: Object | None) -> tuple[str, ...]:
        taken = [node for other, node in place.items() if other != ordinal]
        return tuple(scheduling.list_schedulable_nodes(around.pods[ordinal], volume, nodes, taken))

    found = []
    going = [ordinal for ordinal in sorted(place) if place[ordinal] in leaving]
    for ordinal in sorted(going, key=lambda ordinal: len(ways(ordinal, around.volumes.get(ordinal)))):
        to = ways(ordinal, around.volumes.get(ordinal))
        found.append(MemberMove(ordinal, place[ordinal], to, not to and bool(ways(ordinal, None))))
        if to:
            place[ordinal] = to[0]
    return sorted(found)


def check_drain_preconditions(
    sts: str, around: NodeLayout, leaving: t.Iterable[str], cordon: bool, wanted: t.Iterable[MemberMove]
) -> t.Iterator[Refused]:
    """Why these nodes cannot be freed. :param sts: name of the set. :param cordon: they are to be cordoned
    first.
    """
    for name in leaving:
        if name not in around.nodes:
            yield Refused("node_missing", f"there is no node {name}")

    for move in wanted:
        node, pod = around.nodes.get(move.node), around.pods[move.ordinal]
        if node is None:
            continue
        if not scheduling.explain_blocking_taint(_copy_as_cordoned(node), pod):
            text = f"member {move.ordinal} tolerates a cordon, so that it could come back to node {move.node}"
            yield Refused("node_open", text, "take that toleration out of the set's pod template")
        elif not cordon and not scheduling.explain_blocking_taint(node, pod):
            text = f"node {move.node} takes new pods, so that member {move.ordinal} could come back to it"
            yield Refused("node_open", text)
        elif not move.to:
            yield _build_no_destination_error(sts, move)


def _build_no_destination_error(sts: str, move: MemberMove) -> Refused:
    text = f"member {move.ordinal} cannot leave node {move.node}: "
    if not move.bound:
        text += "no other would take its pod and its volume"
        return Refused("nowhere_to_go", text, "add a node, or open one: ``kubectl uncordon NODE``")
    hint = (
        f"give it a new volume elsewhere: ``kubectl cordon {move.node}``, then ``replace_member`` with"
        f" ``pc_ordinal={move.ordinal}`` and ``pc_discard={sts}-{move.ordinal}``"
    )
    return Refused("nowhere_to_go", f"{text}no other reaches its volume", hint)


def format_move_plan(name: str, wanted: t.Iterable[MemberMove]) -> list[str]:
    """Who goes where, for people. :param name: the StatefulSet's."""
    return [
        f"plan: {name}-{move.ordinal} leaves {move.node}, and {describe_destinations(move)}"
        for move in wanted
    ]


def describe_destinations(move: MemberMove) -> str:
    """Where it can go, as the end of a sentence."""
    if not move.to:
        return "needs a new volume elsewhere" if move.bound else "can go nowhere"
    others = len(move.to) - MAX_NODE_NAMES_SHOWN
    return f"can go to {', '.join(move.to[:MAX_NODE_NAMES_SHOWN])}" + (
        f" or {others} more" if others > 0 else ""
    )


def is_node_schedulable(around: NodeLayout, name: str) -> bool:
    """Nobody has cordoned it."""
    return name in around.nodes and not (around.nodes[name].get("spec") or {}).get("unschedulable")


def _get_node_name(pod: Object) -> str:
    return str(pod["spec"].get("nodeName", ""))


def _copy_as_cordoned(node: Object) -> Object:
    return {**node, "spec": {**(node.get("spec") or {}), "unschedulable": True}}
