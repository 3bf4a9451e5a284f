# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resizes that fit on no node, on an API server that does not let a memory limit be lowered."""

from __future__ import annotations

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.quotas import limit_namespace

from .upgrade_runs import STEP_TIMEOUTS


def build_oversized_resources(cluster: Cluster, pod: str) -> Object:
    """Return resources with a higher memory limit, and with all CPUs of the pod's node."""
    node = cluster.get("pod", pod)["spec"]["nodeName"]
    cpu = kubectl("get", "node", node, "-o", "jsonpath={.status.allocatable.cpu}")
    return {"requests": {"cpu": cpu, "memory": "64Mi"}, "limits": {"cpu": cpu, "memory": "6Gi"}}


def has_pending_resize(cluster: Cluster, pod: str) -> bool:
    return any(each["type"] == "PodResizePending" for each in cluster.get("pod", pod)["status"]["conditions"])


def check_members_pending_resize_is_reported(cluster: Cluster) -> None:
    """The upgrade stops and says that the resize is pending. Its advice then drops the resize."""
    ordinal = cluster.ordinals[-1]
    pod = f"{NAME}-{ordinal}"
    variables = {**STEP_TIMEOUTS, "pc_evidence": False}
    # This quota rejects the placeholder pod, which would show in advance that the node is too small.
    with limit_namespace(cluster, "helpers", "pods=0", "--scopes=Terminating"):
        resources = build_oversized_resources(cluster, pod)
        failure = cluster.play("upgrade", quick=False, pc_resources=resources, **variables).failure()
    assert (failure["state"], failure["reason"]) == ("held", "not_resized"), failure
    assert "could not be cancelled" in failure["msg"] and has_pending_resize(cluster, pod)

    cluster.play_successfully("rollback", **variables)
    cluster.play_successfully("restart", pc_ordinal=ordinal, **variables)
    assert not has_pending_resize(cluster, pod)
