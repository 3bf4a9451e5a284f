# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What devices see of shared subscriptions, access rules and last wills."""

from __future__ import annotations

import contextlib
import time

import paho.mqtt.client as paho
import pytest

from tests.integration.broker.support import (
    build_deny_rule,
    can_log_in,
    restore,
    run_status,
    wait_for_payloads,
)
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import SERVICE
from tests.integration.support.members.messages import Messages, call_grpc, encode_field
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.broker import ManagedBroker
from tests.real.support.mqtt import SUCCESS, Connection, Credentials

DEVICE_USER = Credentials("door", "test-only")


@pytest.fixture(scope="module")
def broker(members):
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    return ManagedBroker.deploy(
        members, pc_broker_users=[{"name": DEVICE_USER.user, "password": DEVICE_USER.password}]
    )


def connect_with_will(broker, name, is_clean):
    """Return an MQTT 3.1.1 client that sends no ping."""
    client = paho.Client(paho.CallbackAPIVersion.VERSION2, name, is_clean, protocol=paho.MQTTv311)
    client.username_pw_set(*broker.superuser)
    client.will_set("wills", name, qos=1)
    client.connect(broker.address, keepalive=5)
    wait_until(lambda: client.loop() == 0 and client.is_connected())
    return client


def test_broker_wrongly_drops_a_clean_mqtt_3_1_1_last_will_and_sends_one_after_a_normal_disconnect(broker):
    """The manual lists both defects. If this test fails, the server may have fixed one."""
    with broker.connect() as watcher:
        watcher.publish_until_accepted("wills", "first")
        watcher.subscribe("wills")
        connect_with_will(broker, "clean", True).socket().close()
        connect_with_will(broker, "persistent", False).socket().close()
        connect_with_will(broker, "disconnected", False).disconnect()
        Connection(broker.address, broker.superuser, will=("wills", "clean-5")).drop()
        wait_for_payloads(watcher, [("wills", name) for name in ("persistent", "disconnected", "clean-5")])
        time.sleep(5)
        assert "clean" not in {each.payload for each in watcher.received}


def test_status_names_exactly_the_acl_deny_rules_that_the_broker_does_not_enforce(members, broker):
    rules = [
        build_deny_rule("exact", "exact/a"),
        build_deny_rule("subtree", "subtree/#"),
        build_deny_rule("everyone", "everyone/a", resource_name="*"),
        build_deny_rule("blank", ""),
    ]
    broker.create("acl", rules)
    (warning,) = (each for each in run_status(members)["concerns"] if each["code"] == "acl_ineffective")
    for name in (rule["name"] for rule in rules):
        broker.assert_delivers(f"{name}/a")
        with Connection(broker.address, DEVICE_USER) as device:
            is_allowed = device.publish(f"{name}/a", "x") == SUCCESS
        assert is_allowed == (name in warning["message"]) == (name != "exact")


def assert_workers_get_jobs(broker, stage):
    """Assert that the persistent workers share ten jobs, and that each of four new groups gets all ten."""
    jobs = {("jobs", f"{stage}-{number}") for number in range(10)}
    with contextlib.ExitStack() as stack:
        workers = [stack.enter_context(broker.connect(name, resume=True, keep_session=True)) for name in "ab"]
        new_clients = [stack.enter_context(broker.connect()) for _number in range(4)]
        for number, client in enumerate(new_clients):
            client.subscribe(f"$share/{stage}{number}/jobs")
        for job in jobs:
            new_clients[0].publish_until_accepted(*job)
        wait_until(lambda: jobs <= {each[:2] for worker in workers for each in worker.received}, seconds=60)
        for client in new_clients:
            wait_for_payloads(client, jobs)


def test_shared_subscriptions_work_after_a_repair_scaling_and_a_restore(members, broker):
    broker.assert_delivers("jobs")
    for name in "ab":
        with broker.connect(name, keep_session=True) as worker:
            worker.subscribe("$share/workers/jobs")
    assert_workers_get_jobs(broker, "new")

    group = encode_field(1, "default") + encode_field(2, "workers/jobs")
    call_grpc(read_member_ip(members, 1), f"{SERVICE}/DeleteShareGroup", group)  # as a killed repair does
    wait_until(lambda: call_grpc(read_member_ip(members, 1), f"{SERVICE}/ListShareGroup", group).get(1))
    assert_workers_get_jobs(broker, "repaired")

    # The broker gets the placeholders, as in a scale-in. The member returns without any, as in a scale-out.
    call_grpc(read_member_ip(members, 1), f"{SERVICE}/UnRegisterNode", encode_field(3, 3))
    wait_until(lambda: 3 in Messages(members).read_registered_hosts(), seconds=120)
    for flags in (["--check"], []):
        run = members.play_successfully("scale", *flags, pc_replicas=3)
        assert "reserve the broker" in run.output and run.changed
    assert_workers_get_jobs(broker, "scaled")

    restore(members, create_backup(members)["id"])
    assert_workers_get_jobs(broker, "restored")
    assert can_log_in(broker, DEVICE_USER) and "share_groups_at_risk" not in run_status(members)["codes"]
