# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""deploy starts the members in order, checks their health and is idempotent. Data outlives the pods."""

from __future__ import annotations

import contextlib
import threading
import time
import typing as t
from collections.abc import Collection
from datetime import datetime
from itertools import pairwise

import pytest

from tests.integration.membership.support import deploy_generation
from tests.integration.support.cluster import NAME, Cluster, Object, get_ready_time, kubectl, wait_healthy
from tests.integration.support.members.raw_grpc import get_key, put_key, read_metrics
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid
from tests.support.phrases import Phrase

PODS = [f"{NAME}-{i}" for i in range(3)]


class LeaderWatch(threading.Thread):
    """Polls every member every 100 ms, and records each time that a raft group has more than one leader."""

    def __init__(self, cluster: Cluster, pods: Collection[str] = tuple(PODS)) -> None:
        super().__init__(daemon=True)
        self.pods = pods
        self.cluster, self.stop_event = cluster, threading.Event()
        self.addresses: dict[str, str] = {}
        self.samples, self.double_leaders = 0, list[str]()

    def run(self) -> None:
        next_refresh = 0.0
        while not self.stop_event.wait(0.1):
            # Listing the pods costs as much as ten samples, and no pod is replaced during a first start.
            if len(self.addresses) < 3 and time.monotonic() > next_refresh:
                self._refresh_addresses()
                next_refresh = time.monotonic() + 1
            leaders_by_group: dict[str, list[int]] = {}
            for address in self.addresses.values():
                with contextlib.suppress(OSError, ValueError):
                    for group, metrics in read_metrics(address).items():
                        if metrics["state"] == "Leader":
                            leaders_by_group.setdefault(group, []).append(metrics["id"])
            self.samples += bool(leaders_by_group)
            self.double_leaders += [f"{g}: {ids}" for g, ids in leaders_by_group.items() if len(ids) > 1]

    def _refresh_addresses(self) -> None:
        with contextlib.suppress(AssertionError):
            for pod in self.cluster.get("pod")["items"]:
                name = pod["metadata"]["name"]  # the network test's empty server leads a cluster of its own
                if name in self.pods and "podIP" in pod["status"]:
                    self.addresses[name] = pod["status"]["podIP"]


@pytest.mark.core
@pytest.mark.gate
def test_members_start_in_order_as_planned_and_a_second_deploy_writes_nothing(cluster, class_name):
    # Another test may create the default class after the plan. This server has no volume guard, so it would
    # bootstrap alone if a NetworkPolicy admitted it late; test_late_policy.py has that case.
    options = {"pc_storage_class": class_name, "pc_network_policy": False}
    plan = cluster.play_successfully("deploy", "--check", "--diff", **options)
    assert kubectl("get", "namespace", cluster.namespace, "--ignore-not-found") == ""
    assert "podManagementPolicy: OrderedReady" in plan.output

    watch = LeaderWatch(cluster)
    watch.start()
    run = cluster.play("deploy", **options)
    watch.stop_event.set()
    watch.join()
    assert run.exit_code == 0, run.output
    pods = [cluster.get("pod", name) for name in PODS]
    for earlier, later in pairwise(pods):
        assert datetime.fromisoformat(later["metadata"]["creationTimestamp"]) >= get_ready_time(earlier)
    assert watch.samples > 10 and watch.double_leaders == [], "no raft group ever has two leaders"
    health = run.last_result("pc_health")
    assert health["healthy"] and health["restart_safe"] == [0, 1, 2]
    assert [m["claim"] for m in health["members"]] == [f"data-{name}" for name in PODS]
    for name in PODS:
        assert f"{name}  Ready" in run.output, "the wait reports each change of a member"
    applies = [task for task in run.tasks if task["action"].endswith("pc_apply")]
    assert plan.last_result("pc_apply")["actions"] == [each for task in applies for each in task["actions"]]

    before = cluster.read_resource_versions()
    assert health["waited_seconds"] >= 1 and Phrase.STABILITY_WAIT in run.output
    unchanged = cluster.play_successfully("deploy", pc_stable_seconds="", **options)
    assert unchanged.changed == 0 and Phrase.STABILITY_WAIT not in unchanged.output, unchanged.output
    assert cluster.read_resource_versions() == before
    assert cluster.play("deploy", "--check", **options).changed == 0


@pytest.mark.core
@pytest.mark.gate
def test_default_server_never_has_two_leaders_while_it_starts_behind_its_network_policy(cluster):
    watch = LeaderWatch(cluster, [f"{NAME}-{ordinal}" for ordinal in (1, 2, 3)])
    watch.start()
    try:
        deploy_generation(cluster, "v0_4")
    finally:
        watch.stop_event.set()
        watch.join()
    assert cluster.get("networkpolicy", NAME)["spec"]["ingress"]
    assert len(watch.addresses) == 3 and watch.samples > 10 and watch.double_leaders == []


def read_applied_indexes(cluster: Cluster, ordinal: int) -> dict[str, int]:
    return {
        group: metrics["last_applied"]["index"]
        for group, metrics in cluster.read_raft_metrics(ordinal).items()
    }


def read_pv_names(cluster: Cluster) -> dict[str, str]:
    return {c["metadata"]["name"]: c["spec"]["volumeName"] for c in cluster.get("pvc")["items"]}


def test_deleted_pod_reuses_its_pvc_and_rejoins_as_a_follower(running_cluster: Cluster) -> None:
    before, applied_indexes, pv_names = (
        wait_healthy(running_cluster),
        read_applied_indexes(running_cluster, 2),
        read_pv_names(running_cluster),
    )
    leader = before["groups"][0]["leader"]
    victim = next(o for o in (2, 1) if o != leader)
    kubectl("delete", "pod", f"{NAME}-{victim}", "-n", running_cluster.namespace)
    after = wait_healthy(running_cluster)
    assert read_pv_names(running_cluster) == pv_names
    assert after["members"][victim]["uid"] != before["members"][victim]["uid"]
    assert after["members"][victim]["roles"] == dict.fromkeys(applied_indexes, "Follower")
    assert all(read_applied_indexes(running_cluster, victim)[g] >= i for g, i in applied_indexes.items())


