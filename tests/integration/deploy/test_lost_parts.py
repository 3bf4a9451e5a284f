# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Half of a cluster is gone: nobody starts empty beside what is left, and nothing ill is called well."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.hint_follower import follow_hint
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names
from tests.integration.support.playbooks.upgrade_runs import wait_for_condition
from tests.phrases import Phrase

pytestmark = pytest.mark.long
IMAGE = "robustmq/placement-center:0.4.0"


def serving(cluster: Cluster) -> Writer:
    """Three members that hold what was written."""
    assert cluster.play("deploy", pc_image=IMAGE).exit_code == 0
    return write_records(cluster)


def write_records(cluster: Cluster) -> Writer:
    """Write more than 20 records, and return the stopped writer."""
    with Writer(cluster) as writer:
        wait_for_condition(lambda: len(writer.acknowledged) > 20, "writes")
    return writer


def without_set(cluster: Cluster) -> None:
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace)
    wait_for_condition(lambda: not cluster.get("pods")["items"], "all are down")


def codes(cluster: Cluster) -> set[str]:
    return {each["code"] for each in probe_health(cluster.namespace)["reasons"]}


def test_deploy_starts_no_empty_member_after_pvcs_were_deleted(cluster: Cluster) -> None:
    check_hint_reuses_or_discards_released_volumes(cluster, serving(cluster))
    write_records(cluster)
    check_missing_first_volume_is_rejected(cluster)


def check_hint_reuses_or_discards_released_volumes(cluster: Cluster, writer: Writer) -> None:
    before = read_bound_pv_names(cluster)
    without_set(cluster)
    kubectl("delete", "pvc", "--all", "-n", cluster.namespace)

    refused = cluster.play("deploy", pc_image=IMAGE).failure()
    assert refused["reason"] == "volumes_left" and cluster.get("pvc")["items"] == [], refused
    keep_advice, discard_advice = refused["hint"].split(Phrase.START_WITHOUT_VOLUMES)
    assert follow_hint(cluster, {**refused, "hint": keep_advice}, "deploy", pc_image=IMAGE).exit_code == 0
    assert read_bound_pv_names(cluster) == before and writer.find_lost_writes() == []

    assert "pc_destroy_claims" in discard_advice
    assert cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True).exit_code == 0
    assert cluster.get("pvc")["items"] == [], "it waits for the claims"
    assert cluster.play("deploy", pc_image=IMAGE).exit_code == 0
    assert not set(read_bound_pv_names(cluster).values()) & set(before.values())


def check_missing_first_volume_is_rejected(cluster: Cluster) -> None:
    lost = read_bound_pv_names(cluster)[0]
    without_set(cluster)
    kubectl("patch", "pv", lost, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    kubectl("delete", "pvc", f"data-{NAME}-0", "-n", cluster.namespace)
    wait_for_condition(lambda: not kubectl("get", "pv", lost, "--ignore-not-found"), "its volume is gone")
    assert cluster.play("deploy", pc_image=IMAGE).failure()["reason"] == "claim_missing"
    assert cluster.get("statefulset")["items"] == []


def test_deleted_statefulset_and_services_are_recreated_and_owned_pvcs_are_kept(cluster: Cluster) -> None:
    check_terminating_statefulset_blocks_deploy(cluster, serving(cluster))
    check_missing_service_blocks_upgrade(cluster, NAME)
    check_missing_service_blocks_upgrade(cluster, f"{NAME}-headless")
    check_destroy_keeps_pvcs_that_the_statefulset_still_owns(cluster)


def check_terminating_statefulset_blocks_deploy(cluster: Cluster, writer: Writer) -> None:
    keep = json.dumps({"metadata": {"finalizers": ["example.com/slow"]}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", keep)
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan", "--wait=false")
    assert "set_missing" in codes(cluster)
    assert cluster.play("deploy", pc_image=IMAGE).failure()["reason"] == "set_missing"

    let_go = json.dumps({"metadata": {"finalizers": None}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", let_go)
    wait_for_condition(lambda: not cluster.get("statefulset")["items"], "the set is gone")
    assert cluster.play("deploy", pc_image=IMAGE).exit_code == 0 and writer.find_lost_writes() == []


def check_missing_service_blocks_upgrade(cluster: Cluster, service: str) -> None:
    kubectl("delete", "service", service, "-n", cluster.namespace)
    wait_for_condition(lambda: "service_missing" in codes(cluster), "it is told")
    held = cluster.play("upgrade", quick=False, pc_env={"A": "b"}, pc_stable_seconds=1).failure()
    assert held["reason"] == "service_missing", held
    assert cluster.play("deploy", pc_image=IMAGE).exit_code == 0
    wait_healthy(cluster)


def check_destroy_keeps_pvcs_that_the_statefulset_still_owns(cluster: Cluster) -> None:
    """The policy was put right while a member had no pod: the controller leaves the owner on its claim."""

    def policy(when: str) -> None:
        found = {"persistentVolumeClaimRetentionPolicy": {"whenDeleted": when, "whenScaled": "Retain"}}
        patch = json.dumps({"spec": found})
        kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)

    def owned() -> int:
        return sum("ownerReferences" in claim["metadata"] for claim in cluster.get("pvc")["items"])

    policy("Delete")
    wait_for_condition(lambda: owned() == 3, "the set owns its claims")
    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, "--replicas=0")
    wait_for_condition(lambda: not cluster.get("pods")["items"], "all are down")
    policy("Retain")
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0
    assert owned() == 0 and len(cluster.get("pvc")["items"]) == 3
