# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The main job, on a real cluster: in order, proven, repeatable; data that outlives pods."""

from __future__ import annotations

import contextlib
import threading
import time
import typing as t
from datetime import datetime
from itertools import pairwise

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, ready_since, wait_healthy
from tests.integration.support.members.raw_grpc import get_key, put_key, read_metrics
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid
from tests.phrases import Phrase

PODS = [f"{NAME}-{i}" for i in range(3)]


class LeaderWatch(threading.Thread):
    """Asks every member every 100 ms whether it leads a group, and keeps the moments when more than one said
    so.
    """

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(daemon=True)
        self.cluster, self.ended = cluster, threading.Event()
        self.addresses: dict[int, str] = {}
        self.samples, self.doubled = 0, list[str]()

    def run(self) -> None:
        next_look = 0.0
        while not self.ended.wait(0.1):
            # A look costs as much as ten samples, and no pod is replaced during a first start.
            if len(self.addresses) < 3 and time.monotonic() > next_look:
                self._look()
                next_look = time.monotonic() + 1
            leading: dict[str, list[int]] = {}
            for address in self.addresses.values():
                with contextlib.suppress(OSError, ValueError):
                    for group, said in read_metrics(address).items():
                        if said["state"] == "Leader":
                            leading.setdefault(group, []).append(said["id"])
            self.samples += bool(leading)
            self.doubled += [f"{g}: {ids}" for g, ids in leading.items() if len(ids) > 1]

    def _look(self) -> None:
        with contextlib.suppress(AssertionError):
            for ordinal, pod in enumerate(self.cluster.get("pod")["items"]):
                if "podIP" in pod["status"]:
                    self.addresses[ordinal] = pod["status"]["podIP"]


@pytest.mark.core
@pytest.mark.gate
def test_members_start_in_order_as_planned_and_a_second_deploy_writes_nothing(cluster, class_name):
    own_class = {"pc_storage_class": class_name}  # another test may create the default class after the plan
    plan = cluster.play_successfully("deploy", "--check", "--diff", **own_class)
    assert kubectl("get", "namespace", cluster.namespace, "--ignore-not-found") == ""
    assert "podManagementPolicy: OrderedReady" in plan.output

    watch = LeaderWatch(cluster)
    watch.start()
    run = cluster.play("deploy", **own_class)
    watch.ended.set()
    watch.join()
    assert run.exit_code == 0, run.output
    pods = [cluster.get("pod", name) for name in PODS]
    for earlier, later in pairwise(pods):
        assert datetime.fromisoformat(later["metadata"]["creationTimestamp"]) >= ready_since(earlier)
    assert watch.samples > 10 and watch.doubled == [], "no raft group ever has two leaders"
    health = run.last_result("pc_health")
    assert health["healthy"] and health["restart_safe"] == [0, 1, 2]
    assert [m["claim"] for m in health["members"]] == [f"data-{name}" for name in PODS]
    for name in PODS:
        assert f"{name}  Ready" in run.output, "the wait reports each change of a member"
    applies = [task for task in run.tasks if task["action"].endswith("pc_apply")]
    assert plan.last_result("pc_apply")["actions"] == [each for task in applies for each in task["actions"]]

    before = cluster.read_resource_versions()
    assert health["waited_seconds"] >= 1 and Phrase.STABILITY_WAIT in run.output
    unchanged = cluster.play_successfully("deploy", pc_stable_seconds="", **own_class)
    assert unchanged.changed == 0 and Phrase.STABILITY_WAIT not in unchanged.output, unchanged.output
    assert cluster.read_resource_versions() == before
    assert cluster.play("deploy", "--check", **own_class).changed == 0


def written(cluster: Cluster, ordinal: int) -> dict[str, int]:
    return {
        group: metrics["last_applied"]["index"]
        for group, metrics in cluster.read_raft_metrics(ordinal).items()
    }


def volumes(cluster: Cluster) -> dict[str, str]:
    return {c["metadata"]["name"]: c["spec"]["volumeName"] for c in cluster.get("pvc")["items"]}


