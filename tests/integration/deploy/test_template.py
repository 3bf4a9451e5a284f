# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A newer collection adds its pod template fields only with the next requested change, never on its own.

One such field is the startup probe, which protects a member during a long log replay.
"""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    config,
    network,
    render,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until

DEFAULTS = {name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()}


def build_first_release_objects(cluster: Cluster) -> list[Object]:
    """Return the objects that release 0.1.0 applied."""
    cluster_spec = settings.ClusterSpec(cluster.namespace, NAME, 3, "cluster.local", PROFILES["contract"])
    data = config.render_config_files(cluster_spec, {}, "", None)
    config_maps = render.build_config_maps(cluster_spec, data, True)
    options = {
        "image": "robustmq/placement-center:0.3.0",
        "probes": QUICK_VARIABLES["pc_probes"],
        "resources": QUICK_VARIABLES["pc_resources"],
        "storage_size": QUICK_VARIABLES["pc_storage_size"],
    }
    statefulset = render.build_statefulset(
        cluster_spec, {**DEFAULTS, **options}, config_maps[-1]["metadata"]["name"], data
    )
    del statefulset["spec"]["template"]["spec"]["containers"][0]["startupProbe"]
    del statefulset["metadata"]["annotations"]  # that release did not record the profile
    return [*config_maps, *network.build_services(cluster_spec), statefulset]


def list_startup_probe_presence(cluster: Cluster) -> list[bool]:
    return ["startupProbe" in pod["spec"]["containers"][0] for pod in cluster.get("pod")["items"]]


def test_newer_collection_restarts_no_member_and_adds_the_startup_probe_with_the_next_change(
    cluster: Cluster,
) -> None:
    kubectl("create", "namespace", cluster.namespace)
    assert cluster.run_module("pc_apply", storage={}).get("actions")
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": build_first_release_objects(cluster)})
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
    assert list_startup_probe_presence(cluster) == [False] * 3 and not run.last_result("pc_apply")["template"]
    assert cluster.play("deploy").changed == 0

    new_resources: Object = {
        "pc_resources": {**QUICK_VARIABLES["pc_resources"], "requests": {"cpu": "10m", "memory": "32Mi"}}
    }
    changed = cluster.play("deploy", **new_resources)
    assert changed.exit_code == 0, changed.output
    assert list_startup_probe_presence(cluster) == [True] * 3
    assert cluster.play("deploy", **new_resources).changed == 0


# A member that replays its log does not listen yet, so a liveness probe alone would consider it dead.
REPLAYS: list[t.Any] = [
    pytest.param(
        30,
        {
            "preset": "basic",
            "readiness": {"initialDelaySeconds": 1},
            "liveness": {"initialDelaySeconds": 1, "periodSeconds": 1},
        },
        id="30 seconds",
    ),
    pytest.param(360, "tuned", id="six minutes", marks=pytest.mark.long),
]


@pytest.mark.parametrize("seconds, probes", REPLAYS)
def test_probes_do_not_kill_a_member_during_a_long_log_replay(
    cluster: Cluster, seconds: int, probes: t.Any
) -> None:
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
