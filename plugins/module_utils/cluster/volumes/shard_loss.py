# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determines which messages a cluster loses when members lose their volumes. Does no I/O.

A shard has a leader and may have followers. The server hands the leadership to an in-sync follower only after
the leader's heartbeat has been missing for 30 seconds. A leader that returns sooner without its messages
still leads, and the followers truncate their copies to match.
"""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Container, Iterable, Mapping, Sequence

from ...base.aliases import Object
from ...server.shards import KEYED_TOPICS, OffsetRange, Shard, format_topics
from ..health import content
from ..health.raft import has_empty_log
from ..model import Member, Observation, Reason

MAX_TOPICS_RETURNED = 100  # a plan is stored in a receipt, which has to fit into a ConfigMap


class ShardPlacement(t.NamedTuple):
    """A cluster's message shards, with the offsets that each member reported for its copies of them."""

    shards: Sequence[Shard]
    offsets: Mapping[tuple[int, Shard], OffsetRange] = {}  # by node id and shard; an absent entry is unknown
    unread: Container[tuple[int, Shard]] = ()  # the followers' copies that could not be read

    def find_nodes_with_up_to_date_copy(self, shard: Shard) -> frozenset[int]:
        """Return the ids of the nodes that have an up-to-date copy of the shard.

        These are the leader and the in-sync followers, except followers whose copy is unread or has fewer
        messages. An empty shard has nothing that a follower could lack.
        """
        leader = self.offsets.get((shard.leader, shard))
        followers = set(shard.in_sync_replicas)
        if not self.is_shard_empty(shard):
            followers = {node for node in followers if (node, shard) not in self.unread}
        if leader:
            followers = {
                node for node in followers if self.offsets.get((node, shard), leader).end >= leader.end
            }
        return frozenset({shard.leader, *followers})

    def find_nodes_with_readable_copy(self, shard: Shard) -> frozenset[int]:
        """Return the ids of the nodes that could serve the shard's messages if they were its leader."""
        if shard.topic in KEYED_TOPICS and not self.is_shard_empty(shard):
            return frozenset({shard.leader})
        return self.find_nodes_with_up_to_date_copy(shard)

    def is_shard_empty(self, shard: Shard, node: int | None = None) -> bool:
        """Return whether a node's copy of the shard is known to be empty. ``node`` defaults to the leader."""
        offsets = self.offsets.get((shard.leader if node is None else node, shard))
        return offsets is not None and offsets.end <= offsets.start


NO_SHARDS = ShardPlacement(())


class MessageLoss(t.NamedTuple):
    """The messages that an operation would lose. An instance is falsy if nothing would be lost."""

    ordinals: tuple[int, ...] = ()  # the members that store the affected shards
    only_copy_topics: tuple[str, ...] = ()  # topics with a shard that has no good copy elsewhere
    truncated_topics: tuple[str, ...] = ()  # topics whose followers would truncate their copies
    unknown: bool = False  # no member could list the shards

    def __bool__(self) -> bool:
        return bool(self.only_copy_topics or self.truncated_topics or self.unknown)

    @property
    def topics(self) -> list[str]:
        """The affected topics, sorted, up to ``MAX_TOPICS_RETURNED``."""
        return sorted({*self.only_copy_topics, *self.truncated_topics})[:MAX_TOPICS_RETURNED]


def rank_members_for_listing_shards(
    observation: Observation, group: str, excluded: Container[int] = ()
) -> list[Member]:
    """Return the members that can be trusted to list all message shards, with the raft leader first.

    A member that is missing raft records is left out. It would list too few shards, so the risk of losing
    messages would be underestimated.

    :param excluded: ordinals of members that must not be queried.
    """
    views = {
        member.ordinal: member.raft[group]
        for member in observation.members
        if member.pod and member.raft and group in member.raft
    }
    usable = [
        member
        for member in observation.members
        if member.ordinal in views
        and member.ordinal not in excluded
        and not has_empty_log(views[member.ordinal])
        and content.has_all_records(member, observation) is not False
    ]

    def get_trust_sort_key(member: Member) -> tuple[int, bool, int]:
        view = views[member.ordinal]
        # A member that has bootstrapped a cluster of its own also leads, but knows fewer voters.
        return max(map(len, view.voters), default=0), view.state == "Leader", view.applied or 0

    return sorted(usable, key=get_trust_sort_key, reverse=True)


def predict_message_loss_on_replacement(
    placement: ShardPlacement | None, nodes: Mapping[int, int], hands_over: bool
) -> MessageLoss:
    """Return which topics would lose messages if these members restarted without their message shards.

    :param nodes: node id -> ordinal.
    :param hands_over: the members stay stopped until the server has moved the leadership of their shards.
    """
    if placement is None:
        return MessageLoss(tuple(sorted(nodes.values())), unknown=True)

    only_copy, truncated = [], []
    for shard in placement.shards:
        if shard.leader not in nodes or placement.is_shard_empty(shard):
            continue
        if placement.find_nodes_with_readable_copy(shard) <= nodes.keys():
            only_copy.append(shard)
        elif not hands_over:
            truncated.append(shard)
    return _build_message_loss(placement, nodes, only_copy, truncated)


