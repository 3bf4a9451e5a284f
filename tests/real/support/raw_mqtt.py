# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An MQTT 3.1.1 client that sends only the packets that a test asks for: no ping, and no own PUBACK."""

from __future__ import annotations

import socket
import typing as t

from .mqtt import PORT, TIMEOUT_SECONDS, Credentials

CONNECT, CONNACK, PUBLISH, PUBACK, SUBSCRIBE, SUBACK = 1, 2, 3, 4, 8, 9
UNSUBSCRIBE, UNSUBACK, DISCONNECT = 10, 11, 14
_PACKET_ID = b"\0\1"


class Delivery(t.NamedTuple):
    """A PUBLISH from the broker. ``packet_id`` is empty at QoS 0."""

    topic: str
    payload: str
    packet_id: bytes


def _encode_strings(*texts: str) -> bytes:
    return b"".join(len(text.encode()).to_bytes(2, "big") + text.encode() for text in texts)


class RawClient:
    """One connection, as a context that ends with DISCONNECT. A closed connection raises OSError."""

    def __init__(
        self,
        address: str,
        credentials: Credentials,
        client_id: str,
        clean: bool = False,
        keep_alive: int = 60,
    ) -> None:
        self.socket = socket.create_connection((address, PORT), TIMEOUT_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._stream = self.socket.makefile("rb")
        self.pending: list[Delivery] = []  # messages that arrived during a wait for another packet
        header = _encode_strings("MQTT") + bytes([4, 0xC0 | clean << 1]) + keep_alive.to_bytes(2, "big")
        self._send(CONNECT, 0, header + _encode_strings(client_id, *credentials))
        self.has_session, code = self._wait_for(CONNACK)
        assert code == 0

    def __enter__(self) -> t.Self:
        return self

    def __exit__(self, *_failure: object) -> None:
        try:
            self._send(DISCONNECT, 0, b"")
            self._stream.read()  # the broker closes the connection when it has stored the session
        except (OSError, ValueError):
            pass
        self.drop()

    def drop(self) -> None:
        """End the connection without DISCONNECT, as the kernel does for a process that crashes."""
        self._stream.close()
        self.socket.close()

    def publish(self, topic: str, payload: str) -> None:
        """Publish at QoS 1, and wait for the PUBACK."""
        self._send(PUBLISH, 2, _encode_strings(topic) + _PACKET_ID + payload.encode())
        self._wait_for(PUBACK)

    def subscribe(self, *filters: str, qos: int = 1) -> None:
        """Subscribe, and wait for the SUBACK."""
        self._send(SUBSCRIBE, 2, _PACKET_ID + b"".join(_encode_strings(f) + bytes([qos]) for f in filters))
        assert self._wait_for(SUBACK)[2:] == bytes([qos] * len(filters))

    def unsubscribe(self, *filters: str) -> None:
        """Unsubscribe, and wait for the UNSUBACK."""
        self._send(UNSUBSCRIBE, 2, _PACKET_ID + _encode_strings(*filters))
        self._wait_for(UNSUBACK)

    def receive(self, acknowledge: bool = True) -> Delivery:
        """Wait for the next message."""
        while not self.pending:
            self._read_packet()
        delivery = self.pending.pop(0)
        if acknowledge and delivery.packet_id:
            self._send(PUBACK, 0, delivery.packet_id)
        return delivery

    def receive_until(self, payload: str) -> list[str]:
        """Return the payloads that arrive before this one."""
        return list(iter(lambda: self.receive().payload, payload))

    def _send(self, kind: int, flags: int, body: bytes) -> None:
        header, length = [kind << 4 | flags], len(body)
        while length > 127:
            length, digit = divmod(length, 128)
            header.append(digit | 128)
        self.socket.sendall(bytes([*header, length]) + body)

    def _wait_for(self, kind: int) -> bytes:
        while (packet := self._read_packet())[0] != kind:
            pass
        return packet[1]

    def _read_packet(self) -> tuple[int, bytes]:
        first, length = self._read(1)[0], 0
        for shift in range(0, 28, 7):
            digit = self._read(1)[0]
            length |= (digit & 127) << shift
            if digit < 128:
                break
        body = self._read(length)
        if first >> 4 == PUBLISH:
            topic_end = 2 + int.from_bytes(body[:2], "big")
            start = topic_end + (2 if first & 6 else 0)
            self.pending.append(
                Delivery(body[2:topic_end].decode(), body[start:].decode(), body[topic_end:start])
            )
        return first >> 4, body

    def _read(self, size: int) -> bytes:
        data = self._stream.read(size)
        if len(data) < size:
            raise ConnectionResetError("the broker has closed the connection")
        return data
