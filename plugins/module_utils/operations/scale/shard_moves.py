# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move the message shards off a member that is being removed. Pure.

The server's ``UnRegisterNode`` call hands each shard of a node to an in-sync replica. It also assigns another
replica, which then copies the data from the new shard leader. The call itself copies nothing: a shard without
another good copy becomes unavailable, and the record of where its messages were is removed.

A running member is therefore unregistered only if each of its shards has another good copy. After the member
has stopped, it is unregistered again, because the server would otherwise place new shards on it.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ...base.errors import end_sentence
from ...cluster.model import Reason
from ...cluster.volumes import shard_loss
from ...cluster.volumes.shard_loss import NO_SHARDS, ShardPlacement
from ...engine import steps
from ...engine.model import Hold, Wait
from ...engine.steps import Action, ChangeVoters, StepState
from ...server import shards

# If the user has confirmed message loss, wait this long for a new replica to catch up, then accept the loss.
RESYNC_TIMEOUT_SECONDS = 300.0


class ShardState(t.NamedTuple):
    """Where the shards are stored while a member leaves, and which message loss the user has confirmed."""

    placement: ShardPlacement | None = NO_SHARDS  # None if no member could list the shards
    discard_messages_ordinals: frozenset[int] = frozenset()  # the ordinals that ``pc_discard_messages`` names


NOTHING_TO_MOVE = ShardState()


@dataclass(frozen=True)
class UnregisterStorageNode(ChangeVoters):
    """The request that removes a member from the server's list of storage nodes."""

    ordinal: int
    stopped: bool  # whether the member has already stopped


def _count_unregister_node_requests(state: StepState, ordinal: int, stopped: bool) -> int:
    calls = [write for write in state.completed_writes if isinstance(write, UnregisterStorageNode)]
    return sum((call.ordinal, call.stopped) == (ordinal, stopped) for call in calls)


def _build_unregister_action(
    state: StepState, ordinal: int, leader_ordinal: int, stopped: bool
) -> UnregisterStorageNode:
    description = (
        "unregistering the stopped member as a storage node"
        if stopped
        else "moving the member's message shards to other members"
    )
    call = shards.build_unregister_node_request(state.profile.member_id(ordinal))
    return UnregisterStorageNode(
        f"{state.get_pod_name(ordinal)}  {description}", leader_ordinal, call, ordinal, stopped
    )


def move_shards(
    state: StepState, shard_state: ShardState, ordinal: int, leader_ordinal: int
) -> Action | None:
    """Return the next action that moves the message shards off a member that is being removed.

    Return None once the member may leave the raft groups.

    :param leader_ordinal: the ordinal of the raft leader, which receives the request.
    """
    node_id, placement = state.profile.member_id(ordinal), shard_state.placement
    loss = shard_loss.predict_message_loss_on_removal(placement, {node_id: ordinal})
    if loss or placement is None:
        return _wait_or_stop_on_message_loss(state, shard_state, ordinal, loss)

    assigned_shards = [shard for shard in placement.shards if node_id in shard.replicas]
    call_count = _count_unregister_node_requests(state, ordinal, stopped=False)
    if assigned_shards and not call_count:
        return _build_unregister_action(state, ordinal, leader_ordinal, stopped=False)

    # The server ignores the call for a member that is down. Such a member is not an in-sync replica of any
    # shard, so there is nothing to wait for.
    remaining_shards = [
        shard
        for shard in assigned_shards
        if shard.updates_in_sync_replicas and node_id in placement.find_nodes_with_up_to_date_copy(shard)
    ]
    if not remaining_shards:
        return None
    if state.stability.stall.stalled_seconds >= (call_count + 1) * max(state.options.stuck_timeout, 1):
        return _build_unregister_action(state, ordinal, leader_ordinal, stopped=False)
    topics = shards.format_topics(shard.topic for shard in remaining_shards)
    return steps.decide_wait_or_stop(
        state,
        Reason(
            "messages_at_risk",
            f"Member {ordinal} still stores MQTT messages of these topics: {topics}.",
            ordinal,
        ),
    )


def _wait_or_stop_on_message_loss(
    state: StepState, shard_state: ShardState, ordinal: int, loss: shard_loss.MessageLoss
) -> Wait | Hold | None:
    """Return the next action when removing the member would lose messages.

    Return a Wait while the loss may still be avoided. After that, return None if the user has accepted the
    loss, and otherwise a Hold that stops the run.
    """
    cluster_name = state.sts.name
    node_id = state.profile.member_id(ordinal)
    waited_seconds = state.stability.stall.stalled_seconds
    refusals = shard_loss.check_message_loss_confirmed(
        loss, cluster_name, shard_state.discard_messages_ordinals, f"remove {state.get_pod_name(ordinal)}"
    )

    if shard_state.placement is None:
        timeout_seconds = state.options.stuck_timeout
    elif any(
        shard.updates_in_sync_replicas
        and len(shard.replicas) > 1
        and shard_state.placement.find_nodes_with_up_to_date_copy(shard) == {node_id}
        for shard in shard_state.placement.shards
    ):
        timeout_seconds = state.options.step_timeout if refusals else RESYNC_TIMEOUT_SECONDS
    else:
        timeout_seconds = 0.0

    if waited_seconds < min(timeout_seconds, 0.9 * state.options.step_timeout):
        message = (
            f"Member {ordinal} cannot leave yet without risking MQTT messages:"
            f" {shard_loss.describe_message_loss(loss, cluster_name)}"
        )
        return Wait((Reason("messages_at_risk", end_sentence(message), ordinal),))
    return Hold(tuple(refusals)) if refusals else None


def unregister_stopped_member(
    state: StepState, shard_state: ShardState, ordinal: int, leader_ordinal: int
) -> UnregisterStorageNode | None:
    """Return the request that unregisters a stopped member as a storage node, or None if none is needed.

    Without this request, the server would keep assigning shards to the member until its heartbeat times out,
    which by default is never. The member must be stopped, because a running member registers again within
    seconds. The server ignores the request for an unknown node, so every run may send it once.
    """
    if not shards.has_message_storage(state.profile) or _count_unregister_node_requests(
        state, ordinal, stopped=True
    ):
        return None
    loss = shard_loss.predict_message_loss_on_removal(
        shard_state.placement, {state.profile.member_id(ordinal): ordinal}
    )
    if loss and ordinal not in shard_state.discard_messages_ordinals:
        return None
    return _build_unregister_action(state, ordinal, leader_ordinal, stopped=True)
