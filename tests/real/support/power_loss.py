# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures what a power loss costs a publisher and a persistent subscriber."""

from __future__ import annotations

import contextlib
import time
import typing as t
import uuid
from collections.abc import Callable, Container, Sequence

from tests.integration.support.background import Background
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned

from .broker import POD, Broker
from .mqtt import Connection

NEW_MESSAGES, PAUSE_SECONDS = 150, 0.05


class PowerLoss(t.NamedTuple):
    """The result of one power loss."""

    topic: str
    acknowledged: int
    lost: int
    lost_seconds: float  # from the acknowledgement of the first lost message to the power loss
    skipped: int  # of the new messages
    cut_at: float  # on the monotonic clock

    def __str__(self) -> str:
        return (
            f"{self.lost} of {self.acknowledged} acknowledged messages lost, those of the last"
            f" {self.lost_seconds:.1f} s; {self.skipped} of {NEW_MESSAGES} new messages skipped"
        )


class NumberWriter(Background):
    """Passes consecutive numbers to a function, until that function fails or returns True."""

    def __init__(self, write: Callable[[str], object], pause_seconds: float = PAUSE_SECONDS) -> None:
        super().__init__()
        self._write, self._pause_seconds = write, pause_seconds
        self.times: list[float] = []  # of the acknowledgements

    def run(self) -> None:
        with contextlib.suppress(Exception):
            while not self.stop_event.wait(self._pause_seconds):
                if self._write(str(len(self.times))):
                    return
                self.times.append(time.monotonic())

    def list_lost(self, stored: Container[str]) -> list[float]:
        """Return when each number that is not stored was acknowledged."""
        return [when for number, when in enumerate(self.times) if str(number) not in stored]


def measure_power_loss(broker: Broker, after_seconds: float, pods: Sequence[str] = (POD,)) -> PowerLoss:
    """Publish to a new topic for this long, cut the power of these pods, and publish again."""
    name = uuid.uuid4().hex[:8]
    topic = f"power/{name}"
    with contextlib.ExitStack() as stack:
        stack.enter_context(broker.connect(name, keep_session=True)).subscribe(topic)
        sender = stack.enter_context(broker.connect())
        publisher = stack.enter_context(NumberWriter(lambda number: sender.publish(topic, number) != 0))
        wait_until(lambda: publisher.times, pause=0.01)
        time.sleep(after_seconds)
        with unplanned.cut_power(broker.cluster, *pods) as cut_at:
            stack.close()
    new = {f"new-{number}" for number in range(NEW_MESSAGES)}
    with broker.connect(name, resume=True) as subscriber, broker.connect() as client:
        for payload in sorted(new):
            client.publish_until_accepted(topic, payload)
        skipped = new - read_payloads(subscriber, new)
        client.subscribe(topic)  # a new subscription starts at the oldest message
        stored = read_payloads(client, new)
    lost = publisher.list_lost(stored)
    lost_seconds = cut_at - min(lost, default=cut_at)
    return PowerLoss(topic, len(publisher.times), len(lost), lost_seconds, len(skipped), cut_at)


def read_payloads(client: Connection, expected: set[str]) -> set[str]:
    """Return what a client has received, after waiting up to a minute for the expected payloads."""
    with contextlib.suppress(AssertionError):
        wait_until(lambda: expected <= {each.payload for each in client.received}, seconds=60)
    return {each.payload for each in client.received}
