# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a newer collection adds to a pod template: with the next change that is asked for, and never by
itself; and what it is good for.
"""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import (
    config,
    network,
    render,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until

DEFAULTS = {name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()}


def of_the_first_release(cluster: Cluster) -> list[Object]:
    """What release 0.1.0 applied; a unit test holds the renderer's first generation to its fields."""
    where = settings.ClusterSpec(cluster.namespace, NAME, 3, "cluster.local", PROFILES["contract"])
    data = config.render_config_files(where, {}, "", None, config.FIRST_GENERATION)
    maps = render.build_config_maps(where, data, True)
    own = {
        "image": "robustmq/placement-center:0.3.0",
        "probes": QUICK_VARIABLES["pc_probes"],
        "resources": QUICK_VARIABLES["pc_resources"],
        "storage_size": QUICK_VARIABLES["pc_storage_size"],
    }
    made = render.build_statefulset(
        where, {**DEFAULTS, **own}, maps[-1]["metadata"]["name"], data, config.FIRST_GENERATION
    )
    del made["metadata"]["annotations"]  # it did not say its profile
    return [*maps, *network.build_services(where), made]


def startup_probes(cluster: Cluster) -> list[bool]:
    return ["startupProbe" in pod["spec"]["containers"][0] for pod in cluster.get("pod")["items"]]


def test_a_newer_collection_restarts_nobody_and_brings_what_it_adds_with_the_next_change(
    cluster: Cluster,
) -> None:
    kubectl("create", "namespace", cluster.namespace)
    assert cluster.run_module("pc_apply", storage={}).get("actions")
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": of_the_first_release(cluster)})
    kubectl("apply", "--server-side", f"--field-manager={FIELD_MANAGER}", "-f", "-", text=text)
    wait_until(
        lambda: cluster.get("statefulset", NAME)["status"].get("readyReplicas"),
        lambda ready: ready == 3,
        seconds=120,
    )
    pods = {p["metadata"]["name"]: p["metadata"]["uid"] for p in cluster.get("pod")["items"]}

    run = cluster.play("deploy")
    assert run.exit_code == 0, run.output
    assert {p["metadata"]["name"]: p["metadata"]["uid"] for p in cluster.get("pod")["items"]} == pods, (
        "a pod was replaced"
    )
    assert startup_probes(cluster) == [False] * 3 and not run.last_result("pc_apply")["template"]
    assert cluster.play("deploy").changed == 0

    asked: Object = {
        "pc_resources": {**QUICK_VARIABLES["pc_resources"], "requests": {"cpu": "10m", "memory": "32Mi"}}
    }
    changed = cluster.play("deploy", **asked)
    assert changed.exit_code == 0, changed.output
    assert startup_probes(cluster) == [True] * 3
    assert cluster.play("deploy", **asked).changed == 0


# What a liveness probe would take for a dead process: a member that replays its log and does not listen yet.
REPLAYS: list[t.Any] = [
    pytest.param(
        30,
        {
            "preset": "basic",
            "readiness": {"initialDelaySeconds": 1},
            "liveness": {"initialDelaySeconds": 1, "periodSeconds": 1},
        },
        id="a short one",
    ),
    pytest.param(360, "tuned", id="six minutes", marks=pytest.mark.long),
]


@pytest.mark.parametrize("seconds, probes", REPLAYS)
def test_a_long_replay_of_the_log_is_not_killed(cluster: Cluster, seconds: int, probes: t.Any) -> None:
    fault = {"REFERENCE_FAULT": f"slow_start={seconds}"}
    run = cluster.play(
        "deploy",
        pc_replicas=1,
        pc_probes=probes,
        pc_env=fault,
        pc_step_timeout=seconds + 180,
        pc_wait_patience=seconds + 60,
    )
    assert run.exit_code == 0, run.output
    (pod,) = cluster.get("pod")["items"]
    assert pod["status"]["containerStatuses"][0]["restartCount"] == 0
