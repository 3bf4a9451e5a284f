# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Realistic MQTT traffic: a steady publisher, its subscriber, and a new client every second."""

from __future__ import annotations

import itertools
import threading
import time
import typing as t

import paho.mqtt.client as mqtt

from tests.integration.support.background import Background

from .mqtt import PORT, Credentials

STEADY_TOPIC = "steady"
PUBLISH_INTERVAL_SECONDS = 1 / 28  # of the steady publisher
CLIENT_TIMEOUT_SECONDS = 90.0  # for each step of a new client
MIN_GAP_SECONDS = 0.5  # shorter gaps between messages are not reported


class NewClientResult(t.NamedTuple):
    """When a new client started, and how long it took to receive its own message; None if it never did."""

    started_at: float
    seconds: float | None


class MqttTraffic(Background):
    """Runs the MQTT clients in the background and records their timing, on the ``time.monotonic`` clock."""

    def __init__(self, address: str, credentials: Credentials) -> None:
        super().__init__()
        self.address = address
        self.credentials = credentials
        self.sent: dict[int, float] = {}
        self.arrived: dict[int, float] = {}
        self.new_client_results: list[NewClientResult] = []
        self._client_threads: list[threading.Thread] = []

    def run(self) -> None:
        listener = self._connect("listener")
        listener.on_message = lambda _client, _data, message: self.arrived.setdefault(
            int(message.payload), time.monotonic()
        )
        listener.subscribe(STEADY_TOPIC, qos=1)
        publisher = self._connect("publisher")
        number, due, last_client_start = 0, time.monotonic(), 0.0
        while not self.stop_event.wait(max(0.0, due - time.monotonic())):
            due += PUBLISH_INTERVAL_SECONDS
            self.sent[number] = time.monotonic()
            publisher.publish(STEADY_TOPIC, str(number), qos=1)
            number += 1
            if time.monotonic() - last_client_start >= 1:
                last_client_start = time.monotonic()
                self._client_threads.append(
                    threading.Thread(
                        target=self._run_new_client,
                        args=(len(self._client_threads), last_client_start),
                        daemon=True,
                    )
                )
                self._client_threads[-1].start()
        self._drain_and_disconnect(listener, publisher)

    def _drain_and_disconnect(self, *clients: mqtt.Client) -> None:
        """Wait up to 30 s for messages in flight and for the new clients, then disconnect."""
        deadline = time.monotonic() + 30
        while len(self.arrived) < len(self.sent) and time.monotonic() < deadline:
            time.sleep(0.1)
        for thread in self._client_threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        for client in clients:
            _disconnect(client)

    def _connect(self, name: str) -> mqtt.Client:
        client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, name, protocol=mqtt.MQTTv5)
        client.username_pw_set(*self.credentials)
        connected = threading.Event()
        client.on_connect = lambda _client, _data, _flags, reason, _properties: (
            None if reason.is_failure else connected.set()
        )
        client.connect(self.address, PORT, keepalive=60)
        client.loop_start()
        if not connected.wait(CLIENT_TIMEOUT_SECONDS):
            raise OSError(f"the broker did not accept the connection of client {name}")
        return client

    def _run_new_client(self, number: int, started_at: float) -> None:
        """Connect, subscribe to a new topic, publish to it, and record when the message arrives."""
        received, subscribed = threading.Event(), threading.Event()
        seconds = None
        try:
            client = self._connect(f"new-{number}")
        except OSError:
            client = None
        if client:
            client.on_message = lambda *_message: received.set()
            client.on_subscribe = lambda *_suback: subscribed.set()
            client.subscribe(f"new/{number}", qos=1)
            if subscribed.wait(CLIENT_TIMEOUT_SECONDS):
                client.publish(f"new/{number}", "hello", qos=1)
                seconds = time.monotonic() - started_at if received.wait(CLIENT_TIMEOUT_SECONDS) else None
            _disconnect(client)
        self.new_client_results.append(NewClientResult(started_at, seconds))

    def list_delivery_gaps(self, begin: float, end: float) -> list[float]:
        """Return the durations of the gaps in the steady messages during this period, longest first."""
        times = [begin, *sorted(arrival for arrival in self.arrived.values() if begin <= arrival <= end), end]
        return sorted(
            (
                next_arrival - arrival
                for arrival, next_arrival in itertools.pairwise(times)
                if next_arrival - arrival >= MIN_GAP_SECONDS
            ),
            reverse=True,
        )

    def list_new_clients(self, begin: float, end: float) -> list[NewClientResult]:
        """Return the results of the new clients that started during this period, in order."""
        return sorted(result for result in self.new_client_results if begin <= result.started_at <= end)


def _disconnect(client: mqtt.Client) -> None:
    client.disconnect()
    client.loop_stop()
