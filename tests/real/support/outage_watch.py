# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records when a member is down, from its pod and its own raft metrics, without the collection's code."""

from __future__ import annotations

import contextlib
import time

import urllib3

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster, Object
from tests.integration.support.members.raw_grpc import read_metrics
from tests.integration.support.playbooks.upgrade_runs import list_unready_members

from .losses import Evidence, Period

INTERVAL_SECONDS = 1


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


class OutageWatch(Background):
    """Adds the members' outages to ``evidence``. An outage lasts until every group has a leader again."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self._cluster = cluster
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
