# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The leftover PVCs and pods of a cluster are never mistaken for a new cluster, and are never lost."""

from __future__ import annotations

import json
import time

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.upgrade_runs import wait_for_condition


def patch_statefulset(cluster: Cluster, spec: Object) -> None:
    patch = json.dumps({"spec": spec})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)


def count_owned_pvcs(cluster: Cluster) -> int:
    return sum("ownerReferences" in pvc["metadata"] for pvc in cluster.get("pvc")["items"])


def check_destroy_keeps_pvcs_despite_retention_policy_delete(cluster: Cluster) -> None:
    policy = {"whenDeleted": "Delete", "whenScaled": "Retain"}
    patch_statefulset(cluster, {"persistentVolumeClaimRetentionPolicy": policy})
    wait_for_condition(lambda: count_owned_pvcs(cluster) == 3, "the StatefulSet owns its PVCs")
    assert "retention_delete" in {each["code"] for each in probe_health(cluster.namespace)["concerns"]}

    patch_statefulset(
        cluster, {"replicas": 2}
    )  # the controller does not remove the owner of a PVC without a pod
    wait_for_condition(lambda: len(cluster.get("pods")["items"]) == 2, "one member has no pod")
    destroy = cluster.play("destroy", pc_confirm=NAME)
    assert destroy.exit_code == 0, destroy.output
    time.sleep(10)  # for the garbage collector
    pvcs = cluster.get("pvc")["items"]
    assert len(pvcs) == 3 and not any("deletionTimestamp" in pvc["metadata"] for pvc in pvcs)


NEWER_IMAGE = "robustmq/placement-center:0.4.0"


@pytest.mark.long
def test_deploy_reuses_leftover_pvcs_and_orphaned_pods_only_if_pc_image_names_the_image_they_ran(
    cluster: Cluster,
) -> None:
    assert cluster.play("deploy", pc_image=NEWER_IMAGE).exit_code == 0
    second_deploy = cluster.play("deploy", pc_image=NEWER_IMAGE)
    assert second_deploy.exit_code == 0 and second_deploy.changed == 0, second_deploy.output
    check_kept_pvcs_reject_an_older_server(cluster)
    check_orphaned_pods_are_adopted_without_a_restart(cluster)
    check_destroy_deletes_orphaned_pods(cluster)


def check_kept_pvcs_reject_an_older_server(cluster: Cluster) -> None:
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0

    unnamed = cluster.play("deploy").failure()
    assert unnamed["reason"] == "image_unnamed" and f"pc_image={NEWER_IMAGE}" in unnamed["msg"]
    older = cluster.play("deploy", pc_image="robustmq/placement-center:0.3.0").failure()
    assert older["reason"] == "downgrade" and f"pc_image={NEWER_IMAGE}" in older["msg"]
    assert cluster.get("statefulset")["items"] == []

    redeploy = cluster.play("deploy", pc_image=NEWER_IMAGE)
    assert redeploy.exit_code == 0, redeploy.output


def orphan_pods(cluster: Cluster) -> dict[str, str]:
    """Delete the StatefulSet without its pods, and return the UIDs of the pods by name."""
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan")
    wait_for_condition(lambda: not cluster.get("statefulset")["items"], "the StatefulSet is deleted")
    return read_pod_uids(cluster)


def read_pod_uids(cluster: Cluster) -> dict[str, str]:
    return {pod["metadata"]["name"]: pod["metadata"]["uid"] for pod in cluster.get("pods")["items"]}


def check_orphaned_pods_are_adopted_without_a_restart(cluster: Cluster) -> None:
    pod_uids = orphan_pods(cluster)
    assert len(pod_uids) == 3

    failure = cluster.play("deploy").failure()
    assert failure["reason"] == "members_orphaned" and f"pc_image={NEWER_IMAGE}" in failure["msg"]
    assert cluster.get("statefulset")["items"] == [] and read_pod_uids(cluster) == pod_uids

    adoption = cluster.play("deploy", pc_image=NEWER_IMAGE)
    assert adoption.exit_code == 0, adoption.output
    time.sleep(5)  # for a controller that would replace them
    assert read_pod_uids(cluster) == pod_uids


