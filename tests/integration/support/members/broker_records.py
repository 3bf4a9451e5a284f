# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores records as a broker of RobustMQ 0.4 does, in its wire format and without the collection's code.

Every function needs the address of the member that leads all raft groups.
"""

from __future__ import annotations

import time

from tests.integration.support.members.messages import call, field
from tests.integration.support.members.raw_grpc import SERVICE

MQTT = "/meta.service.mqtt.MqttService"
MQ9 = "/meta.service.mq9.Mq9Service"
TENANT = "default"
NO, YES = b"\0", b"\1"  # a flag, or the tag of an optional field
FIRST = bytes(4)  # variant of an enumeration
DAY = 86400


def bincode(*values: str | int | bytes) -> bytes:
    """Encode strings with their length and numbers in 64 bits. Bytes stay as they are."""
    parts = []
    for value in values:
        if isinstance(value, str):
            parts.append(len(value.encode()).to_bytes(8, "little") + value.encode())
        else:
            parts.append(value.to_bytes(8, "little") if isinstance(value, int) else value)
    return b"".join(parts)


def create_session(host: str, client: str, is_persistent: bool = True) -> None:
    """Store the session of a client. Storing it again changes nothing, but writes a raft entry."""
    record = bincode(TENANT, client, DAY, NO, NO, 1, YES if is_persistent else NO, NO * 4)
    call(host, f"{MQTT}/CreateSession", field(1, field(1, client) + field(2, record)))


def subscribe(host: str, client: str, topic: str) -> str:
    """Store an MQTT subscription, and return the name of its consumer group."""
    options = bincode(topic, FIRST, NO, NO, FIRST)
    record = bincode(TENANT, client, topic, 1, FIRST, options, bytes(2), NO, int(time.time()))
    call(host, f"{MQTT}/SetSubscribe", field(1, client) + field(2, topic) + field(3, record))
    return f"directly_sub_{client}_{topic}_{topic}"


def commit_offset(host: str, group: str, offset: int) -> None:
    """Commit the offset of a consumer group in one shard."""
    position = field(2, "shard") + field(3, offset) + field(4, "topic")
    call(host, f"{SERVICE}/SaveOffsetData", field(2, field(1, group) + field(2, position) + field(3, TENANT)))


def create_one_of_each(host: str, name: str) -> dict[str, int]:
    """Store a record of each kind, and return how many there are of each, as a backup manifest names them."""
    now, scope = int(time.time()), field(1, TENANT)
    named = scope + field(2, name)
    partitions = b"".join(index.to_bytes(4, "little") + bincode(f"{name}-{index}") for index in range(3))
    counts = b"".join(number.to_bytes(4, "little") for number in (2, 1, 3, 1))  # RocksDB, MQTT, 3 x 1 replica
    topic = bincode(f"id-{name}", TENANT, name, counts, 3, partitions, NO, NO, DAY, NO, now)
    member = bincode(TENANT, name, 1, name, name, FIRST, 1, now)
    nats = bincode(1, TENANT, 1, name, name, NO, now, 0)

    call(host, f"{MQTT}/CreateTopic", named + field(3, topic))
    call(host, f"{MQTT}/CreateUser", named + field(3, bincode(TENANT, name, "password", NO, NO, now)))
    call(host, f"{SERVICE}/CreateShareGroup", named + field(3, FIRST))
    call(host, f"{SERVICE}/AddShareGroupMember", field(1, member))
    call(host, "/meta.service.nats.NatsService/CreateNatsSubscribe", field(1, nats))
    call(host, f"{MQ9}/CreateMail", scope + field(2, bincode(TENANT, name, "", 0, now)))
    call(host, f"{MQ9}/CreateAgent", scope + field(2, bincode(TENANT, name, "{}", now)))
    create_session(host, name)
    create_session(host, f"transient-{name}", is_persistent=False)
    commit_offset(host, name, 1)
    commit_offset(host, subscribe(host, name, f"devices/{name}"), 1)
    single = "topics users share_groups share_group_members nats_subscriptions mailboxes agents sessions"
    return {**dict.fromkeys(single.split(), 1), "subscriptions": 1, "offsets": 2}
