# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An MQTT workload, independent of the collection: sensors that publish, and one persistent subscriber.

Each sensor has a connection and a topic, and publishes one numbered message a second at QoS 1. Half of the
sensors use MQTT 3.1.1, and half MQTT 5. A sensor skips its turn while its last message is unanswered. A new
client connects every two seconds, with each version in turn. One thread serves all connections.

Devices that come and go (``devices.py``) run alongside, in a thread of their own. They count in no figure of
the sensors.
"""

from __future__ import annotations

import contextlib
import itertools
import time
import typing as t
import uuid
from collections.abc import Callable

from tests.integration.support.background import Background
from tests.integration.support.eventually import wait_until

from .devices import Devices
from .mqtt import PORT, Credentials
from .sensor_clients import ClientPool, NewClient, Sensor, Subscriber
from .sensor_log import SensorFigures, SensorLog

STORAGE_TIMEOUT_SECONDS = 30  # how long clients stall if the broker dials a dead address
NEW_CLIENT_INTERVAL_SECONDS = 2.0
NEW_TOPICS_PER_SECOND = 10
LATE_MESSAGE_SECONDS = 5
PLANT_INTERVAL_SECONDS = 10


class Sensors(Background):
    """The workload, as a context. Entering waits until messages flow on every topic.

    :param creates_topics: also publish one message to each of ten new topics a second, once messages flow.
        These messages count in all figures except the gap.
    :param is_plant: each sensor publishes 200 bytes of JSON every 10 seconds, and no new client connects.
    :param device_seed: decides what the devices do. With None, or in a plant, no device comes and goes.
        A test that limits the delivery delay needs None: the broker reads a new topic's offset from raft, and
        delivers nothing while that call waits for a member.
    """

    def __init__(
        self,
        address: str,
        credentials: Credentials,
        count: int = 100,
        *,
        creates_topics: bool = False,
        port: int = PORT,
        is_plant: bool = False,
        device_seed: int | None = 1,
    ) -> None:
        super().__init__()
        self.address, self._prefix = address, f"sensors-{uuid.uuid4().hex[:6]}"
        self.log = SensorLog([f"{self._prefix}/{number}" for number in range(count)])
        self._pool = ClientPool(address, credentials, self.log, port, is_plant)
        self._subscriber = Subscriber(self._pool, self._prefix)
        self._sensors = self._pool.create_sensors()
        self._topic_creators = [
            Sensor(self._pool, f"{self._prefix}/new-v{version}", is_mqtt5=version == 5)
            for version in ((3, 5) if creates_topics else ())
        ]
        self._new_clients: list[NewClient] = []
        self._measured_until = 0.0
        self._has_devices = device_seed is not None and not is_plant
        self.devices = Devices(address, credentials, port, device_seed or 0)

    def __enter__(self) -> t.Self:
        super().__enter__()
        try:
            self.wait_for_flow()
            self.wait_for_flow()  # creating the topics has caused a backlog
        except BaseException:
            self.__exit__()
            raise
        if self._has_devices:
            self.devices.start()
        self._measured_until = time.monotonic()
        return self

    def __exit__(self, *_failure: object) -> None:
        if self.devices.is_alive():
            self.devices.__exit__()
        super().__exit__()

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

        :param timeout_seconds: a message that is not delivered after this time counts as missing. An
            MQTT 3.1.1 message may never have been stored, so it counts as missing five seconds after later
            messages have arrived from all sensors.
        """
        start, end = self._measured_until, time.monotonic()
        self._measured_until = end

        def summarize() -> SensorFigures:
            return self.log.summarize(start, end, time.monotonic())

        def has_recovered() -> bool:
            is_flowing = self.log.has_flowed_since(end)
            return is_flowing and not self.log.has_open_attempts(end) and not summarize().missing_mqtt5

        with contextlib.suppress(AssertionError):  # the figures show what did not recover
            wait_until(has_recovered, seconds=timeout_seconds)
            wait_until(summarize, lambda now: not now.missing and not now.unanswered, LATE_MESSAGE_SECONDS)
        assert self.is_alive(), "the workload is not running"
        assert self.devices.is_alive() == self._has_devices, "the devices are not running"
        return summarize()

    def run(self) -> None:
        sensors, creators = itertools.cycle(self._sensors), itertools.cycle(self._topic_creators)

        def create_topic() -> None:
            if self._topic_creators and self._measured_until:
                next(creators).publish_to_new_topic()

        seconds = PLANT_INTERVAL_SECONDS if self._pool.is_plant else 1
        intervals: dict[Callable[[], None], float] = {
            self._subscriber.keep_connected: 1,
            lambda: next(sensors).publish_unless_waiting(): seconds / len(self._sensors),
            self._connect_new_client: NEW_CLIENT_INTERVAL_SECONDS,
            create_topic: 1 / NEW_TOPICS_PER_SECOND,
        }
        if self._pool.is_plant:
            del intervals[self._connect_new_client]
        due = dict.fromkeys(intervals, time.monotonic())
        while not self.stop_event.is_set():
            for task, interval in intervals.items():
                if due[task] <= time.monotonic():
                    task()
                    due[task] = max(due[task] + interval, time.monotonic() - 1)
            self._pool.serve_sockets(min(due.values()) - time.monotonic())
        for client in (*self._sensors, *self._topic_creators, *self._new_clients, self._subscriber):
            client.close()
        self._pool.selector.close()

    def _connect_new_client(self) -> None:
        self._new_clients = [client for client in self._new_clients if not client.close_if_done()]
        number = len(self.log.attempts)
        self._new_clients.append(NewClient(self._pool, f"{self._prefix}-c{number}", is_mqtt5=number % 2 == 0))
