# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the loss of a node or a zone would cost. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import scheduling, shard_loss
from ..cluster.model import Health, Observation, Reason
from ..cluster.raft import has_quorum
from ..cluster.shard_loss import NO_SHARDS, ShardPlacement
from ..errors import Refused
from ..server.shards import format_topics
from . import drain, spread
from .drain import MemberMove, NodeLayout


def find_placement_warnings(around: NodeLayout, live: Object) -> t.Iterator[Reason]:
    """Members that one failure takes together, or that nothing keeps from coming together."""
    members = live["spec"]["replicas"]
    shared = _find_colocated_members(around)
    for ordinals, place in shared.items():
        cost = (
            "stops all writes"
            if 2 * len(ordinals) >= members
            else f"leaves {members - len(ordinals)} of {members}"
        )
        yield Reason(
            "voters_together",
            f"members {_join_with_commas(ordinals)} are in one place: losing {place} {cost}",
        )

    template = live["spec"]["template"]
    rules = template["spec"].get(spread.SPREAD_CONSTRAINTS_KEY) or ()
    if {each["whenUnsatisfiable"] for each in rules} != {spread.SCHEDULE_ANYWAY}:
        return

    taken = {pod["spec"].get("nodeName") for pod in around.pods.values()} - {None}
    usable = len(spread.list_eligible_nodes(template, list(around.nodes.values())))
    if usable > len(taken) == members > 1:
        text = f"two members may come to one node, and with {usable} nodes that could be ruled out"
        yield Reason("spread_possible", text)


def _find_colocated_members(around: NodeLayout) -> dict[tuple[int, ...], str]:
    """Ordinals -> the smallest place that has them all, where they are several."""
    nodes: dict[str, list[int]] = {}
    zones: dict[str, list[int]] = {}
    for ordinal, pod in sorted(around.pods.items()):
        name = pod["spec"].get("nodeName")
        if name:
            nodes.setdefault(f"node {name}", []).append(ordinal)
        if name in around.nodes and (zone := scheduling.get_zone(around.nodes[name])):
            zones.setdefault(f"zone {zone}", []).append(ordinal)
    return {tuple(ordinals): place for place, ordinals in (zones | nodes).items() if len(ordinals) > 1}


class OutageImpact(t.NamedTuple):
    """A node or a zone that is lost without warning, as the cluster is now."""

    place: str
    moves: tuple[MemberMove, ...]  # of the members that are there
    stopped: tuple[str, ...]  # groups that are left without a majority of members that are well
    elections: tuple[str, ...]  # other groups that lose their leader
    topics: tuple[str, ...] | None = ()  # with shards whose good copies are all there; None: unknown


def simulate_outage(
    place: str,
    around: NodeLayout,
    seen: Observation,
    verdict: Health,
    placement: ShardPlacement | None = NO_SHARDS,
) -> OutageImpact:
    """:raises Refused: there is no such node or zone."""
    lost = [
        name for name, node in around.nodes.items() if place and place in (name, scheduling.get_zone(node))
    ]
    if not lost:
        raise Refused("node_missing", f"there is no node or zone {place}", "correct ``pc_what_if``")

    moves = drain.plan_member_moves(around, lost)
    gone = {m.id for m in seen.members if m.ordinal in {move.ordinal for move in moves}}
    unwell = {reason.member for reason in verdict.reasons}
    left = {m.id for m in seen.members if m.ordinal not in unwell} - gone

    stopped = [g.name for g in verdict.groups if not has_quorum((frozenset(g.voters),), left)]
    elections = [g.name for g in verdict.groups if g.leader in gone and g.name not in stopped]
    nodes = {m.id: m.ordinal for m in seen.members if m.id in gone}
    loss = shard_loss.find_replacement_loss(placement, nodes, hands_over=True)
    topics = None if loss.unknown and nodes else loss.only_copy_topics
    return OutageImpact(
        place, tuple(moves), tuple(stopped if verdict.groups else ["all groups"]), tuple(elections), topics
    )


def format_outage_impact(name: str, outage: OutageImpact, election_ms: int) -> list[str]:
    """It for people. :param name: the StatefulSet's."""
    cost = "writes go on"
    if outage.stopped:
        cost = f"writes stop, for want of a majority that is well in {_join_with_commas(outage.stopped)}"
    elif outage.elections:
        cost = f"writes wait some {election_ms / 1000:.0f} s for a new leader of {_join_with_commas(outage.elections)}"

    members = [
        f"    {name}-{move.ordinal} is on {move.node}, and {drain.describe_destinations(move)}"
        for move in outage.moves
    ]
    if outage.topics is None:
        members.append("    it is unknown which topics have their only copy there")
    elif outage.topics:
        topics = format_topics(outage.topics)
        members.append(f"    messages are unavailable, and lost if the volumes are lost: {topics}")
    return [f"without {outage.place}: {cost}", *(members or ["    no member is there"])]


def _join_with_commas(things: t.Iterable[object]) -> str:
    return ", ".join(map(str, things))
