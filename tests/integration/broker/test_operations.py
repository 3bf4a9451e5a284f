# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the other playbooks do with a managed broker."""

from __future__ import annotations

import pytest

from tests.integration.membership.support import (
    REAL_SERVER,
    delete_member_volumes,
    run_expecting_refusal,
    stop_all_members,
)
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records, faults, login, unplanned
from tests.integration.support.members.crashes import count_restarts
from tests.integration.support.members.member_processes import find_volume_mount
from tests.integration.support.members.messages import Messages
from tests.integration.support.members.volume_guard import let_start_empty
from tests.integration.support.playbooks.backup_runs import RESTIC, create_backup, create_repository
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.integration.support.playbooks.restore_runs import (
    list_drill_leftovers,
    roll_back_restore,
    start_restore,
)
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.missing_records import list_followers

from .support import (
    assert_messages_kept,
    assert_new_topics_go_to_the_broker,
    create_key_file,
    delete_namespace_and_volumes,
    deploy_with_messages,
    expect_sessions_to_survive,
    find_saved_shard,
    list_topics_on_members,
    read_data_pvcs,
    restore,
    run_status,
)


@pytest.mark.core
@pytest.mark.gate
def test_restore_of_a_deleted_namespace_recovers_the_broker_its_messages_and_its_password(members, tmp_path):
    broker, key = deploy_with_messages(members), create_key_file(tmp_path)
    superuser, host = broker.superuser, read_member_ip(members, 1)
    broker_records.create_session(host, "offline")
    assert not list_topics_on_members(members)
    shard = find_saved_shard(members, 101)
    group = broker_records.subscribe(host, "offline", shard.topic)
    broker_records.commit_offset(host, group, 50, shard=shard.name)  # as if the copy missed messages
    backup = create_backup(members, **key)
    assert (backup["level"], backup["shards"]["not_covered"]) == (2, [])

    delete_namespace_and_volumes(members)
    output = restore(members, backup["id"], **key).output
    assert "moved 1 consumer offset(s)" in output, output
    assert "StatefulSet/broker is missing" in output and f"restart pod {POD}" not in output, output
    image = members.get("pod", f"{NAME}-1")["spec"]["containers"][0]["image"]
    assert image in output.partition("Summary of ")[2], output
    assert broker.superuser == superuser
    assert_new_topics_go_to_the_broker(members, broker)
    assert_messages_kept(broker)
    with expect_sessions_to_survive(broker):
        for pod in (f"{NAME}-3", POD):
            unplanned.evict(members, pod)
    assert members.play_successfully("broker").changed == 0


@pytest.mark.long
def test_backups_and_restores_include_the_brokers_volume(members):
    broker = deploy_with_messages(members)
    check_a_restic_backup_is_tested_and_restored_and_a_killed_restore_is_undone(members, broker)
    check_a_damaged_broker_volume_makes_a_backup_incomplete(members, broker)


def check_a_restic_backup_is_tested_and_restored_and_a_killed_restore_is_undone(members, broker):
    create_repository(members)
    backup_id = create_backup(members, **RESTIC)["id"]
    assert f"data-{POD}" in members.play_successfully("drill", **RESTIC).output
    wait_until(lambda: not list_drill_leftovers(members), seconds=90)

    volume = members.get("pvc", f"data-{POD}")["spec"]["volumeName"]
    killed = start_restore(members, backup_id, **RESTIC)
    killed.wait_for_output(f"creating PVC data-{POD}")
    killed.kill()
    undone = roll_back_restore(members, backup_id)
    assert undone.exit_code == 0, undone.output
    assert members.get("pvc", f"data-{POD}")["spec"]["volumeName"] == volume
    assert_messages_kept(broker)

    login.apply_secret(members, f"{NAME}-mqtt", username="admin", password="newer than the backup")
    assert "disconnects all MQTT clients" in restore(members, backup_id, **RESTIC).output
    assert members.get("pvc", f"data-{POD}")["spec"]["volumeName"] != volume
    assert_messages_kept(broker)
    assert restore(members, backup_id, **RESTIC).changed == 0


