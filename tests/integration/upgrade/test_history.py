# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``history`` lists the staged and the running revision of a StatefulSet, and ``pause`` stops upgrades.

The pause annotation is set once, is removed once, and never affects a pod.
"""

from __future__ import annotations

import json
import threading

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until

STAGED_IMAGE = "robustmq/placement-center:0.4.0"


def stage_revision(cluster: Cluster) -> None:
    """Create a second revision that no pod runs: raise the partition, then change the image."""
    partition_patch = {"spec": {"updateStrategy": {"rollingUpdate": {"partition": 3}}}}
    image_patch = [{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": STAGED_IMAGE}]
    for kind, patch in (("merge", partition_patch), ("json", image_patch)):
        kubectl(
            "patch", "statefulset", NAME, "-n", cluster.namespace, "--type", kind, "-p", json.dumps(patch)
        )
    wait_until(lambda: len(cluster.get("controllerrevision")["items"]) > 1)


def list_pod_revisions(cluster: Cluster) -> list[tuple[str, str]]:
    return [
        (p["metadata"]["uid"], p["metadata"]["labels"]["controller-revision-hash"])
        for p in cluster.get("pod")["items"]
    ]


def read_own_annotations(cluster: Cluster) -> Object:
    """Return our annotations, except those that every deployment has."""
    all_annotations: Object = cluster.get("statefulset", NAME)["metadata"].get("annotations", {})
    return {
        key.partition("/")[2]: value
        for key, value in all_annotations.items()
        if key.startswith("placement-center.robustmq.io/")
        and not key.endswith(("/profile", "/declared-fields", "/claims"))
    }


def test_history_lists_a_revision_that_no_pod_runs_yet_and_the_pause_playbook_restarts_no_pod(
    cluster: Cluster,
) -> None:
    assert cluster.play("deploy").exit_code == 0
    before = list_pod_revisions(cluster)
    stage_revision(cluster)
    run = cluster.play("history")
    assert run.exit_code == 0 and run.changed == 0, run.output
    result = run.last_result("pc_history")
    new, old = result["revisions"]
    status = cluster.get("statefulset", NAME)["status"]
    assert (new["name"], old["name"]) == (status["updateRevision"], status["currentRevision"])
    assert (new["version"], new["staged"], new["members"]) == ("0.4.0", True, [])
    assert (old["version"], old["current"], old["members"]) == ("0.3.0", True, [0, 1, 2])
    assert new["change"] == [f"image: robustmq/placement-center:0.3.0 -> {STAGED_IMAGE}"]
    assert result["partition"] == 3 and result["previous"] == old["name"] and not result["paused"]
    assert {(m["version"], m["ready"], m["phase"]) for m in result["members"]} == {("0.3.0", True, "Running")}
    assert old["config_map"] in {c["metadata"]["name"] for c in cluster.get("configmap")["items"]}
    lines = run.output.splitlines()
    assert any(line.split()[:4] == ["NAME", "READY", "AGE", "VERSION"] for line in lines)
    assert any("target+staged" in line and "0.4.0" in line for line in lines)
    check_pause_and_resume(cluster)
    assert list_pod_revisions(cluster) == before, "no pod may be restarted"


def check_pause_and_resume(cluster: Cluster) -> None:
    dry_run = cluster.play("pause", "--check")
    assert dry_run.changed == 1 and read_own_annotations(cluster) == {}
    assert cluster.play("pause").changed == 1 and read_own_annotations(cluster) == {
        "paused": "true",
        "state": "paused",
    }
    assert cluster.play("pause").changed == 0
    assert (
        cluster.run_module("pc_history")["paused"] and cluster.run_module("pc_history")["state"] == "paused"
    )
    assert cluster.play("pause", pc_paused=False).changed == 1 and read_own_annotations(cluster) == {}
    assert cluster.play("pause", pc_paused=False).changed == 0
    check_pause_with_concurrent_writer(cluster)


def check_pause_with_concurrent_writer(cluster: Cluster) -> None:
    """Assert that a concurrent writer of the StatefulSet only delays the pause, and is not overwritten."""
    stop_event = threading.Event()

    def write() -> None:
        count = 0
        while not stop_event.wait(0.02):
            count += 1
            kubectl(
                "annotate",
                "statefulset",
                NAME,
                "-n",
                cluster.namespace,
                "--overwrite",
                f"example.com/count={count}",
            )

    writer = threading.Thread(target=write)
    writer.start()
    try:
        result = cluster.run_module("pc_pause")
    finally:
        stop_event.set()
        writer.join()
    assert result["changed"] and result["paused"], result
    assert (
        read_own_annotations(cluster)["paused"] == "true"
        and "example.com/count" in cluster.get("statefulset", NAME)["metadata"]["annotations"]
    )


def test_history_and_pause_modules_report_a_missing_statefulset_with_the_reason_set_missing(
    cluster: Cluster,
) -> None:
    assert cluster.run_module("pc_history")["reason"] == "set_missing"
    assert cluster.run_module("pc_pause")["reason"] == "set_missing"
