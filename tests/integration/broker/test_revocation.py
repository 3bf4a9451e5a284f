# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A removed MQTT user and a replaced password stay out."""

from __future__ import annotations

import contextlib
import json
import threading

import pytest

from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import login
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.killed_runs import run_until_killed
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import Connection, Credentials

from .support import can_log_in, restore, run_status, wait_for_payloads

pytestmark = pytest.mark.long
DOOR, VALVE, PUMP, LAMP, LATE = (
    Credentials(name, f"{name}-password") for name in ("door", "valve", "pump", "lamp", "late")
)
NEW_VALVE = VALVE._replace(password="second-password")
LEDGER, RESTART = f"{NAME}-mqtt-ledger", "disconnects all MQTT clients"


def declare(*users):
    entries = [{"name": name, "password": password} for name, password in users]
    return {"declared": entries, "remove_undeclared": True}


def read_uid(members):
    return members.get("pod", POD)["metadata"]["uid"]


@contextlib.contextmanager
def expect_disconnect(broker, credentials):
    """Assert that a client with these credentials gets messages before the block, and none after it."""
    with Connection(broker.address, credentials) as thief:
        thief.subscribe("plant")
        with broker.connect() as publisher:
            publisher.publish_until_accepted("plant", "before")
        wait_for_payloads(thief, [("plant", "before")])
        count, uid = len(thief.received), read_uid(broker.cluster)
        yield
        broker.assert_delivers("plant")
        assert len(thief.received) == count and read_uid(broker.cluster) != uid
    assert not can_log_in(broker, credentials)


@contextlib.contextmanager
def expect_no_login(broker, *all_credentials):
    """Try the credentials again and again, from before the block until after it."""
    address, accepted, is_over = (
        broker.cluster.get("service", "broker")["spec"]["clusterIP"],
        [],
        threading.Event(),
    )

    def try_logins():
        while not is_over.wait(0.05):
            for credentials in all_credentials:
                with contextlib.suppress(OSError):
                    Connection(address, credentials).close()
                    accepted.append(credentials.user)

    thread = threading.Thread(target=try_logins)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()
    assert not accepted and not any(can_log_in(broker, each) for each in all_credentials)


def test_removed_users_and_old_passwords_are_disconnected_and_no_restore_brings_them_back(members, operator):
    account = {"pc_kubeconfig": operator("operator").kubeconfig}
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members, pc_broker_users=declare(DOOR, VALVE, PUMP, LAMP), **account)
    broker.assert_delivers("plant")
    backup_id, second_id = (create_backup(members)["id"] for _backup in range(2))
    old_superuser = broker.superuser
    kubectl("delete", "secret", LEDGER, "-n", members.namespace)  # as in release 0.6.0

    check_other_users_clients_cause_no_restart(members, broker, account)
    check_a_connected_user_is_disconnected(members, broker, account)
    check_a_killed_run_still_disconnects(members, broker)
    with expect_disconnect(broker, old_superuser):
        login.apply_secret(members, f"{NAME}-mqtt", username="admin", password="second-superuser")
        assert RESTART in members.play_successfully("broker", "--check", **account).output
        members.play_successfully("broker", **account)

    with expect_no_login(broker, DOOR, VALVE, LAMP, old_superuser):
        restore(members, backup_id)
    assert all(can_log_in(broker, each) for each in (NEW_VALVE, PUMP, LATE, broker.superuser))
    assert members.play_successfully("broker", pc_broker_users=declare(NEW_VALVE, PUMP, LATE)).changed == 0
    with expect_no_login(broker, DOOR, VALVE, LAMP, old_superuser):
        check_the_broker_stays_stopped_until_the_users_are_corrected(members, second_id)
    assert can_log_in(broker, NEW_VALVE)


def check_other_users_clients_cause_no_restart(members, broker, account):
    """The reference member does not list its clients, and an unknown answer restarts the broker."""
    uid, users = read_uid(members), declare(DOOR, VALVE, PUMP)
    with contextlib.ExitStack() as stack:
        for number in range(130 if REAL_SERVER else 1):  # the server lists 100 at a time
            stack.enter_context(Connection(broker.address, PUMP, f"pump-{number}"))
        for flags in (["--check"], []):
            run = members.play_successfully("broker", *flags, pc_broker_users=users, **account)
            assert (RESTART in run.output) == (not REAL_SERVER), run.output
    assert (read_uid(members) == uid) == bool(REAL_SERVER) and not can_log_in(broker, LAMP)


def check_a_connected_user_is_disconnected(members, broker, account):
    variables, uid = {"pc_broker_users": declare(VALVE, PUMP, LATE), **account}, read_uid(members)
    with expect_disconnect(broker, DOOR):
        assert RESTART in members.play_successfully("broker", "--check", **variables).output
        assert read_uid(members) == uid and can_log_in(broker, DOOR)
        members.play_successfully("broker", **variables)
    assert members.play_successfully("broker", **variables).changed == 0


def check_a_killed_run_still_disconnects(members, broker):
    users, writes, uid = declare(NEW_VALVE, PUMP, LATE), [], read_uid(members)
    with expect_disconnect(broker, VALVE):
        for kinds in (["Secret"], ["StatefulSet"]):
            writes.append(run_until_killed(members, "pc_mqtt_users", writes, users=users, kill_kinds=kinds))
        assert all(writes) and "broker_outdated" in run_status(members)["output"]
        assert run_until_killed(
            members, "pc_mqtt_users", [], users=users, kill_before="broker.runtime.lifecycle.restart"
        )
        wait_until(lambda: can_log_in(broker, NEW_VALVE))
        assert read_uid(members) == uid
        assert RESTART in members.play_successfully("broker", "--check").output
        members.play_successfully("broker", pc_broker_users=users)


def check_the_broker_stays_stopped_until_the_users_are_corrected(members, backup_id):
    namespace, data = ("-n", members.namespace), members.get("secret", LEDGER)["data"]
    kubectl("patch", "secret", LEDGER, *namespace, "-p", json.dumps({"data": dict.fromkeys(data, "AAAA")}))
    assert run_restore(members, backup_id).failure()["reason"] == "note_damaged"
    assert members.play("broker", pc_broker_action="restart").failure()["reason"] == "note_damaged"
    assert not members.find("pod", POD)
    kubectl("patch", "secret", LEDGER, *namespace, "-p", json.dumps({"data": data}))
    members.play_successfully("broker", pc_broker_action="restart")
