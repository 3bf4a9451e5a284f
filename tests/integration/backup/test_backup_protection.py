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
from tests.support.messages import mentions

pytestmark = pytest.mark.long


def list_codes(result):
    return [warning["code"] for warning in result["concerns"]]


def test_backup_reports_a_deleted_restic_snapshot_and_a_killed_restore_blocks_no_later_restore(cluster):
    single_member = deploy_generation(cluster, "contract", pc_replicas=1)
    single_member.ordinals = (0,)
    s3 = S3(single_member)
    repository = s3.backup_variables["pc_backup_repository"]
    snapshots = create_backup(single_member, pc_backup_method="snapshot", pc_backup_repository=repository)
    assert "repository_unused" in list_codes(snapshots)
    assert "repository_unused" in run_status(single_member)["codes"]
    first = create_backup(single_member, pc_backup_repository=repository)
    assert repository in first["summary"]

    run = start_restore(single_member, first["id"])
    run.wait_until(lambda: read_journal(single_member), "the journal", 120)
    run.kill()
    assert not read_journal(single_member)["stopped"]
    assert (
        s3.run_restic(
            "forget", read_verified_manifest(single_member, first["id"])["data"]["restic"]["snapshot"]
        )
        == 0
    )
    single_member.write_key("before", "kept")
    second = create_backup(single_member, **s3.backup_variables)
    assert "snapshot_gone" in list_codes(second)
    assert [row["reason"] for row in single_member.run_module("pc_backup_info")["backups"]] == [
        "",
        "snapshot_gone",
        "",
    ]

    s3.leave_stale_lock()
    assert s3.run_restic("cat", "config") == 11
    restore(single_member, second["id"])
    assert single_member.list_values(0, "before") == ["kept"]
    assert list_restore_leftovers(single_member) == [f"configmap/{NAME}-restore"]
    create_backup(single_member, pc_delete_kept=[first["id"], second["id"]], pc_confirm=NAME)
    assert not s3.list_repository_files("snapshots")


def test_backup_of_20000_files_is_restored_and_its_restore_test_counts_after_the_backup_is_deleted(cluster):
    members = deploy_generation(cluster, "contract")
    folder = find_data_dir(members, 2)
    for number in range(20000):
        (folder / f"{number:06}.sst").write_text(str(number))
    backup = create_backup(members, pc_ordinal=2)
    assert backup["files"] > 20000 and "unlisted" in read_verified_manifest(members, backup["id"])
    run_successfully(members, "drill")
    newer = create_backup(members, pc_ordinal=2, pc_keep_last=1)
    assert newer["removed"] == [backup["id"]]
    assert run_status(members)["protection"]["restore_test_time"]
    run_successfully(members, "upgrade", "--check", pc_image=f"{IMAGE_PREFIX}0.4.1", pc_proof_max_age=1)

    (folder / "000000.sst").unlink()
    restore(members, newer["id"])
    restored = {path.name: path.read_text() for path in find_data_dir(members, 2).glob("*.sst")}
    assert restored == {f"{number:06}.sst": str(number) for number in range(20000)}


def test_schedule_playbook_rejects_unusable_backup_settings_and_destroy_suspends_the_schedule(
    cluster, tmp_path
):
    single_member = deploy_generation(cluster, "contract", pc_replicas=1)
    nightly = {"pc_schedules": {"backup": "0 0 29 2 *"}, "pc_schedule_image": "registry.invalid/ee:1"}
    assert (
        run_expecting_refusal(single_member, "schedule", **nightly, pc_snapshot_class="none")
        == "no_snapshot_class"
    )
    local = {**RESTIC, "pc_backup_repository": "/backups"}
    assert run_expecting_refusal(single_member, "schedule", **nightly, **local) == "repository_unsupported"
    output = run_successfully(single_member, "schedule", **nightly, **RESTIC).output
    assert "-02-29T00:00" in output and mentions(output, "named_missing", "secret_missing")

    (tmp_path / "cluster.yml").write_text(f"pc_confirm: {NAME}")
    assert (
        "pc_confirm comes from"
        in run_successfully(single_member, "destroy", "-e", f"@{tmp_path}/cluster.yml").output
    )
    assert "schedule_stopped" in single_member.play_successfully("deploy").output
    assert "schedule_stopped" in run_status(single_member)["codes"]
    run_successfully(single_member, "schedule", **nightly)
    assert "schedule_stopped" not in run_status(single_member)["codes"]
