# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The MQTT clients of the sensor workload. One thread serves all clients of a pool."""

from __future__ import annotations

import contextlib
import itertools
import json
import random
import selectors
import socket
import time
import typing as t
from dataclasses import dataclass, field

import paho.mqtt.client as paho
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties
from paho.mqtt.reasoncodes import ReasonCode

from .mqtt import PORT, SESSION_SECONDS, TIMEOUT_SECONDS, Credentials
from .sensor_log import ConnectionAttempt, Reading, SensorLog

KEEPALIVE_SECONDS = 120  # RobustMQ 0.4 closes a connection after 180 s without a ping, however busy it is
QUANTITIES = ("temperature", "humidity", "pressure", "voltage", "current", "vibration", "flow")


@dataclass
class ClientPool:
    """The broker, the log and the selector that clients share."""

    address: str
    credentials: Credentials
    log: SensorLog
    port: int = PORT
    is_plant: bool = False  # the payloads are JSON with measured values
    selector: selectors.BaseSelector = field(default_factory=selectors.DefaultSelector)

    def serve_sockets(self, timeout_seconds: float) -> None:
        """Wait until packets arrive, and handle them."""
        for key, _events in self.selector.select(timeout_seconds):
            key.data.loop_read()
            if key.data.want_write():
                key.data.loop_write()

    def create_sensors(self) -> list[Sensor]:
        """Return a sensor for each of the log's topics. Half of them use MQTT 3.1.1.

        The versions follow no period, because the server places topics on its nodes in turn. With strict
        alternation, a member could store the topics of only one version.
        """
        topics = enumerate(self.log.topics)
        return [Sensor(self, topic, is_mqtt5=number.bit_count() % 2 == 0) for number, topic in topics]


class Client:
    """A paho client whose socket is served by the pool.

    :param session_seconds: 0 asks for a clean session. With MQTT 3.1.1, the broker chooses any other time.
    """

    def __init__(
        self,
        pool: ClientPool,
        name: str,
        is_mqtt5: bool,
        session_seconds: int = 0,
        keepalive_seconds: int = KEEPALIVE_SECONDS,
    ) -> None:
        self.log, self._selector, self.is_mqtt5 = pool.log, pool.selector, is_mqtt5
        protocol = paho.MQTTv5 if is_mqtt5 else paho.MQTTv311
        self.mqtt = paho.Client(
            paho.CallbackAPIVersion.VERSION2,
            name,
            clean_session=None if is_mqtt5 else not session_seconds,
            protocol=protocol,
            reconnect_on_failure=False,
        )
        self._unanswered: dict[int, Reading] = {}  # by packet id
        self.mqtt.on_publish = lambda _client, _data, packet, code, _more: self._record_answer(packet, code)
        self.mqtt.username_pw_set(*pool.credentials)
        self.mqtt.max_inflight_messages_set(0)
        self.mqtt.on_socket_open = lambda _client, _data, stream: self._watch(stream)
        self.mqtt.on_socket_close = lambda _client, _data, stream: self._forget(stream)
        self.mqtt.connect_async(
            pool.address,
            pool.port,
            keepalive=keepalive_seconds,
            clean_start=not session_seconds,
            properties=self._build_expiry(PacketTypes.CONNECT, session_seconds),
        )

    def keep_connected(self) -> None:
        if self.mqtt.socket() is None:
            with contextlib.suppress(OSError):
                self.mqtt.reconnect()
        self.mqtt.loop_misc()

    def publish(self, topic: str, payload: bytes, retain: bool = False) -> Reading:
        """Publish at QoS 1, and return the log's record of the message. The payload must be unique."""
        reading = self.log.readings[payload] = Reading(topic, time.monotonic(), is_mqtt5=self.is_mqtt5)
        self._unanswered[self.mqtt.publish(topic, payload, qos=1, retain=retain).mid] = reading
        return reading

    def close(self, session_seconds: int = 0) -> None:
        """Send DISCONNECT, which by default ends an MQTT 5 session. This does not count as a disconnect."""
        self.mqtt.on_socket_close = None
        if stream := self.mqtt.socket():
            self._selector.unregister(stream)
            self.mqtt.disconnect(properties=self._build_expiry(PacketTypes.DISCONNECT, session_seconds))

    def _record_answer(self, packet: int, code: ReasonCode) -> None:
        reading = self._unanswered.pop(packet)
        reading.is_refused = code.is_failure
        reading.acknowledged_at = None if code.is_failure else time.monotonic()

    def _build_expiry(self, packet_type: int, session_seconds: int) -> Properties | None:
        if not self.is_mqtt5:
            return None
        properties = Properties(packet_type)
        properties.SessionExpiryInterval = session_seconds
        return properties

    def _watch(self, stream: t.Any) -> None:
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._selector.register(stream, selectors.EVENT_READ, self.mqtt)

    def _forget(self, stream: t.Any) -> None:
        self._selector.unregister(stream)
        self._record_disconnect()

    def _record_disconnect(self) -> None:
        self.log.disconnects += 1


