# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""New MQTT 3.1.1 connections and topics survive the raft leader's restart. The broker keeps its pod."""

from __future__ import annotations

import contextlib
import signal
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members import unplanned
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.raw_mqtt import RawClient
from tests.real.support.renewals import read_process

PAUSE_SECONDS = 0.5


@pytest.fixture(scope="module")
def broker(members):
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    return ManagedBroker.deploy(members)


@contextlib.contextmanager
def assert_newcomers_are_served(broker, row):
    """Keep connecting clients, each of which publishes to a new topic. Every message must arrive."""
    address, login, prefix, done = broker.address, broker.superuser, uuid.uuid4().hex[:8], threading.Event()

    def visit(number):
        started_at = time.monotonic()
        with RawClient(address, login, f"{prefix}-{number}", clean=True) as client:
            waited_seconds = time.monotonic() - started_at
            client.publish(f"{prefix}/{number}", str(number))
        return waited_seconds

    def start_visits():
        while not done.wait(PAUSE_SECONDS):
            visits.append(pool.submit(visit, len(visits)))

    def receive():
        while not ({str(number) for number in range(len(visits))} | {"last"}) <= received:
            received.add(backend.receive().payload)

    visits, received = [], set()
    with (
        RawClient(address, login, prefix, clean=True, keep_alive=900) as backend,
        ThreadPoolExecutor(64) as pool,
    ):
        backend.subscribe(f"{prefix}/+")
        backend.socket.settimeout(60)
        starter, reader = pool.submit(start_visits), pool.submit(receive)
        try:
            yield
        finally:
            done.set()
        starter.result()
        longest_wait = max(each.result() for each in visits)
        visit("last")
        with contextlib.suppress(TimeoutError):
            reader.result()
    assert received - {"last"} == {str(number) for number in range(len(visits))}
    row("new clients", f"{len(visits)} were served, after at most {longest_wait:.1f} s")


@pytest.mark.core
def test_new_image_keeps_every_pod_and_fails_no_new_client(cluster, broker, row):
    uids, (broker_uid, restarts) = (
        [read_pod_uid(cluster, each) for each in cluster.ordinals],
        read_process(cluster),
    )
    with assert_newcomers_are_served(broker, row):
        cluster.play_successfully("upgrade", quick=False, pc_image=cluster.server.next, pc_stable_seconds=2)
    assert [read_pod_uid(cluster, each) for each in cluster.ordinals] == uids

    with RawClient(broker.address, broker.superuser, "absent") as device:
        device.subscribe("command")
    with broker.connect() as client:
        client.publish_until_accepted("command", "queued")
    cluster.play_successfully("broker")
    assert read_process(cluster) == (broker_uid, restarts + 1)
    assert cluster.get("pod", POD)["spec"]["containers"][0]["image"] == cluster.server.next
    assert cluster.play_successfully("broker").changed == 0
    with RawClient(broker.address, broker.superuser, "absent") as device:
        assert device.receive().payload == "queued"


def test_leader_that_is_evicted_or_killed_fails_no_new_client(cluster, broker, row):
    with assert_newcomers_are_served(broker, row):
        kubectl("delete", "pod", f"{NAME}-{cluster.wait_for_leaders()['data_0']}", "-n", cluster.namespace)
        cluster.wait_until_healthy()
        leader = f"{NAME}-{cluster.wait_for_leaders()['data_0']}"
        with unplanned.expect_restart(cluster, leader):
            unplanned.send_signal(cluster, leader, signal.SIGKILL)
        cluster.wait_until_healthy()


def test_first_message_is_not_acknowledged_while_no_member_answers(cluster, broker):
    pods = [f"{NAME}-{ordinal}" for ordinal in cluster.ordinals]
    with RawClient(broker.address, broker.superuser, "sensor", clean=True, keep_alive=600) as client:
        for pod in pods:
            unplanned.send_signal(cluster, pod, signal.SIGSTOP)
        try:
            with pytest.raises(OSError, match=r"timed out|closed"):
                client.publish("without/members", "kept by the client")
        finally:
            for pod in pods:
                unplanned.send_signal(cluster, pod, signal.SIGCONT)
