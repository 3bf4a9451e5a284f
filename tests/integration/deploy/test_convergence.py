# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment removes what the variables no longer declare, and unchanged variables restart no member."""

from __future__ import annotations

import json
import pathlib
import typing as t

import pytest

from tests.integration.support.cluster import (
    NAME,
    QUICK_VARIABLES,
    Cluster,
    Object,
    PlaybookResult,
    kubectl,
    wait_healthy,
)
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.backup_runs import create_backup

pytestmark = pytest.mark.long

MARK = "short-lived"
TOLERATIONS = [{"key": MARK, "operator": "Exists"}]
METADATA: Object = {"pc_labels": {"team": MARK}, "pc_annotations": {"example.com/note": MARK}}
EXTRAS: Object = {
    **METADATA,
    "pc_env": {"FEATURE": MARK},
    "pc_tolerations": TOLERATIONS,
    "pc_node_selector": {"kubernetes.io/os": "linux"},
    "pc_spread": "DoNotSchedule",
    "pc_pre_stop": {"sleep": {"seconds": 1}},
    "pc_probes": {**QUICK_VARIABLES["pc_probes"], "preset": "tcp"},  # another handler, and no liveness probe
    "pc_resources": {
        "requests": QUICK_VARIABLES["pc_resources"]["requests"],
        "limits": {**QUICK_VARIABLES["pc_resources"]["limits"], "ephemeral-storage": "100Mi"},
    },
}


def run_playbook(cluster: Cluster, playbook: str, *flags: str, **variables: t.Any) -> PlaybookResult:
    result = cluster.play(playbook, *flags, **variables)
    assert result.exit_code == 0, result.output
    return result


def read_template(cluster: Cluster) -> Object:
    return t.cast(Object, cluster.get("statefulset", NAME)["spec"]["template"])


def read_pod_uids(cluster: Cluster) -> set[str]:
    return {pod["metadata"]["uid"] for pod in cluster.get("pod")["items"]}


def list_marked_objects(cluster: Cluster) -> list[str]:
    """Return the cluster's objects that have ``MARK`` anywhere."""
    objects = cluster.get("statefulset,pod,service,configmap,pdb,networkpolicy,lease")["items"]
    return sorted(
        f"{obj['kind']}/{obj['metadata']['name']}"
        for obj in objects
        if MARK in json.dumps([obj["metadata"], obj.get("spec")])
    )