def _build_json(name: str) -> str:
    """Return about 200 bytes that compress as a real sensor's message would."""
    values = {quantity: round(random.uniform(0, 1000), 2) for quantity in QUANTITIES}
    return json.dumps({"id": name, "time": round(time.time(), 3), **values})


class Sensor(Client):
    """A client that publishes numbered messages at QoS 1. Each payload names its topic."""

    def __init__(self, pool: ClientPool, topic: str, is_mqtt5: bool) -> None:
        super().__init__(pool, topic.replace("/", "-"), is_mqtt5)
        self._topic, self._numbers = topic, itertools.count(1)
        self._is_plant = pool.is_plant

    def publish_unless_waiting(self) -> None:
        self.keep_connected()
        now = time.monotonic()
        if not any(now - reading.sent_at < TIMEOUT_SECONDS for reading in self._unanswered.values()):
            self._publish(self._topic)

    def publish_to_new_topic(self) -> None:
        """Publish to a new topic below the sensor's own, even if earlier messages are unanswered."""
        self.keep_connected()
        self._publish(f"{self._topic}/{next(self._numbers)}")

    def _publish(self, topic: str) -> None:
        if self.mqtt.is_connected():
            name = f"{topic} {next(self._numbers)}"
            self.publish(topic, (_build_json(name) if self._is_plant else name).encode())


class Subscriber(Client):
    """A persistent MQTT 5 session that records every message below a prefix."""

    def __init__(self, pool: ClientPool, prefix: str) -> None:
        super().__init__(pool, prefix, is_mqtt5=True, session_seconds=SESSION_SECONDS)
        self._filter = f"{prefix}/#"
        self.mqtt.on_connect = lambda _client, _data, flags, *_more: self._subscribe_if_new(flags)
        self.mqtt.on_message = lambda _client, _data, message: self.log.record_delivery(
            message.topic, bytes(message.payload), time.monotonic()
        )

    def _subscribe_if_new(self, flags: paho.ConnectFlags) -> None:
        if not flags.session_present:
            self.mqtt.subscribe(self._filter, qos=1)


class NewClient(Client):
    """A client that tries to connect once, and records the wait for CONNACK."""

    def __init__(self, pool: ClientPool, name: str, is_mqtt5: bool) -> None:
        super().__init__(pool, name, is_mqtt5)
        self._attempt = ConnectionAttempt(time.monotonic())
        self.log.attempts.append(self._attempt)
        self.mqtt.on_connect = lambda _client, _data, _flags, code, _more: self._end(not code.is_failure)
        try:
            self.mqtt.reconnect()
        except OSError:
            self._end(is_accepted=False)

    def close_if_done(self) -> bool:
        """Close the client if its attempt has ended or timed out. Return False if the client still waits."""
        if self._attempt.ended_at is None and time.monotonic() - self._attempt.started_at < TIMEOUT_SECONDS:
            return False
        self._end(is_accepted=False)
        self.close()
        return True

    def _record_disconnect(self) -> None:
        self._end(is_accepted=False)

    def _end(self, is_accepted: bool) -> None:
        if self._attempt.ended_at is None:
            self._attempt.is_accepted, self._attempt.ended_at = is_accepted, time.monotonic()