def predict_message_loss_on_removal(
    placement: ShardPlacement | None, nodes: Mapping[int, int]
) -> MessageLoss:
    """Return which topics would lose messages if these members were removed permanently, one at a time.

    An empty shard counts too. Without any copy it stays unavailable, so its topic cannot be written.

    If the leaving members have several copies of a shard, the removal copies that shard to another node, so
    it is not lost. This does not work if a leaving member has the only copy of any shard (see
    ``operations/scale/shard_moves``).

    :param nodes: node id -> ordinal.
    """
    if placement is None:
        return MessageLoss(tuple(sorted(nodes.values())), unknown=True)

    stranded = [
        shard
        for shard in placement.shards
        if placement.find_nodes_with_up_to_date_copy(shard) <= nodes.keys()
    ]
    if all(len(placement.find_nodes_with_up_to_date_copy(shard)) > 1 for shard in stranded):
        stranded = [shard for shard in stranded if not shard.updates_in_sync_replicas]
    stranded += [
        shard
        for shard in placement.shards
        if shard.leader in nodes and placement.find_nodes_with_readable_copy(shard) == {shard.leader}
    ]
    return _build_message_loss(placement, nodes, stranded, [])


def _build_message_loss(
    placement: ShardPlacement, nodes: Mapping[int, int], only_copy: list[Shard], truncated: list[Shard]
) -> MessageLoss:
    affected = {node for shard in only_copy for node in placement.find_nodes_with_readable_copy(shard)}
    affected |= {shard.leader for shard in truncated}
    return MessageLoss(
        tuple(sorted(nodes[node] for node in affected)), _list_topics(only_copy), _list_topics(truncated)
    )


def _list_topics(shards: Iterable[Shard]) -> tuple[str, ...]:
    return tuple(sorted({shard.topic for shard in shards}))


def find_shards_needing_new_leader(placement: ShardPlacement, node: int) -> list[Shard]:
    """Return the shards whose leadership must move to another node before this node starts empty.

    Otherwise the node would lead those shards without their messages, and the followers would truncate their
    copies to match. This includes shards whose first replica is this node and is in sync, because the server
    moves the leadership back to the first replica.
    """
    pending = []
    for shard in placement.shards:
        may_lead = shard.leader == node or (shard.replicas[:1] == (node,) and node in shard.in_sync_replicas)
        if may_lead and not all(
            placement.is_shard_empty(shard, other) for other in set(shard.in_sync_replicas) - {node}
        ):
            pending.append(shard)
    return pending


def format_pod_names(name: str, ordinals: Iterable[int]) -> str:
    """Return the pod names separated by commas, as the variable ``pc_discard_messages`` expects them."""
    return ",".join(f"{name}-{ordinal}" for ordinal in ordinals)


def describe_message_loss(loss: MessageLoss, name: str) -> str:
    """Describe which topics would lose messages, as a lower-case clause for an error message or a plan.

    :param name: the StatefulSet's name.
    """
    pods = format_pod_names(name, loss.ordinals)
    if loss.unknown:
        return f"no member can list the shards, so it is unknown which topics store messages only on {pods}"

    parts = []
    if loss.only_copy_topics:
        parts.append(
            f"the only good copy of shards of {_format_topic_count(loss.only_copy_topics)} is on {pods}"
        )
    if loss.truncated_topics:
        parts.append(
            f"the shard leader ({pods}) would start without its messages, so its followers would truncate"
            f" their copies of {_format_topic_count(loss.truncated_topics)} to match"
        )
    return "; ".join(parts)


def format_message_loss_lines(loss: MessageLoss, name: str) -> list[str]:
    """Return one output line that says which messages will be discarded; an empty list if none will."""
    return [f"messages will be discarded: {describe_message_loss(loss, name)}"] if loss else []


def _format_topic_count(topics: Sequence[str]) -> str:
    return f"{len(topics)} topic{'' if len(topics) == 1 else 's'} ({format_topics(topics)})"


def check_message_loss_confirmed(
    loss: MessageLoss, name: str, confirmed: Collection[int], action: str, remark: str = ""
) -> list[Reason]:
    """Check that the user has accepted the loss of these messages with ``pc_discard_messages``.

    Return a failed precondition if not. Return an empty list if nothing is lost or all of it is accepted.

    :param confirmed: the ordinals that ``pc_discard_messages`` names.
    :param action: what cannot be done, such as ``replace pc-1``.
    :param remark: a further sentence for the message.
    """
    if not loss or set(loss.ordinals) <= set(confirmed):
        return []
    pods = format_pod_names(name, sorted({*loss.ordinals, *confirmed}))
    sentences = [
        f"Cannot {action} without risking messages: {describe_message_loss(loss, name)}.",
        remark,
        f"Set pc_discard_messages={pods} to accept the loss.",
    ]
    return [Reason("messages_at_risk", " ".join(filter(None, sentences)), loss.ordinals[0])]


def find_unreplicated_topics(placement: ShardPlacement, observation: Observation) -> list[MessageLoss]:
    """Return one MessageLoss for each member that has the only up-to-date copy of a message shard.

    Each MessageLoss lists the topics that would lose messages if that member's volume were lost.
    """
    losses = [
        predict_message_loss_on_replacement(placement, {member.id: member.ordinal}, hands_over=True)
        for member in observation.members
    ]
    return [loss for loss in losses if loss]


def build_unreplicated_topics_warning(loss: MessageLoss, name: str) -> Reason:
    """Return the warning that a member has the only up-to-date copy of some message shards."""
    text = (
        f"Messages are not replicated: {describe_message_loss(loss, name)}. If that pod's volume is lost or"
        " replaced, the MQTT messages that only this pod stores are lost."
    )
    return Reason("single_copy_topics", text, loss.ordinals[0])


def build_unreplicated_topics_result(loss: MessageLoss) -> Object:
    """Return the ``pc_health`` result entry that lists the topics stored only on one member."""
    return {"member": loss.ordinals[0], "count": len(loss.only_copy_topics), "topics": loss.topics}