def check_a_damaged_broker_volume_makes_a_backup_incomplete(members, broker):
    faults.corrupt_files(find_volume_mount(members, POD))
    broker.stop()
    backup = create_backup(members)
    assert not backup["complete"] and backup["members"] == [backup["member"]]
    assert any("could not be copied" in warning["message"] for warning in backup["concerns"])


@pytest.mark.long
def test_broker_keeps_its_messages_through_hibernate_wake_upgrade_destroy_and_recover(members):
    broker = deploy_with_messages(members)
    assert (
        "disconnects all MQTT clients" in members.play_successfully("hibernate", pc_backup_first=False).output
    )
    assert not members.get("pod")["items"]
    assert members.play("broker").failure()["reason"] == "asleep"
    members.play_successfully("wake")
    assert_messages_kept(broker)

    image = {"pc_image": members.server.next}
    assert "placement_center.broker" in members.play_successfully("upgrade", **image).output
    members.play_successfully("broker")
    assert members.get("pod", POD)["spec"]["containers"][0]["image"] == members.server.next

    members.play_successfully("destroy", pc_confirm=NAME)
    assert not kubectl("get", "pod,service,networkpolicy", "-n", members.namespace, "-o", "name")
    members.play_successfully("deploy", **image)
    assert_messages_kept(ManagedBroker.deploy(members))
    check_messages_come_back_after_destroy_has_deleted_the_pvcs(members, broker, members.server.next)


