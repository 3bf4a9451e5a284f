# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predict the impact of losing a node or a zone. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Iterator

from ...base.aliases import Object
from ...base.errors import Refused
from ...server.metrics import has_quorum
from ...server.shards import format_topics
from ..model import Health, Observation, Reason
from ..volumes import shard_loss
from ..volumes.shard_loss import NO_SHARDS, ShardPlacement
from . import drain, scheduling, spread
from .drain import MemberMove, NodeLayout


def find_placement_warnings(layout: NodeLayout, statefulset: Object) -> Iterator[Reason]:
    """Yield warnings about members that share a node or zone, or that could be scheduled onto one node."""
    replicas = statefulset["spec"]["replicas"]
    colocated = _find_colocated_members(layout)
    for ordinals, failure_domain in colocated.items():
        impact = (
            "stops all writes"
            if 2 * len(ordinals) >= replicas
            else f"leaves {replicas - len(ordinals)} of {replicas} members"
        )
        yield Reason(
            "voters_together",
            f"Members {_join_with_commas(ordinals)} share a failure domain:"
            f" losing {failure_domain} {impact}.",
        )

    if not has_soft_spread_and_separate_nodes(layout, statefulset):
        return
    template = statefulset["spec"]["template"]
    eligible_count = len(spread.list_eligible_nodes(template, list(layout.nodes.values())))
    if eligible_count > replicas:
        message = (
            "Two members could be scheduled on the same node, because the topology spread constraints are"
            f" soft. At least {eligible_count} nodes are eligible, which is enough for a hard constraint."
        )
        yield Reason("spread_possible", message)


def has_soft_spread_and_separate_nodes(layout: NodeLayout, statefulset: Object) -> bool:
    """Return whether each member has its own node, although no hard constraint demands that."""
    spec = statefulset["spec"]
    constraints = spec["template"]["spec"].get(spread.SPREAD_CONSTRAINTS_KEY) or ()
    is_soft = {constraint["whenUnsatisfiable"] for constraint in constraints} == {spread.SCHEDULE_ANYWAY}
    occupied_nodes = {pod["spec"].get("nodeName") for pod in layout.pods.values()} - {None}
    return is_soft and len(occupied_nodes) == spec["replicas"] > 1


def _find_colocated_members(layout: NodeLayout) -> dict[tuple[int, ...], str]:
    """Find groups of two or more members that run on the same node or in the same zone.

    Return a mapping from each group's ordinals to ``node NAME``, or to ``zone NAME`` if the nodes differ.
    """
    ordinals_by_node: dict[str, list[int]] = {}
    ordinals_by_zone: dict[str, list[int]] = {}
    for ordinal, pod in sorted(layout.pods.items()):
        name = pod["spec"].get("nodeName")
        if name:
            ordinals_by_node.setdefault(f"node {name}", []).append(ordinal)
        if name in layout.nodes and (zone := scheduling.get_zone(layout.nodes[name])):
            ordinals_by_zone.setdefault(f"zone {zone}", []).append(ordinal)
    return {
        tuple(ordinals): failure_domain
        for failure_domain, ordinals in (ordinals_by_zone | ordinals_by_node).items()
        if len(ordinals) > 1
    }


class OutageImpact(t.NamedTuple):
    """The predicted effect of suddenly losing a node or zone, given the cluster's current state."""

    place: str
    moves: tuple[MemberMove, ...]  # one for each member in the lost node or zone
    stopped: tuple[str, ...]  # raft groups that are left without a majority of healthy members
    elections: tuple[str, ...]  # other raft groups that lose their leader
    # Topics with a shard whose good copies are all in the lost node or zone; None if that is unknown.
    topics: tuple[str, ...] | None = ()


def simulate_outage(
    node_or_zone: str,
    layout: NodeLayout,
    observation: Observation,
    health: Health,
    placement: ShardPlacement | None = NO_SHARDS,
) -> OutageImpact:
    """Predict the effect of losing a node or zone on the members, raft groups and topics.

    :raises Refused: no node or zone has this name.
    """
    lost_nodes = [
        name
        for name, node in layout.nodes.items()
        if node_or_zone and node_or_zone in (name, scheduling.get_zone(node))
    ]
    if not lost_nodes:
        raise Refused(
            "node_missing",
            f"No node or zone is named {node_or_zone}.",
            "Set ``pc_what_if`` to the name of an existing node or zone.",
        )

    moves = drain.plan_member_moves(layout, lost_nodes)
    lost_ids = {
        member.id for member in observation.members if member.ordinal in {move.ordinal for move in moves}
    }
    unhealthy_ordinals = {reason.member for reason in health.reasons}
    surviving_ids = {
        member.id for member in observation.members if member.ordinal not in unhealthy_ordinals
    } - lost_ids

    stopped = [
        group.name for group in health.groups if not has_quorum((frozenset(group.voters),), surviving_ids)
    ]
    elections = [
        group.name for group in health.groups if group.leader in lost_ids and group.name not in stopped
    ]
    lost_ordinal_by_id = {
        member.id: member.ordinal for member in observation.members if member.id in lost_ids
    }
    loss = shard_loss.predict_message_loss_on_replacement(placement, lost_ordinal_by_id, hands_over=True)
    topics = None if loss.unknown and lost_ordinal_by_id else loss.only_copy_topics
    return OutageImpact(
        node_or_zone,
        tuple(moves),
        tuple(stopped if health.groups else ["all groups"]),
        tuple(elections),
        topics,
    )


def format_outage_impact(sts_name: str, outage: OutageImpact, election_ms: int) -> list[str]:
    """Return the lines that describe a simulated outage: a summary, followed by indented details."""
    write_impact = "writes continue"
    if outage.stopped:
        write_impact = (
            f"writes stop, because no healthy raft majority remains in {_join_with_commas(outage.stopped)}"
        )
    elif outage.elections:
        write_impact = (
            f"writes wait about {election_ms / 1000:.0f} s for a new leader of"
            f" {_join_with_commas(outage.elections)}"
        )

    detail_lines = [
        f"    {sts_name}-{move.ordinal} is on node {move.node} and {drain.describe_destination_nodes(move)}"
        for move in outage.moves
    ]
    if outage.topics is None:
        detail_lines.append("    it is unknown which topics have their only copy in this node or zone")
    elif outage.topics:
        topics = format_topics(outage.topics)
        detail_lines.append(
            f"    messages in these topics become unavailable, and are lost if the volumes are lost: {topics}"
        )
    return [
        f"if {outage.place} fails: {write_impact}",
        *(detail_lines or ["    no member runs in this node or zone"]),
    ]


def _join_with_commas(items: Iterable[object]) -> str:
    return ", ".join(map(str, items))
