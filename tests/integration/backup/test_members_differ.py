# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""If members differ, ``backup`` copies every volume and still fails. Such a backup is restored only by ID."""

import pytest

from tests.integration.broker.conftest import members
from tests.integration.broker.support import assert_messages_kept, deploy_with_messages, restore, run_status
from tests.integration.support.members import broker_records
from tests.integration.support.members.differences import KEEPER, leave_a_session_on_one_member
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.backup_runs import (
    create_backup,
    expect_backup_failure,
    list_backup_leftovers,
    read_verified_manifest,
    run_backup,
)
from tests.integration.support.playbooks.replace_runs import run_replace
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.services.s3 import S3
from tests.support.messages import mentions

__all__ = ["members"]
pytestmark = pytest.mark.long


def list_backups(members):
    return {row["id"]: row["reason"] for row in members.run_module("pc_backup_info")["backups"]}


def check_latest_skips_the_backup(members, good_id, differed_id, release_folder):
    plan = run_restore(members, "latest", confirm=False)
    assert plan.last_result("pc_restore")["backup"]["id"] == good_id
    assert f"pc_backup_id={differed_id}" in plan.output
    today, members.env = members.env, releases.install_release(releases.SIXTH, release_folder)
    earlier = run_restore(members, "latest", confirm=False, pc_accept_unsigned=True)
    assert earlier.last_result("pc_restore")["backup"]["id"] == good_id
    members.env = today


def test_backup_of_members_that_differ_fails_counts_for_nothing_and_restores_either_side(members, tmp_path):
    members.has_default_probes = True
    broker = deploy_with_messages(members)
    good_id = create_backup(members)["id"]
    leave_a_session_on_one_member(members, "meter-7")

    before = members.read_resource_versions()
    assert run_backup(members, "--check").failure()["reason"] == "content_surplus"
    assert members.read_resource_versions() == before
    failure = expect_backup_failure(members, pc_keep_last=1)
    differed_id = failure["id"]
    assert failure["reason"] == "content_surplus" and mentions(failure["msg"], differed_id, "'meter-7'")
    assert "replace_member" not in failure["msg"] and failure["members"] == [1, 2, 3]
    assert read_verified_manifest(members, differed_id)["difference"]["restorable"] == [1, 2, 3]
    assert list_backups(members) == {good_id: "", differed_id: "members_differed"}
    assert not list_backup_leftovers(members)
    check_latest_skips_the_backup(members, good_id, differed_id, tmp_path)

    members.play_successfully("drill", pc_backup_id=differed_id)
    protection = run_status(members)["protection"]
    assert (protection["backup_id"], protection["restore_test_time"]) == (good_id, 0)

    restore(members, differed_id)
    assert broker_records.count_sessions(members, "meter-7") == [0, 0, 0]
    restore(members, differed_id, pc_ordinal=KEEPER)
    assert broker_records.count_sessions(members, "meter-7") == [1, 1, 1]
    assert not restore(members, differed_id, pc_ordinal=KEEPER).changed
    assert_messages_kept(broker)


def test_cold_backup_of_members_that_differ_stops_no_member_and_both_documented_repairs_work(members):
    members.play_successfully("deploy")
    repository = S3(members).backup_variables
    leave_a_session_on_one_member(members, "meter-7")
    pods = [
        (pod["metadata"]["uid"], pod["status"]["containerStatuses"]) for pod in members.list_member_pods()
    ]
    failure = expect_backup_failure(members, pc_backup_source="cold", **repository)
    assert (failure["reason"], failure["grade"], failure["members"]) == ("content_surplus", "C", [1, 2, 3])
    assert pods == [
        (p["metadata"]["uid"], p["status"]["containerStatuses"]) for p in members.list_member_pods()
    ]

    restore(members, create_backup(members, pc_ordinal=KEEPER)["id"])
    assert broker_records.count_sessions(members, "meter-7") == [1, 1, 1]

    leave_a_session_on_one_member(members, "meter-8")
    pod = f"placement-center-{KEEPER}"
    repair = run_replace(members, KEEPER, pc_discard=pod, pc_discard_messages=pod)
    assert repair.exit_code == 0, repair.output
    assert broker_records.count_sessions(members, "meter-8") == [0, 0, 0]