@pytest.mark.core
@pytest.mark.gate
def test_all_pods_deleted_at_once_come_back_with_their_data_and_one_leader(running_cluster: Cluster) -> None:
    key = write_value(running_cluster, "all-at-once")
    pv_names = read_pv_names(running_cluster)
    kubectl("delete", "pod", *PODS, "-n", running_cluster.namespace)
    after = wait_healthy(running_cluster)
    assert read_pv_names(running_cluster) == pv_names
    assert all(g["leader"] is not None for g in after["groups"]) and after["restart_safe"] == [0, 1, 2]
    for ordinal in range(3):
        assert read_value(running_cluster, ordinal, key) == "all-at-once"


def write_value(cluster: Cluster, value: str) -> str:
    """Write the value directly to the leader, wait for the acknowledgement, and return the key."""
    leader = next(o for o in range(3) if cluster.read_raft_metrics(o)["metadata_0"]["state"] == "Leader")
    put_key(cluster.get("pod", f"{NAME}-{leader}")["status"]["podIP"], "test", value)
    return "test"


def read_value(cluster: Cluster, ordinal: int, key: str) -> str:
    deadline = time.monotonic() + 5
    value = ""
    while not value and time.monotonic() < deadline:  # a follower reads locally and may lag briefly
        value = get_key(cluster.get("pod", f"{NAME}-{ordinal}")["status"]["podIP"], key)
    return value


def test_destroy_requires_the_cluster_name_as_confirmation(cluster: Cluster) -> None:
    assert cluster.play("destroy", pc_confirm="").failure()["reason"] == "not_confirmed"


LABEL = "cost-centre"
CHANGE: Object = {
    "pc_image": "robustmq/placement-center:0.4.0",
    "pc_config": {"raft": {"heartbeat_interval_ms": 150}},
}
LABELS_AND_PULL_SECRET: Object = {"pc_labels": {LABEL: 42}, "pc_pull_secrets": ["registry"]}


@pytest.mark.long
def test_deploy_updates_members_in_order_and_adds_labels(cluster: Cluster) -> None:
    cluster.play_successfully("deploy")
    check_changed_template_is_rolled_out_once(cluster)
    check_larger_storage_size_is_rejected(cluster)
    check_labels_are_added_once(cluster)


def check_changed_template_is_rolled_out_once(cluster: Cluster) -> None:
    before = cluster.read_resource_versions()
    plan = cluster.play_successfully("deploy", "--check", **CHANGE)
    assert plan.last_result("pc_apply")["template"], plan.output
    assert cluster.read_resource_versions() == before

    run = cluster.play_successfully("deploy", **CHANGE)
    assert [s["ordinal"] for s in run.last_result("pc_partition_step")["receipt"]["steps"]] == [2, 1, 0]
    assert {p["spec"]["containers"][0]["image"] for p in cluster.get("pod")["items"]} == {CHANGE["pc_image"]}
    assert cluster.play_successfully("deploy", **CHANGE).changed == 0


def check_labels_are_added_once(cluster: Cluster) -> None:
    cluster.play_successfully("deploy", **CHANGE, **LABELS_AND_PULL_SECRET)
    pod_uids = [read_pod_uid(cluster, ordinal) for ordinal in range(3)]
    second_deploy = cluster.play_successfully("deploy", **CHANGE, **LABELS_AND_PULL_SECRET)
    assert second_deploy.changed == 0, second_deploy.output
    assert [read_pod_uid(cluster, ordinal) for ordinal in range(3)] == pod_uids
    statefulset = cluster.get("statefulset", NAME)
    for metadata in (statefulset["metadata"], statefulset["spec"]["template"]["metadata"]):
        assert metadata["labels"][LABEL] == "42"


def check_larger_storage_size_is_rejected(cluster: Cluster) -> None:
    before = cluster.read_resource_versions()
    failure = cluster.play("deploy", pc_storage_size="2Gi", **CHANGE).failure()
    assert failure["reason"] == "claim_template_changed" and "expand" in failure["msg"]
    assert cluster.read_resource_versions() == before


def test_destroy_keeps_data_for_the_next_deployment(cluster: Cluster) -> None:
    cluster.play_successfully("deploy")
    key = write_value(cluster, "kept")
    pv_names = read_pv_names(cluster)
    planned = cluster.play("destroy", "--check", pc_confirm=NAME)
    assert planned.exit_code == 0 and cluster.get("statefulset")["items"], planned.output
    run = cluster.play("destroy", pc_confirm=NAME)
    assert run.exit_code == 0, run.output
    assert [a["name"] for a in run.last_result("pc_destroy")["actions"]] == [
        a["name"] for a in planned.last_result("pc_destroy")["actions"]
    ]
    assert cluster.get("statefulset,service,pdb,networkpolicy")["items"] == []
    assert read_pv_names(cluster) == pv_names
    assert cluster.play("destroy", pc_confirm=NAME).changed == 0
    cluster.play_successfully("deploy")
    assert read_pv_names(cluster) == pv_names and read_value(cluster, 0, key) == "kept"
    assert cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True).exit_code == 0
    remaining_pvcs: t.Any = kubectl(
        "get", "pvc", "-n", cluster.namespace, "--no-headers", "--ignore-not-found"
    )
    assert remaining_pvcs == "" or "Terminating" in remaining_pvcs
