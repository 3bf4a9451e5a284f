# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A blocking MQTT 5 connection to a RobustMQ broker."""

from __future__ import annotations

import ssl
import threading
import typing as t
import uuid

import paho.mqtt.client as paho
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties
from paho.mqtt.reasoncodes import ReasonCode
from paho.mqtt.subscribeoptions import SubscribeOptions

from tests.integration.support.eventually import wait_until

PORT, TLS_PORT = 1883, 1885
TIMEOUT_SECONDS = 45.0  # longer than the 30 s after which the broker gives up on a storage node
SESSION_SECONDS = 1800  # the broker's default maximum
SUCCESS, NOT_AUTHORIZED = 0x00, 0x87
# The broker marks a retained message with this user property, and does not set MQTT's retain flag.
RETAINED_MARK = "retain_push_flag"


class Credentials(t.NamedTuple):
    """An MQTT user."""

    user: str
    password: str


class Message(t.NamedTuple):
    """A message that the broker delivered."""

    topic: str
    payload: str
    is_retained: bool = False


class LoginRejected(OSError):
    """The broker answered CONNECT with a failure."""


class Connection:
    """One connection, as a context. Delivered messages collect in ``received``."""

    def __init__(
        self,
        address: str,
        credentials: Credentials,
        client_id: str = "",
        *,
        resume: bool = False,
        keep_session: bool = False,
        will: tuple[str, str] | None = None,
        will_delay_seconds: int = 0,
        tls: ssl.SSLContext | None = None,
    ) -> None:
        """Connect and log in.

        :param resume: continue the session of ``client_id``.
        :param keep_session: the session and its subscriptions outlive this connection.
        :param will: the topic and payload of a last will.
        :raises OSError: the broker does not answer, or rejects the login.
        """
        self.received: list[Message] = []
        self._answers: dict[int, ReasonCode] = {}  # by packet id; 0 is the answer to CONNECT
        self._answered = threading.Condition()
        self._client = client = paho.Client(
            paho.CallbackAPIVersion.VERSION2,
            client_id or uuid.uuid4().hex[:12],
            protocol=paho.MQTTv5,
            reconnect_on_failure=False,
        )
        client.username_pw_set(*credentials)
        if will:
            will_properties = Properties(PacketTypes.WILLMESSAGE)
            if will_delay_seconds:
                will_properties.WillDelayInterval = will_delay_seconds
            client.will_set(*will, qos=1, properties=will_properties)
        client.on_connect = lambda _client, _data, _flags, code, _properties: self._record(0, code)
        client.on_publish = lambda _client, _data, packet, code, _properties: self._record(packet, code)
        client.on_subscribe = lambda _client, _data, packet, codes, _more: self._record(packet, codes[0])
        client.on_message = lambda _client, _data, message: self._receive(message)
        self._session_seconds = SESSION_SECONDS if keep_session else 0
        properties = self._build_properties(PacketTypes.CONNECT)
        keepalive = 10 if will else 600  # the broker sends a will only when this time has run out
        if tls:
            client.tls_set_context(tls)
        client.connect(
            address,
            TLS_PORT if tls else PORT,
            keepalive=keepalive,
            clean_start=not resume,
            properties=properties,
        )
        client.loop_start()
        code = self._wait_for_answer(0)
        if code != SUCCESS:
            self.close()
            raise TimeoutError("no answer to CONNECT") if code is None else LoginRejected(f"code {code}")

    def __enter__(self) -> t.Self:
        return self

    def __exit__(self, *_failure: object) -> None:
        self.close()

    def close(self) -> None:
        """Disconnect."""
        # A resumed session keeps its old expiry unless DISCONNECT sets another.
        self._client.disconnect(properties=self._build_properties(PacketTypes.DISCONNECT))
        self._client.loop_stop()

    def drop(self) -> None:
        """End the connection without a DISCONNECT packet, as a device that crashes does."""
        self._client.loop_stop()
        stream = self._client.socket()
        assert stream
        stream.close()

    def publish(self, topic: str, payload: str, retain: bool = False, qos: int = 1) -> int | None:
        """Return the reason code of the acknowledgement, or None if none arrives."""
        return self._wait_for_answer(self._client.publish(topic, payload, qos=qos, retain=retain).mid)

    def publish_until_accepted(self, topic: str, payload: str) -> None:
        """Publish again after a refusal. A busy server can refuse a new topic's first message."""
        wait_until(lambda: self.publish(topic, payload) == SUCCESS, seconds=30, pause=0.5)

    def subscribe(self, topic_filter: str) -> None:
        """Subscribe at QoS 1, without retained messages.

        :raises OSError: the broker does not grant the subscription.
        """
        options = SubscribeOptions(qos=1, retainHandling=SubscribeOptions.RETAIN_DO_NOT_SEND)
        _result, packet = self._client.subscribe(topic_filter, options=options)
        if packet is None or self._wait_for_answer(packet) != 1:
            raise OSError(f"the broker does not grant a subscription to {topic_filter}")

    def request_retained(self, topic_filter: str, qos: int = 0) -> None:
        """Subscribe with retained messages, without waiting for the SUBACK.

        The broker sends at most 10 retained messages and then reads nothing from this connection for 20 s.
        With ``qos=1`` that also delays the deliveries to all other subscribers.
        """
        self._client.subscribe(topic_filter, qos=qos)

    def _build_properties(self, packet_type: int) -> Properties:
        properties = Properties(packet_type)
        properties.SessionExpiryInterval = self._session_seconds
        return properties

    def _receive(self, message: paho.MQTTMessage) -> None:
        marks = dict(getattr(message.properties, "UserProperty", ()))
        self.received.append(
            Message(message.topic, message.payload.decode(errors="replace"), RETAINED_MARK in marks)
        )

    def _record(self, packet: int, code: ReasonCode) -> None:
        with self._answered:
            self._answers[packet] = code
            self._answered.notify_all()

    def _wait_for_answer(self, packet: int) -> int | None:
        with self._answered:
            self._answered.wait_for(lambda: packet in self._answers, TIMEOUT_SECONDS)
            code = self._answers.pop(packet, None)
        return None if code is None else int(code.value)
