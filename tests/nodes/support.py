# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for the multi-node tests: StorageClasses, member placement, and stopping or draining nodes."""

from __future__ import annotations

import contextlib
import json
import subprocess
import typing as t
from collections.abc import Iterator

from testbed import cluster as testbed
from testbed import topology
from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster, PlaybookResult, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.member_processes import list_pod_pids
from tests.integration.support.playbooks.upgrade_runs import (
    STEP_TIMEOUTS,
    list_unready_members,
    wait_for_writes,
)
from tests.support.messages import mentions

NODE_COUNT, SPARE_NODE = 4, "node-4"
# About 34 writes per second. Moving a 0.4 member at that rate needs the log hold.
BUSY_CLIENT_PAUSE_SECONDS = 0.025
# These exist in addition to the default StorageClass, whose volumes are tied to a zone.
STORAGE_CLASSES = {
    "local": {"reach": "node"},
    "moving": {"reach": "all", "detachDelay": "1s", "csi.storage.k8s.io/fstype": "xfs"},
}
LOCAL_STORAGE, MOVABLE_STORAGE = (
    {"pc_storage_class": name, "pc_storage_class_managed": False} for name in STORAGE_CLASSES
)


def run_successfully(cluster: Cluster, playbook: str, *flags: str, **variables: t.Any) -> PlaybookResult:
    """Run a playbook with short timeouts, and assert that it succeeds."""
    run = cluster.play(playbook, *flags, quick=False, **STEP_TIMEOUTS | variables)
    assert run.exit_code == 0, run.output
    return run


def run_expecting_refusal(cluster: Cluster, playbook: str, **variables: t.Any) -> str:
    """Run a playbook that must fail, and return its reason code."""
    failure = cluster.play(playbook, quick=False, **STEP_TIMEOUTS | variables).failure()
    print(f"{playbook}: {failure['reason']}: {failure['msg']}")
    return str(failure["reason"])


def run_status(cluster: Cluster, **variables: t.Any) -> str:
    """Run the ``status`` playbook, then print and return its report."""
    run = run_successfully(cluster, "status", pc_min_free_percent=0, **variables)
    report = "\n".join(line["text"] for task in run.tasks for line in task.get("screen", ()))
    print(report)
    return report


def has_member_finding(report: str, code: str, ordinal: int) -> bool:
    """Return whether a ``status`` report has a line with this reason code that names the member."""
    return any(
        line.startswith(f"{code}: ") and mentions(line.lower(), f"member {ordinal}")
        for line in report.splitlines()
    )


def read_member_nodes(cluster: Cluster) -> dict[int, str]:
    """Return the node of each member's pod by ordinal; "" if the pod is missing or not scheduled."""
    nodes = {pod["metadata"]["name"]: pod["spec"].get("nodeName") for pod in cluster.get("pods")["items"]}
    return {ordinal: nodes.get(f"{NAME}-{ordinal}") or "" for ordinal in cluster.ordinals}


def can_connect(cluster: Cluster, pod: str, address: str, port: int) -> bool:
    """Return whether a TCP connection from the pod's network namespace succeeds."""
    in_pod_network = [
        "nsenter",
        f"--target={list_pod_pids(cluster, pod)[0]}",
        "--net",
        "timeout",
        "2",
        "bash",
        "-c",
    ]
    result = subprocess.run(
        [*in_pod_network, f": </dev/tcp/{address}/{port}"], capture_output=True, check=False
    )
    return result.returncode == 0


def read_taint_names(node: str) -> set[str]:
    """Return the keys of a node's taints, without their prefixes."""
    spec = json.loads(kubectl("get", "node", node, "-o", "json"))["spec"]
    return {taint["key"].rpartition("/")[2] for taint in spec.get("taints", ())}


def stop_node(node: str, part: str = "all") -> None:
    """Stop a node or one part of it, and wait until Kubernetes taints the node as unreachable."""
    testbed.STOP_ACTIONS[part](topology.find_node(node))
    wait_until(lambda: "unreachable" in read_taint_names(node), seconds=120, pause=2)


def start_kubectl_drain(node: str) -> subprocess.Popen[bytes]:
    """Start ``kubectl drain`` for the member pods on a node, as another administrator would."""
    selector = f"--pod-selector=component={NAME}"
    command = ["kubectl", "drain", node, selector, "--delete-emptydir-data", "--timeout=240s"]
    return subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class UnreadyMonitor(Background):
    """Records the highest number of members that were not Ready at the same time."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.cluster, self.max_unready = cluster, 0

    def run(self) -> None:
        while not self.stop_event.wait(0.25):
            self.max_unready = max(self.max_unready, len(list_unready_members(self.cluster)))


@contextlib.contextmanager
def expect_no_lost_writes(
    cluster: Cluster, max_unready: int = 1, pause: float | None = None
) -> Iterator[Writer]:
    """Write continuously during the block, then assert that the cluster is healthy and lost no write.

    :param max_unready: how many members may be not Ready at the same time.
    """
    with Writer(cluster, pause) as writer, UnreadyMonitor(cluster) as monitor:
        wait_for_writes(writer)
        yield writer
        wait_healthy(cluster)
        wait_for_writes(writer)
    assert not (lost := writer.find_lost_writes()), f"lost: {lost}"
    assert monitor.max_unready <= max_unready, f"{monitor.max_unready} members were not Ready at once"
    print(
        f"0 of {len(writer.acknowledged)} lost; longest gap {writer.longest_gap_seconds:.2f} s;"
        f" unready at once: {monitor.max_unready}"
    )
