# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a replacement protects the member's message shards. Pure."""

from __future__ import annotations

from ..aliases import Object
from ..cluster import content, names, shard_loss
from ..cluster.model import Member, Observation, Reason
from ..cluster.shard_loss import MessageLoss
from ..operation.model import Hold, Wait
from ..server.shards import format_topics
from .model import ReplaceOptions, ReplaceState

# The server's heartbeat timeout is 30 s. It starts again after an election, which takes up to 40 s.
HANDOVER_TIMEOUT_SECONDS = 120.0

NO_REPAIR_MESSAGE = (
    "No repair keeps these shards, because the server stores raft data and messages in one database. The"
    " volume is intact: read the messages through a broker first if you need them."
)


def can_stay_stopped(m: Member) -> bool:
    """Return whether a finalizer on the member's PVC can keep a new pod from starting."""
    return m.pvc is not None and (not m.pvc.terminating or names.has_collection_finalizer(m.pvc.finalizers))


def check_message_loss(loss: MessageLoss, m: Member, seen: Observation, goal: ReplaceOptions) -> list[Reason]:
    """Return the reason to refuse the replacement, or nothing."""
    name = seen.sts.name if seen.sts else ""
    remark = (
        NO_REPAIR_MESSAGE
        if loss.only_copy_topics and m.raft and content.has_all_records(m, seen) is False
        else ""
    )
    confirmed = [m.ordinal] if goal.discard_messages else []
    return shard_loss.check_confirmation(loss, name, confirmed, f"replace {name}-{m.ordinal}", remark)


def build_plan_steps(loss: MessageLoss, name: str) -> list[Object]:
    """Return the plan's step about the loss, or nothing. :param name: the StatefulSet's."""
    if not loss:
        return []
    pod = shard_loss.format_pods(name, loss.ordinals)
    why = shard_loss.describe_loss(loss, name)
    return [{"step": "discard_messages", "object": pod, "why": why, "topics": loss.topics}]


def wait_for_handover(state: ReplaceState, goal: ReplaceOptions, m: Member) -> Wait | Hold | None:
    """Keep the stopped member down until other replicas lead its shards. None: the replacement may go on."""
    if state.shard_placement is None:
        text = f"no member lists the shards, so member {m.ordinal} may still lead some"
    elif pending := shard_loss.find_pending_handovers(state.shard_placement, m.id):
        topics = format_topics(shard.topic for shard in pending)
        text = f"member {m.ordinal} stays stopped until other replicas lead its shards of {topics}"
    else:
        return None

    # The wait ends before the step timeout, so that a confirmed run has time left for its next write.
    if state.stall.stalled_seconds < min(HANDOVER_TIMEOUT_SECONDS, 0.9 * goal.step_timeout):
        return Wait((Reason("messages_at_risk", text, m.ordinal),))
    if goal.discard_messages:
        return None
    pod = shard_loss.format_pods(state.observation.sts.name if state.observation.sts else "", [m.ordinal])
    advice = f"Run again to wait longer. To let the followers truncate, set pc_discard_messages={pod}"
    return Hold.from_reasons(Reason("messages_at_risk", f"{text}. {advice}", m.ordinal))
