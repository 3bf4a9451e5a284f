# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a member that is scaled away gives up its message shards. Pure.

``UnRegisterNode`` hands each shard of a node to an in-sync replica and assigns a further replica, which then
copies from the new leader. The call itself copies nothing: it leaves a shard without another good copy
unavailable, and removes the record of where the messages were. So a running member gets the call only if it
has no only copy. A stopped member gets it again, because the server would place new shards on that member.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..cluster import shard_loss
from ..cluster.model import Reason
from ..cluster.shard_loss import NO_SHARDS, ShardPlacement
from ..operation import steps
from ..operation.model import Hold, Wait
from ..operation.steps import Action, Ask, StepState
from ..server import shards

RESYNC_TIMEOUT_SECONDS = (
    300.0  # for which a confirmed run waits for a new replica before it gives the shard up
)


class ShardState(t.NamedTuple):
    """What is known about the shards while a member leaves."""

    placement: ShardPlacement | None = NO_SHARDS  # None: no member lists the shards
    discard_messages_ordinals: frozenset[int] = frozenset()  # the ordinals that ``pc_discard_messages`` names


NOTHING_TO_MOVE = ShardState()


@dataclass(frozen=True)
class UnregisterStorageNode(Ask):
    """Remove a member from the server's storage nodes."""

    ordinal: int
    stopped: bool


def _count_unregister_calls(look: StepState, ordinal: int, stopped: bool) -> int:
    calls = [each for each in look.completed_writes if isinstance(each, UnregisterStorageNode)]
    return sum((each.ordinal, each.stopped) == (ordinal, stopped) for each in calls)


def _build_unregister_action(
    look: StepState, ordinal: int, leader: int, stopped: bool
) -> UnregisterStorageNode:
    text = "is unregistered as a storage node" if stopped else "hands its shards to other nodes"
    call = shards.build_unregister_call(look.profile.member_id(ordinal))
    return UnregisterStorageNode(f"{look.get_pod_name(ordinal)}  {text}", leader, call, ordinal, stopped)


def move_shards(look: StepState, state: ShardState, ordinal: int, leader: int) -> Action | None:
    """Return the next action before the member leaves raft, or None if the member may leave.

    :param leader: the ordinal of the raft leader.
    """
    node, placement = look.profile.member_id(ordinal), state.placement
    loss = shard_loss.find_removal_loss(placement, {node: ordinal})
    if loss or placement is None:
        return _wait_or_stop_on_message_loss(look, state, ordinal, loss)

    listed = [shard for shard in placement.shards if node in shard.replicas]
    calls = _count_unregister_calls(look, ordinal, stopped=False)
    if listed and not calls:
        return _build_unregister_action(look, ordinal, leader, stopped=False)

    # The server ignores the call for a member that is down. Such a member is in sync with nothing.
    in_use = [
        shard
        for shard in listed
        if shard.updates_in_sync_replicas and node in placement.nodes_with_good_copy(shard)
    ]
    if not in_use:
        return None
    if look.stability.stall.stalled_seconds >= (calls + 1) * max(look.options.stuck_timeout, 1):
        return _build_unregister_action(look, ordinal, leader, stopped=False)
    topics = shards.format_topics(shard.topic for shard in in_use)
    return steps.wait_or_stop(
        look, Reason("messages_at_risk", f"member {ordinal} still stores {topics}", ordinal)
    )


def _wait_or_stop_on_message_loss(
    look: StepState, state: ShardState, ordinal: int, loss: shard_loss.MessageLoss
) -> Wait | Hold | None:
    """Wait while the loss may still go away. Then stop, or return None if the user has confirmed the loss."""
    name, node, waited = look.sts.name, look.profile.member_id(ordinal), look.stability.stall.stalled_seconds
    refusals = shard_loss.check_confirmation(
        loss, name, state.discard_messages_ordinals, f"remove {look.get_pod_name(ordinal)}"
    )

    if state.placement is None:
        timeout_seconds = look.options.stuck_timeout
    elif any(
        shard.updates_in_sync_replicas
        and len(shard.replicas) > 1
        and state.placement.nodes_with_good_copy(shard) == {node}
        for shard in state.placement.shards
    ):
        timeout_seconds = look.options.step_timeout if refusals else RESYNC_TIMEOUT_SECONDS
    else:
        timeout_seconds = 0.0

    if waited < min(timeout_seconds, 0.9 * look.options.step_timeout):
        return Wait((Reason("messages_at_risk", shard_loss.describe_loss(loss, name), ordinal),))
    return Hold(tuple(refusals)) if refusals else None


def unregister_stopped_member(
    look: StepState, state: ShardState, ordinal: int, leader: int
) -> UnregisterStorageNode | None:
    """Return the call that keeps new shards off a member that has stopped, or None if no call is due.

    A running member registers again within seconds. It would be given shards until its heartbeat times out,
    which by default is never. The server ignores the call for an unknown node, so every run may send it once.
    """
    if not shards.stores_messages(look.profile) or _count_unregister_calls(look, ordinal, stopped=True):
        return None
    loss = shard_loss.find_removal_loss(state.placement, {look.profile.member_id(ordinal): ordinal})
    if loss and ordinal not in state.discard_messages_ordinals:
        return None
    return _build_unregister_action(look, ordinal, leader, stopped=True)
