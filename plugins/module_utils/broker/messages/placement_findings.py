# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warnings of ``status`` about topics that have no shard, or are not on the managed broker. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from ...cluster.model import Reason
from ...server.engine_role import SYSTEM_TOPICS
from ...server.shards import PROBE_TOPICS, Shard, format_topics

OPT_IN_HINT = (
    "To store new topics only on the broker, run the ``deploy`` playbook with ``pc_messages_on_broker=true``."
    " That restarts the members one at a time."
)
MOVE_HINT = (
    "These topics work, and backups include them. Moving them to the broker discards their messages. To see"
    " how, run the ``broker`` playbook with ``pc_broker_action=move_topics``."
)

RESTART_HINT = (
    "Run the ``broker`` playbook with ``pc_broker_action=restart``, which disconnects all MQTT clients."
)


def check_topics(shards: Sequence[Shard], pod_by_id: Mapping[int, str], hint: str) -> list[Reason]:
    """Return a warning if a member has the only copy of a topic."""
    found = [
        each
        for each in shards
        if len(each.replicas) == 1 and each.leader in pod_by_id and each.topic not in PROBE_TOPICS
    ]
    names = {each.topic for each in found}
    # System topics would fill the list, because they sort first.
    shown = {name for name in names if not name.startswith("$")} or names
    text = (
        f"{len(names)} MQTT topic(s) are stored only on members"
        f" ({', '.join(sorted({pod_by_id[each.leader] for each in found}))}), including"
        f" {format_topics(shown)}."
        " While such a member is down, MQTT 3.1.1 clients can lose messages without an error."
    )
    return [Reason("messages_on_members", text, hint=hint)] if found else []


def check_roles(engine_pods: Sequence[str]) -> list[Reason]:
    """Return a warning if members with the duty ``engine-role`` are still registered as storage engines."""
    text = (
        f"New MQTT topics can be stored on {', '.join(engine_pods)}, because the agent in the pod"
        " has not removed the role engine from the member's registration."
    )
    hint = "Run the ``broker`` playbook, which corrects the registration without a restart."
    return [Reason("messages_on_members", text, hint=hint)] if engine_pods else []


def check_unusable_topics(names: Collection[str], is_repaired: bool, can_get_repair: bool) -> list[Reason]:
    """Return a warning that names the topics without a shard.

    :param is_repaired: the broker's agent repairs them.
    :param can_get_repair: a restart would add that duty.
    """
    text = (
        f"{len(names)} MQTT topic(s) refuse every message, because RobustMQ has not created their shards:"
        f" {format_topics(names)}. MQTT 3.1.1 clients get no error."
    )
    deletion = (
        "delete the topic as docs/docsite/rst/broker.rst describes. The next message then creates the topic"
        " again."
    )
    if is_repaired:
        hint = f"Wait two minutes, in which the broker's pod repairs such a topic. If that fails, {deletion}"
    elif can_get_repair:
        hint = (
            "Run the ``broker`` playbook with ``pc_broker_action=restart``, which disconnects all MQTT"
            " clients. From then on, the broker's pod repairs such topics within two minutes."
        )
    else:
        hint = f"To repair such a topic, {deletion}"
    return [Reason("topic_unusable", text, hint=hint)] if names else []


def check_system_topics(shards: Sequence[Shard]) -> list[Reason]:
    """Return a warning if a system topic is missing. The broker creates these only when it starts."""
    missing = SYSTEM_TOPICS - {each.topic for each in shards}
    text = f"The broker must be restarted, because these system topics are missing: {format_topics(missing)}."
    return [Reason("broker_outdated", text, hint=RESTART_HINT)] if missing else []
