# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records the members' outages and the broker's troubles, without the collection's code."""

from __future__ import annotations

import contextlib
import re
import subprocess
import time

import urllib3

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster, Object
from tests.integration.support.members.member_processes import find_server_pid_in_pod
from tests.integration.support.members.raw_grpc import read_metrics
from tests.integration.support.playbooks.upgrade_runs import list_unready_members

from .broker import HTTP_PORT, POD
from .losses import Evidence, Period

INTERVAL_SECONDS = 1
BROKER_INTERVAL_SECONDS = 3
_FAILED_WRITES = re.compile(rb'^storage_engine_ops_fail_total\{operation="write"\} (\d+)$', re.M)


def read_all_metrics(cluster: Cluster) -> list[Object]:
    """Return every member's raft metrics; empty if a member is not Ready or does not answer."""
    if list_unready_members(cluster):
        return []
    pods = {pod["metadata"]["name"]: pod for pod in cluster.get("pods")["items"]}
    ordinals = {name.removeprefix(f"{NAME}-") for name in pods} | set(map(str, cluster.ordinals))
    try:
        return [
            read_metrics(pods[f"{NAME}-{each}"]["status"]["podIP"]) for each in ordinals if each.isdecimal()
        ]
    except (KeyError, OSError, ValueError):
        return []


def has_leaders(members: list[Object]) -> bool:
    """Return whether each raft group has one leader, which all these members know. False without members."""

    def is_led(group: str) -> bool:
        views = [member.get(group, {}) for member in members]
        leaders = [view["id"] for view in views if view.get("state") == "Leader"]
        known = {None if view.get("state") == "Shutdown" else view.get("current_leader") for view in views}
        return len(leaders) == 1 and known == set(leaders)

    groups = {group for member in members for group in member}
    return bool(groups) and all(map(is_led, groups))


def count_failed_writes(cluster: Cluster) -> int | None:
    """Return how many writes the broker has failed since it started; None if it does not say."""
    if not (pid := find_server_pid_in_pod(cluster, POD)):
        return None
    curl = ["curl", "-s", "-m", "2", "--noproxy", "*", f"http://127.0.0.1:{HTTP_PORT}/metrics"]
    reply = subprocess.run(["nsenter", "-t", str(pid), "-n", *curl], capture_output=True, check=False)
    return int(match[1]) if (match := _FAILED_WRITES.search(reply.stdout)) else None


class OutageWatch(Background):
    """Adds what it sees to ``evidence``. An outage lasts until every group has a leader."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self._cluster = cluster
        self._failed_count, self._counted_at = 0, 0.0
        self.evidence = Evidence()

    def run(self) -> None:
        outages, up_at, was_up = self.evidence.member_outages, time.monotonic(), True
        while not self.stop_event.wait(INTERVAL_SECONDS):
            started_at = time.monotonic()
            with contextlib.suppress(AssertionError, urllib3.exceptions.HTTPError):  # of the API server
                is_up = has_leaders(read_all_metrics(self._cluster))
                if was_up and not is_up:
                    outages.append(Period(up_at))
                elif is_up and not was_up:
                    outages[-1] = outages[-1]._replace(end=time.monotonic())
                was_up, up_at = is_up, started_at if is_up else up_at
                if started_at > self._counted_at + BROKER_INTERVAL_SECONDS:
                    self._record_failed_writes()

    def _record_failed_writes(self) -> None:
        started_at = time.monotonic()
        if (count := count_failed_writes(self._cluster)) is None:
            return
        if count and count != self._failed_count:
            self.evidence.failed_writes.append(Period(self._counted_at, time.monotonic()))
        self._failed_count, self._counted_at = count, started_at
