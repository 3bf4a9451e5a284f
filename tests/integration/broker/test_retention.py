# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable for the message retention. ``tests/real`` shows that the server then deletes messages."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.real.support.broker import POD, ManagedBroker

from .support import (
    MESSAGES,
    assert_messages_kept,
    assert_refused_without_change,
    assert_retained_messages_and_wills_have_no_time_limit,
    deploy_with_messages,
    read_pod_uids,
    restore,
)

pytestmark = pytest.mark.long
DELETION = "permanently deletes"


def wait_for_retention_log_line(members, seconds):
    line = f"message retention: set to {seconds} s for {len(MESSAGES)} shard"
    wait_until(
        lambda: line in kubectl("logs", POD, "-n", members.namespace, check=False), seconds=150, pause=2
    )


def test_message_retention_changes_without_a_broker_restart_and_persists_across_a_restart(members, operator):
    account = {"pc_kubeconfig": operator("operator").kubeconfig}
    broker = deploy_with_messages(members)
    assert_retained_messages_and_wills_have_no_time_limit(members)
    for value in (0, "-1d", 86400, "8d"):
        assert_refused_without_change(members, "bad_input", pc_broker_message_retention=value)

    pods, one_day = read_pod_uids(members), {"pc_broker_message_retention": "1d"}
    assert DELETION in members.play_successfully("broker", "--check", **one_day).output
    assert DELETION in members.play_successfully("broker", **one_day, **account).output
    wait_for_retention_log_line(members, 86400)
    assert [members.play_successfully("broker", **each).changed for each in (one_day, {})] == [0, 0]
    assert read_pod_uids(members) == pods

    broker.restart()
    wait_for_retention_log_line(members, 86400)
    assert DELETION not in members.play_successfully("broker", pc_broker_message_retention="7d").output
    wait_for_retention_log_line(members, 604800)
    assert_messages_kept(broker)

    members.play_successfully("broker", pc_broker_action="remove", pc_discard_messages=POD)
    ManagedBroker.deploy(members)
    assert_retained_messages_and_wills_have_no_time_limit(members)


def test_restore_keeps_the_current_retention_if_the_backups_is_shorter(members):
    broker = deploy_with_messages(members)
    members.play_successfully("broker", pc_broker_message_retention="10m")
    backup_id = create_backup(members)["id"]
    members.play_successfully("broker", pc_broker_message_retention="2d")

    assert "retention: 2d" in restore(members, backup_id).output
    wait_for_retention_log_line(members, 2 * 86400)
    assert "set to 600 s" not in kubectl("logs", POD, "-n", members.namespace)
    assert_messages_kept(broker)

    members.play_successfully("broker", pc_broker_message_retention="1d")
    assert not restore(members, backup_id).changed, "a repeated restore keeps the later choice"


def test_a_broker_of_the_previous_release_restarts_only_for_a_shorter_retention(members, tmp_path):
    members.env = releases.install_release(releases.FIFTH, tmp_path)
    broker = deploy_with_messages(members)
    members.env, pods = {}, read_pod_uids(members)
    run = members.play_successfully("broker")
    assert run.changed == 0 and "pc_broker_config" not in run.output and read_pod_uids(members) == pods

    run = members.play_successfully("broker", pc_broker_message_retention="36h")
    assert DELETION in run.output and read_pod_uids(members)[POD] != pods[POD]
    wait_for_retention_log_line(members, 129600)
    assert_messages_kept(broker)
