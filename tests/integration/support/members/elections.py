# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Force elections until a chosen member leads, or until the raft groups have different leaders."""

from __future__ import annotations

import contextlib

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.raw_grpc import put_key, read_v0_1_metrics
from tests.integration.support.playbooks.call_health import get_reason_codes, probe_health
from tests.integration.support.playbooks.health_cases import (
    ELECTION_CODES,
    poll_until_healthy,
    read_member_ip,
)

ATTEMPTS = 20  # each attempt succeeds more often than not
HEALTH_OPTIONS: Object = {"request_timeout": 2, "min_free_percent": 0}
# For ``pc_env``. A real server ignores these variables.
QUICK_ELECTIONS = {
    "REFERENCE_HEARTBEAT_MS": "200",
    "REFERENCE_ELECTION_MIN_MS": "1500",
    "REFERENCE_ELECTION_MAX_MS": "3000",
}


def make_leader(cluster: Cluster, winner: int) -> None:
    """Make one of three members the leader of the group with the clients' keys.

    The cluster need not be healthy. Each process draws its election timeout once, so chance alone may never
    elect ``winner``. A longer log than the other follower's does. The old leader is isolated, not stopped,
    because the kernel of a stopped leader would deliver the extra log entry to both followers.
    """

    def wait_for_leader(*candidates: int) -> int:
        return wait_until(
            lambda: [ordinal for ordinal in candidates if _is_leader(cluster, ordinal)], seconds=90
        )[0]

    for _attempt in range(ATTEMPTS):  # a member that reconnects can force another election
        wait_until(
            lambda: probe_health(cluster.namespace, profile=cluster.profile, **HEALTH_OPTIONS),
            lambda health: not get_reason_codes(health) & ELECTION_CODES,
            150,
        )
        if (leader := wait_for_leader(*cluster.ordinals)) == winner:
            return
        (other,) = set(cluster.ordinals) - {winner, leader}
        with contextlib.ExitStack() as leaderless:
            with faults.isolate_members(cluster, other):
                put_key(read_member_ip(cluster, leader), "ahead", "of the other", service=cluster.service)
                leaderless.enter_context(faults.isolate_members(cluster, leader))
            wait_for_leader(winner, other)
    raise AssertionError(f"member {winner} did not win one of {ATTEMPTS} elections")


def _is_leader(cluster: Cluster, ordinal: int) -> bool:
    if cluster.profile == "v0_1":
        (metrics,) = read_v0_1_metrics(read_member_ip(cluster, ordinal)).values()
    else:
        metrics = cluster.read_raft_metrics(ordinal)["metadata_0"]
    return bool(metrics["state"] == "Leader")


def split_leaders(cluster: Cluster) -> dict[str, int]:
    """Return the ordinal that leads each group, as soon as exactly two members are leaders."""
    for attempt in range(ATTEMPTS):
        leaders = _wait_for_healthy_leaders(cluster)
        if len(set(leaders.values())) == 2:
            return leaders
        if attempt > 1:  # a process keeps its election timeouts, so the same results would repeat
            followers = [ordinal for ordinal in cluster.ordinals if ordinal != leaders["metadata_0"]]
            kubectl("delete", "pod", f"{NAME}-{followers[attempt % 2]}", "-n", cluster.namespace)
            leaders = _wait_for_healthy_leaders(cluster)
        _suspend_until_a_group_moves(cluster, leaders)
    raise AssertionError(f"{ATTEMPTS} elections did not end with exactly two leaders: {leaders}")


def _suspend_until_a_group_moves(cluster: Cluster, leaders: dict[str, int]) -> None:
    with faults.suspend_members(cluster, leaders["metadata_0"]):
        wait_until(
            lambda: probe_health(cluster.namespace, profile=cluster.profile, **HEALTH_OPTIONS),
            lambda health: any(
                group["leader"] not in (None, leaders[group["name"]]) for group in health.get("groups", ())
            ),
            90,
        )


def _wait_for_healthy_leaders(cluster: Cluster) -> dict[str, int]:
    return {
        group["name"]: group["leader"]
        for group in poll_until_healthy(cluster, 150, **HEALTH_OPTIONS)["groups"]
    }
