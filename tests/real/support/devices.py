# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An MQTT workload of devices that come and go, independent of the collection. One thread serves them all.

Meters sleep and get queued commands, phones have wills and retained states, and visitors never return
(``device_scripts.py``). Each kind uses MQTT 3.1.1 and 5, and sometimes drops its link. One persistent
subscriber reads what they publish. Together they open about one connection and send two messages a second.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import queue
import random
import time
import uuid

from tests.integration.support.background import Background
from tests.integration.support.eventually import wait_until

from .device_clients import Backend
from .device_log import DeviceLog
from .device_scripts import Script, Scripts, wait
from .losses import Account, Evidence, Period, account_for
from .mqtt import PORT, Credentials
from .sensor_clients import Client, ClientPool

METER_COUNT, PHONE_COUNT = 12, 6
VISITOR_INTERVAL_SECONDS = 8
TURN_SECONDS = 0.1
RETRY_SECONDS = 15
TOPIC_REPAIR_SECONDS = 120


class Devices(Background):
    """The workload, as a context.

    :param seed: decides each device's choices. The broker's speed decides when a device makes them.
    """

    def __init__(self, address: str, credentials: Credentials, port: int = PORT, seed: int = 1) -> None:
        super().__init__()
        self._prefix, self._seed = f"dev-{uuid.uuid4().hex[:6]}", seed
        self.log = DeviceLog([])
        self._pool = ClientPool(address, credentials, self.log, port)
        self.backend = Backend(self._pool, self._prefix)
        self._commander = Client(self._pool, f"{self._prefix}-commander", is_mqtt5=True)
        self._scripts = Scripts(self._pool, self.log, self._prefix, self._commander)
        self._running: list[Script[None]] = []
        self._topics_to_test: queue.SimpleQueue[str] = queue.SimpleQueue()

    def account(self, evidence: Evidence, start: float = 0, timeout_seconds: float = 120) -> Account:
        """Wake the meters, wait for the messages that were sent since ``start``, and return their account."""
        period = Period(start, time.monotonic())
        evidence = dataclasses.replace(evidence, crashes=self.log.crashes)

        def read_account() -> Account:
            return account_for(list(self.log.readings.values()), period, evidence)

        self._scripts.wake_calls += 1
        with contextlib.suppress(AssertionError):  # the account shows what has not arrived
            wait_until(read_account, lambda account: not account.outside_limits, timeout_seconds, pause=1)
        assert self.is_alive(), "the devices are not running"
        return read_account()

    def list_unusable_topics(self, timeout_seconds: float = TOPIC_REPAIR_SECONDS) -> list[str]:
        """Publish to every topic that a message or a will has named. Return those that deliver nothing."""
        start, topics = time.monotonic(), self.log.list_topics()

        def list_silent() -> list[str]:
            return self.log.list_silent_topics(start, topics)

        while (silent := list_silent()) and time.monotonic() < start + timeout_seconds:
            self._scripts.wake_calls += 1  # each meter then tests its own command topic
            for topic in silent:
                if topic.startswith(f"{self._prefix}/"):
                    self._topics_to_test.put(topic)
            with contextlib.suppress(AssertionError):
                wait_until(list_silent, lambda left: not left, RETRY_SECONDS, pause=1)
        assert self.is_alive(), "the devices are not running"
        return silent

    def run(self) -> None:
        self._running += [self._keep_connected(), self._send_visitors(), self._test_topics()]
        self._running += [self._scripts.run_meter(n, self._seed_dice("meter", n)) for n in range(METER_COUNT)]
        self._running += [self._scripts.run_phone(n, self._seed_dice("phone", n)) for n in range(PHONE_COUNT)]
        while not self.stop_event.is_set():
            for script in list(self._running):
                try:
                    next(script)
                except StopIteration:
                    self._running.remove(script)
            next_turn = time.monotonic() + TURN_SECONDS
            while (seconds := next_turn - time.monotonic()) > 0:
                self._pool.serve_sockets(seconds)
        for script in self._running:
            script.close()
        self._commander.close()
        self.backend.close()
        self._pool.selector.close()

    def _seed_dice(self, kind: str, number: int) -> random.Random:
        return random.Random(f"{self._seed} {kind} {number}")

    def _keep_connected(self) -> Script[None]:
        while True:
            self.backend.keep_connected()
            self._commander.keep_connected()
            yield from wait(1)

    def _send_visitors(self) -> Script[None]:
        for number in itertools.count():
            self._running.append(self._scripts.run_visitor(number, self._seed_dice("visitor", number)))
            yield from wait(VISITOR_INTERVAL_SECONDS)

    def _test_topics(self) -> Script[None]:
        while True:
            for _topic in range(min(5, self._topics_to_test.qsize())):
                topic = self._topics_to_test.get()
                self._commander.publish(topic, self._scripts.build_payload(topic))
            yield
