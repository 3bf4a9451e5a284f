# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""More CPU and memory without a restart, and volumes that grow only with one."""

from __future__ import annotations

from tests.integration.support.cluster import Cluster, Object
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.integration.support.playbooks.upgrade_runs import read_annotation, read_partition
from tests.real.support.members import STEP_TIMEOUTS, RealCluster

from .support import (
    KILLED_RUN_OPTIONS,
    deploy_generation,
    expect_no_lost_writes,
    list_pod_restarts,
    run_successfully,
)


def resources(cpu: str) -> Object:
    return {"requests": {"cpu": cpu, "memory": "64Mi"}, "limits": {"cpu": "1000", "memory": "1100Mi"}}


def test_cpu_and_memory_change_and_nobody_restarts(three: RealCluster) -> None:
    before = list_pod_restarts(three)
    with expect_no_lost_writes(three):
        run = run_successfully(three, "upgrade", pc_resources=resources("30m"))
    print(run.output)
    has = [pod["status"]["containerStatuses"][0]["resources"] for pod in three.list_member_pods()]
    assert {(each["requests"]["cpu"], each["limits"]["memory"]) for each in has} == {("30m", "1100Mi")}
    assert list_pod_restarts(three) == before and (
        read_partition(three),
        read_annotation(three, "state"),
    ) == (0, "done")
    assert three.play_successfully("deploy", pc_resources=resources("30m")).changed == 0


def test_a_resize_without_room_is_told_in_the_kubelets_words_and_taken_back(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract")
    before = list_pod_restarts(three)
    whole_node = three.get("nodes")["items"][0]["status"]["allocatable"]["cpu"]
    failure = three.play(
        "upgrade", **STEP_TIMEOUTS, pc_resources=resources(whole_node), pc_evidence=False
    ).failure()
    assert failure["reason"] == "not_resized" and "Deferred: Node didn't have enough" in failure["msg"], (
        failure
    )
    assert three.list_member_pods()[-1]["spec"]["containers"][0]["resources"]["requests"]["cpu"] == "20m"

    three.run_module("pc_stage", resources=resources("30m"))
    assert len(rerun_until_complete(three, "pc_partition_step", to="all", **KILLED_RUN_OPTIONS)) == 2
    assert list_pod_restarts(three) == before and read_annotation(three, "state") == "done"


def test_volumes_that_do_not_grow_while_they_are_mounted_grow_by_a_restart_each(cluster: Cluster) -> None:
    offline = {"type": "gp3", "csi.storage.k8s.io/fstype": "xfs", "growth": "offline"}
    three = deploy_generation(
        cluster,
        "contract",
        pc_storage_class="offline",
        pc_storage_provisioner="loop.csi.testbed",
        pc_storage_parameters=offline,
    )
    before = list_pod_restarts(three)
    held = three.play("expand", **STEP_TIMEOUTS, pc_storage_size="2Gi", pc_expand_restart=False).failure()
    assert held["reason"] == "resize_offline" and list_pod_restarts(three) == before

    with expect_no_lost_writes(three):
        run = run_successfully(three, "expand", pc_storage_size="2Gi", pc_measure=False)
    print(run.output)
    assert [claim["capacity"] for claim in run.last_result("pc_pvc_grow")["claims"]] == ["2Gi"] * 3
    assert not set(list_pod_restarts(three)) & set(before)
