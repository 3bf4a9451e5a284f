# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make members crash at every start, until their pod template is corrected."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.services.admission import build_json_patch, mutate_new_pods
from tests.real.support.members import RealCluster

MORE_MEMORY = {"requests": {"cpu": "20m", "memory": "64Mi"}, "limits": {"cpu": "2000m", "memory": "2Gi"}}
HAS_OLD_LIMIT = 'string(dyn(object).spec.containers[0].resources.limits.memory) == "1Gi"'
TOO_LITTLE_MEMORY = ", ".join(
    f'JSONPatch{{op: "replace", path: "/spec/containers/0/resources/{kind}/memory", value: "4Mi"}}'
    for kind in ("limits", "requests")
)
UNREADABLE_CONFIG = (
    'JSONPatch{op: "add", path: "/spec/containers/0/command", '
    'value: ["/robustmq/libs/placement-center", "--conf=/missing.toml"]}'
)


@contextlib.contextmanager
def break_new_pods(cluster: Cluster, condition: str, patches: str) -> Iterator[None]:
    """Make new member pods crash if they meet the condition, as if the data had outgrown their template."""
    template = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]
    probe = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "probe"}}
    dry_run = ["create", "--dry-run=server", "-n", cluster.namespace, "-o", "jsonpath={.spec.containers}"]
    volumes = [*template["volumes"], {"name": "data", "emptyDir": {}}]
    text = json.dumps({**probe, "spec": {**template, "hostname": "probe", "volumes": volumes}})
    unchanged = kubectl(*dry_run, "-f", "-", text=text)
    is_affected = f"has(object.spec.hostname) && {condition}"
    with mutate_new_pods(cluster.namespace, build_json_patch(patches), is_affected):
        wait_until(
            lambda: kubectl(*dry_run, "-f", "-", text=text),
            lambda containers: (
                ("4Mi" in containers or "missing.toml" in containers) and containers != unchanged
            ),
        )
        yield


def crash_members(cluster: RealCluster, *ordinals: int) -> None:
    """Delete the pods at once, and wait until the first has crashed. The others may never be recreated."""
    pod_names = [f"{NAME}-{ordinal}" for ordinal in ordinals]
    kubectl("delete", "pod", *pod_names, "-n", cluster.namespace, "--grace-period=1")
    wait_until(lambda: count_restarts(cluster, ordinals[0]) > 1, seconds=120)


def count_restarts(cluster: Cluster, ordinal: int) -> int:
    """Return how often a member's containers have restarted; 0 if it has no pod."""
    statuses = cluster.find("pod", f"{NAME}-{ordinal}").get("status", {}).get("containerStatuses", ())
    return sum(status["restartCount"] for status in statuses)


def list_memory_limits(cluster: RealCluster) -> list[str]:
    """Return the memory limit of each member's server container, in ordinal order."""
    return [
        pod["spec"]["containers"][0]["resources"]["limits"]["memory"] for pod in cluster.list_member_pods()
    ]
