# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A resize that does not fit on the node, and volumes that grow only with a restart."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.integration.support.playbooks.upgrade_runs import read_annotation
from tests.integration.support.quotas import limit_namespace
from tests.real.support.members import STEP_TIMEOUTS, RealCluster

from .support import (
    KILLED_RUN_OPTIONS,
    build_resources,
    deploy_generation,
    expect_no_lost_writes,
    list_pod_restarts,
    run_successfully,
)


def check_deferred_resize_is_reported_and_undone(members: RealCluster) -> None:
    before = list_pod_restarts(members)
    node_cpu = members.get("nodes")["items"][0]["status"]["allocatable"]["cpu"]
    # This quota rejects the placeholder pod, which would show in advance that the node is too small.
    with limit_namespace(members, "helpers", "pods=0", "--scopes=Terminating"):
        failure = members.play(
            "upgrade", **STEP_TIMEOUTS, pc_resources=build_resources(node_cpu), pc_evidence=False
        ).failure()
    assert failure["reason"] == "not_resized" and "Deferred: Node didn't have enough" in failure["msg"], (
        failure
    )
    assert members.list_member_pods()[-1]["spec"]["containers"][0]["resources"]["requests"]["cpu"] == "20m"

    members.run_module("pc_stage", resources=build_resources("30m"))
    first_resize, label, *other_resizes = rerun_until_complete(
        members, "pc_partition_step", to="all", **KILLED_RUN_OPTIONS
    )
    assert [first_resize, *other_resizes] == [f"patch Pod {NAME}-{ordinal}" for ordinal in (2, 1, 0)]
    assert "labelling the pod" in label
    assert list_pod_restarts(members) == before and read_annotation(members, "state") == "done"


def check_offline_expansion_restarts_each_member(members: RealCluster) -> None:
    before = list_pod_restarts(members)
    failure = members.play(
        "expand", **STEP_TIMEOUTS, pc_storage_size="2Gi", pc_expand_restart=False
    ).failure()
    assert failure["reason"] == "resize_offline" and list_pod_restarts(members) == before

    with expect_no_lost_writes(members):
        run = run_successfully(members, "expand", pc_storage_size="2Gi", pc_measure=False)
    print(run.output)
    assert [pvc["capacity"] for pvc in run.last_result("pc_pvc_grow")["claims"]] == ["2Gi"] * 3
    assert not set(list_pod_restarts(members)) & set(before)


@pytest.mark.long
def test_pod_resize_too_big_for_the_node_is_undone_and_offline_pvc_expansion_restarts_each_member(
    cluster: Cluster,
) -> None:
    offline = {"type": "gp3", "csi.storage.k8s.io/fstype": "xfs", "growth": "offline"}
    members = deploy_generation(
        cluster,
        "contract",
        pc_storage_class="offline",
        pc_storage_provisioner="loop.csi.testbed",
        pc_storage_parameters=offline,
    )
    check_deferred_resize_is_reported_and_undone(members)
    check_offline_expansion_restarts_each_member(members)
