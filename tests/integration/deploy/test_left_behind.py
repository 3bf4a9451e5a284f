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


@pytest.mark.long
def test_destroy_keeps_claims_that_would_go_with_the_set(cluster: Cluster) -> None:
    assert cluster.play("deploy").exit_code == 0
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


def test_claims_that_destroy_leaves_refuse_an_older_server(cluster: Cluster) -> None:
    assert cluster.play("deploy", pc_image=NEWER).exit_code == 0
    again = cluster.play("deploy", pc_image=NEWER)
    assert again.exit_code == 0 and again.changed == 0, again.output
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0

    unnamed = cluster.play("deploy").failure()
    assert unnamed["reason"] == "image_unnamed" and f"pc_image={NEWER}" in unnamed["msg"]
    older = cluster.play("deploy", pc_image="robustmq/placement-center:0.3.0").failure()
    assert older["reason"] == "downgrade" and f"pc_image={NEWER}" in older["msg"]
    assert cluster.get("statefulset")["items"] == []

    back = cluster.play("deploy", pc_image=NEWER)
    assert back.exit_code == 0, back.output


def test_an_update_is_noted_on_the_claims(cluster: Cluster) -> None:
    assert cluster.play("deploy").exit_code == 0
    assert cluster.play("upgrade", quick=False, pc_image=NEWER, pc_stable_seconds=1).exit_code == 0
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0
    assert cluster.play("deploy").failure()["reason"] == "image_unnamed"


def orphaned(cluster: Cluster) -> dict[str, str]:
    """Delete the set without its pods; returns these with their UIDs."""
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan")
    wait_for_condition(lambda: not cluster.get("statefulset")["items"], "the set is gone")
    return uids(cluster)


def uids(cluster: Cluster) -> dict[str, str]:
    return {pod["metadata"]["name"]: pod["metadata"]["uid"] for pod in cluster.get("pods")["items"]}


def test_members_without_a_set_are_taken_over_as_they_run_or_left_alone(cluster: Cluster) -> None:
    assert cluster.play("deploy", pc_image=NEWER).exit_code == 0
    running = orphaned(cluster)
    assert len(running) == 3

    refused = cluster.play("deploy").failure()
    assert refused["reason"] == "members_orphaned" and f"pc_image={NEWER}" in refused["msg"]
    assert cluster.get("statefulset")["items"] == [] and uids(cluster) == running

    taken = cluster.play("deploy", pc_image=NEWER)
    assert taken.exit_code == 0, taken.output
    time.sleep(5)  # for a controller that would replace them
    assert uids(cluster) == running


def test_destroy_takes_members_without_a_set_down(cluster: Cluster) -> None:
    assert cluster.play("deploy", pc_image=NEWER).exit_code == 0
    orphaned(cluster)
    seen = probe_health(cluster.namespace)
    assert f"{NAME}-0" in seen["reasons"][0]["message"]
    gone = cluster.play("destroy", pc_confirm=NAME)
    assert gone.exit_code == 0, gone.output
    assert cluster.get("pods")["items"] == [] and len(cluster.get("pvc")["items"]) == 3
    assert cluster.play("deploy").failure()["reason"] == "image_unnamed"


@pytest.mark.long
@pytest.mark.parametrize("left", [0, 2])
def test_members_that_somebody_has_scaled_away_come_back(cluster: Cluster, left: int) -> None:
    assert cluster.play("deploy").exit_code == 0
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
def test_nobody_goes_while_what_members_mount_is_gone(cluster: Cluster) -> None:
    assert cluster.play("deploy", pc_config_versioned=False).exit_code == 0
    running = uids(cluster)
    prune(cluster, mounted(cluster))
    assert "named_missing" in {each["code"] for each in probe_health(cluster.namespace)["concerns"]}
    held = cluster.play("upgrade", quick=False, pc_image=NEWER, pc_stable_seconds=1).failure()
    assert held["reason"] == "named_missing" and uids(cluster) == running

    again = cluster.play("deploy", pc_config_versioned=False)  # as the message says
    assert again.exit_code == 0 and uids(cluster) == running, again.output
    assert cluster.play("upgrade", quick=False, pc_image=NEWER, pc_stable_seconds=1).exit_code == 0


@pytest.mark.long
def test_a_copy_is_made_again_where_its_content_is_known(cluster: Cluster) -> None:
    assert cluster.play("deploy").exit_code == 0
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
