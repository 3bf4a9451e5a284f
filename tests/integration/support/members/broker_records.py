# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store records as a broker of RobustMQ 0.4 does, in its wire format and without the collection's code.

Every function that writes needs the address of the member that leads all raft groups.
"""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import GRPC_PORT, call_grpc, encode_field
from tests.integration.support.members.raw_grpc import SERVICE, read_metrics

MQTT = "/meta.service.mqtt.MqttService"
MQ9 = "/meta.service.mq9.Mq9Service"
TENANT = "default"
NO, YES = b"\0", b"\1"  # a flag, or the tag of an optional field
FIRST_VARIANT = bytes(4)  # the bincode tag of an enum's first variant
DAY_SECONDS = 86400


def encode_bincode(*values: str | int | bytes) -> bytes:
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
    record = encode_bincode(TENANT, client, DAY_SECONDS, NO, NO, 1, YES if is_persistent else NO, NO * 4)
    call_grpc(
        host, f"{MQTT}/CreateSession", encode_field(1, encode_field(1, client) + encode_field(2, record))
    )


def store_offline_sessions(host: str, clients: list[str], expiry_seconds: int) -> None:
    """Store in one raft entry that these clients have disconnected now."""
    now = int(time.time())
    body = b"".join(
        encode_field(
            1,
            encode_field(1, client)
            + encode_field(
                2, encode_bincode(TENANT, client, expiry_seconds, NO, NO, 1, YES, NO, NO, YES, now, YES, now)
            ),
        )
        for client in clients
    )
    call_grpc(host, f"{MQTT}/CreateSession", body)


def purge_raft_log(host: str) -> None:
    """Write entries until raft purges a log. Only then are the members' records compared.

    No number of entries is enough, because the log hold lets a snapshot build finish only every few seconds.
    """

    def write_and_read_purged_index() -> object:
        with ThreadPoolExecutor(max_workers=8) as pool:
            list(pool.map(lambda _number: create_session(host, "regular"), range(300)))
        return read_metrics(host)["data_0"]["purged"]

    wait_until(write_and_read_purged_index, seconds=120)


def count_sessions(cluster: Cluster, text: str) -> list[int]:
    """Return for each member how many of its sessions have this text in their client ID."""
    addresses = [cluster.get("pod", f"{NAME}-{ordinal}")["status"]["podIP"] for ordinal in cluster.ordinals]
    lists = (call_grpc(address, f"{MQTT}/ListSession").get(1, []) for address in addresses)
    return [sum(text.encode() in record for record in records) for records in lists]


def subscribe(host: str, client: str, topic: str) -> str:
    """Store an MQTT subscription, and return the name of its consumer group."""
    options = encode_bincode(topic, FIRST_VARIANT, NO, NO, FIRST_VARIANT)
    record = encode_bincode(TENANT, client, topic, 1, FIRST_VARIANT, options, bytes(2), NO, int(time.time()))
    call_grpc(
        host,
        f"{MQTT}/SetSubscribe",
        encode_field(1, client) + encode_field(2, topic) + encode_field(3, record),
    )
    return f"directly_sub_{client}_{topic}_{topic}"


def commit_offset(host: str, group: str, offset: int, port: int = GRPC_PORT, shard: str = "shard") -> None:
    """Commit the offset of a consumer group in one shard."""
    position = encode_field(2, shard) + encode_field(3, offset) + encode_field(4, "topic")
    call_grpc(
        host,
        f"{SERVICE}/SaveOffsetData",
        encode_field(2, encode_field(1, group) + encode_field(2, position) + encode_field(3, TENANT)),
        port,
    )


def create_one_of_each(host: str, name: str) -> dict[str, int]:
    """Store a record of each kind, and return the counts under the keys that a backup manifest uses."""
    now, scope = int(time.time()), encode_field(1, TENANT)
    named = scope + encode_field(2, name)
    partitions = b"".join(
        index.to_bytes(4, "little") + encode_bincode(f"{name}-{index}") for index in range(3)
    )
    counts = b"".join(number.to_bytes(4, "little") for number in (2, 1, 3, 1))  # RocksDB, MQTT, 3 x 1 replica
    topic = encode_bincode(f"id-{name}", TENANT, name, counts, 3, partitions, NO, NO, DAY_SECONDS, NO, now)
    member = encode_bincode(TENANT, name, 1, name, name, FIRST_VARIANT, 1, now)
    nats = encode_bincode(1, TENANT, 1, name, name, NO, now, 0)

    call_grpc(host, f"{MQTT}/CreateTopic", named + encode_field(3, topic))
    call_grpc(
        host,
        f"{MQTT}/CreateUser",
        named + encode_field(3, encode_bincode(TENANT, name, "password", NO, NO, now)),
    )
    call_grpc(host, f"{SERVICE}/CreateShareGroup", named + encode_field(3, FIRST_VARIANT))
    call_grpc(host, f"{SERVICE}/AddShareGroupMember", encode_field(1, member))
    call_grpc(host, "/meta.service.nats.NatsService/CreateNatsSubscribe", encode_field(1, nats))
    call_grpc(host, f"{MQ9}/CreateMail", scope + encode_field(2, encode_bincode(TENANT, name, "", 0, now)))
    call_grpc(host, f"{MQ9}/CreateAgent", scope + encode_field(2, encode_bincode(TENANT, name, "{}", now)))
    create_session(host, name)
    create_session(host, f"transient-{name}", is_persistent=False)
    commit_offset(host, name, 1)
    commit_offset(host, subscribe(host, name, f"devices/{name}"), 1)
    single = "topics users share_groups share_group_members nats_subscriptions mailboxes agents sessions"
    return {**dict.fromkeys(single.split(), 1), "subscriptions": 1, "offsets": 2}
