# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the subscriptions of persistent sessions across the broker's restarts.

The server stores subscriptions in raft, but does not load them. An UNSUBSCRIBE also deletes the client's
other subscriptions from raft, though not from the broker's memory. This duty stores those again, and keeps a
copy on the volume for a restart that comes first.
"""

from __future__ import annotations

import itertools
import threading
import time
from collections.abc import Iterator

from ...server import admin_lists, duties
from ...server.admin_lists import Row, encode_subscription
from ...server.cache_updates import Action, CacheUpdate, Resource, build_requests
from ...server.client_events import Event
from ...server.deliveries import DECOY_TENANT
from ...server.mqtt_records import TENANT, Subscription, build_request, decode_session, decode_subscription
from ..broker_cache import update_cache
from ..broker_records import decode_readable, find_leader, read_broker_id
from ..client_events import EventReader
from ..duty import Duty, Pod
from ..grpc import LIST_TIMEOUT_SECONDS, CallFailed, Endpoint
from ..rules.raft_status import DATA, METADATA
from ..rules.subscriptions import (
    MAX_RECORD_BYTES,
    LateChanges,
    PersistentSessions,
    compute_key,
    compute_raft_key,
)
from ..subscription_copy import SubscriptionCopy

PROBE = "placement-center-agent"  # the client ID and the filter of the test subscription
UNREACHABLE = (
    "the members cannot reach the broker, so new subscriptions stay inactive; run the broker playbook"
)
ECHO_SECONDS = 0.3  # a member sends a write to the broker after storing it
POLL_SECONDS = 0.9  # an endpoint keeps its connection for a second
MAX_REST_SECONDS = 60
LATE_EVENTS_MS = 2000 * MAX_REST_SECONDS  # the copy has every change that is this much older than the stop
MAX_WRITES_PER_ROUND = 50  # so that the broker's list is still current at the last write
REST_FACTOR = 40  # the pause after a comparison, relative to the processor time that it took


class Subscriptions(Duty):
    """Admits clients when the members reach the broker, and when the broker has the stored subscriptions."""

    name = duties.SUBSCRIPTIONS
    is_required = False  # messages stay stored, so a subscription that is loaded late misses none

    def __init__(self, pod: Pod, reach_seconds: float = 40, load_seconds: float = 20) -> None:
        """Admit clients after these times even if the members or the broker are not done."""
        super().__init__(pod)
        self._reach_seconds, self._load_seconds = reach_seconds, load_seconds
        self._broker = pod.connect(pod.settings.http_port)
        self._copy = SubscriptionCopy(pod.settings.data_dir)
        self._leader: Endpoint | None = None
        self._may_load, self._is_loaded = threading.Event(), threading.Event()
        self._loaded_keys: set[int] = set()
        self._sending_since: float | None = None
        self._is_reached = self._has_load_failed = False
        self._compared_index: int | None = None

    def admit(self) -> None:
        try:
            self.wait_for_port(self.pod.settings.mqtt_port)  # the server ignores earlier subscriptions
            deadline = time.monotonic() + self._reach_seconds
            self.retry(lambda: self._check_reach(deadline))
        finally:
            self.waiting_for = ""
            self._may_load.set()
        # The server matches each subscription against every topic. Clients get in if that takes long.
        while not (self._is_loaded.wait(0.1) or self._has_load_failed):
            if self._sending_since and time.monotonic() - self._sending_since > self._load_seconds:
                return
            if self.waiting_for or self._sending_since:
                self.report_progress()

    def tick(self) -> float | None:
        if not self._may_load.wait(1):
            return 0
        if not self._is_loaded.is_set():
            try:
                self.retry(self._load)
            except Exception:
                self._has_load_failed = True
                raise
            self._loaded_keys.clear()
            self._is_loaded.set()
        if not self._is_reached:
            self._check_reach(0)
        return self._compare_after_change() if self._is_reached else 10

    def _check_reach(self, deadline: float) -> None:
        """Check that a subscription comes back from raft. Raise CallFailed until the deadline if not."""
        try:
            self._is_reached = self._is_probe_echoed()
            if not self._is_reached:
                raise CallFailed(UNREACHABLE)
        except CallFailed:
            if time.monotonic() < deadline:
                raise
        self.set_problem("" if self._is_reached else UNREACHABLE)

    def _is_probe_echoed(self) -> bool:
        leader = find_leader(self, METADATA)
        row = admin_lists.build_subscription_row(TENANT, PROBE, PROBE, read_broker_id(self.pod.settings))
        leader.call(build_request("SetSubscribe", PROBE, PROBE, encode_subscription(row, int(time.time()))))
        try:
            for seconds in (0.01, 0.02, 0.05, 0.1, 0.3, 0.5, 1):
                time.sleep(seconds)
                if any(each["client_id"] == PROBE for each in list(self._list_active(PROBE))):
                    return True
            return False
        finally:
            leader.call(build_request("DeleteSubscribe", PROBE, PROBE))

    def _load(self) -> None:
        """Send the subscriptions that an earlier attempt has not sent."""
        sessions = PersistentSessions(
            decode_readable(find_leader(self, DATA).stream(build_request("ListSession")), decode_session)
        )
        batch_keys: list[int] = []

        def select() -> Iterator[CacheUpdate]:
            for subscription in self._list_at_start():
                key = compute_key(subscription)
                if key in self._loaded_keys or not sessions.has_owner_of(subscription):
                    continue
                if len(subscription.record) >= MAX_RECORD_BYTES:
                    self.log("skipped a record of 1 MiB or more")
                    continue
                batch_keys.append(key)
                yield CacheUpdate(Resource.SUBSCRIPTION, subscription.record)

        broker = self.pod.connect(self.pod.settings.grpc_port)
        for request in build_requests(select()):
            self._sending_since = self._sending_since or time.monotonic()
            broker.call(request, LIST_TIMEOUT_SECONDS)
            self.report_progress()
            self._loaded_keys.update(batch_keys)
            batch_keys.clear()

    def _list_at_start(self) -> Iterator[Subscription]:
        """Yield the stored subscriptions, and then those that the broker had in addition when it stopped."""
        copied_at_ms = self._copy.read_time_ms()
        missing = set(map(compute_key, self._copy.read_rows()))
        changes = LateChanges(self._read_late_events(copied_at_ms) if copied_at_ms else (), copied_at_ms or 0)
        missing.update(compute_key(row) for row, _time in changes.apply(()))
        for subscription in self._list_stored(find_leader(self, METADATA)):
            missing.discard(compute_key(subscription))
            yield subscription
        for row, existed_at in changes.apply(self._copy.read_rows() if missing else ()):
            if compute_key(row) in missing:
                yield decode_subscription(encode_subscription(row, existed_at))

    def _read_late_events(self, since_ms: int) -> Iterator[Event]:
        """Yield no more events after an error, because the clients must not wait for the events' shard."""
        try:
            yield from EventReader(self).read_earlier(since_ms, LATE_EVENTS_MS)
        except CallFailed as error:
            self.log(f"cannot read the clients' last events: {error}")

    def _compare_after_change(self) -> float:
        """Compare the broker's subscriptions with raft's if raft has changed. Return the seconds to wait."""
        try:
            leader = self._leader = self._leader or find_leader(self, METADATA)
            view = leader.read_status().get(METADATA)
        except CallFailed:  # without a leader, no subscription changes
            view = None
        if view is None or view.leader != view.id:
            self._leader = None
            return 2 * POLL_SECONDS
        if view.applied == self._compared_index or self.pod.stopping.is_set():
            return POLL_SECONDS
        time.sleep(ECHO_SECONDS)
        processor_seconds = time.thread_time()
        missing = self._copy_active()
        missing.difference_update(map(compute_raft_key, self._list_stored(leader)))
        seconds = REST_FACTOR * (time.thread_time() - processor_seconds)
        if missing and self._store(leader, missing):
            return 0
        self._compared_index = view.applied
        return min(max(seconds, 0.5), MAX_REST_SECONDS)

    def _copy_active(self) -> set[int]:
        """Copy the broker's subscriptions to the volume, and return their raft keys."""
        keys: set[int] = set()

        def list_rows() -> Iterator[Row]:
            for row in self._list_active():
                if row["client_id"] != PROBE:
                    keys.add(compute_raft_key(row))
                    yield row

        rows = list_rows()
        try:
            self._copy.write(rows)
            self.set_problem("")
        except OSError as error:
            self.set_problem(f"cannot copy the subscriptions to the volume: {error}")
            keys.update(map(compute_raft_key, rows))
        return keys

    def _store(self, leader: Endpoint, keys: set[int]) -> bool:
        """Store some of the broker's subscriptions with these raft keys. Return whether there were any."""
        time.sleep(ECHO_SECONDS)
        active = (row for row in self._list_active() if compute_raft_key(row) in keys)
        rows, now = list(itertools.islice(active, MAX_WRITES_PER_ROUND)), int(time.time())
        # Each write adds delivery entries. A deletion in no tenant removes the old entries and nothing else.
        update_cache(
            self,
            (
                CacheUpdate(Resource.SUBSCRIPTION, encode_subscription(each, now), action)
                for row in rows
                for each, action in ((row | {"tenant": ""}, Action.DELETE), (row, Action.CREATE))
            ),
        )
        for row in rows:
            leader.call(
                build_request("SetSubscribe", row["client_id"], row["path"], encode_subscription(row, now))
            )
            self.counters["stored_again"] += 1
        return bool(rows)

    def _list_active(self, client_id_part: str = "") -> Iterator[Row]:
        path = admin_lists.build_list_path("subscribe", client_id_part)
        rows = self._broker.stream_rows(path, timeout_seconds=LIST_TIMEOUT_SECONDS)
        return (row for row in rows if row["tenant"] != DECOY_TENANT)

    def _list_stored(self, leader: Endpoint) -> Iterator[Subscription]:
        return decode_readable(leader.stream(build_request("ListSubscribe")), decode_subscription)
