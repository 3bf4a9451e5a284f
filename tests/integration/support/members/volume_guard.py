# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and bypass the members' volume guard, without the collection."""

from __future__ import annotations

import typing as t

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.duties import list_duties

PERMIT = "placement-center.robustmq.io/allow-empty-volume"


def list_permitted_pods(cluster: Cluster) -> list[str]:
    """Return the names of the pods that may start on an empty volume."""
    pods = (pod["metadata"] for pod in cluster.get("pods")["items"])
    return [each["name"] for each in pods if each.get("annotations", {}).get(PERMIT)]


def wait_until_blocked(cluster: Cluster, ordinal: int) -> None:
    """Wait until the guard has refused to start the member's server."""

    def is_blocked() -> bool:
        pod = cluster.find("pod", f"{NAME}-{ordinal}")
        (status,) = pod.get("status", {}).get("containerStatuses") or [{}]
        return status.get("lastState", {}).get("terminated", {}).get("exitCode") == 78 and not status["ready"]

    wait_until(is_blocked, seconds=120)


def let_start_empty(cluster: Cluster, ordinal: int) -> None:
    """Let a member's new pod start on an empty volume, as in a cluster that has no guard."""
    wait_until(lambda: cluster.find("pod", f"{NAME}-{ordinal}"), seconds=90, pause=0.1)
    kubectl("annotate", "--overwrite", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace, f"{PERMIT}=true")


def is_guarded(cluster: Cluster) -> bool:
    """Return whether every member's pod runs the guard."""
    pods = (cluster.get("pod", f"{NAME}-{ordinal}") for ordinal in cluster.ordinals)
    return all("volume-guard" in list_duties(pod) for pod in pods)


def deploy_and_expect_new_guard(cluster: Cluster, **variables: t.Any) -> None:
    """Deploy an earlier release's cluster: the members restart once, as planned, and the broker does not."""
    broker_uid = cluster.find("pod", "broker-101").get("metadata", {}).get("uid")
    plan = cluster.play_successfully("deploy", "--check", **variables).last_result("pc_apply")
    assert "volume-guard" in list_duties(plan["template"]) and not is_guarded(cluster)
    cluster.play_successfully("deploy", **variables)
    assert is_guarded(cluster) and cluster.play_successfully("deploy", **variables).changed == 0
    assert cluster.find("pod", "broker-101").get("metadata", {}).get("uid") == broker_uid
