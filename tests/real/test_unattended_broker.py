# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would run out while no playbook runs: the certificate and the shared groups. Also failed topics."""

from __future__ import annotations

import contextlib
import ssl
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.grpc import Endpoint
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.broker_volume import BROKER_ID
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.engine_role import (
    decode_registration,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import LIST_NODES
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

from tests.integration.broker.support import run_status
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.login import apply_secret
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.certificates import create_tls_data
from tests.real.support.raw_mqtt import RawClient
from tests.real.support.renewals import RENEWAL_SECONDS, SECRET, read_agent, read_process, store_certificate

TLS_PORT = 1885
READINGS_SECONDS = 110  # the agent needs two readings of the metrics, 35 seconds apart
FAILED_TOPICS = 'placement_center_agent_events_total{duty="failed-topics",event="failed"}'


@pytest.fixture(scope="module")
def broker(members):
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    apply_secret(members, SECRET, **create_tls_data(rsa.generate_private_key(65537, 2048)))
    return ManagedBroker.deploy(members, pc_broker_tls_secret=SECRET)


def is_serving(broker, data):
    with contextlib.suppress(OSError):
        return data["tls.crt"].startswith(ssl.get_server_certificate((broker.address, TLS_PORT), timeout=9))
    return False


def test_renewal_is_loaded_with_one_restart_that_loses_no_message_and_needs_no_further_one(members, broker):
    (uid, restarts), sent = read_process(members), []
    broker.assert_delivers("renewal")
    with RawClient(broker.address, broker.superuser, "absent") as device:
        device.subscribe("renewal")
    renewed = create_tls_data(ed25519.Ed25519PrivateKey.generate())
    store_certificate(members, renewed)
    deadline = time.monotonic() + RENEWAL_SECONDS
    with contextlib.suppress(OSError):  # until the restart
        publisher = RawClient(broker.address, broker.superuser, "publisher", clean=True)
        while time.monotonic() < deadline:
            publisher.publish("renewal", str(len(sent)))
            sent.append(str(len(sent)))
            time.sleep(0.05)
    publisher.drop()
    wait_until(lambda: is_serving(broker, renewed), seconds=90)
    broker.wait_until_ready()
    with RawClient(broker.address, broker.superuser, "absent") as device:
        missing = set(sent)
        while missing:
            missing.discard(device.receive().payload)

    status = run_status(members)
    assert status["broker_certificate"]["matches_secret"]
    assert not {"certificate_outdated", "duty_failed", "broker_outdated"} & set(status["codes"])
    members.play_successfully("broker")  # saves the new certificate
    assert members.play_successfully("broker").changed == 0
    assert read_process(members) == (uid, restarts + 1)
    assert (
        members.get("pod", POD)["status"]["containerStatuses"][0]["lastState"]["terminated"]["exitCode"] == 0
    )


def test_bad_renewals_cause_no_outage_also_after_a_crash_or_an_eviction(members, broker):
    working = create_tls_data()
    apply_secret(members, SECRET, **working)
    members.play_successfully("broker")
    process = read_process(members)
    for cause, data in {
        "expired at": create_tls_data(days=(-2, -1)),
        "is not valid before": create_tls_data(days=(1, 2)),
        "does not match": create_tls_data() | {"tls.key": working["tls.key"]},
        "kind of key": create_tls_data(ec.generate_private_key(ec.SECP521R1())),
    }.items():
        store_certificate(members, data)
        wait_until(lambda: read_agent(broker, "/status"), lambda text, cause=cause: cause in text, 150)
    assert "kind of key" in run_status(members)["output"]
    assert is_serving(broker, working) and read_process(members) == process
    for disrupt in (broker.crash, broker.restart):
        disrupt()
        wait_until(lambda: is_serving(broker, working))
    assert read_process(members)[1] == 0


def test_renewal_that_only_the_server_rejects_costs_one_short_outage(members, broker):
    working = create_tls_data()
    apply_secret(members, SECRET, **working)
    broker.restart()
    unknown = x509.UnrecognizedExtension(x509.ObjectIdentifier("1.3.6.1.4.1.32473.1"), b"\5\0")
    store_certificate(members, create_tls_data(critical_extension=unknown))
    wait_until(
        lambda: "has failed the server's start" in read_agent(broker, "/status"), seconds=RENEWAL_SECONDS
    )
    wait_until(lambda: is_serving(broker, working), seconds=90)
    broker.wait_until_ready()
    assert "has failed the server's start" in run_status(members)["output"]
    assert read_process(members)[1] == 2
    store_certificate(members, working)
    wait_until(lambda: "certificate_current 1" in read_agent(broker, "/metrics"), seconds=150)


def assert_each_group_gets_a_job(broker, client, topic, count):
    with broker.connect() as publisher:
        publisher.publish_until_accepted(topic, "job")
    client.socket.settimeout(120)
    for _group in range(count):
        client.receive_until("job")


def test_shared_groups_work_after_the_200th_also_in_a_burst_and_raft_comes_to_rest(members, broker):
    for topic in ("steady", "burst"):
        broker.assert_delivers(topic)
    with broker.connect() as client:  # the server would disconnect an MQTT 5 client whose group a member gets
        for number in range(300):
            client.subscribe(f"$share/steady{number}/steady")
            time.sleep(0.05)
        client.publish_until_accepted("steady", "job")
        wait_until(lambda: sum(each.payload == "job" for each in client.received) >= 300, seconds=120)
    with RawClient(broker.address, broker.superuser, "burst", clean=True, keep_alive=600) as client:
        client.socket.settimeout(60)
        for first in range(0, 400, 50):
            client.subscribe(*(f"$share/burst{number}/burst" for number in range(first, first + 50)))
        assert_each_group_gets_a_job(broker, client, "burst", 400)
    assert not {"share_groups_at_risk", "duty_failed"} & set(run_status(members)["codes"])

    def read_writes():
        return [line for line in read_agent(broker, "/metrics").splitlines() if "shared-groups" in line]

    before = read_writes()
    time.sleep(15)
    assert read_writes() == before


def test_only_real_failures_of_topic_creations_are_counted(members, broker):
    broker.restart()
    forged = 'x"} 1\ngrpc_client_call_duration_ms_count{service="MqttService",method="CreateTopic"} 999\n'
    with RawClient(broker.address, broker.superuser, "odd", clean=True) as client:
        for topic in (forged, "t" * 65535, "/", "$delayed/1/", "$delayed/1/x", "a/+", "$SYS/events", "\1"):
            client.publish(topic, "x")
        for number in range(100):
            client.publish(f"new/{number}", "x")
    time.sleep(READINGS_SECONDS)
    status = run_status(members)
    assert status["broker_failed_topics"] == 0 and "duty_failed" not in status["codes"]

    with RawClient(broker.address, broker.superuser, "sensor", clean=True, keep_alive=600) as client:
        leader = members.wait_for_leaders()["metadata_0"]
        member = Endpoint(members.get("pod", f"placement-center-{leader}")["status"]["podIP"] + ":1228")
        node = next(
            each for each in map(decode_registration, member.stream(LIST_NODES)) if each.id == BROKER_ID
        )
        member.call(node.build_request(is_engine=False))  # no node is left to store a topic
        try:
            client.publish("never/created", "lost")  # the broker acknowledges this message
        finally:
            member.call(node.build_request(is_engine=True))
    wait_until(lambda: f"{FAILED_TOPICS} 1" in read_agent(broker, "/metrics"), seconds=2 * READINGS_SECONDS)
    status = run_status(members)
    assert status["broker_failed_topics"] == 1 and "broker_writes_failed" in status["codes"]


def test_no_client_keeps_the_broker_from_starting_with_long_group_names(broker):
    with RawClient(broker.address, broker.superuser, "long names", clean=True) as client:
        client.socket.settimeout(60)
        for first in range(0, 80, 10):
            client.subscribe(*(f"$share/{'x' * 60000}{number}/unused" for number in range(first, first + 10)))
    broker.crash()
    broker.assert_delivers("after long names")
