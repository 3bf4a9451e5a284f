# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Publish and read messages in the shards of the ``v0_4`` reference member, without the collection's code.

Shard placement is read with RobustMQ's own gRPC calls. Messages use the reference member's private protocol
on the engine port, so this does not work on a real server.
"""

from __future__ import annotations

import http.client
import struct
import time
import typing as t
import urllib.request
import uuid
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members.raw_grpc import GRPC_WEB_HEADERS, SERVICE, read_metrics

RETAINED_TOPIC = "$retain-message"
GRPC_PORT = 1228
SHARD_SERVICE = "/meta.service.journal.EngineService"
ENGINE_SERVICE = "/reference.member.Engine"
ROCKSDB = 2  # storage type
UNAVAILABLE = 5  # segment status
TIMEOUT_SECONDS = 90.0

T = t.TypeVar("T")
Fields = dict[int, list[t.Any]]


def _encode_varint(value: int) -> bytes:
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + _encode_varint(value >> 7)


def encode_field(number: int, value: str | bytes | int) -> bytes:
    """Encode one protobuf field."""
    if isinstance(value, int):
        return bytes([number << 3]) + _encode_varint(value % (1 << 64))
    data = value.encode() if isinstance(value, str) else value
    return bytes([number << 3 | 2]) + _encode_varint(len(data)) + data


def _decode(message: bytes, into: Fields) -> None:
    offset = 0
    while offset < len(message):
        tag, value, shift = message[offset], 0, 0
        while True:
            offset += 1
            value |= (message[offset] & 127) << shift
            shift += 7
            if message[offset] < 128:
                break
        offset += 1
        size = value if tag & 7 == 2 else 0
        into.setdefault(tag >> 3, []).append(message[offset : offset + size] if tag & 7 == 2 else value)
        offset += size


def call_grpc(host: str, path: str, message: bytes = b"", port: int = GRPC_PORT) -> Fields:
    """Make a gRPC-web call, and return the values in all reply messages by field number.

    :raises OSError: the call failed.
    """
    frame = b"\0" + len(message).to_bytes(4, "big") + message
    request = urllib.request.Request(f"http://{host}:{port}{path}", frame, GRPC_WEB_HEADERS)
    try:
        with urllib.request.urlopen(request, timeout=5) as reply:
            body, headers = reply.read(), reply.headers
    except http.client.HTTPException as exc:
        raise OSError(f"{path}: {exc}") from exc
    if not body.endswith(b"grpc-status:0\r\n") and headers.get("grpc-status") != "0":
        raise OSError(f"{path} on {host}: {headers.get('grpc-message')} {body[-80:]!r}")

    fields: Fields = {}
    while body and not body[0]:
        end = 5 + int.from_bytes(body[1:5], "big")
        _decode(body[5:end], fields)
        body = body[end:]
    return fields


class _BincodeReader:
    def __init__(self, data: bytes) -> None:
        self.data = data

    def read_int(self, size: int = 8) -> int:
        value, self.data = self.data[:size], self.data[size:]
        return int.from_bytes(value, "little")

    def read_string(self) -> str:
        size = self.read_int()
        value, self.data = self.data[:size], self.data[size:]
        return value.decode()

    def read_list(self, read: Callable[[], T]) -> list[T]:
        return [read() for _item in range(self.read_int())]


@dataclass(frozen=True)
class Shard:
    """The placement of a shard. The numbers are node IDs."""

    name: str
    topic: str
    replicas: list[int]
    in_sync: list[int]
    leader: int
    is_available: bool


def _parse_segment(record: bytes, topics: dict[str, str]) -> Shard:
    fields = _BincodeReader(record)
    name, _number = fields.read_string(), fields.read_int(4)
    replicas = fields.read_list(lambda: (fields.read_int(), fields.read_int(), fields.read_string())[1])
    in_sync, _last_in_sync = fields.read_list(fields.read_int), fields.read_list(fields.read_int)
    _leader_epoch, leader, _epochs, status = (fields.read_int(size) for size in (4, 8, 12, 4))
    return Shard(name, topics.get(name, ""), replicas, in_sync, leader, status != UNAVAILABLE)


def _retry(action: Callable[[], T], seconds: float = TIMEOUT_SECONDS) -> T:
    deadline = time.monotonic() + seconds
    while True:
        try:
            return action()
        except OSError:
            if time.monotonic() > deadline:
                raise
        time.sleep(0.3)


class Messages:
    """Publishes messages and detects acknowledged messages that were lost.

    Set ``cluster`` to look for the messages in a cluster that was restored elsewhere.
    """

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.acknowledged: dict[tuple[str, str], list[str]] = {}  # by topic and shard

    def publish(self, topics: int = 6, replicas: int = 1, per_topic: int = 3) -> None:
        """Write ``per_topic`` messages to ``$retain-message`` and to each ``topic-REPLICAS-NUMBER``.

        The server places new topics on the least loaded members. Member 1 has the seven system shards, so
        topics with one replica go to the other members first. Returns when all in-sync replicas have the
        messages.
        """
        names = [f"topic-{replicas}-{number}" for number in range(topics)]
        _retry(lambda: self.create_shards(names, replicas))
        for topic in [RETAINED_TOPIC, *names]:
            batch = [uuid.uuid4().hex for _message in range(per_topic)]
            shard = _retry(partial(self._write, topic, batch))
            self.acknowledged.setdefault((topic, shard), []).extend(batch)
        _retry(self._check_replicated)

    def count_lost(self, seconds: float = 45) -> dict[str, int]:
        """Return, per topic, how many acknowledged messages the shard's leader does not return.

        :param seconds: how long to wait for a leader that is unavailable. Its messages then count as missing.
        """
        deadline = time.monotonic() + seconds
        lost: dict[str, int] = {}
        for (topic, name), messages in self.acknowledged.items():
            try:
                stored = _retry(partial(self._read_leader, name), deadline - time.monotonic())
            except OSError:
                stored = set()
            if count := len(set(messages) - stored):
                lost[topic] = lost.get(topic, 0) + count
        return lost

    def list_shards(self) -> list[Shard]:
        """Return the shard placement, as the leader of the metadata group reports it.

        :raises OSError: the group has no leader.
        """
        host = _retry(self._find_raft_leader)
        topics = {}
        for record in call_grpc(host, f"{SHARD_SERVICE}/ListShard").get(1, []):
            fields = _BincodeReader(record)
            _uid, name, topic = fields.read_string(), fields.read_string(), fields.read_string()
            topics[name] = topic
        segments = call_grpc(host, f"{SHARD_SERVICE}/ListSegment", encode_field(4, -1)).get(1, [])
        return [_parse_segment(record, topics) for record in segments]

    def read_registered_hosts(self) -> dict[int, str]:
        """Return the host that each node has registered, by node id."""
        return {
            node: address.rpartition(":")[0] for node, address in _retry(self._read_engine_addresses).items()
        }

    def _read_member_ips(self) -> dict[int, str]:
        """Return the members' addresses by ordinal, which is also the node id in this profile."""
        addresses = {}
        for pod in self.cluster.get("pods")["items"]:
            ordinal = pod["metadata"]["name"].removeprefix(f"{NAME}-")
            address = pod["status"].get("podIP")
            if ordinal.isdecimal() and address and not pod["metadata"].get("deletionTimestamp"):
                addresses[int(ordinal)] = address
        return addresses

    def _find_raft_leader(self) -> str:
        for host in self._read_member_ips().values():
            try:
                if read_metrics(host)["metadata_0"]["state"] == "Leader":
                    return host
            except (OSError, http.client.HTTPException):
                continue
        raise OSError("no member leads metadata_0")

    def _read_engine_addresses(self) -> dict[int, str]:
        """Return the ``host:port`` that each node has registered."""
        addresses = {}
        for record in call_grpc(self._find_raft_leader(), f"{SERVICE}/NodeList").get(1, []):
            fields = _BincodeReader(record)
            _roles, _listeners = (
                fields.read_list(fields.read_string),
                [fields.read_string() for _field in range(11)],
            )
            node = fields.read_int() or fields.read_int()  # releases after 0.4.11 have an empty list first
            _ip, _grpc, _http, addresses[node] = (fields.read_string() for _field in range(4))
        return addresses

    def _call_engine(self, node: int, method: str, message: bytes) -> Fields:
        host, address = self._read_member_ips().get(node), self._read_engine_addresses().get(node)
        if host is None or address is None:
            raise OSError(f"node {node} has no pod or is not registered")
        return call_grpc(host, f"{ENGINE_SERVICE}/{method}", message, int(address.rpartition(":")[2]))

    def create_shards(self, topics: list[str], replicas: int) -> None:
        if unregistered := self._read_member_ips().keys() - self._read_engine_addresses().keys():
            raise OSError(f"nodes {sorted(unregistered)} are not registered")
        config = struct.pack("<II??QI?", replicas, ROCKSDB, False, False, 86400, 1, False)
        host = self._find_raft_leader()
        for topic in topics:
            call_grpc(
                host,
                f"{SHARD_SERVICE}/CreateShard",
                encode_field(1, f"{topic}-0") + encode_field(2, config) + encode_field(4, topic),
            )

    def _write(self, topic: str, batch: list[str]) -> str:
        """Write through a member other than the leader, so that the engine port is used between pods."""
        shard = next((shard for shard in self.list_shards() if shard.topic == topic), None)
        if shard is None:
            raise OSError(f"topic {topic} has no shard")
        node = min(self._read_member_ips().keys() - {shard.leader}, default=shard.leader)
        self._call_engine(
            node, "Write", encode_field(1, shard.name) + b"".join(encode_field(2, text) for text in batch)
        )
        return shard.name

    def _read(self, node: int, shard: str) -> set[str]:
        return {
            message.decode() for message in self._call_engine(node, "Read", encode_field(1, shard)).get(2, [])
        }

    def _read_leader(self, name: str) -> set[str]:
        shard = next((shard for shard in self.list_shards() if shard.name == name), None)
        if shard is None:
            return set()
        if not shard.is_available:
            raise OSError(f"shard {name} is unavailable")
        return self._read(shard.leader, name)

    def _check_replicated(self) -> None:
        written = {name for _topic, name in self.acknowledged}
        for shard in self.list_shards():
            for node in set(shard.in_sync) - {shard.leader} if shard.name in written else ():
                if self._read(node, shard.name) != self._read(shard.leader, shard.name):
                    raise OSError(f"node {node} is lagging in shard {shard.name}")