def check_messages_come_back_after_destroy_has_deleted_the_pvcs(members, broker, image):
    volumes = read_data_pvcs(members, "volumeName")
    first = members.play_successfully("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    wait_until(lambda: all(members.get("pv", name)["status"]["phase"] == "Released" for name in volumes))
    assert not members.get("pvc")["items"]
    second = members.run_module("pc_destroy", confirm=NAME, delete_claims=True)
    assert len(volumes) == 4 and not second["changed"]
    for result in (first.last_result("pc_destroy"), second):
        assert set(volumes) <= {entry["volume"] for entry in result["kept"]}
        assert all(name in result["summary"] for name in volumes)
    assert run_expecting_refusal(members, "recover", pc_confirm=NAME, pc_profile="") == "profile_unknown"
    profile = members.profile if REAL_SERVER else ""  # the name of a locally built image shows no version
    members.play_successfully("recover", pc_confirm=NAME, pc_profile=profile, pc_image=image)
    assert 101 in Messages(members).read_registered_hosts()
    warnings = members.play_successfully("broker").last_result("pc_broker")["concerns"]
    assert "restart_unsafe" not in {warning["code"] for warning in warnings}, "the heartbeat timeout is on"
    assert read_data_pvcs(members, "volumeName") == volumes
    assert_messages_kept(broker)


@pytest.mark.long
def test_recover_of_a_lost_member_volume_restarts_the_broker_and_scale_suggests_the_broker_playbook(members):
    broker = deploy_with_messages(members, pc_messages_on_broker=False)
    uid = members.get("pod", POD)["metadata"]["uid"]
    host = read_member_ip(members, 1)
    shard = find_saved_shard(members, 3)
    broker_records.commit_offset(
        host, broker_records.subscribe(host, "offline", shard.topic), 50, shard=shard.name
    )
    stop_all_members(members)
    delete_member_volumes(members, 3)
    run = members.play_successfully("recover", pc_confirm=NAME)
    assert "disconnects all MQTT clients" in run.output and members.get("pod", POD)["metadata"]["uid"] != uid
    assert "moved 1 consumer offset(s)" in run.output
    broker.assert_delivers()
    assert "placement_center.broker" in members.play_successfully("scale", pc_replicas=5).output


@pytest.mark.long
def test_broker_run_completes_when_killed_and_rerun_after_each_write(members):
    members.play_successfully("deploy")
    broker = ManagedBroker(members)
    assert len(rerun_until_complete(members, "pc_broker")) >= 8
    broker.assert_delivers()
    assert members.play_successfully("broker").changed == 0


@pytest.mark.long
def test_status_reports_stalled_mqtt_delivery_and_the_liveness_probe_restarts_a_frozen_member(members):
    broker = deploy_with_messages(members, pc_probes="quick", pc_messages_on_broker=False)
    assert run_status(members)["messages_flow"] is None
    assert not [shard for shard in Messages(members).list_shards() if "probe" in shard.topic]
    assert run_status(members, pc_status_probe=True)["messages_flow"]
    with faults.reset_port_connections(members, f"{NAME}-2", 1779):
        status = run_status(members, pc_status_probe=True)
    assert (status["healthy"], status["messages_flow"]) == (False, False)
    assert "-e pc_broker_action=restart" in status["output"]

    broker.stop()
    assert run_status(members)["messages_flow"] is False
    broker.start()  # its startup probe loads the subscriptions
    assert "broker_outdated" not in run_status(members)["codes"]
    members.play_successfully("broker", pc_broker_action="restart")
    with faults.suspend_members(members, 3):
        wait_until(lambda: count_restarts(members, 3), seconds=90)
    members.wait_until_healthy()
    status = run_status(members, pc_status_probe=True)
    assert status["messages_flow"] and "broker_outdated" not in status["codes"]

    with broker.connect() as client:  # to the probe, this looks like a misdelivery
        for topic in {shard.topic for shard in Messages(members).list_shards() if "probe" in shard.topic}:
            client.publish(topic, "a sensor's reading")
    assert "under the wrong topic" in run_status(members, pc_status_probe=True)["output"]


@pytest.mark.long
def test_messages_of_a_lost_volume_are_discarded_only_with_pc_discard_messages(members):
    broker = deploy_with_messages(members, pc_messages_on_broker=False)
    check_the_broker_reuses_its_volume_and_starts_empty_only_on_request(members, broker)
    check_deploy_marks_the_broker_as_outdated_when_it_accepts_lost_messages(members)


def check_a_backup_without_the_broker_keeps_the_complete_backup(members, complete_id, lost_object):
    backup = create_backup(members, pc_keep_last=1)
    assert not backup["complete"] and complete_id not in backup["removed"]
    assert any(lost_object in warning["message"] for warning in backup["concerns"])


def check_the_broker_reuses_its_volume_and_starts_empty_only_on_request(members, broker):
    delete_arguments = ("statefulset/broker", f"pvc/data-{POD}", "-n", members.namespace)
    volume = members.get("pvc", f"data-{POD}")["spec"]["volumeName"]
    kubectl("patch", "service/broker", "-n", members.namespace, "-p", '{"spec": {"type": "NodePort"}}')
    complete_id = create_backup(members)["id"]
    kubectl("delete", *delete_arguments[1:], "--wait=false")
    check_a_backup_without_the_broker_keeps_the_complete_backup(members, complete_id, f"PVC data-{POD}")
    kubectl("delete", *delete_arguments)
    check_a_backup_without_the_broker_keeps_the_complete_backup(members, complete_id, "StatefulSet broker")
    assert_messages_kept(ManagedBroker.deploy(members))
    assert members.get("service", "broker-external")["spec"]["type"] == "NodePort"

    kubectl("patch", "pv", volume, "-p", '{"spec": {"persistentVolumeReclaimPolicy": "Delete"}}')
    kubectl("delete", *delete_arguments)
    assert members.play("broker").failure()["reason"] == "messages_at_risk"
    topic = find_saved_shard(members, 101).topic
    members.play_successfully("broker", pc_discard_messages=POD)
    broker.assert_delivers(topic)

    discard = {"pc_ordinal": 3, "pc_discard": f"{NAME}-3", "pc_discard_messages": f"{NAME}-3"}
    assert "placement_center.broker" in members.play_successfully("replace_member", **discard).output
    assert "disconnects all MQTT clients" in members.play_successfully("broker").output
    broker.assert_delivers(find_saved_shard(members, 3).topic)


def check_deploy_marks_the_broker_as_outdated_when_it_accepts_lost_messages(members):
    ordinal = list_followers(members)[-1]
    pod = f"{NAME}-{ordinal}"
    kubectl("delete", f"pvc/data-{pod}", f"pod/{pod}", "-n", members.namespace)
    let_start_empty(members, ordinal)
    assert members.play("deploy").failure()["reason"] == "messages_at_risk"
    assert "saved/" in members.play_successfully("deploy", "--check", pc_discard_messages=pod).output
    assert "broker_outdated" not in run_status(members)["codes"]
    members.play_successfully("deploy", pc_discard_messages=pod)
    assert "broker_outdated" in run_status(members)["codes"]
