# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the broker reserved for new shared subscriptions, and gives it the groups that a member has got."""

from __future__ import annotations

import contextlib
import os
import time
import typing as t
from collections.abc import Callable, Hashable, Iterable, Iterator

from ...server import duties, share_groups
from ...server.protocol import GrpcCall
from ...server.share_groups import GroupPlan, build_group_request, build_placeholder_row
from ..broker_records import decode_readable, find_leader, read_broker_id
from ..broker_topics import count_rows
from ..duty import Duty, Pod
from ..grpc import CallFailed, Endpoint, NoAnswer
from ..rules.backoff import Backoff
from ..rules.raft_status import DATA

T = t.TypeVar("T")

CLIENTS_GROUPS_PATH = "/api/cluster/share-group/list?group_name=%2F&"  # a placeholder's name has no slash
POLL_SECONDS, ROUND_SECONDS = 2.0, 600.0
LIST_SECONDS, WRITE_SECONDS = 30.0, 10.0
REST_FACTOR = 50  # the pause after a round, relative to the processor time that its lists took


class SharedGroups(Duty):
    """Runs a round when the broker has another number of the clients' groups, and every ten minutes."""

    name = duties.SHARED_GROUPS
    is_required = False  # a group's messages wait in their topic, so its clients get them after the repair

    def __init__(self, pod: Pod) -> None:
        super().__init__(pod)
        self._admin = pod.connect(pod.settings.http_port)
        self._backoff = Backoff()
        self._count: int | None = None  # of the clients' groups before the last round
        self._round_due_at = 0.0

    def prepare(self) -> None:
        """Delete the groups that would keep the server from starting."""
        with contextlib.suppress(CallFailed):
            leader = find_leader(self, DATA)
            self._delete_excess(leader, self._read_plans(leader, reads_subscriptions=False))

    def tick(self) -> float:
        while not self.pod.admitted.wait(10):
            self.report_progress()
        count, now = count_rows(self._admin, CLIENTS_GROUPS_PATH), time.monotonic()
        is_due = now >= self._round_due_at
        if count == self._count and not is_due:
            return POLL_SECONDS
        # Only a deleted group must be found through the subscriptions, whose list can be long.
        reads_subscriptions = is_due or (count or 0) < (self._count or 0)
        leader, started_at = find_leader(self, DATA), time.thread_time()
        plans = self._read_plans(leader, reads_subscriptions)
        rest_seconds = min(REST_FACTOR * (time.thread_time() - started_at), LIST_SECONDS)
        due_at = now + ROUND_SECONDS if reads_subscriptions else self._round_due_at
        self._round_due_at = 0  # an error may come between a group's two writes
        before = self.counters.total()
        self._delete_excess(leader, plans)
        self._backoff.start_round(now)
        # The playbooks prepare a tenant's first groups, so a cluster without any gets no writes from here.
        problems = [self._repair(leader, plan, now) for plan in plans if plan.group_count]
        self.set_problem(next(filter(None, problems), ""))
        if self.counters.total() == before or not any(plan.unserved for plan in plans):
            self._round_due_at = min(due_at, self._backoff.next_due_at)
        self._count = count
        return max(POLL_SECONDS, rest_seconds)

    def _read_plans(self, leader: Endpoint, reads_subscriptions: bool) -> list[GroupPlan]:
        def read_list(call: GrpcCall, decode: Callable[[bytes], T]) -> Iterator[T]:
            return decode_readable(leader.stream(call, LIST_SECONDS), decode)

        return share_groups.read_plans(read_list, read_broker_id(self.pod.settings), reads_subscriptions)

    def _delete_excess(self, leader: Endpoint, plans: list[GroupPlan]) -> None:
        if calls := [
            build_group_request("Delete", plan.tenant, name) for plan in plans for name in plan.excess
        ]:
            self.log(f"deleting {len(calls)} group(s), because no server could start with so many names")
        for call in calls:
            self._write(leader, "excess_deleted", [call])

    def _repair(self, leader: Endpoint, plan: GroupPlan, now: float) -> str:
        """Make the writes that are due. Return the problem if a repair has not lasted or is impossible."""
        if plan.is_full:
            return "the reserve cannot be refilled, because the members store too many shared groups"
        is_waiting = False

        def take_turn(subject: Hashable) -> bool:
            nonlocal is_waiting
            is_due = self._backoff.take_turn((plan.tenant, subject), now)
            is_waiting |= not is_due
            return is_due

        if plan.missing_rows and take_turn(plan.group_count):  # only a new group allows more at once
            for _row in range(plan.missing_rows):
                self._write(leader, "reserve_added", build_placeholder_row(plan, os.urandom(6).hex()))
        deletions = {group.name: [build_group_request("Delete", *group[:2])] for group in plan.to_delete}
        for name in plan.unserved:
            calls = [*deletions.pop(name, ()), build_group_request("Create", plan.tenant, name)]
            if take_turn(name):
                self._write(leader, "groups_repaired", calls)
        for name, calls in deletions.items():
            if take_turn(name):
                self._write(leader, "placeholders_deleted", calls)
        return "the server keeps undoing the assignment of shared groups to the broker" if is_waiting else ""

    def _write(self, leader: Endpoint, event: str, calls: Iterable[GrpcCall]) -> None:
        """Send calls in their order. A rejected group must block no other, and the next round finds it."""
        self.counters[event] += 1
        try:
            for call in calls:
                leader.call(call, WRITE_SECONDS)
        except NoAnswer:
            raise
        except CallFailed:
            self.counters["writes_rejected"] += 1
        self.report_progress()
