# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that protect a member's message shards while its volume is replaced. Pure."""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster import names
from ...cluster.health import content
from ...cluster.model import Member, Observation, Reason
from ...cluster.volumes import shard_loss
from ...cluster.volumes.shard_loss import MessageLoss
from ...engine.model import Hold, Wait
from ...server.shards import format_topics
from .model import ReplaceOptions, ReplaceState

# The server's heartbeat timeout is 30 s. That timer restarts after an election, which takes up to 40 s.
HANDOVER_TIMEOUT_SECONDS = 120.0

NO_REPAIR_MESSAGE = (
    "The member cannot be repaired without losing the MQTT messages that only this member stores. The"
    " repair replaces the member's raft data, and the server keeps raft data and messages in one database."
    " The member's volume is still intact: if you need the messages, read them through a broker before the"
    " repair."
)


def can_keep_member_stopped(member: Member) -> bool:
    """Return whether the member can be kept stopped by keeping its PVC in Terminating.

    That needs a finalizer of this collection, which cannot be added once the PVC is terminating.
    """
    return member.pvc is not None and (
        not member.pvc.terminating or names.has_guard_or_replacement_finalizer(member.pvc.finalizers)
    )


def check_message_loss(
    loss: MessageLoss, member: Member, observation: Observation, options: ReplaceOptions
) -> list[Reason]:
    """Return a reason if the replacement would lose messages and the user has not accepted that."""
    statefulset_name = observation.sts.name if observation.sts else ""
    remark = (
        NO_REPAIR_MESSAGE
        if loss.only_copy_topics and member.raft and content.has_all_records(member, observation) is False
        else ""
    )
    confirmed_ordinals = [member.ordinal] if options.discard_messages else []
    return shard_loss.check_message_loss_confirmed(
        loss, statefulset_name, confirmed_ordinals, f"replace {statefulset_name}-{member.ordinal}", remark
    )


def build_message_loss_plan_steps(loss: MessageLoss, statefulset_name: str) -> list[Object]:
    """Return the plan step that reports the lost messages; empty if no messages are lost."""
    if not loss:
        return []
    pod_names = shard_loss.format_pod_names(statefulset_name, loss.ordinals)
    description = shard_loss.describe_message_loss(loss, statefulset_name)
    return [{"step": "discard_messages", "object": pod_names, "why": description, "topics": loss.topics}]


def wait_for_shard_leader_failover(
    state: ReplaceState, options: ReplaceOptions, member: Member
) -> Wait | Hold | None:
    """Return a Wait until other members have taken over as leaders of the stopped member's message shards.

    Return None if the replacement may continue. Return a Hold after a timeout, unless the user has accepted
    the loss of messages.
    """
    if state.shard_placement is None:
        message = (
            "No member can list the message shards (partitions of MQTT topics), so it is unknown whether"
            f" member {member.ordinal} is still the leader of any shard."
        )
    elif pending_shards := shard_loss.find_shards_needing_new_leader(state.shard_placement, member.id):
        topics = format_topics(shard.topic for shard in pending_shards)
        message = (
            f"Member {member.ordinal} stays stopped until other members take over the message shards (topic"
            f" partitions) that it leads. The shards belong to these topics: {topics}."
        )
    else:
        return None

    # The wait ends before the step timeout, so that a confirmed run has time left for its next write.
    if state.stall.stalled_seconds < min(HANDOVER_TIMEOUT_SECONDS, 0.9 * options.step_timeout):
        return Wait((Reason("messages_at_risk", message, member.ordinal),))
    if options.discard_messages:
        return None
    pod_name = shard_loss.format_pod_names(
        state.observation.sts.name if state.observation.sts else "", [member.ordinal]
    )
    advice = (
        "To wait longer, run the playbook again. To continue now and accept message loss, set"
        f" pc_discard_messages={pod_name}. Messages are then lost in each shard (topic partition) that this"
        " member still leads, because the other members truncate their copies of that shard."
    )
    return Hold.from_reasons(Reason("messages_at_risk", f"{message} {advice}", member.ordinal))
