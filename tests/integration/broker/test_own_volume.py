# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's volume has its own size, and is protected and repaired like a member's."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import time

import pytest

from tests.integration.broker.support import assert_messages_kept, publish_messages, read_pod_uids, restore
from tests.integration.membership.support import KILLED_RUN_OPTIONS, REAL_SERVER, run_successfully
from tests.integration.support.access.protection import can_delete
from tests.integration.support.cluster import NAME, XFS, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.integration.support.members.faults import fill_volume
from tests.integration.support.members.member_processes import find_volume_mount
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.real.support.broker import ManagedBroker
from tests.real.support.raw_mqtt import RawClient
from tests.support.messages import mentions

pytestmark = pytest.mark.long

PVC, POD = "data-broker-101", "broker-101"
GUARD = "placement-center.robustmq.io/guard"
GUARDED = {"pc_storage_size": "2Gi", "pc_guard_claims": True}


def deploy(members, broker_size, **variables):
    members.play_successfully("deploy", **XFS, **variables)
    broker = ManagedBroker.deploy(members, pc_broker_storage_size=broker_size)
    publish_messages(members, broker)
    return broker


def read_capacity(members):
    return members.get("pvc", PVC)["status"]["capacity"]["storage"]


def read_volume(members):
    return members.get("pvc", PVC)["spec"]["volumeName"]


def is_guarded(members):
    metadata = members.get("pvc", PVC)["metadata"]
    return GUARD in metadata["finalizers"] and "deletionTimestamp" not in metadata


def publish_until_disconnected(broker, fill):
    """Fill the volume under an MQTT 3.1.1 client, and return how many of its messages were acknowledged."""
    count = 0
    with RawClient(broker.address, broker.superuser, "sensor", clean=True) as client:
        client.publish("large", "first")
        fill()
        time.sleep(0 if REAL_SERVER else 1)  # the reference member reserves no space for its next writes
        with pytest.raises(ConnectionError):
            for count in range(400):  # more than the space that the real server has reserved for its log
                client.publish("large", f"{count} {os.urandom(300_000).hex()}")
    return count


def test_broker_with_a_full_volume_stops_loses_no_message_and_returns_when_the_volume_has_grown(members):
    broker = deploy(members, "1Gi")
    pods = read_pod_uids(members)
    with contextlib.ExitStack() as stack, unplanned.expect_restart(members, POD):
        folder = find_volume_mount(members, POD)
        count = publish_until_disconnected(broker, lambda: stack.enter_context(fill_volume(folder)))
        wait_until(lambda: "waits for free space" in kubectl("logs", POD, "-n", members.namespace))
        check = wait_until(
            lambda: members.run_module("pc_pvc_check"), lambda result: "volume_full" in result["summary"]
        )
        assert len(check["claims"]) == 3 and check["broker_claim"]["claim"] == PVC
        failure = members.play("status", pc_must_pass=True).failure()
        assert failure["reason"] == "volume_full" and "pc_broker_storage_size=2Gi" in failure["hint"]
        assert any("MiB free" in each["message"] for each in failure["reasons"])

        assert POD in members.run_module("pc_pvc_grow", "--check", broker_size="2Gi")["broker_plan"][1]
        members.play_successfully("expand", pc_broker_storage_size="2Gi")
        assert [name for name, uid in read_pod_uids(members).items() if pods[name] != uid] == [POD]
    with RawClient(broker.address, broker.superuser, "reader", clean=True) as client:
        client.subscribe("large")
        client.publish("large", "last")
        assert {each.split()[0] for each in client.receive_until("last")} >= set(map(str, range(count)))

    pods, ballast = read_pod_uids(members), find_volume_mount(members, POD) / "more"
    with unplanned.expect_restart(members, POD), ballast.open("wb") as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(ballast).free - 8_000_000)
        wait_until(lambda: "waits for free space" in kubectl("logs", POD, "-n", members.namespace))
        patch = '{"spec":{"resources":{"requests":{"storage":"3Gi"}}}}'
        kubectl("patch", "pvc", PVC, "-p", patch, "-n", members.namespace)
    assert_messages_kept(broker)
    members.play_successfully("broker", pc_broker_storage_size="1Gi")
    assert read_capacity(members) == "3Gi"
    assert members.run_module("pc_broker", storage_size="4Gi")["changed"]
    assert read_capacity(members) == "4Gi" and read_pod_uids(members) == pods
    assert not members.run_module("pc_broker")["changed"]
    assert not members.run_module("pc_pvc_grow", broker_size="4Gi")["changed"]


