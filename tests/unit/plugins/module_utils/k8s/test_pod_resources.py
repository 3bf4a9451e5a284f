# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pod's requests and limits, as the scheduler and ResourceQuotas count them."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.pod_resources import sum_resources


def build_container(cpu, kind="requests", **fields):
    return {"resources": {kind: {"cpu": cpu}}, **fields}


SERVER, SIDECAR = build_container(2), build_container(1, restartPolicy="Always")
CASES = {
    "containers add up": ({"containers": [SERVER, SERVER]}, 4, None),
    "a request defaults to the limit": ({"containers": [build_container(3, "limits")]}, 3, 3),
    "a small init container is free": ({"initContainers": [build_container(1)]}, 2, None),
    "a large init container counts alone": ({"initContainers": [build_container(5)]}, 5, None),
    "a sidecar runs with the server": ({"initContainers": [SIDECAR]}, 3, None),
    "a sidecar runs with a later init container": (
        {"initContainers": [SIDECAR, build_container(5)]},
        6,
        None,
    ),
    "overhead creates no limit": ({"overhead": {"cpu": 1}}, 3, None),
    "overhead raises a limit": ({"containers": [build_container(3, "limits")], "overhead": {"cpu": 1}}, 4, 4),
    "the pod's own resources win": ({"resources": {"requests": {"cpu": 7}, "limits": {"cpu": 8}}}, 7, 8),
}


@pytest.mark.parametrize("spec, requests, limits", CASES.values(), ids=CASES)
def test_pod_resources_are_added_up_as_kubernetes_does(spec, requests, limits):
    pod = {"spec": {"containers": [SERVER], **spec}}
    assert (sum_resources(pod, "requests")["cpu"], sum_resources(pod, "limits").get("cpu")) == (
        requests,
        limits,
    )
