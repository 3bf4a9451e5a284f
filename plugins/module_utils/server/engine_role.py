# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role ``engine`` in a node's registration, which decides whether the node gets new topics. Pure.

The agent's duty ``engine-role`` removes the role again after each start of a member.
"""

from __future__ import annotations

import typing as t

from . import defaults, protocol
from .mqtt_records import encode_string
from .profiles import Profile
from .protocol import GrpcCall, MalformedReply
from .shards import (
    DELAYED_MESSAGE_TIMERS,
    LAST_WILLS,
    RETAINED_MESSAGES,
    WILL_TIMERS,
    ByteReader,
    skip_tenant_listeners,
)

ROLE = "engine"
# The members' duty acts only while this key has the value ON_BROKER.
KEY, ON_BROKER, ON_ALL_NODES = "placement-center-messages", "on-broker", "on-all-nodes"
# A starting node creates those that are missing, so the first member creates all of them on itself.
SYSTEM_TOPICS = frozenset(
    {
        "$agent-report-info",
        DELAYED_MESSAGE_TIMERS,
        "$delay-queue-message",
        WILL_TIMERS,
        LAST_WILLS,
        RETAINED_MESSAGES,
        "$sys/qos2-inner-topic",
    }
)


class Registration(t.NamedTuple):
    """A record of a ``NodeList`` reply."""

    id: int
    roles: tuple[str, ...]
    other_fields: bytes
    engine_address: str
    registered_at: int = 0  # Unix seconds, by the node's clock

    def build_request(self, is_engine: bool) -> GrpcCall:
        """Return the request that registers this node again, with or without the role."""
        roles = [role for role in self.roles if role != ROLE] + [ROLE] * is_engine
        record = len(roles).to_bytes(8, "little") + b"".join(map(encode_string, roles)) + self.other_fields
        message = protocol.encode_message_field(1, record)
        return GrpcCall(
            "/meta.service.common.MetaServiceService/RegisterNode", protocol.encode_frame(message)
        )


def decode_registration(record: bytes) -> Registration:
    """Decode a node's record.

    :raises MalformedReply: the record has neither the exact format of RobustMQ 0.4.10 and 0.4.11, nor that of
        the main branch after them.
    """
    try:
        return _decode_registration(record, has_tenant_listeners=False)
    except MalformedReply:
        return _decode_registration(record, has_tenant_listeners=True)


def _decode_registration(record: bytes, has_tenant_listeners: bool) -> Registration:
    reader = ByteReader(record)

    def read_strings(count: int) -> tuple[str, ...]:
        return tuple(reader.read_string() for _index in range(count))

    roles = read_strings(reader.read_integer(8))
    other_fields = record[reader.position :]
    read_strings(11)  # the listeners' addresses
    if has_tenant_listeners:
        skip_tenant_listeners(reader)
    node_id = reader.read_integer(8)
    engine_address = read_strings(4)[-1]  # it follows the host, and the gRPC and HTTP addresses
    reader.read_bytes(8)  # the time of the start
    registered_at = reader.read_integer(8)
    read_strings(reader.read_integer(8))  # the data folders
    if not (node_id and reader.is_at_end()):
        raise MalformedReply(
            "The member returned a node's registration in a format that this collection cannot read."
        )
    return Registration(node_id, roles, other_fields, engine_address, registered_at)


def build_key_request(profile: Profile, is_on_broker: bool) -> GrpcCall:
    """Return the request that turns the members' duty on or off."""
    body = protocol.encode_kv_set_request(KEY, ON_BROKER if is_on_broker else ON_ALL_NODES)
    return GrpcCall(f"{profile.kv_service}/Set", body)


def explain_unsuitable_settings(settings: defaults.Settings) -> str:
    """Return why a cluster with these settings cannot keep all messages on one node; empty if it can."""
    if settings.get(defaults.TOPIC_REPLICAS_KEY, 1) > 1:
        return "topics have several replicas."
    if defaults.is_shard_failover_enabled(settings):
        return "the heartbeat timeout is on, so the broker could lose all messages in a long restart."
    return ""
