# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Knows which members answer and lead. Each member has its own thread, so no call waits for an absent one."""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Iterable

from ..duty import start_thread, write_log_line
from ..grpc import Endpoint
from ..peers import read_status
from ..rules.call_relay import Demand, choose_member
from ..rules.raft_status import Status, get_applied, get_own_id, list_peers

# An election takes longer than a status is used, so a member cannot have fallen far behind meanwhile.
REFRESH_SECONDS, EXPIRY_SECONDS = 4.0, 8.0
RETRY_SECONDS, SLOW_RETRY_SECONDS = 0.05, 0.3
RESTART_SECONDS = 4.0  # an outage that lasts longer is not a planned restart


class Routes:
    """The members are asked for their status only when a call needs it, so an idle broker costs little."""

    def __init__(self, addresses: Iterable[str]) -> None:
        self._changed = threading.Condition()
        self._requests: dict[str, threading.Event] = {}  # by address; wakes the member's thread
        self._statuses: dict[str, tuple[float, Status]] = {}  # of the members that answer, with their times
        self._applied: dict[str, int] = {}  # the highest index that was seen, by raft group
        self._refreshed_at = 0.0
        self._missed_at: dict[str, float] = {}  # since when each raft group has had no leader
        self._returned_at: dict[str, float] = {}  # after a failure; infinite until the member answers
        with self._changed:
            self._add(addresses)

    def choose(self, demand: Demand) -> str | None:
        """Return the address for a call, or else None after a short wait."""
        with self._changed:
            now, statuses = time.monotonic(), self._list_statuses()
            address = choose_member(demand._replace(needs_leader=True), statuses, None)
            if address:
                self.refresh(REFRESH_SECONDS)
                return address
            is_long = now > self._missed_at.setdefault(demand.group, now) + RESTART_SECONDS
            seconds = SLOW_RETRY_SECONDS if is_long else RETRY_SECONDS
            self.refresh(seconds)
            silent = self._requests.keys() - statuses.keys()  # unless they have failed, one of them may lead
            if is_long:
                address = choose_member(demand, statuses, self._applied.get(demand.group, 0))
            elif all(self._returned_at.get(each) == math.inf for each in silent):
                address = choose_member(demand, statuses, None)
            if not address:
                self._changed.wait(seconds)
            return address

    def report_failure(self, address: str, may_restart: bool = True) -> None:
        """Send a member no more calls until it has answered with its status.

        :param may_restart: False if the member was only slow.
        """
        with self._changed:
            if may_restart:
                self._returned_at[address] = math.inf
            self._statuses.pop(address, None)

    def refresh(self, max_age_seconds: float) -> None:
        """Ask the members for their status unless that is recent, and do not wait for their answers."""
        with self._changed:
            if time.monotonic() >= self._refreshed_at + max_age_seconds:
                self._refreshed_at = time.monotonic()
                for request in self._requests.values():
                    request.set()

    def list_returned_ids(self, seconds: float) -> set[int | None]:
        """Return the raft ids of the members that started answering again in the last ``seconds``."""
        with self._changed:
            now = time.monotonic()
            recent = [each for each, at in self._returned_at.items() if 0 <= now - at < seconds]
            return {get_own_id(self._statuses[each][1]) for each in recent if each in self._statuses}

    def _list_statuses(self) -> dict[str, Status]:
        now = time.monotonic()
        return {each: status for each, (at, status) in self._statuses.items() if now < at + EXPIRY_SECONDS}

    def _add(self, addresses: Iterable[str]) -> None:
        for address in set(addresses) - self._requests.keys():
            self._requests[address] = threading.Event()
            self._requests[address].set()
            start_thread(self._watch, address)

    def _watch(self, address: str) -> None:
        member, request, had_answered = Endpoint(address), self._requests[address], True
        while request.wait():
            request.clear()
            status = read_status(member)
            if bool(status) != had_answered:
                had_answered = bool(status)
                write_log_line(f"call relay: {address} {'answers again' if status else 'does not answer'}")
            if not status:
                self.report_failure(address)
                continue
            with self._changed:
                self._statuses[address] = time.monotonic(), status
                if address in self._returned_at:
                    self._returned_at[address] = min(self._returned_at[address], time.monotonic())
                for group, index in get_applied(status).items():
                    self._applied[group] = max(index, self._applied.get(group, 0))
                for group in list(self._missed_at):
                    if choose_member(Demand(group, needs_leader=True), self._list_statuses(), None):
                        del self._missed_at[group]
                self._add(list_peers(status).values())  # ``scale`` adds members while the broker runs
                self._changed.notify_all()
