# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends many writes to the members, without letting a member fall so far behind that it loses records."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor

from ..base.errors import Refused
from ..base.wait import Waiter, describe_wait, wait_scope
from ..server.calls import FailedCall, read_raft_status
from ..server.metrics import RaftGroupView
from ..server.mqtt_calls import MqttClient
from .members import Members

T = t.TypeVar("T")

BATCH_SIZE = 100  # without the log hold, a member loses records when it is 1,000 raft entries behind
CONCURRENT_WRITES = 8


def write_all(
    members: Members,
    waiter: Waiter,
    raft_group: str,
    write: Callable[[MqttClient, T], None],
    items: Sequence[T],
) -> None:
    """Call ``write`` for each item, in any order. Afterwards, every member has applied the writes.

    :raises Refused: a write has failed, or a member does not keep up.
    """
    if not items:
        return
    mqtt = _wait_for_members(members, waiter, raft_group)
    with wait_scope(), ThreadPoolExecutor(CONCURRENT_WRITES) as pool:
        for start in range(0, len(items), BATCH_SIZE):
            describe_wait(f"{start} of {len(items)} records are written.")
            batch = items[start : start + BATCH_SIZE]
            list(pool.map(write, [mqtt] * len(batch), batch))
            mqtt = _wait_for_members(members, waiter, raft_group)


def _wait_for_members(members: Members, waiter: Waiter, raft_group: str) -> MqttClient:
    """Wait until all members have applied the current entries. Return a client that asks the leader first."""
    pods, target = list(members.pod_by_id.values()), 0
    for _attempt in waiter.poll(0.1):
        views = {pod: view for pod in pods if (view := _read_view(members.mqtt, pod, raft_group))}
        target = target or max((view.applied or 0 for view in views.values()), default=0)
        lagging = [pod for pod in pods if pod not in views or (views[pod].applied or 0) < target]
        if not lagging:
            leader_first = sorted((view.state != "Leader", pod) for pod, view in views.items())
            return dataclasses.replace(members.mqtt, pods=[pod for _is_follower, pod in leader_first])
        problem = f"Pod {lagging[0]} is down or lags in raft group {raft_group}"
        describe_wait(f"{problem}.")
    hint = "Run the ``broker`` playbook again when all members are healthy."
    raise Refused("lagging", f"{problem}, and could lose records through further writes.", hint)


def _read_view(mqtt: MqttClient, pod: str, raft_group: str) -> RaftGroupView | None:
    status = read_raft_status(mqtt.kube, mqtt.namespace, pod, mqtt.profile)
    return None if isinstance(status, FailedCall) else status.get(raft_group)
