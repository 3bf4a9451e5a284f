# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup, restore and status work correctly after an earlier failure, without manual cleanup."""

from __future__ import annotations

import pytest

from tests.integration.broker.support import restore, run_status
from tests.integration.membership.support import (
    deploy_generation,
    run_expecting_refusal,
    run_successfully,
)
from tests.integration.support.cluster import NAME
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.playbooks.backup_runs import RESTIC, create_backup, read_verified_manifest
from tests.integration.support.playbooks.restore_runs import (
    list_restore_leftovers,
    read_journal,
    start_restore,
)
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX
from tests.integration.support.services.s3 import S3
from tests.messages import mentions

pytestmark = pytest.mark.long


def list_codes(result):
    return [warning["code"] for warning in result["concerns"]]


def test_vanished_backups_are_reported_and_a_stale_restore_blocks_nothing(cluster):
    one = deploy_generation(cluster, "contract", pc_replicas=1)
    one.ordinals = (0,)
    s3 = S3(one)
    repository = s3.backup_variables["pc_backup_repository"]
    assert "repository_unused" in list_codes(create_backup(one, pc_backup_repository=repository))
    assert "repository_unused" in run_status(one)["codes"]
    first = create_backup(one, **s3.backup_variables)
    assert repository in first["summary"]

    run = start_restore(one, first["id"])
    run.wait_until(lambda: read_journal(one), "the journal", 120)
    run.kill()
    assert not read_journal(one)["stopped"]
    assert (
        s3.run_restic("forget", read_verified_manifest(one, first["id"])["data"]["restic"]["snapshot"]) == 0
    )
    one.write_key("before", "kept")
    second = create_backup(one, **s3.backup_variables)
    assert "snapshot_gone" in list_codes(second)
    assert [row["reason"] for row in one.run_module("pc_backup_info")["backups"]] == ["", "snapshot_gone", ""]

    s3.leave_stale_lock()
    assert s3.run_restic("cat", "config") == 11
    restore(one, second["id"])
    assert one.list_values(0, "before") == ["kept"]
    assert list_restore_leftovers(one) == [f"configmap/{NAME}-restore"]
    create_backup(one, pc_delete_kept=[first["id"], second["id"]], pc_confirm=NAME)
    assert not s3.list_repository_files("snapshots")


def test_a_volume_of_many_files_is_restored_and_its_restore_test_outlives_the_backup(cluster):
    three = deploy_generation(cluster, "contract")
    folder = find_data_dir(three, 2)
    for number in range(20000):
        (folder / f"{number:06}.sst").write_text(str(number))
    backup = create_backup(three, pc_ordinal=2)
    assert backup["files"] > 20000 and read_verified_manifest(three, backup["id"])["schema"] == 4
    run_successfully(three, "drill")
    assert create_backup(three, pc_ordinal=2, pc_keep_last=1)["removed"] == [backup["id"]]
    assert run_status(three)["protection"]["restore_test_time"]
    run_successfully(three, "upgrade", "--check", pc_image=f"{IMAGE_PREFIX}0.4.1", pc_proof_max_age=1)


def test_schedules_are_checked_and_are_suspended_with_their_cluster(cluster, tmp_path):
    one = deploy_generation(cluster, "contract", pc_replicas=1)
    nightly = {"pc_schedules": {"backup": "0 0 29 2 *"}, "pc_schedule_image": "registry.invalid/ee:1"}
    assert run_expecting_refusal(one, "schedule", **nightly, pc_snapshot_class="none") == "no_snapshot_class"
    local = {**RESTIC, "pc_backup_repository": "/backups"}
    assert run_expecting_refusal(one, "schedule", **nightly, **local) == "repository_unsupported"
    output = run_successfully(one, "schedule", **nightly, **RESTIC).output
    assert "-02-29T00:00" in output and mentions(output, "named_missing", "secret_missing")

    (tmp_path / "cluster.yml").write_text(f"pc_confirm: {NAME}")
    assert (
        "pc_confirm comes from" in run_successfully(one, "destroy", "-e", f"@{tmp_path}/cluster.yml").output
    )
    assert "schedule_stopped" in one.play_successfully("deploy").output
    assert "schedule_stopped" in run_status(one)["codes"]
    run_successfully(one, "schedule", **nightly)
    assert "schedule_stopped" not in run_status(one)["codes"]
