# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What somebody else has left of a cluster is never taken for a new one, and never lost."""

from __future__ import annotations

import json
import time

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.upgrade_runs import wait_for_condition


def patch_set(cluster: Cluster, spec: Object) -> None:
    patch = json.dumps({"spec": spec})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)


def owned_claims(cluster: Cluster) -> int:
    return sum("ownerReferences" in claim["metadata"] for claim in cluster.get("pvc")["items"])


def check_destroy_keeps_pvcs_despite_retention_policy_delete(cluster: Cluster) -> None:
    policy = {"whenDeleted": "Delete", "whenScaled": "Retain"}
    patch_set(cluster, {"persistentVolumeClaimRetentionPolicy": policy})
    wait_for_condition(lambda: owned_claims(cluster) == 3, "the set owns its claims")
    assert "retention_delete" in {each["code"] for each in probe_health(cluster.namespace)["concerns"]}

    patch_set(cluster, {"replicas": 2})  # of a member without a pod the controller takes no owner away
    wait_for_condition(lambda: len(cluster.get("pods")["items"]) == 2, "one member has no pod")
    gone = cluster.play("destroy", pc_confirm=NAME)
    assert gone.exit_code == 0, gone.output
    time.sleep(10)  # for the garbage collector
    claims = cluster.get("pvc")["items"]
    assert len(claims) == 3 and not any("deletionTimestamp" in claim["metadata"] for claim in claims)


NEWER = "robustmq/placement-center:0.4.0"


@pytest.mark.long
def test_leftover_pvcs_and_orphaned_pods_are_reused_only_with_their_image(cluster: Cluster) -> None:
    assert cluster.play("deploy", pc_image=NEWER).exit_code == 0
    again = cluster.play("deploy", pc_image=NEWER)
    assert again.exit_code == 0 and again.changed == 0, again.output
    check_kept_pvcs_reject_an_older_server(cluster)
    check_orphaned_pods_are_adopted_without_a_restart(cluster)
    check_destroy_deletes_orphaned_pods(cluster)


def check_kept_pvcs_reject_an_older_server(cluster: Cluster) -> None:
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0

    unnamed = cluster.play("deploy").failure()
    assert unnamed["reason"] == "image_unnamed" and f"pc_image={NEWER}" in unnamed["msg"]
    older = cluster.play("deploy", pc_image="robustmq/placement-center:0.3.0").failure()
    assert older["reason"] == "downgrade" and f"pc_image={NEWER}" in older["msg"]
    assert cluster.get("statefulset")["items"] == []

    back = cluster.play("deploy", pc_image=NEWER)
    assert back.exit_code == 0, back.output


def orphaned(cluster: Cluster) -> dict[str, str]:
    """Delete the set without its pods; returns these with their UIDs."""
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan")
    wait_for_condition(lambda: not cluster.get("statefulset")["items"], "the set is gone")
    return uids(cluster)


def uids(cluster: Cluster) -> dict[str, str]:
    return {pod["metadata"]["name"]: pod["metadata"]["uid"] for pod in cluster.get("pods")["items"]}


def check_orphaned_pods_are_adopted_without_a_restart(cluster: Cluster) -> None:
    running = orphaned(cluster)
    assert len(running) == 3

    refused = cluster.play("deploy").failure()
    assert refused["reason"] == "members_orphaned" and f"pc_image={NEWER}" in refused["msg"]
    assert cluster.get("statefulset")["items"] == [] and uids(cluster) == running

    taken = cluster.play("deploy", pc_image=NEWER)
    assert taken.exit_code == 0, taken.output
    time.sleep(5)  # for a controller that would replace them
    assert uids(cluster) == running


def check_destroy_deletes_orphaned_pods(cluster: Cluster) -> None:
    orphaned(cluster)
    seen = probe_health(cluster.namespace)
    assert f"{NAME}-0" in seen["reasons"][0]["message"]
    gone = cluster.play("destroy", pc_confirm=NAME)
    assert gone.exit_code == 0, gone.output
    assert cluster.get("pods")["items"] == [] and len(cluster.get("pvc")["items"]) == 3
    assert cluster.play("deploy").failure()["reason"] == "image_unnamed"


@pytest.mark.long
def test_manual_changes_to_replicas_config_maps_and_pvc_retention_are_handled(cluster: Cluster) -> None:
    assert cluster.play("deploy").exit_code == 0
    check_deploy_undoes_a_manual_scale_in(cluster, left=2)
    check_deploy_undoes_a_manual_scale_in(cluster, left=0)
    check_config_copy_is_recreated_only_if_its_content_is_known(cluster)
    check_destroy_keeps_pvcs_despite_retention_policy_delete(cluster)


def check_deploy_undoes_a_manual_scale_in(cluster: Cluster, left: int) -> None:
    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, f"--replicas={left}")
    wait_for_condition(lambda: len(cluster.get("pods")["items"]) == left, "they are away")

    other = cluster.play("deploy", pc_env={"A": "b"}).failure()
    assert other["reason"] == "template_changed" and "--replicas=3" in other["msg"]
    back = cluster.play("deploy")
    assert back.exit_code == 0, back.output
    assert cluster.get("statefulset", NAME)["status"]["readyReplicas"] == 3
    assert cluster.play("deploy").changed == 0


def mounted(cluster: Cluster) -> str:
    """The ConfigMap with the members' configuration."""
    volumes = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
    return next(str(each["configMap"]["name"]) for each in volumes if "configMap" in each)


def prune(cluster: Cluster, name: str) -> None:
    kubectl("delete", "configmap", name, "-n", cluster.namespace)


@pytest.mark.long
def test_upgrade_requires_the_mounted_config_map_and_records_its_image_on_the_pvcs(cluster: Cluster) -> None:
    assert cluster.play("deploy", pc_config_versioned=False).exit_code == 0
    running = uids(cluster)
    prune(cluster, mounted(cluster))
    assert "named_missing" in {each["code"] for each in probe_health(cluster.namespace)["concerns"]}
    held = cluster.play("upgrade", quick=False, pc_image=NEWER, pc_stable_seconds=1).failure()
    assert held["reason"] == "named_missing" and uids(cluster) == running

    again = cluster.play("deploy", pc_config_versioned=False)  # as the message says
    assert again.exit_code == 0 and uids(cluster) == running, again.output
    assert cluster.play("upgrade", quick=False, pc_image=NEWER, pc_stable_seconds=1).exit_code == 0

    # The PVCs record the new image, so the default image cannot reuse them.
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0
    assert cluster.play("deploy").failure()["reason"] == "image_unnamed"


def check_config_copy_is_recreated_only_if_its_content_is_known(cluster: Cluster) -> None:
    first = mounted(cluster)
    prune(cluster, first)
    changed = {"pc_config": {"raft": {"heartbeat_interval_ms": 300}}, "pc_stable_seconds": 1}
    done = cluster.play("upgrade", quick=False, **changed)
    assert done.exit_code == 0 and mounted(cluster) != first, done.output

    prune(cluster, first)  # the current configuration is another now
    running = uids(cluster)
    refused = cluster.play("rollback", quick=False, pc_stable_seconds=1).failure()
    assert refused["reason"] == "named_missing" and first in refused["msg"]
    assert uids(cluster) == running
