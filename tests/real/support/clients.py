# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""MQTT clients as people have them: one that publishes steadily, one that listens to it, and a new one each
second.
"""

from __future__ import annotations

import itertools
import threading
import time
import typing as t

import paho.mqtt.client as mqtt

from tests.integration.support.background import Background

from .mqtt import PORT, Credentials

STEADY_TOPIC = "steady"
PUBLISH_INTERVAL_SECONDS = 1 / 28  # seconds between two messages of the steady one
CLIENT_TIMEOUT_SECONDS = 90.0  # seconds that a new client is given
MIN_GAP_SECONDS = 0.5  # a time without a message that is one to tell of


class NewClientResult(t.NamedTuple):
    """A client that came at ``at`` and had its own message back after ``seconds``; None: never."""

    started_at: float
    seconds: float | None


class MqttTraffic(Background):
    """All of them, as a context. Times are those of ``time.monotonic``."""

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
        number, due, newest = 0, time.monotonic(), 0.0
        while not self.stop_event.wait(max(0.0, due - time.monotonic())):
            due += PUBLISH_INTERVAL_SECONDS
            self.sent[number] = time.monotonic()
            publisher.publish(STEADY_TOPIC, str(number), qos=1)
            number += 1
            if time.monotonic() - newest >= 1:
                newest = time.monotonic()
                self._client_threads.append(
                    threading.Thread(
                        target=self._run_new_client, args=(len(self._client_threads), newest), daemon=True
                    )
                )
                self._client_threads[-1].start()
        self._drain_and_disconnect(listener, publisher)

    def _drain_and_disconnect(self, *clients: mqtt.Client) -> None:
        """What is still on its way may arrive."""
        end = time.monotonic() + 30
        while len(self.arrived) < len(self.sent) and time.monotonic() < end:
            time.sleep(0.1)
        for thread in self._client_threads:
            thread.join(max(0.0, end - time.monotonic()))
        for client in clients:
            _disconnect(client)

    def _connect(self, name: str) -> mqtt.Client:
        client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, name, protocol=mqtt.MQTTv5)
        client.username_pw_set(*self.credentials)
        there = threading.Event()
        client.on_connect = lambda _client, _data, _flags, reason, _properties: (
            None if reason.is_failure else there.set()
        )
        client.connect(self.address, PORT, keepalive=60)
        client.loop_start()
        if not there.wait(CLIENT_TIMEOUT_SECONDS):
            raise OSError(f"the broker does not let {name} in")
        return client

    def _run_new_client(self, number: int, began: float) -> None:
        """Connect, subscribe to a topic that nobody had before, publish on it, and wait for the message."""
        back, heard = threading.Event(), threading.Event()
        seconds = None
        try:
            client = self._connect(f"new-{number}")
        except OSError:
            client = None
        if client:
            client.on_message = lambda *_message: back.set()
            client.on_subscribe = lambda *_said: heard.set()
            client.subscribe(f"new/{number}", qos=1)
            if heard.wait(CLIENT_TIMEOUT_SECONDS):
                client.publish(f"new/{number}", "hello", qos=1)
                seconds = time.monotonic() - began if back.wait(CLIENT_TIMEOUT_SECONDS) else None
            _disconnect(client)
        self.new_client_results.append(NewClientResult(began, seconds))

    def list_delivery_gaps(self, begin: float, end: float) -> list[float]:
        """The times without a steady message, longest first."""
        times = [begin, *sorted(at for at in self.arrived.values() if begin <= at <= end), end]
        return sorted(
            (then - at for at, then in itertools.pairwise(times) if then - at >= MIN_GAP_SECONDS),
            reverse=True,
        )

    def list_new_clients(self, begin: float, end: float) -> list[NewClientResult]:
        """The new clients of a span, in their order."""
        return sorted(each for each in self.new_client_results if begin <= each.started_at <= end)


def _disconnect(client: mqtt.Client) -> None:
    client.disconnect()
    client.loop_stop()
