# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the events of the broker's clients, and ignores the last wills that clients send to that topic."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator

from ..server import engine_reads
from ..server.client_events import Event, decode_event
from ..server.engine_reads import PAGE_MESSAGES, Message
from ..server.internal_topics import EVENTS
from .broker_records import read_topics
from .duty import Duty
from .grpc import TIMEOUT_SECONDS, CallFailed, NoAnswer
from .leaders import read_config
from .sockets import DeadlineSocket, open_socket

READ_SECONDS = 1.0  # for each shard, so that a flood of messages delays no other work for longer
CONNECTION_SECONDS = 120  # the server closes a connection without a ping after 180 s


class EventReader:
    """Every method raises CallFailed. The events of different shards are not in the order of their times."""

    def __init__(self, duty: Duty) -> None:
        """Begin at the latest event. The MQTT port must be open."""
        settings = duty.pod.settings
        self._admin = duty.pod.connect(settings.http_port)
        self._port = read_config(settings.config_file)["storage_runtime"]["tcp_port"]
        self._socket: DeadlineSocket | None = None
        self._opened_at = 0.0
        topic = read_topics(duty, [EVENTS]).get(EVENTS)
        if not topic:
            raise CallFailed(f"the members store no readable topic {EVENTS}")
        self._earlier = {shard: self._read_offsets(shard) for shard in topic.shard_names}
        self._next = {shard: offsets[-1] if offsets else None for shard, offsets in self._earlier.items()}

    def __del__(self) -> None:
        self._close()

    def read(self) -> Iterator[Event]:
        """Yield the events that the last call has not reached."""
        for shard, offset in self._next.items():
            if offset is None and not self._read_offsets(shard):
                continue
            offset, deadline = offset or 0, time.monotonic() + READ_SECONDS
            self._next[shard] = offset
            while time.monotonic() < deadline and (messages := self._read_page(shard, offset)):
                self._next[shard] = offset = messages[-1].offset + 1
                yield from _decode(messages)

    def read_earlier(self, since_ms: int, max_span_ms: float) -> Iterator[Event]:
        """Yield the events from before the first ``read``, each shard's latest first.

        :param max_span_ms: omit the events that are this much older than their shard's latest.
        """
        for shard, offsets in self._earlier.items():
            oldest_ms: float = since_ms
            for event in self._read_backwards(shard, offsets):
                oldest_ms = max(oldest_ms, event.time_ms - max_span_ms)
                if event.time_ms < oldest_ms:
                    break
                yield event

    def _read_backwards(self, shard: str, offsets: range) -> Iterator[Event]:
        deadline = time.monotonic() + READ_SECONDS
        for end in range(offsets.stop, offsets.start, -PAGE_MESSAGES):
            offset, events = max(offsets.start, end - PAGE_MESSAGES), list[Event]()
            while offset < end and time.monotonic() < deadline:  # large messages take several replies
                messages = self._read_page(shard, offset)
                events += _decode(each for each in messages if each.offset < end)
                offset = messages[-1].offset + 1 if messages else end
            yield from reversed(events)
            if offset < end:
                return

    def _read_offsets(self, shard: str) -> range:
        rows = self._admin.stream_rows(engine_reads.SHARD_PATH, engine_reads.build_shard_body(shard))
        return engine_reads.find_offsets(rows, shard)

    def _read_page(self, shard: str, offset: int) -> list[Message]:
        if time.monotonic() - self._opened_at > CONNECTION_SECONDS:
            self._close()
        try:
            if self._socket is None:
                self._socket = open_socket("127.0.0.1", self._port, TIMEOUT_SECONDS)
                self._opened_at = time.monotonic()
            self._socket.deadline = time.monotonic() + TIMEOUT_SECONDS
            self._socket.sendall(engine_reads.build_request(shard, offset))
            with self._socket.makefile("rb") as reply:
                return engine_reads.read_reply(reply.read)
        except (OSError, ValueError) as error:
            self._close()
            kind = NoAnswer if isinstance(error, OSError) else CallFailed
            raise kind(f"cannot read {EVENTS} at port {self._port}: {error}") from error

    def _close(self) -> None:
        if self._socket:
            self._socket.close()
        self._socket = None


def _decode(messages: Iterable[Message]) -> Iterator[Event]:
    return filter(None, (decode_event(each.servers_payload) for each in messages if each.servers_payload))
