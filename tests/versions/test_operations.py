# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The main operations, one after the other on one deployment, on each older Kubernetes version."""

from __future__ import annotations

import pytest

from testbed import conda
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, kubectl, wait_healthy
from tests.integration.support.members import faults
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import backup_runs, replace_runs, restore_runs
from tests.integration.support.playbooks.pending_resize import check_members_pending_resize_is_reported
from tests.integration.support.playbooks.upgrade_runs import (
    read_member_versions,
    run_upgrade,
    wait_for_writes,
)
from tests.support.phrases import Phrase

from .support import assert_success, read_container_ids, start_kubernetes

ADMISSION_POLICY_SINCE = 30
IN_PLACE_RESIZE_SINCE = 33


@pytest.mark.parametrize("version", conda.list_kubernetes_versions())
def test_deploy_upgrade_backup_restore_replace_member_and_resize_work_on_each_older_kubernetes(
    cluster, step, version
):
    minor = int(version.split(".")[1])
    with step("start"):
        start_kubernetes(version)

    with step("deploy"):
        check_deploy(cluster, can_protect=minor >= ADMISSION_POLICY_SINCE)

    with step("upgrade"):
        with Writer(cluster) as writer:
            wait_for_writes(writer)
            assert_success(run_upgrade(cluster, "0.4.0"))
        assert read_member_versions(cluster) == ["0.4.0"] * 3
        assert writer.find_lost_writes() == []

    with step("backup"):
        backup = backup_runs.create_backup(cluster)
        assert backup["level"] == 2
        assert backup_runs.list_backup_leftovers(cluster) == []

    with step("restore"):
        lost_volumes = set(restore_runs.read_bound_pv_names(cluster).values())
        restore_runs.destroy_members_and_data(cluster)
        assert_success(restore_runs.run_restore(cluster, backup["id"]))
        wait_healthy(cluster)
        assert lost_volumes.isdisjoint(restore_runs.read_bound_pv_names(cluster).values())
        assert restore_runs.list_surviving_writes(cluster, writer) == writer.acknowledged

    with step("replace_member"):
        before = restore_runs.read_bound_pv_names(cluster)
        faults.corrupt_member(cluster, 1)
        assert_success(replace_runs.run_replace(cluster, 1))
        wait_healthy(cluster)
        after = restore_runs.read_bound_pv_names(cluster)
        assert [ordinal for ordinal in cluster.ordinals if after[ordinal] != before[ordinal]] == [1]
        assert writer.find_lost_writes() == []

    with step("resize"):
        check_resize(cluster, in_place=minor >= IN_PLACE_RESIZE_SINCE)
        if minor == IN_PLACE_RESIZE_SINCE:  # later versions let a memory limit be lowered
            check_members_pending_resize_is_reported(cluster)


def check_deploy(cluster, can_protect):
    """Deploy with pc_protect if the API server supports that, or else check that it fails before a write."""
    if not can_protect:
        classes = kubectl("get", "storageclass", "-o", "name")
        for flags in ((), ("--check",)):
            assert cluster.play("deploy", *flags, pc_protect=True).failure()["reason"] == "kubernetes_too_old"
        assert not cluster.find("namespace", cluster.namespace)
        assert kubectl("get", "storageclass", "-o", "name") == classes

    first = assert_success(cluster.play("deploy", pc_protect=can_protect))
    assert Phrase.UNTESTED_KUBERNETES not in first.output
    assert assert_success(cluster.play("deploy", pc_protect=can_protect)).changed == 0
    if can_protect:
        assert cluster.namespace in kubectl("get", "validatingadmissionpolicybinding", "-o", "name")
    assert cluster.run_module("pc_protect", state="absent")["changed"] is can_protect


def check_resize(cluster, in_place):
    """Change the CPU request. Members must restart for that only if the server cannot resize a pod."""
    before = read_container_ids(cluster)
    resources = {**QUICK_VARIABLES["pc_resources"], "requests": {"cpu": "30m", "memory": "32Mi"}}
    assert_success(run_upgrade(cluster, pc_resources=resources))
    after = read_container_ids(cluster)
    for name in (f"{NAME}-{ordinal}" for ordinal in cluster.ordinals):
        assert cluster.get("pod", name)["spec"]["containers"][0]["resources"]["requests"]["cpu"] == "30m"
        assert (after[name] == before[name]) is in_place
