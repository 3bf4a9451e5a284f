# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Images that cannot run beside the current one: the offline upgrade, its undoing, and its rollback."""

from __future__ import annotations

import pytest

from tests.integration.broker.support import (
    assert_messages_kept,
    assert_new_topics_go_to_the_broker,
    deploy_with_messages,
    run_status,
)
from tests.integration.support.cluster import NAME
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.real.support.broker import POD

from .support import (
    assert_fully_protected,
    assert_upgrade_refused,
    format_faulty_image_name,
    read_image,
    tag_in_mirror,
)

APART = format_faulty_image_name("apart")
CONFIRMED = {"pc_confirm": NAME}
BROKER_STOPS, MEMBERS_START = "stopping the broker, which", "starting all members with image"


def assert_serves_with(members, broker, image):
    assert {read_image(members, pod) for pod in (POD, *(f"{NAME}-{each}" for each in members.ordinals))} == {
        image
    }
    assert_messages_kept(broker)
    assert_fully_protected(members)
    health = run_status(members)
    assert health["healthy"] and not {"broker_outdated", "duty_failed"} & set(health["codes"])


def assert_status_names_the_upgrade(members):
    health = run_status(members)
    assert health["reasons"][0]["code"] == "upgrade_unfinished" and "budget_exhausted" not in health["codes"]


def kill_at(members, text, **variables):
    run = members.start_playbook("upgrade", **variables)
    run.wait_until(lambda: text in run.output, text, seconds=600)
    run.kill()


@pytest.mark.core
def test_confirmed_offline_upgrade_and_its_rollback_keep_all_messages(members):
    broker, old = deploy_with_messages(members), members.server.image
    output = assert_upgrade_refused(members, APART, "not_confirmed")
    assert "disconnected for about" in output and f"pc_confirm={NAME}" in output
    assert members.play("deploy", pc_image=APART, **CONFIRMED).failure()["reason"] == "offline_upgrade_needed"
    assert_upgrade_refused(members, APART, "offline_upgrade_needed", pc_canary=True, **CONFIRMED)
    assert "disconnected for about" in members.play_successfully("upgrade", "--check", pc_image=APART).output

    assert "were disconnected for" in members.play_successfully("upgrade", pc_image=APART, **CONFIRMED).output
    assert members.play_successfully("upgrade", pc_image=APART, **CONFIRMED).changed == 0
    assert_new_topics_go_to_the_broker(members, broker)
    operations = members.play_successfully("history").last_result("pc_history")["operations"]
    assert [(each["operation"], each["image"], each["cause"]) for each in operations] == [
        ("broker", APART, "offline upgrade"),
        ("offline_upgrade", APART, ""),
    ]
    assert all(each["user"] for each in operations)

    assert members.play("rollback").failure()["reason"] == "not_confirmed"
    members.play_successfully("rollback", **CONFIRMED)
    assert members.play_successfully("rollback", **CONFIRMED).changed == 0
    assert_serves_with(members, broker, old)


@pytest.mark.long
def test_image_that_loses_messages_only_in_production_is_undone_also_if_the_undoing_is_killed(members):
    broker, image = deploy_with_messages(members), tag_in_mirror(members, APART)
    run = members.start_playbook("upgrade", pc_image=image, **CONFIRMED)
    run.wait_until(lambda: BROKER_STOPS in run.output, "the broker's stop", seconds=900)
    tag_in_mirror(members, format_faulty_image_name("apart-misreads"))
    run.wait_until(lambda: members.find("configmap", f"{NAME}-restore"), "the restore's journal", seconds=600)
    run.kill()
    assert_status_names_the_upgrade(members)
    failure = members.play("upgrade", pc_image=image).failure()
    assert (failure["reason"], failure["state"]) == ("storage_format_moved", "rolled_back")
    assert_serves_with(members, broker, members.server.image)


@pytest.mark.long
def test_killed_offline_upgrade_blocks_other_playbooks_and_is_undone_or_finished_on_request(members):
    broker, image = deploy_with_messages(members), format_faulty_image_name("apart-one-way")
    kill_at(members, BROKER_STOPS, pc_image=image, **CONFIRMED)
    for playbook in ("broker", "backup", "wake", "deploy"):
        assert members.play(playbook).failure()["reason"] == "upgrade_unfinished"
    members.play_successfully("rollback")
    assert read_image(members, POD) == members.server.image
    assert_messages_kept(broker)

    kill_at(members, MEMBERS_START, pc_image=image, **CONFIRMED)
    assert_status_names_the_upgrade(members)
    backup_id = members.play_successfully("upgrade").last_result("pc_offline_upgrade")["backup"]
    create_backup(members)
    failure = members.play("rollback", **CONFIRMED).failure()
    assert failure["reason"] == "storage_format_moved" and backup_id in failure["hint"]
    assert_serves_with(members, broker, image)


@pytest.mark.long
def test_image_that_cannot_run_beside_the_members_and_loses_messages_gets_no_offline_upgrade(members):
    members.play_successfully("deploy")
    image = format_faulty_image_name("apart-misreads")
    assert "queued messages were lost" in assert_upgrade_refused(
        members, image, "storage_format_moved", **CONFIRMED
    )
