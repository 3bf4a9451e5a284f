# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Force elections until a chosen member leads, or until the raft groups have different leaders."""

from __future__ import annotations

import contextlib

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import until
from tests.integration.support.members import faults
from tests.integration.support.members.raw_grpc import old_metrics, put
from tests.integration.support.playbooks.call_health import codes, look
from tests.integration.support.playbooks.health_rows import ELECTION, host, whole

ATTEMPTS = 20  # each succeeds more often than not
OPTIONS: Object = {"request_timeout": 2, "min_free_percent": 0}


def make_leader(cluster: Cluster, winner: int) -> None:
    """Make one of three members the leader of the group with the clients' keys. It need not be healthy.

    Each process draws its election timeout once, so chance alone may never elect a member. The longer log
    does. The old leader is cut off, because a stopped one's kernel would deliver the entry to both followers.
    """

    def wait_for_leader(*among: int) -> int:
        return until(lambda: [each for each in among if _is_leader(cluster, each)], seconds=90)[0]

    for _attempt in range(ATTEMPTS):  # a member that reconnects can force another election
        until(
            lambda: look(cluster.namespace, profile=cluster.profile, **OPTIONS),
            lambda health: not codes(health) & ELECTION,
            150,
        )
        if (leader := wait_for_leader(*cluster.ordinals)) == winner:
            return
        (other,) = set(cluster.ordinals) - {winner, leader}
        with contextlib.ExitStack() as leaderless:
            with faults.cut_off(cluster, other):
                put(host(cluster, leader), "ahead", "of the other", service=cluster.service)
                leaderless.enter_context(faults.cut_off(cluster, leader))
            wait_for_leader(winner, other)
    raise AssertionError(f"member {winner} did not win one of {ATTEMPTS} elections")


def _is_leader(cluster: Cluster, ordinal: int) -> bool:
    if cluster.profile == "v0_1":
        (metrics,) = old_metrics(host(cluster, ordinal)).values()
    else:
        metrics = cluster.raft(ordinal)["metadata_0"]
    return bool(metrics["state"] == "Leader")


def split_leaders(cluster: Cluster) -> dict[str, int]:
    """Return the ordinal that leads each group, as soon as exactly two members are leaders."""
    for attempt in range(ATTEMPTS):
        leaders = _wait_for_health(cluster)
        if len(set(leaders.values())) == 2:
            return leaders
        leader = leaders["metadata_0"]
        if attempt > 1:  # a process keeps its election timeouts, so the same results would repeat
            follower = [ordinal for ordinal in cluster.ordinals if ordinal != leader][attempt % 2]
            kubectl("delete", "pod", f"{NAME}-{follower}", "-n", cluster.namespace)
            _wait_for_health(cluster)
        with faults.stopped(cluster, leader):
            until(
                lambda: look(cluster.namespace, profile=cluster.profile, **OPTIONS),
                lambda health: any(group["leader"] is not None for group in health["groups"]),
                90,
            )
    raise AssertionError(f"{ATTEMPTS} elections did not end with exactly two leaders: {leaders}")


def _wait_for_health(cluster: Cluster) -> dict[str, int]:
    return {group["name"]: group["leader"] for group in whole(cluster, 150, **OPTIONS)["groups"]}
