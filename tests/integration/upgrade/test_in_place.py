# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new image restarts each server inside its pod. A pod that may not be changed is replaced."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.upgrade_runs import (
    IMAGE_PREFIX,
    deploy_cluster,
    is_ready_on_version,
    read_member_versions,
    read_partition,
    read_pod_uid,
    run_rollback,
    run_upgrade,
    start_upgrade,
    wait_for_restart,
)
from tests.integration.support.services.admission import build_json_patch, mutate_new_pods, reject_pods

pytestmark = pytest.mark.long


def read_uids(cluster: Cluster) -> set[str]:
    return {read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals}


def replace_pod(cluster: Cluster, ordinal: int) -> None:
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace)
    wait_healthy(cluster)


@pytest.mark.core
def test_upgrade_and_rollback_keep_the_pods_and_an_evicted_canary_returns_with_its_image(cluster):
    deploy_cluster(cluster)
    with Writer(cluster) as writer:
        assert run_upgrade(cluster, "0.4.0", pc_canary=True).exit_code == 0
        assert read_partition(cluster) == 2
        replace_pod(cluster, 2)
        replace_pod(cluster, 1)
        assert read_member_versions(cluster) == ["0.3.0", "0.3.0", "0.4.0"]

        uids = read_uids(cluster)
        assert run_upgrade(cluster, "0.4.0").exit_code == 0
        assert run_rollback(cluster).exit_code == 0 and read_member_versions(cluster) == ["0.3.0"] * 3
        cluster.play_successfully("deploy", pc_image=f"{IMAGE_PREFIX}0.4.0")
        assert read_uids(cluster) == uids and read_member_versions(cluster) == ["0.4.0"] * 3
        assert "restarted" not in [each["code"] for each in wait_healthy(cluster)["concerns"]]

        run = cluster.play_successfully("deploy", pc_image=f"{IMAGE_PREFIX}0.4.1", pc_in_place=False)
        assert not read_uids(cluster) & uids and "no effect" not in run.output, run.output
    assert writer.acknowledged and writer.find_lost_writes() == []


def test_pods_are_replaced_if_a_policy_forbids_their_change_or_a_webhook_has_rewritten_their_image(cluster):
    deploy_cluster(cluster)
    uids, namespace = read_uids(cluster), cluster.namespace
    is_new_image = "object.spec.containers[0].image != oldObject.spec.containers[0].image"
    with reject_pods(namespace, is_new_image, "UPDATE"):
        change = ("set", "image", f"pod/{NAME}-0", f"{NAME}=other:1", "-n", namespace, "--dry-run=server")
        wait_until(lambda: not kubectl(*change, check=False))
        run = run_upgrade(cluster, "0.4.0")
    assert run.exit_code == 0 and "rejected by a test" in run.output, run.output
    assert not read_uids(cluster) & uids

    mirror = '"docker.io/" + object.spec.containers[0].image'
    rewrite = build_json_patch(
        f'JSONPatch{{op: "replace", path: "/spec/containers/0/image", value: {mirror}}}'
    )
    with mutate_new_pods(namespace, rewrite):
        new_pod = ("run", "new", "--image=a/b:1", "-n", namespace, "--dry-run=server", "-o", "json")
        wait_until(lambda: "docker.io" in json.loads(kubectl(*new_pod))["spec"]["containers"][0]["image"])
        replace_pod(cluster, 2)
        uids = read_uids(cluster)
        run = run_upgrade(cluster, "0.4.1")
    assert run.exit_code == 0, run.output
    assert read_member_versions(cluster) == ["0.4.1", "0.4.1", f"docker.io/{IMAGE_PREFIX}0.4.1"]
    assert len(read_uids(cluster) & uids) == 2


def test_rollback_works_after_an_image_that_cannot_be_pulled_and_after_a_rollout_restart(cluster):
    deploy_cluster(cluster)
    with Writer(cluster) as writer:
        failed = run_upgrade(cluster, "0.4.9", pc_bring_image=False, pc_evidence=False).failure()
        assert (failed["reason"], failed["state"]) == ("pod_image", "held")
        assert run_rollback(cluster).exit_code == 0 and read_member_versions(cluster) == ["0.3.0"] * 3

        run = start_upgrade(cluster, "0.4.0", pc_stable_seconds=10, pc_evidence=False)
        wait_for_restart(cluster, run, 2)
        run.wait_until(lambda: is_ready_on_version(cluster, 2, "0.4.0"), "member 2 is Ready")
        kubectl("rollout", "restart", f"statefulset/{NAME}", "-n", cluster.namespace)
        assert run.wait_for_exit() != 0 and "foreign_change" in run.output, run.output
        assert run_rollback(cluster).exit_code == 0 and read_member_versions(cluster) == ["0.3.0"] * 3
    assert writer.find_lost_writes() == []
