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
from tests.integration.support.cluster import NAME, Cluster, Run, kubectl, wait_healthy
from tests.integration.support.eventually import until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.member_processes import of_pod
from tests.integration.support.playbooks.upgrade_runs import STEPS, down, serving

NODES, SPARE = 4, "node-4"
# Beside the usual one, whose volumes stay in their zone.
CLASSES = {
    "local": {"reach": "node"},
    "moving": {"reach": "all", "detachDelay": "1s", "csi.storage.k8s.io/fstype": "xfs"},
}
LOCAL, MOVING = ({"pc_storage_class": name, "pc_storage_class_managed": False} for name in CLASSES)


def passes(cluster: Cluster, playbook: str, *flags: str, **variables: t.Any) -> Run:
    """A run that has to end well."""
    run = cluster.play(playbook, *flags, quick=False, **STEPS | variables)
    assert run.code == 0, run.screen
    return run


def refused(cluster: Cluster, playbook: str, **variables: t.Any) -> str:
    """The code of a run that must not."""
    failure = cluster.play(playbook, quick=False, **STEPS | variables).failure()
    print(f"{playbook}: {failure['reason']}: {failure['msg']}")
    return str(failure["reason"])


def status(cluster: Cluster, **variables: t.Any) -> str:
    """Its screen, which is printed too."""
    run = passes(cluster, "status", pc_min_free_percent=0, **variables)
    screen = "\n".join(line["text"] for task in run.tasks for line in task.get("screen", ()))
    print(screen)
    return screen


def places(cluster: Cluster) -> dict[int, str]:
    """Ordinal -> node of its pod; empty where that has none."""
    nodes = {pod["metadata"]["name"]: pod["spec"].get("nodeName") for pod in cluster.get("pods")["items"]}
    return {ordinal: nodes.get(f"{NAME}-{ordinal}") or "" for ordinal in cluster.ordinals}


def can_connect(cluster: Cluster, pod: str, address: str, port: int) -> bool:
    """Return whether a TCP connection from the pod's network namespace succeeds."""
    inside = ["nsenter", f"--target={of_pod(cluster, pod)[0]}", "--net", "timeout", "2", "bash", "-c"]
    done = subprocess.run([*inside, f": </dev/tcp/{address}/{port}"], capture_output=True, check=False)
    return done.returncode == 0


def taints(node: str) -> set[str]:
    """Their keys' last parts."""
    spec = json.loads(kubectl("get", "node", node, "-o", "json"))["spec"]
    return {each["key"].rpartition("/")[2] for each in spec.get("taints", ())}


def stop(node: str, part: str = "all") -> None:
    """Back when Kubernetes has noticed it."""
    testbed.STOP_ACTIONS[part](topology.find_node(node))
    until(lambda: "unreachable" in taints(node), seconds=120, pause=2)


def kubectl_drain(node: str) -> subprocess.Popen[bytes]:
    """Somebody else's, begun."""
    only = f"--pod-selector=component={NAME}"
    words = ["kubectl", "drain", node, only, "--timeout=240s"]
    return subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class Away(Background):
    """The most members that were not Ready at one time."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.cluster, self.most = cluster, 0

    def run(self) -> None:
        while not self.ended.wait(0.25):
            self.most = max(self.most, len(down(self.cluster)))


@contextlib.contextmanager
def nothing_lost(cluster: Cluster, away: int = 1, pause: float = 0.05) -> t.Iterator[Writer]:
    """Under a writer; in the end all are healthy, and hold all that was acknowledged."""
    with Writer(cluster, pause) as writer, Away(cluster) as watch:
        serving(writer)
        yield writer
        wait_healthy(cluster)
        serving(writer)
    assert not (lost := writer.missing()), f"lost: {lost}"
    assert watch.most <= away, f"{watch.most} members were away at once"
    print(f"0 of {len(writer.acknowledged)} lost; longest gap {writer.gap:.2f} s; away at once: {watch.most}")
