# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The events of ``make bench-unattended``. Each returns when Kubernetes considers it finished."""

from __future__ import annotations

import os
import random
import signal
import time
import typing as t
from collections.abc import Callable

from testbed import cluster as testbed
from tests.bench.report import check_at_most, check_strictly, report_result
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.nodes.support import NODE_COUNT, stop_node
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.power_loss import measure_power_loss

POD_LABEL = "benchmark"  # a drain evicts only the pods whose label has the namespace's name
ENTRY_NODE = "node-1"  # the sensors connect to its node port
DETACH_SECONDS = int(os.environ.get("MOVE_SECONDS", "50"))
MAX_LOST_SECONDS, MAX_DEAD_NODE_SECONDS = 0.2, 45
MOMENTS = random.Random()  # ``--seed`` sets this too
POWER_CUTS: list[float] = []  # their times explain the messages that they take from the devices


class Event(t.NamedTuple):
    """An event and its targets. Without a limit for the gap, the event disconnects the clients."""

    run: Callable[[RealCluster], bool | None]  # returns False if it has missed a target of its own
    max_gap_seconds: float | None = None
    max_lost_seconds: float = 0  # of acknowledged messages


def drain_member_nodes(cluster: RealCluster) -> None:
    """Drain each member's node in turn, but leave the broker. Only Kubernetes decides when to go on."""
    pods = cluster.list_member_pods()
    selector = f"--pod-selector={POD_LABEL}={cluster.namespace},component={NAME}"
    with unplanned.expect_restart(cluster, *(pod["metadata"]["name"] for pod in pods)):
        for pod in pods:
            node = pod["spec"]["nodeName"]
            wait_until(lambda: cluster.get("pdb", NAME)["status"]["disruptionsAllowed"], seconds=300, pause=1)
            try:
                kubectl("drain", node, selector, "--delete-emptydir-data", "--timeout=115s")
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


def cut_broker_power(cluster: RealCluster) -> bool:
    """Drop the broker's unsynced writes at a random moment after the creation of a topic."""
    result = measure_power_loss(ManagedBroker(cluster), MOMENTS.choice((1, 40)) * MOMENTS.random())
    POWER_CUTS.append(result.cut_at)
    return report_result(
        f"power loss: {result}",
        check_strictly(not result.skipped),
        check_at_most(result.lost_seconds, MAX_LOST_SECONDS),
    )


def kill_broker_node(cluster: RealCluster) -> bool:
    """Stop the broker's node, repair that with one command, and bring the node back."""
    if cluster.get("pod", POD)["spec"]["nodeName"] == ENTRY_NODE:
        kubectl("cordon", ENTRY_NODE)
        unplanned.evict(cluster, POD)
        kubectl("uncordon", ENTRY_NODE)
    node = cluster.get("pod", POD)["spec"]["nodeName"]
    try:
        stop_node(node)
        start = time.monotonic()
        cluster.play_successfully("broker", quick=False, pc_node_off=node)
        seconds = time.monotonic() - start - DETACH_SECONDS
    finally:
        testbed.ensure_running(NODE_COUNT)
        kubectl("taint", "node", node, "node.kubernetes.io/out-of-service-", check=False)
    text = f"dead node: the command took {seconds:.0f} s, without the volume's move"
    return report_result(text, check_at_most(seconds, MAX_DEAD_NODE_SECONDS))


def _list_members(cluster: RealCluster) -> list[str]:
    return [f"{NAME}-{ordinal}" for ordinal in cluster.ordinals]


SHORT_EVENTS = {
    "rollout-restart": Event(restart_rollout, 2),
    "broker-killed": Event(kill_broker),
    "broker-evicted": Event(lambda cluster: unplanned.evict(cluster, POD)),
    "power-loss": Event(cut_broker_power, max_lost_seconds=MAX_LOST_SECONDS),
    "dead-node": Event(kill_broker_node),
    "drain": Event(drain_member_nodes, 6),
    "all-deleted": Event(lambda cluster: unplanned.delete_pods(cluster, POD, *_list_members(cluster))),
    "short-absence": Event(lambda cluster: keep_member_away(cluster, 70), 6),
}
EVENTS = {**SHORT_EVENTS, "long-absence": Event(lambda cluster: keep_member_away(cluster, 600), 6)}
