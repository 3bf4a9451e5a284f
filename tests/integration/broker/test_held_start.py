# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore in place starts the broker while it watches the members, and keeps the clients out meanwhile."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members import broker_records
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.restore_runs import roll_back_restore, start_restore
from tests.real.support.broker import POD
from tests.real.support.raw_mqtt import PORT

from .support import (
    assert_messages_kept,
    deploy_with_messages,
    find_saved_shard,
    is_open,
    restore,
    run_status,
    wait_for_payloads,
)


def is_service_open(members):
    return is_open(members.get("service", "broker")["spec"]["clusterIP"], PORT)


def kill_restore_while_broker_is_held(members, backup_id):
    def is_held():
        address = members.find("pod", POD).get("status", {}).get("podIP")
        return "lets no client in" in run.output and address and is_open(address, PORT)

    run = start_restore(members, backup_id, pc_stable_seconds=100, pc_step_timeout=300)
    run.wait_until(is_held, "the held broker's start", seconds=400)
    run.kill()
    answer = kubectl(
        "wait", "--for=condition=Ready", f"pod/{POD}", "-n", members.namespace, "--timeout=5s", check=False
    )
    assert "condition met" not in answer and not is_service_open(members)


@pytest.mark.core
def test_restore_starts_the_broker_once_and_can_be_rolled_back_while_the_broker_is_held(members):
    broker, host = deploy_with_messages(members), read_member_ip(members, 1)
    broker_records.create_session(host, "offline")
    shard = find_saved_shard(members, 101)
    group = broker_records.subscribe(host, "offline", shard.topic)
    broker_records.commit_offset(host, group, 50, shard=shard.name)  # as if the copy missed messages
    backup_id = create_backup(members)["id"]
    with broker.connect() as client:
        client.publish_until_accepted("later", "kept")

    kill_restore_while_broker_is_held(members, backup_id)
    assert roll_back_restore(members, backup_id).exit_code == 0
    with broker.connect() as client:
        client.subscribe("later")
        wait_for_payloads(client, [("later", "kept")])

    output = restore(members, backup_id, pc_stable_seconds=10).output
    assert "lets no client in" in output and "without clients" not in output, output
    assert "moved 1 consumer offset(s)" in kubectl("logs", POD, "-n", members.namespace)
    assert is_service_open(members) and run_status(members)["healthy"]
    assert_messages_kept(broker)


@pytest.mark.long
def test_restore_that_was_killed_while_the_broker_was_held_is_finished_also_after_a_member_has_restarted(
    members,
):
    broker = deploy_with_messages(members)
    backup_id = create_backup(members)["id"]
    kill_restore_while_broker_is_held(members, backup_id)
    kubectl("delete", "pod", f"{NAME}-3", POD, "-n", members.namespace)
    restore(members, backup_id)
    assert is_service_open(members) and run_status(members)["healthy"]
    assert_messages_kept(broker)
