# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The background client that publishes to a topic on each storage node, and subscribes to those topics.

A broker can stall while raft is healthy, and only a subscriber sees a late delivery. The client connects
through a port-forward, which needs no helper image and no NetworkPolicy rule.
"""

from __future__ import annotations

import json
import secrets
import threading
import time
import typing as t
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace

from ...base.errors import Forbidden, PcError, end_sentence
from ...k8s.client import Kube
from ...server.listeners import Listener
from ...server.shards import PROBE_TOPICS, find_nodes_with_client_topics
from . import topics
from .broker_lookup import BrokerLookup
from .message_log import Message, MessageLog
from .model import ProbeDisconnected, ProbeFailure, ProbeStatus, ProbeUnusable

if t.TYPE_CHECKING:
    from .mqtt_connection import MqttConnection

FIRST_PAYLOAD = b"{}"  # creates a topic
RECONNECT_SECONDS = 1.0
TOPIC_CREATION_PAUSE_SECONDS = 0.1  # each new topic takes three raft writes
# A topic has one message in flight. The broker queues a request, and may drop it after another 30 s.
ACKNOWLEDGEMENT_TIMEOUT_SECONDS = 45.0
PROCESS_PAUSE_THRESHOLD_SECONDS = 1.0
STOP_TIMEOUT_SECONDS = 2.0


class ClientProbe:
    """An MQTT client that runs from ``start`` until ``stop``. Times are ``time.monotonic`` values."""

    def __init__(
        self,
        lookup: BrokerLookup,
        ordinal_by_id: Mapping[int, int],
        choose_interval_seconds: Callable[[int], float],
    ) -> None:
        """Prepare the probe.

        :param choose_interval_seconds: returns the time between two messages to one topic, given the number
            of topics that can still work while a member is down.
        """
        self._choose_interval_seconds = choose_interval_seconds
        self.untested_ordinals: list[int] = []  # members that store or get topics, but have no test topic
        self.lookup = lookup
        self._ordinal_by_id = ordinal_by_id
        # An earlier run's id would bring that run's offsets, which are too high if a volume was replaced.
        self._client_id = f"placement-center-probe-{secrets.token_hex(4)}"
        self._log = MessageLog()
        self._undelivered: dict[tuple[str, bytes], Message] = {}
        self._topics: topics.TopicLeaders = {}
        self.misdelivered_count = 0  # deliveries whose payload was not published on their topic
        self._broker = ""
        self._failure: ProbeFailure | None = None
        self._progress_at = self._polled_at = time.monotonic()
        self._lock = threading.Lock()
        self._stop_event = threading.Event()
        self._thread = threading.Thread(target=self._run_until_stopped, name="client-probe", daemon=True)

    def start(self) -> None:
        """Start the background thread."""
        self._thread.start()

    def stop(self) -> None:
        """Disconnect from the broker."""
        if not self._stop_event.is_set():
            self._stop_event.set()
            self._thread.join(STOP_TIMEOUT_SECONDS)

    def get_status(self, since: float) -> ProbeStatus:
        """Return whether messages that were sent after ``since`` flow through all of the probe's topics."""
        now, failure = time.monotonic(), self._failure
        with self._lock:
            stalled = [
                topic
                for topic, leaders in self._topics.items()
                if not self._log.is_flowing(topic, len(leaders), since, now)
            ]
            problem = "" if self._topics else "No MQTT test message has been sent through a broker yet."
        if stalled:
            problem = (
                f"The broker in pod {self._broker} has not delivered the test messages that are stored on"
                f" {self._describe_storage(stalled)}."
            )
        return ProbeStatus(str(failure or problem), failure, now - self._progress_at)

    def measure(self, since: float) -> dict[str, t.Any]:
        """Return the measurements from ``since`` until now, with the keys of the receipt."""
        with self._lock:
            figures = self._log.measure(since, time.monotonic())
        return {**figures, "broker": self._broker, "members": self._list_ordinals(self._topics)}

    def has_topic_on(self, node_id: int) -> bool:
        """Return whether the test messages pass through this node's storage."""
        return any(node_id in leaders for leaders in self._topics.values())

    def try_listener(self, kube: Kube, listener: Listener, port: int) -> None:
        """Pass a message through a listener, or raise ProbeFailure. Call this after messages have flowed."""
        from . import mqtt_connection

        topic, client_id = next(iter(self._topics)), f"{self._client_id}-{listener.name}"
        try:
            _host, login = replace(self.lookup, kube=kube).find_broker()
            with mqtt_connection.MqttConnection(replace(login, port=port), client_id, listener) as connection:
                connection.connect(kube)
                connection.send_and_receive(topic, _build_payload(topic))
        except Exception as error:
            raise _convert_to_failure(error) from None

    def _list_ordinals(self, topic_names: Iterable[str]) -> list[int]:
        nodes = {node for topic in topic_names for node in self._topics[topic]}
        return sorted(ordinal for node, ordinal in self._ordinal_by_id.items() if node in nodes)

    def _describe_storage(self, topic_names: Sequence[str]) -> str:
        ordinals = self._list_ordinals(topic_names)
        places = [f"member {', '.join(map(str, ordinals))}"] if ordinals else []
        if any(node not in self._ordinal_by_id for topic in topic_names for node in self._topics[topic]):
            places.append("the broker's own volume")
        return " and on ".join(places)

    def _run_until_stopped(self) -> None:
        while not self._stop_event.is_set():
            try:
                self._run_connection()
            except Exception as error:
                self._failure = _convert_to_failure(error)
            self._stop_event.wait(RECONNECT_SECONDS)
            with self._lock:
                self._advance_clock(is_excluded=isinstance(self._failure, ProbeDisconnected))
        self.lookup.kube.close()

    def _advance_clock(self, is_excluded: bool) -> float:
        """Return the time, and exclude the time since the last call from the measurements if requested."""
        previous, self._polled_at = self._polled_at, time.monotonic()
        if is_excluded:
            self._log.excluded_intervals.append((previous, self._polled_at))
        return self._polled_at

    def _run_connection(self) -> None:
        try:
            host, login = self.lookup.find_broker()
        except ProbeFailure as failure:
            if self.lookup.kube.is_reachable(self.lookup.kube.request_timeout):
                raise
            raise ProbeDisconnected(
                "The MQTT test client cannot reach the API server, through which it connects to the broker."
            ) from failure
        from . import mqtt_connection  # imported late: a cluster without a broker needs no MQTT library

        self._broker = f"{login.namespace}/{login.pod}"
        with mqtt_connection.MqttConnection(login, self._client_id) as connection:
            connection.connect(self.lookup.kube)
            chosen = self._topics or self._create_topics(connection, host)
            connection.subscribe(chosen)
            with self._lock:
                self._advance_clock(is_excluded=isinstance(self._failure, ProbeDisconnected))
                self._topics, self._failure = chosen, None
            self._exchange_messages(connection)

    def _create_topics(self, connection: MqttConnection, broker_host: str) -> topics.TopicLeaders:
        """Create the missing topics, and return the topics to use."""
        shards = self.lookup.read_shards()
        created = set()
        for _attempt in PROBE_TOPICS:
            # A member that has just started is an engine only for a moment.
            engines = self.lookup.read_engines(self._ordinal_by_id, broker_host)
            topic = topics.choose_topic_to_create(shards, engines)
            if topic is None or self._stop_event.is_set():
                break
            if topic not in created:
                connection.wait_for_success(
                    connection.publish(topic, FIRST_PAYLOAD), "first message to a topic"
                )
                created.add(topic)
            self._stop_event.wait(TOPIC_CREATION_PAUSE_SECONDS)
            shards = self.lookup.read_shards()
            if any(shard.topic == topic for shard in shards):
                self._progress_at = time.monotonic()
        if chosen := topics.choose_topics(shards, {*engines, *self._ordinal_by_id}):
            untested = (engines | find_nodes_with_client_topics(shards)).difference(*chosen.values())
            self.untested_ordinals = sorted(
                ordinal for node, ordinal in self._ordinal_by_id.items() if node in untested
            )
            self._log.interval_seconds = self._choose_interval_seconds(
                topics.count_working_topics(chosen, self._ordinal_by_id)
            )
            return chosen
        raise ProbeFailure(
            "Cannot send MQTT test messages: the test topics have no available storage (message shard) on"
            " the broker or on any member."
        )

    def _exchange_messages(self, connection: MqttConnection) -> None:
        in_flight: dict[int, Message] = {}
        latest: dict[str, Message] = {}
        while not self._stop_event.is_set():
            connection.poll()
            with self._lock:
                now = self._advance_clock(
                    is_excluded=time.monotonic() - self._polled_at > PROCESS_PAUSE_THRESHOLD_SECONDS
                )
                self._record_answers(connection, in_flight, now)
                for topic in self._topics:
                    if topic in latest and not self._is_next_message_due(latest[topic], now):
                        continue
                    messages = self._log.messages.setdefault(topic, [])
                    payload = _build_payload(topic)
                    latest[topic] = self._undelivered[topic, payload] = Message(now)
                    messages.append(latest[topic])
                    in_flight[connection.publish(topic, payload)] = latest[topic]

    def _is_next_message_due(self, previous: Message, now: float) -> bool:
        is_answered = previous.is_refused or previous.acknowledged_at is not None
        wait_seconds = self._log.interval_seconds if is_answered else ACKNOWLEDGEMENT_TIMEOUT_SECONDS
        return now - previous.sent_at >= wait_seconds

    def _record_answers(self, connection: MqttConnection, in_flight: dict[int, Message], now: float) -> None:
        for packet in list(in_flight):
            is_accepted = connection.take_answer(packet, "message")
            if is_accepted:
                in_flight.pop(packet).acknowledged_at = now
            elif is_accepted is not None:
                in_flight.pop(packet).is_refused = True
        while connection.deliveries:
            topic, payload = connection.deliveries.pop()
            if message := self._undelivered.pop((topic, payload), None):
                message.delivered_at = now
            elif payload != FIRST_PAYLOAD and f'"{topic}"'.encode() not in payload:
                self.misdelivered_count += 1


def _build_payload(topic: str) -> bytes:
    return json.dumps({"probe": secrets.token_hex(8), "topic": topic}).encode()


def _convert_to_failure(error: Exception) -> ProbeFailure:
    if isinstance(error, ProbeFailure):
        return error
    if isinstance(error, PcError):
        return (ProbeUnusable if isinstance(error, Forbidden) else ProbeDisconnected)(
            end_sentence(str(error))
        )
    # paho raises many types for a malformed packet, and may quote it.
    return ProbeFailure(f"The MQTT client that sends the test messages failed with {type(error).__name__}.")
