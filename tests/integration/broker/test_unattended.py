# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the pods do by themselves after a crash or an eviction, with the default probes."""

import concurrent.futures
import itertools
import json
import signal
import time

import pytest

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records, faults, unplanned
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.members.raw_grpc import put_key
from tests.integration.support.members.unplanned import expect_restart, read_container, wait_for_probe_message
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.servers import REFERENCE_SERVER

from .support import expect_sessions_to_survive, read_pod_uids, run_status

pytestmark = pytest.mark.long

FIRST, SECOND, THIRD = MEMBERS = [f"{NAME}-{ordinal}" for ordinal in (1, 2, 3)]


def wait_for_readiness(members, pod, is_ready):
    wait_until(lambda: read_container(members, pod).get("ready") is is_ready, seconds=90, pause=1)


def test_member_probes_report_each_fault_and_restart_the_member_only_if_a_restart_helps(members):
    members.server = REFERENCE_SERVER  # only that server has faults that can be switched on
    members.play_successfully("deploy", pc_storage_size="64Mi")
    with faults.inject_fault(members, 2, "slow_catch_up", "--value", "500"):
        leader = read_member_ip(members, 1)
        for number in range(600):
            put_key(leader, f"key-{number}", "value")
        time.sleep(45)
        assert read_container(members, SECOND)["ready"], "a slow member that makes progress stays Ready"
        with faults.inject_fault(members, 2, "peers_lost"):
            wait_for_readiness(members, SECOND, False)
            wait_for_probe_message(members, SECOND, "lagging: raft group metadata_0")
            assert "disruption budget" in faults.try_to_evict(members, FIRST)
            unplanned.delete_pods(members, THIRD)  # the unready member must not block that pod's creation
    members.wait_until_healthy()
    assert read_container(members, SECOND)["restartCount"] == 0

    data_dir = find_data_dir(members, 3)
    mode = data_dir.stat().st_mode
    data_dir.chmod(0o555)  # Linux cannot remount a volume whose files are open for writing
    wait_for_probe_message(members, THIRD, "storage_error: the volume is read-only")
    data_dir.chmod(mode)

    with expect_restart(members, THIRD), faults.fill_volume(data_dir):
        faults.set_fault(members, 3, "raft_stopped")
        wait_for_probe_message(members, THIRD, "storage_error: the volume is full")
        wait_for_readiness(members, THIRD, False)
        time.sleep(15)
        assert read_container(members, THIRD)["restartCount"] == 0, "a restart frees no space"
    wait_for_probe_message(members, THIRD, "liveness probe fails: raft_stopped")

    with expect_restart(members, THIRD):
        unplanned.send_signal(members, THIRD, signal.SIGSTOP)
    wait_for_probe_message(members, THIRD, "liveness probe fails: no_answer")
    assert [read_container(members, pod)["restartCount"] for pod in MEMBERS] == [0, 0, 2]


def test_deleted_member_and_broker_pods_become_ready_again_and_quorum_loss_restarts_no_container(members):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    for pair in itertools.combinations(MEMBERS, 2):
        unplanned.delete_pods(members, *pair)
    before = [read_container(members, pod) for pod in (FIRST, POD)]
    with unplanned.keep_members_dead(members, 2, 3):
        time.sleep(45)
        assert [read_container(members, pod) for pod in (FIRST, POD)] == before
    members.wait_until_healthy()
    with expect_sessions_to_survive(broker):
        unplanned.delete_pods(members, *MEMBERS, POD)
    members.wait_until_healthy()


def test_restarted_broker_keeps_its_sessions_with_one_member_down_and_with_20000_subscriptions(members):
    members.play_successfully("deploy")
    broker, host = ManagedBroker.deploy(members), read_member_ip(members, 1)

    def store_subscriptions(number):
        broker_records.create_session(host, f"device-{number}")
        for topic in range(10):
            broker_records.subscribe(host, f"device-{number}", f"commands/{number}/{topic}")

    with (
        expect_sessions_to_survive(broker),
        unplanned.keep_members_dead(members, 3),
        expect_restart(members, POD),
    ):
        unplanned.send_signal(members, POD, signal.SIGSTOP)
    wait_for_probe_message(members, POD, "liveness probe fails: no_answer")

    members.wait_until_healthy()
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(store_subscriptions, range(2000)))
    with expect_sessions_to_survive(broker):
        start = time.monotonic()
        unplanned.evict(members, POD)
        print(f"Ready {time.monotonic() - start:.0f} s after the eviction")
    assert read_container(members, POD)["restartCount"] == 0
    assert members.play_successfully("broker").changed == 0


def test_subscribers_are_unaffected_when_raft_groups_have_different_leaders(members):
    members.has_default_probes = False  # the liveness probe would restart a frozen leader before an election
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    with expect_sessions_to_survive(broker):
        print(split_leaders(members))
    for number in range(20):
        broker.assert_delivers(f"after-election/{number}")
    with expect_sessions_to_survive(broker):
        unplanned.evict(members, POD)
    status = run_status(members)
    assert len({group["leader"] for group in status["groups"]}) > 1 and "leaders_apart" not in status["codes"]


def test_one_deploy_lets_the_broker_of_an_old_cluster_keep_sessions_through_an_eviction_unattended(
    members, tmp_path
):
    members.env = releases.install_release(releases.FOURTH, tmp_path)
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    members.env, pods = {}, read_pod_uids(members)
    members.play_successfully("broker")  # saves the working settings, and reserves shared subscriptions
    assert read_pod_uids(members) == pods

    host = read_member_ip(members, 1)
    broker_records.create_session(host, "offline")
    for client in ("offline", "without-session"):
        broker_records.subscribe(host, client, "alarms")
    with unplanned.keep_members_dead(members, 3):  # an old broker still needs the playbook
        with expect_restart(members, POD):
            unplanned.send_signal(members, POD, signal.SIGKILL)
        status = run_status(members)
        assert status["messages_flow"] is False and "broker_outdated" in status["codes"]  # raises the alert
        assert "restored 1 subscription(s)" in members.play_successfully("broker").output
    members.wait_until_healthy()

    assert "layout_outdated" in run_status(members)["codes"]
    assert "disconnects all MQTT clients" in members.play_successfully("deploy", "--check").output
    members.play_successfully("deploy")
    assert not pods.items() & read_pod_uids(members).items()
    assert "handler_thread_num = 2048" in members.get("configmap", "broker")["data"]["server.toml"]
    assert members.play_successfully("deploy").changed == members.play_successfully("broker").changed == 0
    with expect_sessions_to_survive(broker):
        unplanned.evict(members, POD)
    assert not {"restarts_unprotected", "broker_outdated", "log_not_held"} & set(run_status(members)["codes"])
    check_status_offers_a_missing_default(members)


def check_status_offers_a_missing_default(members):
    """Check that ``status`` reports a missing default setting, and that a ``broker`` run adds the setting.

    The opt-in run of ``deploy`` skips a broker that already got its probes from an earlier restart.
    """
    config = members.get("configmap", "broker")["data"]["server.toml"]
    patch = {"data": {"server.toml": config.replace("handler_thread_num = 2048", "")}}
    kubectl("patch", "configmap/broker", "-n", members.namespace, "-p", json.dumps(patch))
    status = run_status(members)
    assert "restarts_unprotected" in status["codes"] and "handler_thread_num" in status["output"]
    members.play_successfully("broker", pc_broker_config={"broker_network": {"handler_thread_num": None}})
    assert members.get("configmap", "broker")["data"]["server.toml"] == config
