# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the highest rate at which a broker acknowledges messages."""

from __future__ import annotations

import time
import typing as t
import uuid

from tests.real.support.mqtt import PORT, Credentials
from tests.real.support.sensor_clients import ClientPool
from tests.real.support.sensor_log import SensorLog

CLIENT_COUNT = 16
SECONDS = 10
WARM_UP_SECONDS = 120


class Rate(t.NamedTuple):
    """The result of one measurement."""

    per_second: float
    refused: int
    client_load: float  # the share of one processor; near 1, the clients limit the rate

    def __str__(self) -> str:
        return (
            f"{self.per_second:.0f} a second, {self.refused} refused, clients at {self.client_load:.0%} CPU"
        )


def measure_rate(address: str, credentials: Credentials, port: int = PORT) -> Rate:
    """Return the rate of sensors that publish again as soon as they have a PUBACK, without a subscriber.

    :raises TimeoutError: a topic accepts no message.
    """
    prefix = f"rate-{uuid.uuid4().hex[:6]}"
    log = SensorLog([f"{prefix}/{number}" for number in range(CLIENT_COUNT)])
    pool = ClientPool(address, credentials, log, port)
    sensors = pool.create_sensors()

    def publish(seconds: float) -> None:
        log.readings.clear()
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for sensor in sensors:
                sensor.publish_unless_waiting()
            pool.serve_sockets(0.01)

    try:
        for _second in range(WARM_UP_SECONDS):
            publish(1)
            if {each.topic for each in log.readings.values() if each.acknowledged_at} == set(log.topics):
                break
        else:
            raise TimeoutError(f"The broker at {address} does not accept messages on all new topics.")
        start, cpu_start = time.monotonic(), time.thread_time()
        publish(SECONDS)
        end, cpu_seconds = time.monotonic(), time.thread_time() - cpu_start
    finally:
        for sensor in sensors:
            sensor.close()
        pool.selector.close()
    figures = log.summarize(start, end, end)
    return Rate(figures.acknowledged / (end - start), figures.refused, cpu_seconds / (end - start))
