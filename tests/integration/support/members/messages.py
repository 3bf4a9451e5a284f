# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages in the shards of the reference member's ``v0_4`` shape, without the collection's code.

Placement is read with RobustMQ's calls. Messages travel over the engine port in the reference member's own
protocol, so this does not work on a real server.
"""

from __future__ import annotations

import http.client
import struct
import time
import typing as t
import urllib.request
import uuid
from dataclasses import dataclass
from functools import partial

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members.raw_grpc import KIND, SERVICE, metrics

RETAINED = "$retain-message"
GRPC_PORT = 1228
SHARDS = "/meta.service.journal.EngineService"
ENGINE = "/reference.member.Engine"
ROCKSDB = 2  # storage type
UNAVAILABLE = 5  # segment status
TIMEOUT_SECONDS = 90.0

T = t.TypeVar("T")
Fields = dict[int, list[t.Any]]


def _varint(value: int) -> bytes:
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + _varint(value >> 7)


def field(number: int, value: str | bytes | int) -> bytes:
    """Encode one protobuf field."""
    if isinstance(value, int):
        return bytes([number << 3]) + _varint(value % (1 << 64))
    data = value.encode() if isinstance(value, str) else value
    return bytes([number << 3 | 2]) + _varint(len(data)) + data


def _decode(message: bytes, into: Fields) -> None:
    at = 0
    while at < len(message):
        tag, value, shift = message[at], 0, 0
        while True:
            at += 1
            value |= (message[at] & 127) << shift
            shift += 7
            if message[at] < 128:
                break
        at += 1
        size = value if tag & 7 == 2 else 0
        into.setdefault(tag >> 3, []).append(message[at : at + size] if tag & 7 == 2 else value)
        at += size


def call(host: str, path: str, message: bytes = b"", port: int = GRPC_PORT) -> Fields:
    """Return the values of all messages of the reply by field number. :raises OSError: the call failed."""
    frame = b"\0" + len(message).to_bytes(4, "big") + message
    request = urllib.request.Request(f"http://{host}:{port}{path}", frame, KIND)
    try:
        with urllib.request.urlopen(request, timeout=5) as reply:
            body, headers = reply.read(), reply.headers
    except http.client.HTTPException as exc:
        raise OSError(f"{path}: {exc}") from exc
    if not body.endswith(b"grpc-status:0\r\n") and headers.get("grpc-status") != "0":
        raise OSError(f"{path} on {host}: {headers.get('grpc-message')} {body[-80:]!r}")

    found: Fields = {}
    while body and not body[0]:
        end = 5 + int.from_bytes(body[1:5], "big")
        _decode(body[5:end], found)
        body = body[end:]
    return found


class _Bincode:
    def __init__(self, data: bytes) -> None:
        self.data = data

    def number(self, size: int = 8) -> int:
        value, self.data = self.data[:size], self.data[size:]
        return int.from_bytes(value, "little")

    def text(self) -> str:
        size = self.number()
        value, self.data = self.data[:size], self.data[size:]
        return value.decode()

    def many(self, read: t.Callable[[], T]) -> list[T]:
        return [read() for _each in range(self.number())]


@dataclass(frozen=True)
class Shard:
    """Where a shard is. The numbers are node ids."""

    name: str
    topic: str
    replicas: list[int]
    in_sync: list[int]
    leader: int
    is_available: bool


def _parse_segment(record: bytes, topics: dict[str, str]) -> Shard:
    fields = _Bincode(record)
    name, _number = fields.text(), fields.number(4)
    replicas = fields.many(lambda: (fields.number(), fields.number(), fields.text())[1])
    in_sync, _last_in_sync = fields.many(fields.number), fields.many(fields.number)
    _leader_epoch, leader, _epochs, status = (fields.number(size) for size in (4, 8, 12, 4))
    return Shard(name, topics.get(name, ""), replicas, in_sync, leader, status != UNAVAILABLE)


def _retry(action: t.Callable[[], T], seconds: float = TIMEOUT_SECONDS) -> T:
    end = time.monotonic() + seconds
    while True:
        try:
            return action()
        except OSError:
            if time.monotonic() > end:
                raise
        time.sleep(0.3)


class Messages:
    """Publishes messages and finds those that were acknowledged and are gone.

    Set ``cluster`` to look for the messages in a cluster that was restored elsewhere.
    """

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.acknowledged: dict[tuple[str, str], list[str]] = {}  # by topic and shard

    def publish(self, topics: int = 6, replicas: int = 1, each: int = 3) -> None:
        """Write ``each`` messages to ``$retain-message`` and to the topics ``topic-REPLICAS-NUMBER``.

        The server places new topics on the least loaded members. Member 1 has the seven system shards, so
        topics with one replica go to the other members first. Returns when all in-sync replicas have the
        messages.
        """
        names = [f"topic-{replicas}-{number}" for number in range(topics)]
        _retry(lambda: self._create(names, replicas))
        for topic in [RETAINED, *names]:
            batch = [uuid.uuid4().hex for _each in range(each)]
            shard = _retry(partial(self._write, topic, batch))
            self.acknowledged.setdefault((topic, shard), []).extend(batch)
        _retry(self._check_replicated)

    def missing(self, seconds: float = 45) -> dict[str, int]:
        """Return, per topic, how many acknowledged messages the shard's leader does not return.

        :param seconds: how long to wait for a leader that is unavailable. Its messages then count as missing.
        """
        end = time.monotonic() + seconds
        lost: dict[str, int] = {}
        for (topic, name), messages in self.acknowledged.items():
            try:
                stored = _retry(partial(self._read_leader, name), end - time.monotonic())
            except OSError:
                stored = set()
            if count := len(set(messages) - stored):
                lost[topic] = lost.get(topic, 0) + count
        return lost

    def shards(self) -> list[Shard]:
        """Return the placement as the leader of the metadata group lists it. :raises OSError: no leader."""
        host = _retry(self._raft_leader)
        topics = {}
        for record in call(host, f"{SHARDS}/ListShard").get(1, []):
            fields = _Bincode(record)
            _uid, name, topic = fields.text(), fields.text(), fields.text()
            topics[name] = topic
        segments = call(host, f"{SHARDS}/ListSegment", field(4, -1)).get(1, [])
        return [_parse_segment(record, topics) for record in segments]

    def registered_hosts(self) -> dict[int, str]:
        """Return the host that each node has registered, by node id."""
        return {node: each.rpartition(":")[0] for node, each in _retry(self._engine_addresses).items()}

    def _hosts(self) -> dict[int, str]:
        """Return the members' addresses by ordinal, which is also the node id in this profile."""
        found = {}
        for pod in self.cluster.get("pods")["items"]:
            ordinal = pod["metadata"]["name"].removeprefix(f"{NAME}-")
            address = pod["status"].get("podIP")
            if ordinal.isdecimal() and address and not pod["metadata"].get("deletionTimestamp"):
                found[int(ordinal)] = address
        return found

    def _raft_leader(self) -> str:
        for host in self._hosts().values():
            try:
                if metrics(host)["metadata_0"]["state"] == "Leader":
                    return host
            except (OSError, http.client.HTTPException):
                continue
        raise OSError("no member leads metadata_0")

    def _engine_addresses(self) -> dict[int, str]:
        """Return the ``host:port`` that each node has registered."""
        found = {}
        for record in call(self._raft_leader(), f"{SERVICE}/NodeList").get(1, []):
            fields = _Bincode(record)
            _roles, _listeners = fields.many(fields.text), [fields.text() for _each in range(11)]
            node = fields.number()
            _ip, _grpc, _http, found[node] = (fields.text() for _each in range(4))
        return found

    def _call_engine(self, node: int, method: str, message: bytes) -> Fields:
        host, address = self._hosts().get(node), self._engine_addresses().get(node)
        if host is None or address is None:
            raise OSError(f"node {node} has no pod or is not registered")
        return call(host, f"{ENGINE}/{method}", message, int(address.rpartition(":")[2]))

    def _create(self, topics: list[str], replicas: int) -> None:
        if unregistered := self._hosts().keys() - self._engine_addresses().keys():
            raise OSError(f"nodes {sorted(unregistered)} are not registered")
        config = struct.pack("<II??QI?", replicas, ROCKSDB, False, False, 86400, 1, False)
        host = self._raft_leader()
        for topic in topics:
            call(host, f"{SHARDS}/CreateShard", field(1, f"{topic}-0") + field(2, config) + field(4, topic))

    def _write(self, topic: str, batch: list[str]) -> str:
        """Write through a member other than the leader, so that the engine port is used between pods."""
        shard = next((each for each in self.shards() if each.topic == topic), None)
        if shard is None:
            raise OSError(f"topic {topic} has no shard")
        node = min(self._hosts().keys() - {shard.leader}, default=shard.leader)
        self._call_engine(node, "Write", field(1, shard.name) + b"".join(field(2, each) for each in batch))
        return shard.name

    def _read(self, node: int, shard: str) -> set[str]:
        return {each.decode() for each in self._call_engine(node, "Read", field(1, shard)).get(2, [])}

    def _read_leader(self, name: str) -> set[str]:
        shard = next((each for each in self.shards() if each.name == name), None)
        if shard is None:
            return set()
        if not shard.is_available:
            raise OSError(f"shard {name} is unavailable")
        return self._read(shard.leader, name)

    def _check_replicated(self) -> None:
        written = {name for _topic, name in self.acknowledged}
        for shard in self.shards():
            for node in set(shard.in_sync) - {shard.leader} if shard.name in written else ():
                if self._read(node, shard.name) != self._read(shard.leader, shard.name):
                    raise OSError(f"node {node} is lagging in shard {shard.name}")
