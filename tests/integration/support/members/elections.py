# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Force elections until the raft groups have different leaders."""

from __future__ import annotations

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import until
from tests.integration.support.members import faults
from tests.integration.support.playbooks.call_health import look
from tests.integration.support.playbooks.health_rows import whole

ATTEMPTS = 20  # each succeeds more often than not
OPTIONS: Object = {"request_timeout": 2, "min_free_percent": 0}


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
