# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An MQTT workload, independent of the collection: sensors that publish, and one persistent subscriber.

Each sensor has a connection and a topic, and publishes one numbered MQTT 5 message a second at QoS 1. A
sensor skips its turn while its last message is unanswered. One thread serves all connections.
"""

from __future__ import annotations

import contextlib
import itertools
import selectors
import socket
import time
import typing as t
import uuid

import paho.mqtt.client as paho
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties
from paho.mqtt.reasoncodes import ReasonCode

from tests.integration.support.background import Background
from tests.integration.support.eventually import wait_until

from .mqtt import PORT, SESSION_SECONDS, TIMEOUT_SECONDS, Credentials
from .sensor_log import Reading, SensorFigures, SensorLog

STORAGE_TIMEOUT_SECONDS = 30  # how long clients stall if the broker dials a dead address
KEEPALIVE_SECONDS = 120  # RobustMQ 0.4 closes a connection after 180 s without a ping, however busy it is


class _Client:
    """A paho client whose socket is served by a shared selector."""

    def __init__(self, workload: Sensors, name: str, session_seconds: int = 0) -> None:
        self.log, self._selector = workload.log, workload.selector
        self.mqtt = paho.Client(paho.CallbackAPIVersion.VERSION2, name, protocol=paho.MQTTv5)
        self.mqtt.username_pw_set(*workload.credentials)
        self.mqtt.on_socket_open = lambda _client, _data, stream: self._watch(stream)
        self.mqtt.on_socket_close = lambda _client, _data, stream: self._forget(stream)
        properties = _build_expiry(PacketTypes.CONNECT, session_seconds)
        self.mqtt.connect_async(
            workload.address,
            PORT,
            keepalive=KEEPALIVE_SECONDS,
            clean_start=not session_seconds,
            properties=properties,
        )

    def keep_connected(self) -> None:
        if self.mqtt.socket() is None:
            with contextlib.suppress(OSError):
                self.mqtt.reconnect()
        self.mqtt.loop_misc()

    def close(self) -> None:
        self.mqtt.on_socket_close = None
        self.mqtt.disconnect(properties=_build_expiry(PacketTypes.DISCONNECT, 0))

    def _watch(self, stream: t.Any) -> None:
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._selector.register(stream, selectors.EVENT_READ, self.mqtt)

    def _forget(self, stream: t.Any) -> None:
        self._selector.unregister(stream)
        self.log.disconnects += 1


def _build_expiry(packet_type: int, session_seconds: int) -> Properties:
    properties = Properties(packet_type)
    properties.SessionExpiryInterval = session_seconds
    return properties


class _Sensor(_Client):
    def __init__(self, workload: Sensors, topic: str) -> None:
        super().__init__(workload, topic.replace("/", "-"))
        self._topic, self._numbers = topic, itertools.count(1)
        self._unanswered: dict[int, Reading] = {}  # by packet id
        self.mqtt.on_publish = lambda _client, _data, packet, code, _more: self._record_answer(packet, code)

    def publish_unless_waiting(self) -> None:
        now = time.monotonic()
        is_waiting = any(now - reading.sent_at < TIMEOUT_SECONDS for reading in self._unanswered.values())
        if self.mqtt.is_connected() and not is_waiting:
            payload = f"{self._topic} {next(self._numbers)}".encode()
            reading = self.log.readings[payload] = Reading(self._topic, now)
            self._unanswered[self.mqtt.publish(self._topic, payload, qos=1).mid] = reading

    def _record_answer(self, packet: int, code: ReasonCode) -> None:
        reading = self._unanswered.pop(packet)
        reading.is_refused = code.is_failure
        reading.acknowledged_at = None if code.is_failure else time.monotonic()


class _Subscriber(_Client):
    def __init__(self, workload: Sensors, prefix: str) -> None:
        super().__init__(workload, prefix, SESSION_SECONDS)
        self._filter = f"{prefix}/#"
        self.mqtt.on_connect = lambda *_details: self._subscribe()
        self.mqtt.on_message = lambda _client, _data, message: self.log.record_delivery(
            message.topic, bytes(message.payload), time.monotonic()
        )

    def _subscribe(self) -> None:
        self.mqtt.subscribe(self._filter, qos=1)


class Sensors(Background):
    """The workload, as a context. Entering waits until messages flow on every topic."""

    def __init__(self, address: str, credentials: Credentials, count: int = 100) -> None:
        super().__init__()
        prefix = f"sensors-{uuid.uuid4().hex[:6]}"
        self.address, self.credentials = address, credentials
        self.log = SensorLog([f"{prefix}/{number}" for number in range(count)])
        self.selector = selectors.DefaultSelector()
        self._subscriber = _Subscriber(self, prefix)
        self._sensors = [_Sensor(self, topic) for topic in self.log.topics]
        self._measured_until = 0.0

    def __enter__(self) -> t.Self:
        super().__enter__()
        try:
            self.wait_for_flow()
            self.wait_for_flow()  # creating the topics has caused a backlog
        except BaseException:
            self.__exit__()
            raise
        self._measured_until = time.monotonic()
        return self

    def wait_for_flow(self, seconds: float = 180) -> None:
        """Wait until a new message of every sensor is acknowledged and delivered."""
        start = time.monotonic()
        wait_until(
            lambda: self.log.has_flowed_since(start),
            seconds=seconds,
            message=f"the sensors' messages do not flow through the broker at {self.address}",
        )

    def measure(self, timeout_seconds: float = 120) -> SensorFigures:
        """Wait until messages flow again, and return the figures since the start or the previous call.

        ``wrong_topic`` and ``disconnects`` always count from the start.

        :param timeout_seconds: a message that is not delivered after this time counts as missing.
        """
        start, end = self._measured_until, time.monotonic()
        self._measured_until = end

        def summarize() -> SensorFigures:
            return self.log.summarize(start, end, time.monotonic())

        with contextlib.suppress(AssertionError):  # the figures show what did not recover
            wait_until(
                lambda: self.log.has_flowed_since(end) and not summarize().missing, seconds=timeout_seconds
            )
        assert self.is_alive(), "the workload is not running"
        return summarize()

    def run(self) -> None:
        due = time.monotonic()
        while not self.stop_event.is_set():
            self._subscriber.keep_connected()
            for sensor in self._sensors:
                sensor.keep_connected()
                sensor.publish_unless_waiting()
                due = max(due + 1 / len(self._sensors), time.monotonic() - 1)
                self._serve_sockets(due)
        for client in (*self._sensors, self._subscriber):
            client.close()
        self.selector.close()

    def _serve_sockets(self, deadline: float) -> None:
        while True:
            for key, _events in self.selector.select(deadline - time.monotonic()):
                key.data.loop_read()
                if key.data.want_write():
                    key.data.loop_write()
            if time.monotonic() >= deadline:
                return
