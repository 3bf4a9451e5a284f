# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a session offline as soon as its connection has ended, or has stopped acknowledging packets.

The server keeps such a session online for twice its keep-alive. Each of its messages would stop all
deliveries for up to 20 seconds, and would then be dropped. An offline session keeps its messages.

This duty changes only the broker's memory, so last wills and the expiry of sessions stay as they are. The
change has no precondition, so the duty checks again, and undoes it if the client has returned meanwhile.
"""

from __future__ import annotations

import contextlib
import math
import time
from collections.abc import Iterable, Iterator

from ...server import admin_lists, duties
from ...server.admin_lists import MAX_SAMPLE_ROWS, Row
from ...server.cache_updates import Action, CacheUpdate, Resource
from ...server.client_events import CONNECTED, Event
from ...server.mqtt_records import TENANT, build_request, decode_session_connection
from ..broker_cache import update_cache
from ..broker_records import decode_readable, find_leader
from ..client_events import EventReader
from ..duty import Duty, Pod
from ..grpc import TIMEOUT_SECONDS, CallFailed
from ..new_connections import NewConnections
from ..redelivery import Redelivery
from ..rules import crashed_sessions as rules
from ..rules.raft_status import DATA
from ..tcp_peers import Peers, encode_peer

EVENTS_SECONDS, IDLE_SECONDS = 0.5, 0.9  # an endpoint keeps its connection for a second
RECHECK_SECONDS = 1.0  # by then a member has sent the session of a connection that ended at once
WATCH_SECONDS = 30  # how long after a change the event of the client's return can still arrive
ROUND_SECONDS = 0.3
MAX_SINGLE_LOOKUPS = 100  # for more sessions, one list from raft is faster
LIST_SECONDS, RAFT_RETRY_SECONDS = 60, 10
REST_FACTOR = 100  # the pause after reading the sockets, relative to the processor time used


class CrashedSessions(Duty):
    """The broker's events give each client's address, and the kernel shows when that connection ends."""

    name = duties.CRASHED_SESSIONS
    is_required = False  # it has no work before clients connect, and a closed broker would serve none of them

    def __init__(self, pod: Pod) -> None:
        super().__init__(pod)
        self._broker = pod.connect(pod.settings.http_port)
        self._started_at = int(time.time())
        self._events: EventReader | None = None
        self._events_due_at = 0.0
        self._redelivery, self._peers = Redelivery(self), Peers()
        self._new_connections = NewConnections(self, self._started_at)
        # All of these have keys of ``rules.compute_key``.
        self._working: dict[str, bytes] = {}  # the address of a client's latest connection
        self._broken: dict[str, bytes] = {}  # the same, for a connection that has ended or is silent
        self._unseen: set[str] = set()  # the kernel has not shown that connection, which may use QUIC
        self._due_at: dict[str, float] = {}  # when to look at a client's session
        self._changed_at: dict[str, float] = {}

    def tick(self) -> float | None:
        if self._events is None:
            if not self.pod.admitted.wait(1):
                return 0
            events = EventReader(self)  # clients can connect before this duty's first check
            self._note_events(events.read_earlier(self._started_at * 1000, math.inf))
            self._events = events
            self._redelivery.start()
            self.start_thread(self._new_connections.run)
        if time.monotonic() >= self._events_due_at:
            self._note_events(self._events.read())
        self._note_stored_connections()
        if not (self._working or self._broken or self._due_at):
            return IDLE_SECONDS
        processor_seconds = time.thread_time()
        self._watch_sockets()
        seconds = min(max(REST_FACTOR * (time.thread_time() - processor_seconds), 0.25), 1)
        return 0.05 if self._correct_due_sessions() else seconds

    def _note_events(self, events: Iterable[Event]) -> None:
        times: dict[str, int] = {}
        for event in events:
            key = rules.compute_key(event.client_id)
            if event.kind == CONNECTED and event.time_ms >= times.get(key, self._started_at * 1000):
                times[key], self._working[key] = event.time_ms, encode_peer(event.subject)
                self._broken.pop(key, None)
                self._unseen.add(key)
                self._redelivery.note_return(key, event.time_ms / 1000 - 0.1)
                if key in self._changed_at:
                    self._due_at[key] = 0
        now = time.monotonic()
        self._changed_at = {key: at for key, at in self._changed_at.items() if now - at < WATCH_SECONDS}
        self._events_due_at = now + EVENTS_SECONDS

    def _note_stored_connections(self) -> None:
        """Look at new connections without an event. A dead one can also have replaced a working one."""
        while self._new_connections.batches:
            keys = self._new_connections.batches.popleft()
            for key in keys:
                if key not in self._working or len(keys) <= MAX_SINGLE_LOOKUPS:
                    self._due_at.setdefault(key, 0)

    def _watch_sockets(self) -> None:
        peers = self._peers.read()
        self._unseen = {
            key
            for key in self._unseen
            if (peer := self._working.get(key, self._broken.get(key))) and peer not in peers
        }
        for key in [key for key, peer in self._working.items() if not peers.get(peer)]:
            self._broken[key], self._due_at[key] = self._working.pop(key), 0
            self._redelivery.note_departure(key)
        for key, peer in list(self._broken.items()):
            if peers.get(peer):
                self._working[key], self._due_at[key] = self._broken.pop(key), 0
                self._redelivery.note_return(key, time.time() - 1)
            elif peer not in peers and key not in self._due_at:
                del self._broken[key]

    def _correct_due_sessions(self) -> bool:
        """Return whether a session was due."""
        now = time.monotonic()
        due = [key for key, due_at in self._due_at.items() if due_at <= now]
        if len(due) > MAX_SINGLE_LOOKUPS:
            with contextlib.suppress(CallFailed):  # the broker's lists are slower, but need no member
                self._correct_from_raft(due)
        looked_up, unlisted, deadline = [], [], time.monotonic() + ROUND_SECONDS
        for key in reversed(due):  # the latest crash must not wait behind many earlier ones
            if key in self._due_at and time.monotonic() < deadline:
                looked_up.append(key)
                try:
                    is_listed = self._correct_from_lists(key)
                except CallFailed:  # others' long IDs can make a list too slow, and a member can store wills
                    is_listed = False
                unlisted += [] if is_listed else [key]
        if unlisted:
            try:
                self._correct_from_raft(unlisted)
            except CallFailed:  # other clients must not wait for a leader
                self._due_at.update(dict.fromkeys(unlisted, time.monotonic() + RAFT_RETRY_SECONDS))
        for key in looked_up:
            if self._due_at.get(key, now + 1) <= now:
                del self._due_at[key]
        return bool(due)

    def _correct_from_lists(self, key: str) -> bool:
        """Correct a session from the broker's memory. Return False if its samples omit the client."""
        peer = self._working.get(key, self._broken.get(key))
        rows, is_complete = self._list("client", key)
        if own := [row for row in rows if encode_peer(row["mqtt_connection"]["source_ip_addr"]) == peer]:
            latest = max(own, key=lambda row: row["connection_id"])
            if latest["session"]:
                connection_id = rules.choose_connection(rows, latest, key in self._working)
                self._set_connection(key, latest["session"], connection_id)
                if connection_id is not None and key not in self._working:  # such as a QUIC client
                    self._redelivery.note_return(key, 0)
            return True
        if not is_complete:
            return False
        # The broker has closed the connection, but takes the session offline only on a member's request.
        sessions, is_complete = self._list("session", key)
        for session in sessions:
            if all(session["connection_id"] != row["connection_id"] for row in filter(rules.is_open, rows)):
                self._set_connection(key, session, None)
        return is_complete or bool(sessions)

    def _list(self, kind: str, key: str) -> tuple[list[Row], bool]:
        """Return a client's rows, and whether the broker has listed all of them."""
        rows, count = [], 0
        for row in self._broker.stream_rows(admin_lists.build_list_path(kind, rules.get_id_part(key))):
            count += 1
            if rules.compute_key(row["client_id"]) == key:
                rows.append(row)
        return rows, count < MAX_SAMPLE_ROWS

    def _set_connection(self, key: str, session: Row, connection_id: int | None) -> None:
        if session["connection_id"] != connection_id:
            self._changed_at[key] = time.monotonic()
            record = admin_lists.encode_session(session, connection_id)
            update_cache(self, [CacheUpdate(Resource.SESSION, record, Action.UPDATE)])
            self._due_at[key] = time.monotonic() + RECHECK_SECONDS
            if connection_id is None and key not in self._broken:
                self._redelivery.note_departure(key)
            self.counters["taken_offline" if connection_id is None else "taken_online"] += 1

    def _correct_from_raft(self, keys: list[str]) -> None:
        """Correct the stored ones of these sessions. Raft has no clean session of MQTT 3.1.1."""
        # Raft does not show whether a connection works, so the kernel must have shown the connection.
        wanted = {key for key in keys if key in self._broken and key not in self._unseen}
        wanted.update(key for key in keys if key in self._working and key in self._changed_at)
        if not wanted:
            return
        leader, found = find_leader(self, DATA), []
        if len(wanted) <= MAX_SINGLE_LOOKUPS and all(map(rules.is_complete_id, wanted)):
            requests = [(build_request("ListSession", TENANT, key), TIMEOUT_SECONDS) for key in wanted]
        else:
            requests = [(build_request("ListSession"), LIST_SECONDS)]
        records = (record for request in requests for record in leader.stream(*request))

        def select() -> Iterator[CacheUpdate]:
            for session in decode_readable(records, decode_session_connection):
                key = rules.compute_key(session.client_id)
                if key not in wanted:
                    continue
                found.append(key)
                self._changed_at[key] = time.monotonic()
                # A connection's number from before the broker's start can now be another client's.
                is_online = key in self._working and (session.connected_at or 0) >= self._started_at
                record = session.record if is_online else session.offline_record
                yield CacheUpdate(Resource.SESSION, record, Action.UPDATE)

        update_cache(self, select())
        self.counters["corrected_from_raft"] += len(found)
        self._unseen.update(wanted.difference(found))  # raft need not be asked again
        for key in found:
            self._due_at.pop(key, None)
