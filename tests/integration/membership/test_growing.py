# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""More CPU and memory without a restart, and volumes that grow only with one."""

from __future__ import annotations

from tests.integration.support.cluster import Cluster, Object
from tests.integration.support.playbooks.killed_runs import to_the_end
from tests.integration.support.playbooks.upgrade_runs import note, partition
from tests.real.support.members import STEPS, Real

from .support import (
    KILLED,
    deployed,
    nothing_lost,
    passes,
    processes,
)


def resources(cpu: str) -> Object:
    return {"requests": {"cpu": cpu, "memory": "64Mi"}, "limits": {"cpu": "1000", "memory": "1100Mi"}}


def test_cpu_and_memory_change_and_nobody_restarts(three: Real) -> None:
    before = processes(three)
    with nothing_lost(three, pause=0.02):
        run = passes(three, "upgrade", pc_resources=resources("30m"))
    print(run.screen)
    has = [pod["status"]["containerStatuses"][0]["resources"] for pod in three.pods()]
    assert {(each["requests"]["cpu"], each["limits"]["memory"]) for each in has} == {("30m", "1100Mi")}
    assert processes(three) == before and (partition(three), note(three, "state")) == (0, "done")
    assert three.passes("deploy", pc_resources=resources("30m")).changed == 0


def test_a_resize_without_room_is_told_in_the_kubelets_words_and_taken_back(cluster: Cluster) -> None:
    three = deployed(cluster, "contract")
    before = processes(three)
    whole_node = three.get("nodes")["items"][0]["status"]["allocatable"]["cpu"]
    failure = three.play("upgrade", **STEPS, pc_resources=resources(whole_node), pc_evidence=False).failure()
    assert failure["reason"] == "not_resized" and "Deferred: Node didn't have enough" in failure["msg"], (
        failure
    )
    assert three.pods()[-1]["spec"]["containers"][0]["resources"]["requests"]["cpu"] == "20m"

    three.module("pc_stage", resources=resources("30m"))
    assert len(to_the_end(three, "pc_partition_step", to="all", **KILLED)) == 2
    assert processes(three) == before and note(three, "state") == "done"


def test_volumes_that_do_not_grow_while_they_are_mounted_grow_by_a_restart_each(cluster: Cluster) -> None:
    offline = {"type": "gp3", "csi.storage.k8s.io/fstype": "xfs", "growth": "offline"}
    three = deployed(
        cluster,
        "contract",
        pc_storage_class="offline",
        pc_storage_provisioner="loop.csi.testbed",
        pc_storage_parameters=offline,
    )
    before = processes(three)
    held = three.play("expand", **STEPS, pc_storage_size="2Gi", pc_expand_restart=False).failure()
    assert held["reason"] == "resize_offline" and processes(three) == before

    with nothing_lost(three):
        run = passes(three, "expand", pc_storage_size="2Gi", pc_measure=False)
    print(run.screen)
    assert [claim["capacity"] for claim in run.last("pc_pvc_grow")["claims"]] == ["2Gi"] * 3
    assert not set(processes(three)) & set(before)
