# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-drain`: compare the ``drain`` playbook with ``kubectl drain``, on four nodes.

Both move a follower, and both are timed until that member is Ready and has caught up. The duration of a
volume move varies by seconds, so each run is split into the member's downtime and the tool's own time. The
ratio uses the same downtime, the median of all runs, for both tools.
"""

from __future__ import annotations

import json
import os
import statistics
import subprocess
import sys
import time
import typing as t
from collections.abc import Callable

from tests.bench.report import report_ratio
from tests.bench.upgrade import PodWatcher
from tests.integration.support.cluster import COLLECTION, GENERATIONS, NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.slow_storage import apply_storage_class

NAMESPACE = STORAGE_CLASS = "bench-drain"
FOLLOWER = 3
FOLLOWER_POD = f"{NAME}-{FOLLOWER}"
MAX_TIME_RATIO = 1.15
SETTLE_SECONDS = 11  # more than the default of pc_stable_seconds


class DrainTimes(t.NamedTuple):
    """The seconds of one drain."""

    downtime: float  # from the pod's deletion until its successor is Ready
    overhead: float  # the rest


def drain_with_playbook(cluster: Cluster, node: str) -> None:
    """Run the ``drain`` playbook with its default settings."""
    variables = {"pc_namespace": cluster.namespace, "pc_node": node, "pc_cordon": True}
    command = ["ansible-playbook", f"{COLLECTION}.drain", "-e", json.dumps(variables)]
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    if process.returncode:
        sys.exit(process.stdout + process.stderr)


def drain_with_kubectl(cluster: Cluster, node: str) -> None:
    """Evict the member with ``kubectl drain``."""
    selector = f"--pod-selector=statefulset.kubernetes.io/pod-name={FOLLOWER_POD}"
    kubectl("drain", node, selector, "--delete-emptydir-data", "--timeout=300s")


def time_drain(cluster: Cluster, drain: Callable[[Cluster, str], None]) -> DrainTimes:
    """Drain the follower's node, wait until the follower has caught up, and uncordon the node."""
    node = cluster.get("pod", FOLLOWER_POD)["spec"]["nodeName"]
    with PodWatcher(cluster.namespace) as pods:
        time.sleep(SETTLE_SECONDS)
        started_at = time.monotonic()
        drain(cluster, node)
        wait_until(lambda: FOLLOWER_POD in pods.ready_at, seconds=600, pause=0.05)
        if drain is drain_with_kubectl:
            wait_until_caught_up(cluster)
        seconds = time.monotonic() - started_at
    kubectl("uncordon", node)
    downtime = pods.ready_at[FOLLOWER_POD] - pods.terminating_at[FOLLOWER_POD]
    print(f"{drain.__name__}: {seconds:.1f} s, of which the member was down for {downtime:.1f} s", flush=True)
    return DrainTimes(downtime, seconds - downtime)


def wait_until_caught_up(cluster: Cluster) -> None:
    """Wait until the follower has applied all that the first member has applied by now."""

    def read_applied_indexes(ordinal: int) -> dict[str, int]:
        groups = cluster.read_raft_metrics(ordinal)
        return {name: (group.get("last_applied") or {}).get("index", 0) for name, group in groups.items()}

    targets = read_applied_indexes(1)
    wait_until(
        lambda: read_applied_indexes(FOLLOWER),
        lambda indexes: all(indexes.get(name, 0) >= target for name, target in targets.items()),
        seconds=120,
        pause=0.05,
    )


def create_storage_class(move_seconds: float) -> None:
    """Create a StorageClass whose volumes need this long to be detached and attached."""
    delay = f"{move_seconds / 2:g}s"
    apply_storage_class(STORAGE_CLASS, {"reach": "all", "detachDelay": delay, "attachDelay": delay})


def main() -> None:
    """Print the ratio, and exit with 1 if it misses its limit."""
    rounds, move_seconds = int(os.environ.get("ROUNDS", "3")), float(os.environ.get("MOVE_SECONDS", "50"))
    cluster = Cluster(NAMESPACE)
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    kubectl("uncordon", "-l", "kubernetes.io/hostname")  # tests may have left nodes cordoned
    create_storage_class(move_seconds)
    try:
        deploy_cluster(
            cluster, pc_image=image, pc_storage_class=STORAGE_CLASS, pc_storage_class_managed=False
        )
        with Writer(cluster, pause=0.2):
            pairs = [
                (time_drain(cluster, drain_with_playbook), time_drain(cluster, drain_with_kubectl))
                for _round in range(rounds)
            ]
    finally:
        cluster.remove()
        kubectl("delete", "storageclass", STORAGE_CLASS)

    downtime = statistics.median(times.downtime for pair in pairs for times in pair)
    ours, theirs = (
        downtime + statistics.median(times.overhead for times in runs) for runs in zip(*pairs, strict=True)
    )
    is_within_limit = report_ratio(
        "drain", ours, theirs, "kubectl drain and the member's catch-up", MAX_TIME_RATIO
    )
    sys.exit(not is_within_limit)


if __name__ == "__main__":
    main()