def test_recover_rebinds_the_broker_volume_without_restarting_the_members(members):
    broker = deploy(members, "3Gi")
    volume, pods = read_volume(members), read_pod_uids(members)
    del pods[POD]

    kubectl("delete", f"pvc/{PVC}", f"pod/{POD}", "-n", members.namespace)
    wait_until(lambda: '"exitCode": 78' in json.dumps(members.get("pods")), seconds=120)
    assert f"pc_volumes={volume}" in members.play("broker").failure()["hint"]
    assert run_successfully(members, "recover", pc_volumes=volume).changed == 0
    run_successfully(members, "recover", pc_volumes=volume, pc_confirm=NAME)
    assert run_successfully(members, "recover", pc_volumes=volume, pc_confirm=NAME).changed == 0

    kubectl("patch", "pv", volume, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    kubectl("delete", "pvc", PVC, "--wait=false", "-n", members.namespace)
    kinds = ["StatefulSet", "PersistentVolumeClaim", "PersistentVolume"]
    writes = rerun_until_complete(members, "pc_recover", confirm=NAME, kill_kinds=kinds, **KILLED_RUN_OPTIONS)
    assert any(PVC in write for write in writes), writes
    assert (read_volume(members), read_capacity(members)) == (volume, "3Gi")
    assert pods.items() <= read_pod_uids(members).items()
    assert_messages_kept(broker)

    members.play_successfully("deploy", **XFS, pc_guard_claims=True)
    assert is_guarded(members)
    members.run_module("pc_protect", users=["somebody-else"])
    try:
        wait_until(lambda: not can_delete(members, "pvc", PVC))
        assert not can_delete(members, "statefulset", "broker")
    finally:
        members.run_module("pc_protect", state="absent")
    wait_until(lambda: can_delete(members, "pvc", PVC))
    members.play_successfully("broker", pc_broker_action="remove", pc_discard_messages=POD)
    wait_until(lambda: PVC not in kubectl("get", "pvc", "-n", members.namespace))


def test_deleted_broker_pvc_keeps_its_messages_size_and_guard_finalizer_through_recover_and_restore(members):
    broker = deploy(members, "1Gi", **GUARDED)
    assert is_guarded(members)
    kubectl("delete", f"pvc/{PVC}", f"pod/{POD}", "--wait=false", "-n", members.namespace)
    assert members.play("status", pc_must_pass=True).failure()["reason"] == "claim_terminating"
    run_successfully(members, "recover", pc_confirm=NAME)
    assert is_guarded(members)

    restore(members, create_backup(members)["id"])
    assert is_guarded(members) and read_capacity(members) == "1Gi"
    assert_messages_kept(broker)


def test_guarded_broker_pvc_is_recovered_after_namespace_deletion_and_deleted_by_destroy(members):
    broker = deploy(members, "1Gi", **GUARDED)
    image = members.get("pod", POD)["spec"]["containers"][0]["image"]
    volume = read_volume(members)
    kubectl("delete", "namespace", members.namespace, "--wait=false")
    wait_until(
        lambda: not kubectl("get", "pods,statefulsets", "-o", "name", "-n", members.namespace), seconds=120
    )
    members.play_successfully("recover", pc_confirm=NAME, pc_image=image, **XFS, **GUARDED)
    members.play_successfully("broker")
    assert is_guarded(members) and read_volume(members) == volume
    assert_messages_kept(broker)

    members.play_successfully("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    wait_until(lambda: not members.get("pvc")["items"])


def test_restore_plan_warns_about_released_volumes_whose_messages_are_newer_than_the_backup(members):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    create_backup(members)
    publish_messages(members, broker)
    image = members.get("pod", POD)["spec"]["containers"][0]["image"]
    volumes = [pvc["spec"]["volumeName"] for pvc in members.get("pvc")["items"]]
    members.play_successfully("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    wait_until(lambda: all(members.get("pv", name)["status"]["phase"] == "Released" for name in volumes))

    def read_plan_warning():
        plan = members.play_successfully("restore", pc_backup_id="latest").last_result("pc_restore")
        return "".join(each["message"] for each in plan["concerns"] if each["code"] == "volumes_left")

    assert mentions(read_plan_warning(), *volumes, "recover", "broker")
    members.play_successfully("recover", pc_confirm=NAME, pc_image=image)
    members.play_successfully("broker")
    assert_messages_kept(broker)
    assert not read_plan_warning()
