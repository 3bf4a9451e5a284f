# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the broker's pod and ``status`` do when the broker's volume has lost writes."""

import signal
import time

import pytest

from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records, unplanned
from tests.integration.support.members.messages import Messages
from tests.integration.support.members.topic_records import create_topic_without_shard
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.evidence_archive import read_archive
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.trial.support import read_duties
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.power_loss import measure_power_loss, read_payloads

from .support import run_status, wait_for_payloads

pytestmark = pytest.mark.long

TOPIC, SESSION = "plant/1", "collector"
CHECK_LINE = "the consumer offsets are compared with the volume"


def read_log(members):
    return kubectl("logs", POD, "-n", members.namespace)


def start_session(broker):
    with broker.connect(SESSION, keep_session=True) as client:
        client.publish_until_accepted(TOPIC, "old")
        client.subscribe("plant/#")
        wait_for_payloads(client, [(TOPIC, "old")])


def move_offset_past_the_end(members):
    """Store the offset that the session would have if the broker's volume had lost 99 delivered messages."""
    (shard,) = [each.name for each in Messages(members).list_shards() if each.topic == TOPIC]
    host = read_member_ip(members, members.wait_for_leaders()["offset_0"])
    broker_records.commit_offset(host, f"directly_sub_{SESSION}_plant/#_{TOPIC}", 100, shard=shard)


def assert_session_gets_only_a_new_message(broker, payload):
    with broker.connect(SESSION, resume=True, keep_session=True) as client:
        client.publish_until_accepted(TOPIC, payload)
        wait_for_payloads(client, [(TOPIC, payload)])
        assert "old" not in [each.payload for each in client.received]


@pytest.mark.core
def test_broker_pod_corrects_consumer_offsets_after_a_power_loss_but_not_after_a_kill_or_eviction(members):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    start_session(broker)
    with unplanned.cut_power(members, POD):
        move_offset_past_the_end(members)
    assert "moved 1 consumer offset(s)" in read_log(members)
    assert_session_gets_only_a_new_message(broker, "after the power loss")

    with unplanned.expect_restart(members, POD):
        unplanned.send_signal(members, POD, signal.SIGKILL)
    assert CHECK_LINE not in read_log(members)
    unplanned.evict(members, POD)
    assert CHECK_LINE not in read_log(members)
    assert_session_gets_only_a_new_message(broker, "after the eviction")
    check_topic_created_while_the_broker_is_down_keeps_its_messages(members, broker)


def check_topic_created_while_the_broker_is_down_keeps_its_messages(members, broker):
    host = read_member_ip(members, members.wait_for_leaders()["data_0"])
    with unplanned.expect_restart(members, POD), unplanned.block_new_pods(members, "broker"):
        kubectl("delete", "pod", POD, "-n", members.namespace)
        create_topic_without_shard(host, "missed", topic_id="missed")
        Messages(members).create_shards(["missed"], replicas=1)
        time.sleep(3)  # the members give up sending the shard
    assert "shard(s) on the volume" in read_log(members) and CHECK_LINE not in read_log(members)
    with broker.connect() as client:
        client.publish_until_accepted("missed", "before")
    with unplanned.expect_restart(members, POD):
        unplanned.send_signal(members, POD, signal.SIGKILL)
    with broker.connect() as client:
        client.publish_until_accepted("missed", "after")
        client.subscribe("missed")
        wait_for_payloads(client, [("missed", "before"), ("missed", "after")])


@pytest.mark.parametrize("after_seconds", [0, 5], ids=["new topic", "older topic"])
def test_broker_power_loss_loses_at_most_a_fifth_of_a_second_of_messages_and_none_published_afterwards(
    members, after_seconds
):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    result = measure_power_loss(broker, after_seconds)
    print(result)
    assert result.skipped == 0 and result.lost_seconds <= 0.2
    broker.restart()
    with broker.connect() as client:
        client.subscribe(result.topic)
        assert "new-0" in read_payloads(client, {"new-0"}), "the topic was emptied at the next start"


def test_status_fails_for_a_consumer_offset_past_the_last_message_until_the_advised_broker_restart(members):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    start_session(broker)
    screen = [line["text"] for line in run_status(members)["screen"]]
    assert screen[1].startswith("MQTT messages") and any(line.split()[:2] == [POD, "yes"] for line in screen)

    with unplanned.expect_restart(members, POD), unplanned.block_new_pods(members, "broker"):
        kubectl("delete", "pod", POD, "-n", members.namespace)  # a clean stop, so the pod checks nothing
        move_offset_past_the_end(members)
    run = members.play("status", pc_must_pass=True, pc_min_free_percent=0)
    assert run.failure()["reason"] == "clients_stalled" and TOPIC in run.failure()["msg"]
    assert run.failure()["messages_flow"] is False and "pc_broker_action=restart" in run.output
    members.play_successfully("restart", pc_ordinal=3, pc_write_probe=False)

    members.play_successfully("broker", pc_broker_action="restart")
    assert run_status(members)["healthy"]
    assert_session_gets_only_a_new_message(broker, "after the repair")


def test_status_recover_and_the_support_bundle_report_a_broker_that_is_down(members, tmp_path):
    members.play_successfully("deploy")
    ManagedBroker.deploy(members)
    unplanned.send_signal(members, POD, signal.SIGSTOP)
    kubectl(
        "patch",
        "pod",
        POD,
        "-n",
        members.namespace,
        "-p",
        '{"spec":{"containers":[{"name":"broker","image":"missing"}]}}',
    )
    wait_until(lambda: not unplanned.read_container(members, POD)["ready"], seconds=90)

    health = run_status(members)
    assert not health["healthy"] and [POD, "no"] in [line["text"].split()[:2] for line in health["screen"]]
    failure = members.play("recover").failure()
    assert failure["reason"] == "clients_stalled" and POD in failure["msg"]
    run = members.play_successfully("evidence", pc_evidence_dest=str(tmp_path))
    files = read_archive(run.last_result("pc_evidence")["path"])
    assert b'"healthy": false' in files["health.json"] and any(
        name.startswith(f"logs/{POD}/") for name in files
    )
    assert f'"data-{POD}"'.encode() in files["objects/persistentvolumeclaims.json"]


def test_broker_of_release_0_4_0_causes_one_warning_until_a_restart_adds_the_consumer_offset_check(
    members, tmp_path
):
    members.env = releases.install_release(releases.FIFTH, tmp_path)
    members.play_successfully("deploy")
    ManagedBroker.deploy(members)
    members.env = {}
    health = run_status(members)
    assert health["healthy"] and health["codes"].count("restarts_unprotected") == 1
    assert "pc_broker_action=restart" in health["output"]
    assert members.play_successfully("broker", "--check").changed
    assert "lost-writes" not in read_duties(members, POD)
    members.play_successfully("broker", pc_broker_action="restart")
    assert "lost-writes" in read_duties(members, POD)
    assert "restarts_unprotected" not in run_status(members)["codes"]
