# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each kind of device does. A script is a generator that yields whenever it waits."""

from __future__ import annotations

import contextlib
import itertools
import random
import time
import typing as t
from collections.abc import Callable, Generator, Iterator

from .device_clients import Link, Will
from .device_log import DeviceLog
from .losses import UNNOTICED_SECONDS, Period
from .mqtt import SESSION_SECONDS, TIMEOUT_SECONDS
from .sensor_clients import Client, ClientPool
from .sensor_log import Reading

T = t.TypeVar("T")
Script = Generator[None, None, T]

VISITOR_SESSION_SECONDS = 60
PHONE_SESSION_SECONDS = 30  # phones return shortly before and shortly after their sessions expire
COMMAND_WAIT_SECONDS = 30
COMMAND_MEMORY_SECONDS = 600  # a meter no longer stays awake for an older command


def wait(seconds: float, is_done: Callable[[], object] = bool) -> Script[None]:
    """Yield until the condition is true or the time is over."""
    deadline = time.monotonic() + seconds
    while not is_done() and time.monotonic() < deadline:
        yield


def _wait_on_link(link: Link, seconds: float, is_done: Callable[[], object] = bool) -> Script[None]:
    for _turn in wait(seconds, lambda: is_done() or not link.is_open):
        link.mqtt.loop_misc()
        yield


class Scripts:
    """The scripts of one set of devices.

    :param commander: the connected client that sends the meters their commands.
    """

    def __init__(self, pool: ClientPool, log: DeviceLog, prefix: str, commander: Client) -> None:
        self._pool, self._log, self._prefix, self._commander = pool, log, prefix, commander
        self._numbers = itertools.count(1)
        self.wake_calls = 0  # an increase ends the sleep of every meter

    def run_meter(self, number: int, dice: random.Random) -> Script[None]:
        """Wake up, send a reading, fetch the commands that were queued in a persistent session, and sleep.

        A meter gets no command while the broker takes its dropped link for open. Such a command would stop
        all deliveries for seconds, and the sensors' delay would show only that.
        """
        name, inbox = f"{self._prefix}-m{number}", f"{self._prefix}-commands/{number}"
        commands: list[Reading] = []
        is_subscribed, fetched_at = False, time.monotonic()

        def has_all_commands() -> bool:
            oldest = time.monotonic() - COMMAND_MEMORY_SECONDS
            commands[:] = [
                c for c in commands if c.sent_at > oldest and not c.delivered_at and not c.is_refused
            ]
            return not commands

        yield from wait(dice.uniform(0, 15))
        while True:
            will_drop, sleep_seconds, count = dice.random() < 0.1, dice.uniform(5, 40), dice.randint(1, 2)
            wake_calls = self.wake_calls
            with self._open(name, number % 2 == 0, SESSION_SECONDS, inbox=inbox) as link:
                if (yield from self._wait_for_connack(link)):
                    if is_subscribed and not link.has_session:
                        self._log.counts["lost sessions"] += 1
                    if not (is_subscribed and link.has_session):
                        is_subscribed = yield from self._subscribe(link)
                    yield from self._publish(link, f"{self._prefix}/meters/{number}")
                    yield from _wait_on_link(link, COMMAND_WAIT_SECONDS, has_all_commands)
                    yield from _wait_on_link(link, 1)
                    fetched_at = time.monotonic() if link.is_open else fetched_at
                has_crashed = link.is_open and (will_drop or not link.is_accepted)
                departure = Period(now := time.monotonic(), now + (UNNOTICED_SECONDS if has_crashed else 1))
                if has_crashed:
                    self._log.crashes.setdefault(inbox, []).append(Period(fetched_at, departure.end))
                    link.drop()
            yield from wait(departure.end + 2 - now)
            if is_subscribed and self._commander.mqtt.is_connected():
                commands += [self._commander.publish(inbox, self.build_payload(inbox)) for _ in range(count)]
            yield from self._sleep(sleep_seconds, wake_calls)

    def run_phone(self, number: int, dice: random.Random) -> Script[None]:
        """Keep a retained state and a will, lose the link or leave, and return, at times with a new ID."""
        topic, name = f"{self._prefix}/phones/{number}", f"{self._prefix}-p{number}"
        yield from wait(dice.uniform(0, 15))
        for visit in itertools.count(1):
            will_drop, away_seconds = dice.random() < 0.5, dice.uniform(2, 70)
            pauses = [dice.uniform(5, 15) for _state in range(dice.randint(1, 4))]
            name = f"{self._prefix}-p{number}-{visit}" if dice.random() < 0.25 else name
            will = Will(topic, self.build_payload(topic), retain=True)
            with self._open(name, number % 2 == 0, PHONE_SESSION_SECONDS, will) as link:
                for seconds in pauses if (yield from self._wait_for_connack(link)) else ():
                    yield from self._publish(link, topic, retain=True)
                    yield from _wait_on_link(link, seconds)
                if will_drop:
                    link.drop()
            yield from wait(away_seconds)

    def run_visitor(self, number: int, dice: random.Random) -> Script[None]:
        """Connect once with a new client ID, send one message, and never return.

        An MQTT 5 visitor leaves a session of a minute behind. The message or the will can name a new topic.
        """
        is_mqtt5, will_drop, will_subscribe = dice.random() < 0.7, dice.random() < 0.3, dice.random() < 0.3
        shared_topic, new_topic = f"{self._prefix}/visitors", f"{self._prefix}/new/{number}"
        new_part = dice.choices(("message", "will", "nothing"), (3, 2, 5))[0]
        will = Will(new_topic, self.build_payload(new_topic)) if new_part == "will" else None
        seconds = VISITOR_SESSION_SECONDS if is_mqtt5 or will else 0  # a clean 3.1.1 session sends no will
        name, inbox = f"{self._prefix}-v{number}", f"{self._prefix}-replies/{number}"
        with self._open(name, is_mqtt5, seconds, will, inbox) as link:
            if (yield from self._wait_for_connack(link)):
                if will_subscribe:
                    yield from self._subscribe(link)
                yield from self._publish(link, new_topic if new_part == "message" else shared_topic)
            if will_drop:
                link.drop()

    def build_payload(self, topic: str) -> bytes:
        """Return a payload that no other message has."""
        return f"{topic} {next(self._numbers)}".encode()

    @contextlib.contextmanager
    def _open(
        self, name: str, is_mqtt5: bool, session_seconds: int, will: Will | None = None, inbox: str = ""
    ) -> Iterator[Link]:
        link = Link(self._pool, name, is_mqtt5, session_seconds, will, inbox)
        try:
            yield link
        finally:
            link.leave()

    def _sleep(self, seconds: float, wake_calls: int) -> Script[None]:
        yield from wait(seconds, lambda: self.wake_calls > wake_calls)

    def _wait_for_connack(self, link: Link) -> Script[bool]:
        """Return whether the broker accepts the client. A ping now would end the wait too early."""
        yield from wait(TIMEOUT_SECONDS, lambda: link.is_accepted or not link.is_open)
        self._log.counts["connections" if link.is_accepted else "failed connections"] += 1
        return link.is_accepted

    def _subscribe(self, link: Link) -> Script[bool]:
        link.subscribe()
        yield from _wait_on_link(link, TIMEOUT_SECONDS, lambda: link.is_subscribed)
        return link.is_subscribed

    def _publish(self, link: Link, topic: str, retain: bool = False) -> Script[None]:
        if link.is_open:
            reading = link.publish(topic, self.build_payload(topic), retain)
            yield from _wait_on_link(
                link, TIMEOUT_SECONDS, lambda: reading.acknowledged_at or reading.is_refused
            )
