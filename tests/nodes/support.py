# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Classes of volumes, where members stand, and what is done to nodes."""

from __future__ import annotations

import contextlib
import json
import subprocess
import typing as t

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

NODE_COUNT, SPARE_NODE = 4, "node-4"
# Beside the usual one, whose volumes stay in their zone.
STORAGE_CLASSES = {
    "local": {"reach": "node"},
    "moving": {"reach": "all", "detachDelay": "1s", "csi.storage.k8s.io/fstype": "xfs"},
}
LOCAL_STORAGE, MOVABLE_STORAGE = (
    {"pc_storage_class": name, "pc_storage_class_managed": False} for name in STORAGE_CLASSES
)


def run_successfully(cluster: Cluster, playbook: str, *flags: str, **variables: t.Any) -> PlaybookResult:
    """A run that has to end well."""
    run = cluster.play(playbook, *flags, quick=False, **STEP_TIMEOUTS | variables)
    assert run.exit_code == 0, run.output
    return run


def run_expecting_refusal(cluster: Cluster, playbook: str, **variables: t.Any) -> str:
    """The code of a run that must not."""
    failure = cluster.play(playbook, quick=False, **STEP_TIMEOUTS | variables).failure()
    print(f"{playbook}: {failure['reason']}: {failure['msg']}")
    return str(failure["reason"])


def run_status(cluster: Cluster, **variables: t.Any) -> str:
    """Its screen, which is printed too."""
    run = run_successfully(cluster, "status", pc_min_free_percent=0, **variables)
    screen = "\n".join(line["text"] for task in run.tasks for line in task.get("screen", ()))
    print(screen)
    return screen


def read_member_nodes(cluster: Cluster) -> dict[int, str]:
    """Ordinal -> node of its pod; empty where that has none."""
    nodes = {pod["metadata"]["name"]: pod["spec"].get("nodeName") for pod in cluster.get("pods")["items"]}
    return {ordinal: nodes.get(f"{NAME}-{ordinal}") or "" for ordinal in cluster.ordinals}


def can_connect(cluster: Cluster, pod: str, address: str, port: int) -> bool:
    """Return whether a TCP connection from the pod's network namespace succeeds."""
    inside = ["nsenter", f"--target={list_pod_pids(cluster, pod)[0]}", "--net", "timeout", "2", "bash", "-c"]
    done = subprocess.run([*inside, f": </dev/tcp/{address}/{port}"], capture_output=True, check=False)
    return done.returncode == 0


def read_taint_names(node: str) -> set[str]:
    """Their keys' last parts."""
    spec = json.loads(kubectl("get", "node", node, "-o", "json"))["spec"]
    return {each["key"].rpartition("/")[2] for each in spec.get("taints", ())}


def stop_node(node: str, part: str = "all") -> None:
    """Back when Kubernetes has noticed it."""
    testbed.STOP_ACTIONS[part](topology.find_node(node))
    wait_until(lambda: "unreachable" in read_taint_names(node), seconds=120, pause=2)


def start_kubectl_drain(node: str) -> subprocess.Popen[bytes]:
    """Somebody else's, begun."""
    only = f"--pod-selector=component={NAME}"
    words = ["kubectl", "drain", node, only, "--timeout=240s"]
    return subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class UnreadyMonitor(Background):
    """The most members that were not Ready at one time."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.cluster, self.max_unready = cluster, 0

    def run(self) -> None:
        while not self.stop_event.wait(0.25):
            self.max_unready = max(self.max_unready, len(list_unready_members(self.cluster)))


@contextlib.contextmanager
def expect_no_lost_writes(cluster: Cluster, max_unready: int = 1, pause: float = 0.05) -> t.Iterator[Writer]:
    """Under a writer; in the end all are healthy, and hold all that was acknowledged."""
    with Writer(cluster, pause) as writer, UnreadyMonitor(cluster) as watch:
        wait_for_writes(writer)
        yield writer
        wait_healthy(cluster)
        wait_for_writes(writer)
    assert not (lost := writer.find_lost_writes()), f"lost: {lost}"
    assert watch.max_unready <= max_unready, f"{watch.max_unready} members were away at once"
    print(
        f"0 of {len(writer.acknowledged)} lost; longest gap {writer.longest_gap_seconds:.2f} s;"
        f" unready at once: {watch.max_unready}"
    )
