# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A planned move. Deleting the namespace, its volumes and its StorageClass stands for the other cluster."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    HIBERNATION_ANNOTATION,
)

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members.login import apply_secret, read_secret
from tests.integration.support.playbooks.backup_kills import list_names
from tests.integration.support.playbooks.move import CANCEL, HIBERNATE, REHEARSE, TLS_SECRET, Move
from tests.integration.support.services.s3 import S3
from tests.real.support.broker import POD, ManagedBroker

from .support import create_storage_class, delete_namespace_and_volumes

pytestmark = pytest.mark.long


@pytest.fixture
def move(members, class_name, tmp_path):
    storage = Cluster(f"{members.namespace}-s3")
    create_storage_class(storage.namespace)
    kubectl("create", "namespace", storage.namespace)
    try:
        yield Move(members, S3(storage, storage_class=storage.namespace), tmp_path)
    finally:
        storage.remove()
        kubectl("delete", "storageclass", storage.namespace)


def test_move_under_load_loses_no_acknowledged_message_and_no_setting(move):
    members = move.members
    move.play_successfully("site.yml", "--check")
    assert "Connect your MQTT brokers" not in move.play_successfully("site.yml").output
    first_id = move.play_successfully("backup").last_result("pc_backup")["id"]
    check_move_without_a_repository_stops_nothing(move)
    check_stopped_broker_starts_only_if_the_move_is_cancelled(move)

    move.leave(interrupt=lambda: kill_after_the_last_backup(move))
    assert move.play("wake").failure()["reason"] == "broker_moved"
    assert move.run(HIBERNATE).changed == 0

    delete_namespace_and_volumes(members)
    kubectl("delete", "storageclass", members.namespace)
    move.copy_secrets()
    failure = move.run(REHEARSE, "-e", f"pc_name=other pc_backup_secret={NAME}-backup").failure()
    assert failure["reason"] == "backup_missing" and f"{members.namespace}/{NAME}" in failure["msg"]
    move.arrive()

    backup = move.play_successfully("backup", "-e", "pc_keep_last=1").last_result("pc_backup")
    assert {first_id, move.backup_id} <= set(backup["removed"]), backup
    check_summary_reports_a_new_password(move)
    check_purge_leaves_only_the_users_secrets_and_the_signing_key(move)


def check_move_without_a_repository_stops_nothing(move):
    run = move.run(HIBERNATE, "-e", "pc_backup_repository= pc_backup_method=")
    assert run.failure()["reason"] == "repository_missing" and move.members.find("pod", POD), run.output
    run = move.run(HIBERNATE, "-e", "pc_backup_secret=missing")
    assert run.failure()["reason"] == "mover_stuck" and move.members.find("pod", POD), run.output


def check_stopped_broker_starts_only_if_the_move_is_cancelled(move):
    members = move.members
    assert members.run_module("pc_hibernate", state="moving")["changed"]
    assert move.play("broker").failure()["reason"] == "broker_moved" and not members.find("pod", POD)
    assert members.probe_health(protection=True)["reasons"][0]["code"] == "broker_moved"
    run = move.run(CANCEL)
    assert run.exit_code == 0, run.output
    ManagedBroker(members).assert_delivers()


def kill_after_the_last_backup(move):
    members = move.members

    def is_hibernating():
        return HIBERNATION_ANNOTATION in members.get("statefulset", NAME)["metadata"]["annotations"]

    run = members.start_playbook("hibernate", **move.variables, pc_context="old", pc_move=True)
    try:
        run.wait_until(is_hibernating, "the last backup", 900)
    finally:
        run.kill()
    assert not members.find("pod", POD)


def check_summary_reports_a_new_password(move):
    login = read_secret(move.members, f"{NAME}-mqtt")
    apply_secret(move.members, f"{NAME}-mqtt", **login | {"password": "another long password"})
    summary = move.play_successfully("broker").last_result("pc_broker")["summary"]
    assert f"done: set the password of MQTT user {login['username']}" in summary


def check_purge_leaves_only_the_users_secrets_and_the_signing_key(move):
    members, flags = move.members, ("-e", f"pc_purge=true pc_confirm={NAME}")
    volumes = [pvc["spec"]["volumeName"] for pvc in members.get("pvc")["items"]]
    move.play_successfully("destroy", *flags, "--check")
    assert members.find("pod", POD)
    print(move.play_successfully("destroy", *flags).output)
    assert set(list_names(members, "secret")) == {TLS_SECRET, f"{NAME}-backup", f"{NAME}-backup-key"}
    assert not kubectl("get", "pv", *volumes, "--ignore-not-found")
    assert move.play_successfully("destroy", *flags).changed == 0
