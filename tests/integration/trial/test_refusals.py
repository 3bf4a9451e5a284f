# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Images that fail their trial, and trials that cannot finish."""

from __future__ import annotations

import json

import pytest

from tests.integration.broker.support import (
    create_key_file,
    deploy_with_messages,
    expect_sessions_to_survive,
    run_status,
)
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.backup_runs import create_backup

from .support import (
    MEMBER_DUTIES,
    TRIAL_LINE,
    assert_upgrade_refused,
    format_faulty_image_name,
    list_trial_objects,
    read_duties,
    tag_in_mirror,
)


@pytest.mark.core
@pytest.mark.gate
def test_an_image_that_misreads_stored_messages_is_refused_and_not_tried_again(members):
    broker, image = deploy_with_messages(members), format_faulty_image_name("misreads")
    with expect_sessions_to_survive(broker):
        output = assert_upgrade_refused(members, image, "storage_format_moved")
    assert "3 of 3 queued messages were lost" in output and TRIAL_LINE.format(image) in output
    alias = tag_in_mirror(members, image)
    output = assert_upgrade_refused(members, alias, "storage_format_moved", pc_allow_unknown_version=True)
    assert TRIAL_LINE.format(alias) not in output


@pytest.mark.long
def test_image_that_cannot_delay_raft_log_purging_is_refused_unless_pc_log_hold_is_false(members):
    members.play_successfully("deploy")
    image = format_faulty_image_name("no-hold")
    assert "pc_log_hold" in assert_upgrade_refused(
        members, image, "log_not_held", pc_allow_unknown_version=True
    )
    members.play_successfully("deploy", pc_image=image, pc_log_hold=False)
    assert read_duties(members) == MEMBER_DUTIES - {"log-hold"}
    assert "log_not_held" not in run_status(members)["codes"]


@pytest.mark.long
@pytest.mark.parametrize("playbook", ["upgrade", "deploy"])
def test_upgrade_to_a_one_way_storage_format_needs_a_backup_and_cannot_be_rolled_back_once_complete(
    members, tmp_path, playbook
):
    members.play_successfully("deploy")
    image, key_file = format_faulty_image_name("one-way"), create_key_file(tmp_path)
    assert "Only a restore" in assert_upgrade_refused(members, image, "backup_too_old")
    create_backup(members, **key_file)
    members.play_successfully("upgrade", pc_image=image, pc_canary=True, **key_file)
    assert "storage_format_moved" in members.play_successfully("rollback").output
    members.play_successfully(playbook, pc_image=image, **key_file)
    assert members.play("rollback").failure()["reason"] == "storage_format_moved"


@pytest.mark.long
def test_upgrade_refuses_an_image_that_is_missing_exits_or_hangs(members):
    members.play_successfully("deploy")
    assert_upgrade_refused(members, "127.0.0.1:1/robustmq:v0.4.13", "image_unavailable")
    assert "exited with code 1" in assert_upgrade_refused(
        members, format_faulty_image_name("exits"), "pod_crashing"
    )
    assert_upgrade_refused(members, format_faulty_image_name("hangs"), "pod_crashing")


@pytest.mark.long
def test_upgrade_to_an_unknown_image_needs_an_override_when_a_quota_blocks_the_pods_that_test_it(members):
    members.play_successfully("deploy")
    image = members.server.next
    killed = members.start_playbook("upgrade", pc_image=image)
    killed.wait_until(lambda: len(members.get("pod")["items"]) > 4, "two trial pods")
    killed.kill()
    assert list_trial_objects(members)

    kubectl("create", "quota", "few-pods", "--hard=pods=5", "-n", members.namespace)
    wait_until(lambda: members.get("quota", "few-pods").get("status"))
    assert "few-pods" in assert_upgrade_refused(members, image, "version_unknown")
    run = members.play_successfully("upgrade", pc_image=image, pc_allow_unknown_version=True, pc_canary=True)
    assert "version_unknown" in run.output
    assert read_duties(members, f"{NAME}-3") == {"volume-guard", "member-probes"}


@pytest.mark.long
def test_upgrade_tests_an_image_again_after_its_tag_moves_or_its_saved_test_result_is_edited(members):
    image = tag_in_mirror(members, members.server.next)
    assert "in a trial" in members.play_successfully("deploy", "--check", pc_image=image).output
    members.play_successfully("deploy", pc_image=image)
    assert read_duties(members) == MEMBER_DUTIES
    assert members.play_successfully("deploy", pc_image=image).changed == 0

    tag_in_mirror(members, format_faulty_image_name("misreads"))
    assert_upgrade_refused(members, image, "storage_format_moved", pc_env={"CHANGED": "1"})
    annotations = members.get("statefulset", NAME)["metadata"]["annotations"]
    (key,) = (key for key, text in annotations.items() if "were lost" in text)
    forged = json.dumps(json.loads(annotations[key]) | {"failures": {}})
    kubectl("annotate", "--overwrite", "statefulset", NAME, f"{key}={forged}", "-n", members.namespace)
    output = assert_upgrade_refused(members, image, "storage_format_moved", pc_env={"CHANGED": "1"})
    assert TRIAL_LINE.format(image) in output and "note_damaged" in output
