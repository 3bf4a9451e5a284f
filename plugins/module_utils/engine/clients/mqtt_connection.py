# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An MQTT 5 connection to a broker's pod through a port-forward. Only this file uses paho-mqtt."""

from __future__ import annotations

import contextlib
import time
import typing as t
from collections.abc import Callable, Iterable

from ...k8s.client import Kube
from ...server.listeners import MQTT, Listener
from .model import BrokerLogin, ProbeFailure, ProbeUnusable
from .pod_stream import ANSWER_TIMEOUT_SECONDS, open_stream

try:
    from paho import mqtt
    from paho.mqtt import client as paho
    from paho.mqtt.packettypes import PacketTypes
    from paho.mqtt.properties import Properties
    from paho.mqtt.subscribeoptions import SubscribeOptions
except ImportError:
    HAS_PAHO = False
else:
    HAS_PAHO = not mqtt.__version__.startswith(("1.", "2.0."))

UNUSED_HOST = "broker.invalid"
KEEPALIVE_SECONDS = 120  # a stalled broker can leave a ping unanswered for a minute
MESSAGE_EXPIRY_SECONDS = 300  # the broker replays unexpired messages to the next run
POLL_SECONDS = 0.05
FIRST_FAILURE_CODE = 0x80
ACCESS_DENIED_CODES = (0x86, 0x87, 0x8A)  # bad user name or password, not authorized, banned
_CONNECT_ID = 0  # CONNECT has no packet id, and no other packet has this one


