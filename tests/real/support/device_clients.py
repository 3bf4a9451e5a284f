# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The MQTT clients of the devices that come and go."""

from __future__ import annotations

import contextlib
import time
import typing as t

import paho.mqtt.client as paho

from .device_log import DeviceLog
from .losses import KEEPALIVE_SECONDS
from .sensor_clients import Client, ClientPool, Subscriber


class Will(t.NamedTuple):
    """A last will."""

    topic: str
    payload: bytes
    retain: bool = False


class Link(Client):
    """One connection of a device. It never reconnects.

    :param inbox: the only topic whose messages may arrive here.
    """

    log: DeviceLog

    def __init__(
        self,
        pool: ClientPool,
        name: str,
        is_mqtt5: bool,
        session_seconds: int,
        will: Will | None = None,
        inbox: str = "",
    ) -> None:
        super().__init__(pool, name, is_mqtt5, session_seconds, KEEPALIVE_SECONDS)
        self._session_seconds, self._inbox = session_seconds, inbox
        self.is_accepted = self.has_session = self.is_subscribed = False
        self.mqtt.on_connect = lambda _client, _data, flags, code, _more: self._record_connack(flags, code)
        self.mqtt.on_subscribe = lambda _client, _data, _packet, codes, _more: self._record_suback(codes[0])
        self.mqtt.on_message = lambda _client, _data, message: self._receive(message)
        if will:
            self.mqtt.will_set(will.topic, will.payload, qos=1, retain=will.retain)
        with contextlib.suppress(OSError):
            self.mqtt.reconnect()
        if will and self.is_open:
            self.log.wills[will.payload] = will.topic

    @property
    def is_open(self) -> bool:
        """Whether neither side has closed the connection."""
        return self.mqtt.socket() is not None

    def subscribe(self) -> None:
        self.mqtt.subscribe(self._inbox, qos=1)

    def leave(self) -> None:
        """Send DISCONNECT, and keep the session."""
        self.close(self._session_seconds)

    def drop(self) -> None:
        """Close the socket without DISCONNECT."""
        if self.is_open:
            self.mqtt._sock_close()  # paho has no public call for this
            self.log.counts["dropped links"] += 1

    def _record_connack(self, flags: paho.ConnectFlags, code: paho.ReasonCode) -> None:
        self.is_accepted, self.has_session = not code.is_failure, flags.session_present

    def _record_suback(self, code: paho.ReasonCode) -> None:
        self.is_subscribed = not code.is_failure

    def _receive(self, message: paho.MQTTMessage) -> None:
        if message.topic == self._inbox:
            self.log.record_delivery(message.topic, bytes(message.payload), time.monotonic())
        else:
            self.log.wrong_topic += 1


class Backend(Subscriber):
    """The subscriber of everything that the devices publish. It records when it loses the broker."""

    def __init__(self, pool: ClientPool, prefix: str) -> None:
        super().__init__(pool, prefix)
        self._prefix = f"{prefix}/"
        self.disconnected_at: list[float] = []
        self.mqtt.on_message = lambda _client, _data, message: self._receive(message)

    def _receive(self, message: paho.MQTTMessage) -> None:
        if message.topic.startswith(self._prefix):
            self.log.record_delivery(message.topic, bytes(message.payload), time.monotonic())
        else:  # a device's command must not count as delivered
            self.log.wrong_topic += 1

    def _record_disconnect(self) -> None:
        self.disconnected_at.append(time.monotonic())
