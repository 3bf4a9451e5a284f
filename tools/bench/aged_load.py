# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads of ``aged``: large records that age the servers quickly, and a plant's small messages."""

import contextlib
import itertools
import json
import os
import random
import socket
import threading
import time
import typing as t
from concurrent.futures import ThreadPoolExecutor

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import commit_offset
from tests.integration.support.members.messages import call_grpc, encode_field
from tests.integration.support.members.raw_grpc import SERVICE, MemberConnection
from tests.real.reproduce_empty_snapshot import GRPC_PORTS
from tests.real.support.process_servers import HOST, PASSWORD, USER

RECORD_BYTES = 64_000
CACHE_RECORDS = 12_000  # more than RocksDB's cache of 512 MiB holds
WRITER_COUNT = 4
PLANT_INTERVAL_SECONDS, PLANT_PAYLOAD_BYTES = 10, 200
CONNECT, PUBLISH, PUBACK, SUBSCRIBE, PING = 0x10, 0x30, 0x40, 0x82, 0xC0
QOS_1 = 0x02


class Client:
    """A blocking MQTT 3.1.1 client. Paho would need a thread for each of the plant's devices."""

    def __init__(self, name: str, is_persistent: bool = False) -> None:
        self.socket = socket.create_connection((HOST, 1883), timeout=120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._stream, self._ids = self.socket.makefile("rb"), itertools.cycle(range(1, 1 << 16))
        self._pinged_at = time.monotonic()
        header = _encode_text("MQTT") + bytes([4, 0xC0 if is_persistent else 0xC2, 0, 90])
        self._send(CONNECT, header + b"".join(map(_encode_text, (name, USER, PASSWORD))))
        if code := self._read()[1][1]:
            raise OSError(f"The broker rejected client {name} with code {code}.")

    def publish(self, topic: str, payload: bytes) -> None:
        """Publish at QoS 1, and wait for the acknowledgement."""
        self._send(PUBLISH | QOS_1, _encode_text(topic) + next(self._ids).to_bytes(2, "big") + payload)
        while self._read()[0] != PUBACK:
            pass

    def receive(self, topic_filter: str, qos: int) -> t.Iterator[bytes]:
        """Subscribe, and yield each message's payload."""
        self._send(SUBSCRIBE, b"\0\1" + _encode_text(topic_filter) + bytes([qos]))
        while True:
            kind, body = self._read()
            if kind & 0xF0 == PUBLISH:
                start = 2 + int.from_bytes(body[:2], "big")
                if kind & QOS_1:
                    self._send(PUBACK, body[start : start + 2])
                yield body[start + (kind & QOS_1) :]

    def _send(self, kind: int, body: bytes) -> None:
        size, header = len(body), bytes([kind])
        while size > 127:
            header, size = header + bytes([size & 127 | 128]), size >> 7
        self.socket.sendall(header + bytes([size]) + body)

    def _read(self) -> tuple[int, bytes]:
        if time.monotonic() - self._pinged_at > 45:  # the broker does not count other packets as activity
            self._pinged_at = time.monotonic()
            self._send(PING, b"")
        kind, size = self._read_byte(), 0
        for shift in itertools.count(0, 7):
            size |= ((byte := self._read_byte()) & 127) << shift
            if byte < 128:
                break
        return kind, self._stream.read(size)

    def _read_byte(self) -> int:
        if not (data := self._stream.read(1)):
            raise OSError("The broker has closed the connection.")
        return data[0]


def _encode_text(text: str) -> bytes:
    return len(text).to_bytes(2, "big") + text.encode()


def _build_record() -> str:
    """Return text that compresses to about a quarter, which limits the benchmark's disk use."""
    return os.urandom(RECORD_BYTES // 8).hex() * 4


def _repeat(count: int, build_step: t.Callable[[int], t.Callable[[int], object]]) -> None:
    """Run a step for each number below ``count``. Each thread builds its own step, and retries timeouts."""

    def run(thread: int) -> None:
        step = build_step(thread)

        def try_step(number: int) -> bool:
            with contextlib.suppress(OSError):
                step(number)
                return True
            return False

        for number in range(thread, count, WRITER_COUNT):
            wait_until(lambda number=number: try_step(number), seconds=180)  # type: ignore[misc]

    with ThreadPoolExecutor(WRITER_COUNT) as pool:
        list(pool.map(run, range(WRITER_COUNT)))


def age_members(total_bytes: int) -> None:
    """Fill the members' caches and write buffers, and pass this much through their write-ahead files.

    A record is written twice, to the raft log and to its column family. Like the plant, the last step writes
    only offsets, so the idle column family of the keys keeps all write-ahead files.
    """
    leader_port, record = GRPC_PORTS[1], _build_record()

    def build_write(_thread: int) -> t.Callable[[int], None]:
        connection = MemberConnection(HOST, leader_port, 30)
        return lambda number: connection.put(f"aged/{number}", record)

    def read(number: int) -> None:
        for port in GRPC_PORTS.values():
            call_grpc(HOST, f"{SERVICE}/Get", encode_field(1, f"aged/{number}"), port)

    def commit(number: int) -> None:
        commit_offset(HOST, f"aged-{number % WRITER_COUNT}", number, leader_port, record[: RECORD_BYTES // 2])

    # The extra keys push those that are read out of the write buffers.
    key_count = CACHE_RECORDS + CACHE_RECORDS // 4
    _repeat(key_count, build_write)
    _repeat(CACHE_RECORDS, lambda _thread: read)
    # An offset has the shard's name in its key and in its value.
    _repeat(int((total_bytes - 2 * key_count * RECORD_BYTES) / (1.5 * RECORD_BYTES)), lambda _thread: commit)


def age_broker(total_bytes: int) -> None:
    """Publish this much, and then read enough of the oldest messages to fill the broker's cache."""
    payload, count = _build_record().encode(), total_bytes // RECORD_BYTES

    def build_publish(thread: int) -> t.Callable[[int], None]:
        client = Client(f"aged-{thread}")
        return lambda number: client.publish(f"aged/{number * 8 // count}", payload)

    _repeat(count, build_publish)
    reader = Client("aged-reader")
    for _payload in itertools.islice(reader.receive("aged/#", qos=0), min(count // 2, CACHE_RECORDS)):
        pass
    reader.socket.sendall(b"\xe0\0")  # DISCONNECT


def run_plant(device_count: int, seconds: float) -> tuple[int, int]:
    """Let each device publish to its own topic, for one persistent subscriber.

    Return the number of acknowledged messages, and how many of those the subscriber did not get.
    """
    sent: set[bytes] = set()
    received: set[bytes] = set()
    subscriber = Client("plant", is_persistent=True)

    def subscribe() -> None:
        with contextlib.suppress(OSError):
            for payload in subscriber.receive("plant/#", qos=1):
                received.add(payload)

    def run_devices(numbers: range) -> None:
        clients = {number: Client(f"device-{number}") for number in numbers}
        due_at = started_at = time.monotonic()
        for number, client in itertools.cycle(clients.items()):
            if time.monotonic() > started_at + seconds:
                break
            payload = _build_reading(number)
            client.publish(f"plant/device-{number}", payload)
            sent.add(payload)
            due_at += PLANT_INTERVAL_SECONDS / len(clients)
            time.sleep(max(0, due_at - time.monotonic()))

    threading.Thread(target=subscribe, daemon=True).start()
    with ThreadPoolExecutor(20) as pool:
        list(pool.map(run_devices, (range(first, device_count, 20) for first in range(20))))
    with contextlib.suppress(AssertionError):
        wait_until(lambda: sent <= received, seconds=120, pause=1)
    return len(sent), len(sent - received)


def _build_reading(device: int) -> bytes:
    """Return JSON with measured values, so that it compresses as a real sensor's message would."""
    reading: dict[str, object] = {"device": f"device-{device}", "time": round(time.time(), 3)}
    for name in ("temperature", "humidity", "pressure", "voltage", "current", "vibration", "flow"):
        reading[name] = round(random.uniform(0, 1000), 2)
    return json.dumps(reading).encode().ljust(PLANT_PAYLOAD_BYTES)
