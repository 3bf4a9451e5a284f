# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Volumes that another tool restored, voters without a pod, and clusters of one member."""

from __future__ import annotations

import pytest

from tests.integration.broker.support import restore, run_status
from tests.integration.membership.support import (
    KILLED_RUN_OPTIONS,
    assert_member_count,
    delete_member_volumes,
    deploy_generation,
    expect_no_lost_writes,
    recreate_pvcs_from_snapshots,
    run_expecting_refusal,
    run_successfully,
)
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, login
from tests.integration.support.playbooks.backup_runs import create_backup, create_pvc, read_verified_manifest
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX
from tests.real.support.members import STEP_TIMEOUTS

pytestmark = pytest.mark.long


def test_waking_a_hibernated_cluster_on_pvcs_recreated_from_snapshots_needs_a_confirmation(cluster):
    members = deploy_generation(cluster, "v0_4")
    with expect_no_lost_writes(members):
        run_successfully(members, "hibernate", pc_backup_first=False)
        recreate_pvcs_from_snapshots(members)
        assert run_expecting_refusal(members, "recover", pc_confirm=NAME) == "asleep"
        assert run_expecting_refusal(members, "wake") == "volume_changed"
        run_successfully(members, "wake", pc_confirm=NAME)
    status = run_status(members)
    assert status["healthy"] and "claim_unknown" not in status["codes"]


def test_wake_starts_no_member_if_one_restored_volume_is_older(cluster):
    members = deploy_generation(cluster, "contract")
    backup = create_backup(members, pc_ordinal=2)
    members.write_key("after the snapshot")
    run_successfully(members, "hibernate", pc_backup_first=False)
    delete_member_volumes(members, 2)
    snapshot = read_verified_manifest(members, backup["id"])["data"]["snapshot"]["name"]
    source = {"apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": snapshot}
    create_pvc(members, f"data-{NAME}-2", "1Gi", dataSource=source)
    assert members.play("wake", quick=False, pc_confirm=NAME).failure()["reason"] == "woke_behind"
    assert not members.get("pods")["items"] and len(members.get("pvc")["items"]) == 3


@pytest.mark.parametrize("fault", ["scaled by hand", "crashes"])
def test_scale_in_removes_members_that_crash_or_have_no_pod_and_loses_no_write(cluster, fault):
    members = deploy_generation(cluster, "v0_4", pc_replicas=5)
    with expect_no_lost_writes(members):
        if fault == "crashes":
            faults.corrupt_member(members, 4)
        else:
            members.scale(3)
            delete_member_volumes(members, 5)
            wait_until(lambda: not members.find("pod", f"{NAME}-4"))
        print(rerun_until_complete(members, "pc_scale", replicas=3, **KILLED_RUN_OPTIONS))
        assert_member_count(members, 3)
    assert (
        len(members.get("pvc")["items"]) == 3
        and run_successfully(members, "scale", pc_replicas=3).changed == 0
    )


def test_restored_single_member_cluster_accepts_the_current_admin_password_and_not_the_backed_up_one(cluster):
    members = deploy_generation(cluster, "v0_4", pc_replicas=1)
    members.ordinals = (1,)
    members.write_key("before", "kept")
    backup, credentials = create_backup(members), login.read_secret(members)
    login.apply_secret(members, **{**credentials, "password": "the-current-password"})
    assert "DOWNTIME" in members.play_successfully("deploy").output

    kubectl("delete", "statefulset,pvc", "--all", "-n", members.namespace)
    restore(members, backup["id"])
    assert members.list_values(1, "before") == ["kept"]
    assert login.can_log_in(read_member_ip(members, 1), "admin", "the-current-password")
    assert not login.can_log_in(read_member_ip(members, 1), "admin", credentials["password"])


def test_single_member_cluster_is_rolled_back_from_an_image_that_crashes(cluster):
    members = deploy_generation(cluster, "contract", pc_replicas=1)
    members.ordinals = (0,)
    members.write_key("before", "kept")
    run = members.play("upgrade", quick=False, pc_image=f"{IMAGE_PREFIX}0.4.2-exit-at-start", **STEP_TIMEOUTS)
    assert run.failure()["reason"] == "pod_crashing", run.output
    run_successfully(members, "rollback")
    run_successfully(members, "restart")
    assert members.list_values(0, "before") == ["kept"]