def test_deploy_removes_pod_settings_that_earlier_runs_added_and_the_variables_no_longer_declare(
    cluster: Cluster,
) -> None:
    run_playbook(cluster, "deploy")
    original = read_template(cluster)
    run_playbook(cluster, "deploy", **EXTRAS)
    assert {f"Pod/{NAME}-0", f"Service/{NAME}", f"StatefulSet/{NAME}"} <= set(list_marked_objects(cluster))
    assert MARK not in kubectl("get", "storageclass", "ssd", "-o", "json")
    for playbook in ("deploy", "upgrade"):
        assert run_playbook(cluster, playbook, **EXTRAS).changed == 0, playbook

    # Another manager adds an annotation and a label. The size is omitted from here on.
    foreign = {"metadata": {"annotations": {"mesh": "on"}}}
    patch = json.dumps({"spec": {"template": foreign}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)
    kubectl("label", "service", NAME, "-n", cluster.namespace, "owner=platform")
    kubectl("rollout", "status", f"statefulset/{NAME}", "-n", cluster.namespace, "--timeout=110s")
    wait_healthy(cluster)
    original["metadata"] |= foreign["metadata"]

    versions = cluster.read_resource_versions()
    planned = run_playbook(cluster, "deploy", "--check", pc_storage_size="").last_result("pc_apply")
    assert planned["template"] == original and cluster.read_resource_versions() == versions
    run_playbook(cluster, "deploy", pc_storage_size="")
    assert read_template(cluster) == original and list_marked_objects(cluster) == []
    assert cluster.get("service", NAME)["metadata"]["labels"]["owner"] == "platform"
    assert run_playbook(cluster, "deploy").changed == 0

    run_playbook(cluster, "rollback")
    assert run_playbook(cluster, "deploy", "--check").last_result("pc_apply")["template"] == original

    run_playbook(cluster, "upgrade", pc_annotations={"from": "upgrade"}, pc_env={"FROM": "upgrade"})
    assert all(pod["metadata"]["annotations"]["from"] == "upgrade" for pod in cluster.get("pod")["items"])
    assert run_playbook(cluster, "deploy", "--check").last_result("pc_apply")["template"] == original


def test_deploy_after_a_restore_removes_settings_dropped_from_the_variables_and_keeps_manual_ones(
    cluster: Cluster,
) -> None:
    run_playbook(cluster, "deploy", pc_replicas=1, **METADATA)
    patch = json.dumps({"spec": {"template": {"metadata": {"annotations": {"mesh": "on"}}}}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)
    kubectl("rollout", "status", f"statefulset/{NAME}", "-n", cluster.namespace, "--timeout=110s")
    wait_healthy(cluster)
    backup_id = create_backup(cluster)["id"]
    run_playbook(cluster, "destroy", pc_confirm=NAME)
    run_playbook(cluster, "restore", pc_backup_id=backup_id, pc_confirm=NAME, pc_confirm_backup=backup_id)

    pods = read_pod_uids(cluster)
    unchanged = run_playbook(cluster, "deploy", pc_network_policy=False, **METADATA)
    assert read_pod_uids(cluster) == pods and "annotations.mesh" in unchanged.output
    assert not cluster.find("networkpolicy", NAME)
    planned = run_playbook(cluster, "deploy", "--check", pc_network_policy=False).last_result("pc_apply")
    assert MARK not in json.dumps(planned["template"]) and planned["template"]
    assert {"action": "change", "kind": "Service", "name": NAME} in planned["actions"]


VARIABLES_BY_RELEASE: dict[str, Object] = {
    "a44cf7e2": {"pc_config": {"raft": {"heartbeat_interval_ms": 250}}},
    "eb03803c": {
        "pc_profile": "v0_4",
        "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11",
        "pc_config": {"runtime": {"server_worker_threads": 8}},
        "pc_log_level": "warn",
    },
}


@pytest.mark.parametrize("commit", VARIABLES_BY_RELEASE)
def test_deploy_and_upgrade_with_unchanged_variables_restart_no_member_of_an_earlier_release(
    cluster: Cluster, tmp_path: pathlib.Path, commit: str
) -> None:
    variables = {**VARIABLES_BY_RELEASE[commit], "pc_env": {"DEBUG": True}}
    cluster.env = releases.install_release(commit, tmp_path)
    run_playbook(cluster, "deploy", **variables)
    run_playbook(cluster, "deploy", **{**variables, "pc_tolerations": TOLERATIONS})
    cluster.env = {}
    pods, template = read_pod_uids(cluster), read_template(cluster)

    assert not run_playbook(cluster, "upgrade", **variables).last_result("pc_stage")["changed"]
    assert cluster.play("upgrade", **variables, pc_grace_period=20).failure()["reason"] == "layout_outdated"
    assert "tolerations" in run_playbook(cluster, "deploy", **variables).output
    assert run_playbook(cluster, "deploy", **variables).changed == 0
    if variables.get("pc_profile") == "v0_4":  # the restart for the volume guard removes the leftovers
        assert "tolerations" not in read_template(cluster)["spec"]
        return
    assert (read_pod_uids(cluster), read_template(cluster)) == (pods, template)

    planned = run_playbook(cluster, "deploy", "--check", **variables, pc_grace_period=20).last_result(
        "pc_apply"
    )
    assert "tolerations" not in planned["template"]["spec"]
    run_playbook(cluster, "upgrade", **variables, pc_grace_period=20)
    assert list_marked_objects(cluster) == []
    assert not run_playbook(cluster, "deploy", "--check", **variables, pc_grace_period=20).changed