def check_destroy_deletes_orphaned_pods(cluster: Cluster) -> None:
    orphan_pods(cluster)
    health = probe_health(cluster.namespace)
    assert f"{NAME}-0" in health["reasons"][0]["message"]
    destroy = cluster.play("destroy", pc_confirm=NAME)
    assert destroy.exit_code == 0, destroy.output
    assert cluster.get("pods")["items"] == [] and len(cluster.get("pvc")["items"]) == 3
    assert cluster.play("deploy").failure()["reason"] == "image_unnamed"


@pytest.mark.long
def test_playbooks_undo_a_manual_scale_in_recreate_a_deleted_config_map_and_prevent_pvc_auto_deletion(
    cluster: Cluster,
) -> None:
    assert cluster.play("deploy").exit_code == 0
    check_deploy_undoes_a_manual_scale_in(cluster, replicas=2)
    check_deploy_undoes_a_manual_scale_in(cluster, replicas=0)
    check_config_copy_is_recreated_only_if_its_content_is_known(cluster)
    check_destroy_keeps_pvcs_despite_retention_policy_delete(cluster)


def check_deploy_undoes_a_manual_scale_in(cluster: Cluster, replicas: int) -> None:
    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, f"--replicas={replicas}")
    wait_for_condition(lambda: len(cluster.get("pods")["items"]) == replicas, "the surplus pods are deleted")

    failure = cluster.play("deploy", pc_env={"A": "b"}).failure()
    assert failure["reason"] == "template_changed" and "--replicas=3" in failure["msg"]
    redeploy = cluster.play("deploy")
    assert redeploy.exit_code == 0, redeploy.output
    assert cluster.get("statefulset", NAME)["status"]["readyReplicas"] == 3
    assert cluster.play("deploy").changed == 0


def read_mounted_configmap_name(cluster: Cluster) -> str:
    """Return the name of the ConfigMap with the members' configuration."""
    volumes = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
    return next(str(each["configMap"]["name"]) for each in volumes if "configMap" in each)


def delete_configmap(cluster: Cluster, name: str) -> None:
    kubectl("delete", "configmap", name, "-n", cluster.namespace)


@pytest.mark.long
def test_upgrade_fails_while_the_mounted_config_map_is_missing_and_records_the_new_image_on_the_pvcs(
    cluster: Cluster,
) -> None:
    assert cluster.play("deploy", pc_config_versioned=False).exit_code == 0
    pod_uids = read_pod_uids(cluster)
    delete_configmap(cluster, read_mounted_configmap_name(cluster))
    assert "named_missing" in {each["code"] for each in probe_health(cluster.namespace)["concerns"]}
    failure = cluster.play("upgrade", quick=False, pc_image=NEWER_IMAGE, pc_stable_seconds=1).failure()
    assert failure["reason"] == "named_missing" and read_pod_uids(cluster) == pod_uids

    second_deploy = cluster.play("deploy", pc_config_versioned=False)  # as the message says
    assert second_deploy.exit_code == 0 and read_pod_uids(cluster) == pod_uids, second_deploy.output
    assert cluster.play("upgrade", quick=False, pc_image=NEWER_IMAGE, pc_stable_seconds=1).exit_code == 0

    # The PVCs record the new image, so the default image cannot reuse them.
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0
    assert cluster.play("deploy").failure()["reason"] == "image_unnamed"


def check_config_copy_is_recreated_only_if_its_content_is_known(cluster: Cluster) -> None:
    first = read_mounted_configmap_name(cluster)
    delete_configmap(cluster, first)
    changed = {"pc_config": {"raft": {"heartbeat_interval_ms": 300}}, "pc_stable_seconds": 1}
    upgrade = cluster.play("upgrade", quick=False, **changed)
    assert upgrade.exit_code == 0 and read_mounted_configmap_name(cluster) != first, upgrade.output

    delete_configmap(cluster, first)  # this is no longer the current configuration
    pod_uids = read_pod_uids(cluster)
    failure = cluster.play("rollback", quick=False, pc_stable_seconds=1).failure()
    assert failure["reason"] == "named_missing" and first in failure["msg"]
    assert read_pod_uids(cluster) == pod_uids
