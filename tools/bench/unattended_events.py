# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The events of ``make bench-unattended``. Each returns when Kubernetes considers it finished."""

from __future__ import annotations

import signal
import time
import typing as t

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.real.support.broker import POD
from tests.real.support.members import RealCluster

POD_LABEL = "benchmark"  # a drain evicts only the pods whose label has the namespace's name


class Event(t.NamedTuple):
    """An event and its target. Without a limit for the gap, the event disconnects the clients."""

    run: t.Callable[[RealCluster], None]
    max_gap_seconds: float | None = None


def drain_member_nodes(cluster: RealCluster) -> None:
    """Drain each member's node in turn, but leave the broker. Only Kubernetes decides when to go on."""
    pods = cluster.list_member_pods()
    selector = f"--pod-selector={POD_LABEL}={cluster.namespace},component={NAME}"
    with unplanned.expect_restart(cluster, *(pod["metadata"]["name"] for pod in pods)):
        for pod in pods:
            node = pod["spec"]["nodeName"]
            wait_until(lambda: cluster.get("pdb", NAME)["status"]["disruptionsAllowed"], seconds=300, pause=1)
            try:
                kubectl("drain", node, selector, "--timeout=115s")
                time.sleep(3)  # the next pod must be scheduled elsewhere
            finally:
                kubectl("uncordon", node)


def restart_rollout(cluster: RealCluster) -> None:
    """Let the StatefulSet controller restart the members."""
    with unplanned.expect_restart(cluster, *_list_members(cluster)):
        kubectl("rollout", "restart", f"statefulset/{NAME}", "-n", cluster.namespace)


def keep_member_away(cluster: RealCluster, seconds: float) -> None:
    """Keep the first member dead, which is the one that the broker asks first."""
    with unplanned.expect_restart(cluster, f"{NAME}-1"), unplanned.keep_members_dead(cluster, 1):
        time.sleep(seconds)


def kill_broker(cluster: RealCluster) -> None:
    """Kill the broker's process, as the kernel does when memory runs out."""
    with unplanned.expect_restart(cluster, POD):
        unplanned.send_signal(cluster, POD, signal.SIGKILL)


def _list_members(cluster: RealCluster) -> list[str]:
    return [f"{NAME}-{ordinal}" for ordinal in cluster.ordinals]


SHORT_EVENTS = {
    "rollout-restart": Event(restart_rollout, 2),
    "broker-killed": Event(kill_broker),
    "broker-evicted": Event(lambda cluster: unplanned.evict(cluster, POD)),
    "drain": Event(drain_member_nodes, 6),
    "all-deleted": Event(lambda cluster: unplanned.delete_pods(cluster, POD, *_list_members(cluster))),
    "short-absence": Event(lambda cluster: keep_member_away(cluster, 70), 6),
}
EVENTS = {**SHORT_EVENTS, "long-absence": Event(lambda cluster: keep_member_away(cluster, 600), 6)}
