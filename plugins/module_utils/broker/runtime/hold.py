# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps clients out of a broker that starts while a restore can still be rolled back.

The broker's agent fails the startup probe while a raft key is set, so no Service leads to the pod. The agent
also compares the consumer offsets with the volume, which saves the start without clients.
"""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster.broker.broker_names import CONTAINER
from ...render.probes import list_agent_probes
from ...server import calls
from ...server.broker_volume import BROKER_ID, HELD, HOLD_KEY, SECOND_OFFSET_GROUP, START_KEY
from ...server.command import list_duties
from ...server.duties import LOST_WRITES
from ...server.mqtt_calls import MqttClient
from ...server.profiles import find_server_container
from ..messages.topics import list_shards


def is_possible(mqtt: MqttClient, template: Object) -> bool:
    """Return whether the agent in this pod template can keep clients out, and checks every offset."""
    container = find_server_container(template["spec"], CONTAINER)
    if LOST_WRITES not in list_duties(container) or "startupProbe" not in list_agent_probes(container):
        return False
    groups = calls.read_raft_status(mqtt.kube, mqtt.namespace, mqtt.pods[0], mqtt.profile)
    if isinstance(groups, calls.FailedCall) or SECOND_OFFSET_GROUP in groups:
        return False
    return all(
        shard.replicas == (BROKER_ID,) and shard.updates_in_sync_replicas
        for shard in list_shards(mqtt)
        if shard.leader == BROKER_ID
    )


def begin(mqtt: MqttClient) -> None:
    """Make the broker's next start check all consumer offsets, and then wait for ``end``."""
    mqtt.put(START_KEY, HELD)  # no volume has this token
    mqtt.put(HOLD_KEY, HELD)


def end(mqtt: MqttClient) -> None:
    """Let the broker become Ready, if it is held."""
    if any(HELD.encode() in value for value in mqtt.list_values(HOLD_KEY)):
        mqtt.put(HOLD_KEY, "open")