class MqttConnection(contextlib.ExitStack):
    """One connection, for use by one thread. Every method raises ProbeFailure if the connection fails."""

    def __init__(self, login: BrokerLogin, client_id: str, listener: Listener = MQTT) -> None:
        super().__init__()
        if not HAS_PAHO:
            raise ProbeUnusable("The Python package paho-mqtt 2.1 or later is not installed.")
        self.deliveries: list[tuple[str, bytes]] = []  # topic and payload; the caller removes them
        self._retained: dict[str, bytes] = {}  # payloads by topic
        self._login, self._listener = login, listener
        self._title = f"The broker in pod {login.namespace}/{login.pod}"
        self._codes: dict[int, int] = {}  # the broker's reason codes by packet id
        self._client = client = paho.Client(
            paho.CallbackAPIVersion.VERSION2,
            client_id,
            protocol=paho.MQTTv5,
            transport="websockets" if listener.is_websocket else "tcp",
            reconnect_on_failure=False,
        )
        client.username_pw_set(login.username, login.password)
        client.max_inflight_messages_set(0)
        client.on_connect = lambda _client, _data, _flags, code, _more: self._record(_CONNECT_ID, [code])
        client.on_publish = lambda _client, _data, packet, code, _more: self._record(packet, [code])
        client.on_subscribe = lambda _client, _data, packet, codes, _more: self._record(packet, codes)
        client.on_message = lambda _client, _data, message: self._receive(message)

    def connect(self, kube: Kube, session_seconds: int = 0) -> None:
        """Open the port-forward and log in. With ``session_seconds``, the session is persistent."""
        login = self._login
        stream = self.enter_context(
            open_stream(kube, login.namespace, login.pod, login.port, self._listener.has_tls)
        )
        # A port-forward selects its pod by name, and the credentials belong to one pod of that name.
        pods = kube.list_objects("Pod", login.namespace, field_selector=f"metadata.name={login.pod}").items
        if [pod["metadata"]["uid"] for pod in pods] != [login.uid]:
            raise ProbeFailure(f"{self._title} is restarting.")

        properties = _build_properties(PacketTypes.CONNECT, SessionExpiryInterval=session_seconds)
        # paho has no public way to use WebSocket on a given socket.
        vars(self._client)["_create_socket_connection"] = lambda: stream
        self._client.connect_timeout = ANSWER_TIMEOUT_SECONDS
        self._client.connect(
            UNUSED_HOST, keepalive=KEEPALIVE_SECONDS, clean_start=not session_seconds, properties=properties
        )
        self.callback(self._client.disconnect)
        self.wait_for_success(_CONNECT_ID, "login")

    def subscribe(self, topics: Iterable[str], qos: int = 0) -> None:
        """Subscribe to topics. At QoS 1, all subscribers wait for this distant client's answers."""
        options = SubscribeOptions(qos=qos, retainHandling=SubscribeOptions.RETAIN_DO_NOT_SEND)
        _result, packet = self._client.subscribe([(topic, options) for topic in topics])
        self.wait_for_success(packet or -1, "subscription")

    def read_retained(self, topic: str) -> bytes:
        """Return a topic's retained message. RobustMQ 0.4.11 confirms that subscription only 20 s later."""
        self._client.subscribe(topic)
        self.wait_for_delivery(lambda: topic in self._retained)
        return self._retained[topic]

    def publish(
        self, topic: str, payload: bytes, expiry_seconds: int = MESSAGE_EXPIRY_SECONDS, retain: bool = False
    ) -> int:
        """Send a message at QoS 1, and return its packet id."""
        properties = _build_properties(PacketTypes.PUBLISH, MessageExpiryInterval=expiry_seconds)
        return self._client.publish(topic, payload, qos=1, retain=retain, properties=properties).mid

    def send_and_receive(self, topic: str, payload: bytes) -> None:
        """Subscribe to a topic, and block until a new message has come back."""
        self.subscribe([topic])
        self.wait_for_success(self.publish(topic, payload), "message")
        self.wait_for_delivery(lambda: (topic, payload) in self.deliveries)

    def wait_for_delivery(self, has_arrived: Callable[[], object]) -> None:
        """Process packets until a message has arrived."""
        deadline = time.monotonic() + ANSWER_TIMEOUT_SECONDS
        while not has_arrived():
            if time.monotonic() > deadline:
                raise ProbeFailure(
                    f"{self._title} did not deliver the probe's message in {ANSWER_TIMEOUT_SECONDS:.0f} s."
                )
            self.poll()

    def poll(self) -> None:
        """Wait briefly for packets from the broker, and process them."""
        known_count = len(self._codes)
        if self._client.loop(POLL_SECONDS) != paho.MQTT_ERR_SUCCESS and len(self._codes) == known_count:
            raise ProbeFailure(f"{self._title} refused or closed the connection to port {self._login.port}.")

    def take_answer(self, packet: int, subject: str) -> bool | None:
        """Return whether the broker accepted a packet, or None if the broker has not answered yet."""
        code = self._codes.pop(packet, None)
        if code in ACCESS_DENIED_CODES:
            raise ProbeUnusable(
                f"{self._title} rejected the probe's {subject}: the MQTT credentials are wrong or not"
                " authorized."
            )
        return None if code is None else code < FIRST_FAILURE_CODE

    def wait_for_success(self, packet: int, subject: str) -> None:
        """Block until the broker has accepted a packet."""
        deadline = time.monotonic() + ANSWER_TIMEOUT_SECONDS
        while (is_accepted := self.take_answer(packet, subject)) is None:
            if time.monotonic() > deadline:
                raise ProbeFailure(
                    f"{self._title} did not answer the probe's {subject} in {ANSWER_TIMEOUT_SECONDS:.0f} s."
                )
            self.poll()
        if not is_accepted:
            raise ProbeFailure(f"{self._title} rejected the probe's {subject}.")

    def _receive(self, message: t.Any) -> None:
        self.deliveries.append((message.topic, bytes(message.payload)))
        # RobustMQ 0.4.11 sets a user property instead of the retain flag.
        if message.retain or "retain_push_flag" in dict(getattr(message.properties, "UserProperty", ())):
            self._retained[message.topic] = bytes(message.payload)

    def _record(self, packet: int, codes: Iterable[t.Any]) -> None:
        self._codes[packet] = max((code.value for code in codes), default=FIRST_FAILURE_CODE)


def _build_properties(packet_type: int, **values: int) -> Properties:
    properties: Properties = t.cast(t.Any, Properties)(packet_type)
    for name, value in values.items():
        setattr(properties, name, value)
    return properties
