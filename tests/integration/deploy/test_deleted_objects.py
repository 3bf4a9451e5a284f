# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Some of a cluster's objects were deleted: no member starts empty, and the cluster is reported unhealthy."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.hint_follower import follow_hint
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names
from tests.integration.support.playbooks.upgrade_runs import wait_for_condition
from tests.support.phrases import Phrase

pytestmark = pytest.mark.long
IMAGE = "robustmq/placement-center:0.4.0"


def deploy_with_records(cluster: Cluster) -> Writer:
    """Deploy three members, write records to them, and return the stopped writer."""
    assert cluster.play("deploy", pc_image=IMAGE).exit_code == 0
    return write_records(cluster)


def write_records(cluster: Cluster) -> Writer:
    """Write more than 20 records, and return the stopped writer."""
    with Writer(cluster) as writer:
        wait_for_condition(lambda: len(writer.acknowledged) > 20, "writes")
    return writer


def delete_statefulset(cluster: Cluster) -> None:
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace)
    wait_for_condition(lambda: not cluster.get("pods")["items"], "all members are down")


def read_reason_codes(cluster: Cluster) -> set[str]:
    return {each["code"] for each in probe_health(cluster.namespace)["reasons"]}


def test_deploy_starts_no_empty_member_after_pvcs_were_deleted(cluster: Cluster) -> None:
    check_hint_reuses_or_discards_released_volumes(cluster, deploy_with_records(cluster))
    write_records(cluster)
    check_missing_first_volume_is_rejected(cluster)


def check_hint_reuses_or_discards_released_volumes(cluster: Cluster, writer: Writer) -> None:
    before = read_bound_pv_names(cluster)
    delete_statefulset(cluster)
    kubectl("delete", "pvc", "--all", "-n", cluster.namespace)

    failure = cluster.play("deploy", pc_image=IMAGE).failure()
    assert failure["reason"] == "volumes_left" and cluster.get("pvc")["items"] == [], failure
    keep_advice, discard_advice = failure["hint"].split(Phrase.START_WITHOUT_VOLUMES)
    assert follow_hint(cluster, {**failure, "hint": keep_advice}, "deploy", pc_image=IMAGE).exit_code == 0
    assert read_bound_pv_names(cluster) == before and writer.find_lost_writes() == []

    assert "pc_destroy_claims" in discard_advice
    assert cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True).exit_code == 0
    assert cluster.get("pvc")["items"] == [], "destroy waits until the PVCs are deleted"
    assert cluster.play("deploy", pc_image=IMAGE).exit_code == 0
    assert not set(read_bound_pv_names(cluster).values()) & set(before.values())


def check_missing_first_volume_is_rejected(cluster: Cluster) -> None:
    lost_pv = read_bound_pv_names(cluster)[0]
    delete_statefulset(cluster)
    kubectl("patch", "pv", lost_pv, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    kubectl("delete", "pvc", f"data-{NAME}-0", "-n", cluster.namespace)
    wait_for_condition(lambda: not kubectl("get", "pv", lost_pv, "--ignore-not-found"), "the PV is deleted")
    assert cluster.play("deploy", pc_image=IMAGE).failure()["reason"] == "claim_missing"
    assert cluster.get("statefulset")["items"] == []


def test_deleted_statefulset_and_services_are_recreated_and_owned_pvcs_are_kept(cluster: Cluster) -> None:
    check_terminating_statefulset_blocks_deploy(cluster, deploy_with_records(cluster))
    check_missing_service_blocks_upgrade(cluster, NAME)
    check_missing_service_blocks_upgrade(cluster, f"{NAME}-headless")
    check_destroy_keeps_pvcs_that_the_statefulset_still_owns(cluster)


def check_terminating_statefulset_blocks_deploy(cluster: Cluster, writer: Writer) -> None:
    add_finalizer = json.dumps({"metadata": {"finalizers": ["example.com/slow"]}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", add_finalizer)
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan", "--wait=false")
    assert "set_missing" in read_reason_codes(cluster)
    assert cluster.play("deploy", pc_image=IMAGE).failure()["reason"] == "set_missing"

    remove_finalizers = json.dumps({"metadata": {"finalizers": None}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", remove_finalizers)
    wait_for_condition(lambda: not cluster.get("statefulset")["items"], "the StatefulSet is deleted")
    assert cluster.play("deploy", pc_image=IMAGE).exit_code == 0 and writer.find_lost_writes() == []


def check_missing_service_blocks_upgrade(cluster: Cluster, service: str) -> None:
    kubectl("delete", "service", service, "-n", cluster.namespace)
    wait_for_condition(
        lambda: "service_missing" in read_reason_codes(cluster), "the missing Service is reported"
    )
    failure = cluster.play("upgrade", quick=False, pc_env={"A": "b"}, pc_stable_seconds=1).failure()
    assert failure["reason"] == "service_missing", failure
    assert cluster.play("deploy", pc_image=IMAGE).exit_code == 0
    wait_healthy(cluster)


def check_destroy_keeps_pvcs_that_the_statefulset_still_owns(cluster: Cluster) -> None:
    """The policy is corrected while the members have no pods, so the controller leaves the PVCs' owner."""

    def set_retention_policy(when_deleted: str) -> None:
        spec = {"persistentVolumeClaimRetentionPolicy": {"whenDeleted": when_deleted, "whenScaled": "Retain"}}
        patch = json.dumps({"spec": spec})
        kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)

    def count_owned_pvcs() -> int:
        return sum("ownerReferences" in pvc["metadata"] for pvc in cluster.get("pvc")["items"])

    set_retention_policy("Delete")
    wait_for_condition(lambda: count_owned_pvcs() == 3, "the StatefulSet owns its PVCs")
    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, "--replicas=0")
    wait_for_condition(lambda: not cluster.get("pods")["items"], "all members are down")
    set_retention_policy("Retain")
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0
    assert count_owned_pvcs() == 0 and len(cluster.get("pvc")["items"]) == 3