def test_a_deleted_pod_meets_its_claim_again_and_follows(running: Cluster) -> None:
    before, index, bound = wait_healthy(running), written(running, 2), volumes(running)
    lead = before["groups"][0]["leader"]
    victim = next(o for o in (2, 1) if o != lead)
    kubectl("delete", "pod", f"{NAME}-{victim}", "-n", running.namespace)
    after = wait_healthy(running)
    assert volumes(running) == bound
    assert after["members"][victim]["uid"] != before["members"][victim]["uid"]
    assert after["members"][victim]["roles"] == dict.fromkeys(index, "Follower")
    assert all(written(running, victim)[g] >= i for g, i in index.items())


@pytest.mark.core
@pytest.mark.gate
def test_all_pods_deleted_at_once_come_back_with_their_data_and_one_leader(running: Cluster) -> None:
    key = write(running, "all-at-once")
    bound = volumes(running)
    kubectl("delete", "pod", *PODS, "-n", running.namespace)
    after = wait_healthy(running)
    assert volumes(running) == bound
    assert all(g["leader"] is not None for g in after["groups"]) and after["restart_safe"] == [0, 1, 2]
    for ordinal in range(3):
        assert read(running, ordinal, key) == "all-at-once"


def write(cluster: Cluster, value: str) -> str:
    """One acknowledged write through the member itself; the key."""
    lead = next(o for o in range(3) if cluster.read_raft_metrics(o)["metadata_0"]["state"] == "Leader")
    put_key(cluster.get("pod", f"{NAME}-{lead}")["status"]["podIP"], "test", value)
    return "test"


def read(cluster: Cluster, ordinal: int, key: str) -> str:
    end = time.monotonic() + 5
    found = ""
    while not found and time.monotonic() < end:  # a follower answers for itself and may be a moment behind
        found = get_key(cluster.get("pod", f"{NAME}-{ordinal}")["status"]["podIP"], key)
    return found


def test_destroy_requires_the_cluster_name(cluster: Cluster) -> None:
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
    again = cluster.play_successfully("deploy", **CHANGE, **LABELS_AND_PULL_SECRET)
    assert again.changed == 0, again.output
    assert [read_pod_uid(cluster, ordinal) for ordinal in range(3)] == pod_uids
    statefulset = cluster.get("statefulset", NAME)
    for metadata in (statefulset["metadata"], statefulset["spec"]["template"]["metadata"]):
        assert metadata["labels"][LABEL] == "42"


def check_larger_storage_size_is_rejected(cluster: Cluster) -> None:
    before = cluster.read_resource_versions()
    grown = cluster.play("deploy", pc_storage_size="2Gi", **CHANGE).failure()
    assert grown["reason"] == "claim_template_changed" and "expand" in grown["msg"]
    assert cluster.read_resource_versions() == before


def test_destroy_keeps_data_for_the_next_deployment(cluster: Cluster) -> None:
    cluster.play_successfully("deploy")
    key = write(cluster, "kept")
    bound = volumes(cluster)
    planned = cluster.play("destroy", "--check", pc_confirm=NAME)
    assert planned.exit_code == 0 and cluster.get("statefulset")["items"], planned.output
    run = cluster.play("destroy", pc_confirm=NAME)
    assert run.exit_code == 0, run.output
    assert [a["name"] for a in run.last_result("pc_destroy")["actions"]] == [
        a["name"] for a in planned.last_result("pc_destroy")["actions"]
    ]
    assert cluster.get("statefulset,service,pdb,networkpolicy")["items"] == []
    assert volumes(cluster) == bound
    assert cluster.play("destroy", pc_confirm=NAME).changed == 0
    cluster.play_successfully("deploy")
    assert volumes(cluster) == bound and read(cluster, 0, key) == "kept"
    assert cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True).exit_code == 0
    gone: t.Any = kubectl("get", "pvc", "-n", cluster.namespace, "--no-headers", "--ignore-not-found")
    assert gone == "" or "Terminating" in gone
