# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds connections in raft, because the broker writes no event for one that ends before it is accepted.

That happens when a client stops waiting for its CONNACK while a member is down.
"""

from __future__ import annotations

import collections
import contextlib
import time

from ..server.mqtt_records import build_request, decode_session_connection
from .broker_records import decode_readable, find_leader
from .duty import Duty
from .grpc import CallFailed, Endpoint
from .rules.crashed_sessions import compute_key
from .rules.raft_status import DATA

POLL_SECONDS = 2.0
SETTLE_SECONDS = 0.5  # the broker accepts a connection after it has stored the session
REST_FACTOR = 100  # the pause after a list, relative to the processor time that it took


class NewConnections:
    """Reads the stored sessions after each change. ``run`` needs its own thread."""

    def __init__(self, duty: Duty, started_at: int) -> None:
        self.batches: collections.deque[list[str]] = collections.deque(maxlen=10)  # the clients' keys
        self._duty, self._started_at = duty, started_at
        self._leader: Endpoint | None = None
        self._index: int | None = None
        self._known: set[int] = set()  # hashes of the records

    def run(self) -> None:
        """Add a batch whenever sessions name new connections. Never returns."""
        while True:
            processor_seconds = time.thread_time()
            with contextlib.suppress(CallFailed):
                self._check_sessions()
            time.sleep(max(POLL_SECONDS, REST_FACTOR * (time.thread_time() - processor_seconds)))

    def _check_sessions(self) -> None:
        leader, self._leader = self._leader or find_leader(self._duty, DATA), None
        view = leader.read_status().get(DATA)
        if view is None or view.leader != view.id:
            return
        self._leader = leader
        if view.applied == self._index:
            return
        known, keys = set(), []
        for session in decode_readable(
            leader.stream(build_request("ListSession")), decode_session_connection
        ):
            if (session.connected_at or 0) >= self._started_at:
                known.add(hash(session.record))
                if hash(session.record) not in self._known:
                    keys.append(compute_key(session.client_id))
        self._index, self._known = view.applied, known
        time.sleep(SETTLE_SECONDS)
        self.batches.append(keys)
