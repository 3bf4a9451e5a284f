# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The TLS and WebSocket listeners, their certificate and the metrics, which only the real broker has."""

from __future__ import annotations

import socket
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker import (
    broker_names,
    certificate,
)

from tests.integration.broker.support import run_status
from tests.integration.support.cluster import kubectl
from tests.integration.support.members import login
from tests.real.support.broker import POD, ManagedBroker

LISTENERS = ("mqtt", "mqtts", "ws", "wss")
SHORT_LIFE_SECONDS = 120


@pytest.fixture(scope="module")
def broker(members):
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    return ManagedBroker.deploy(
        members,
        pc_broker_expose={"listeners": dict.fromkeys(LISTENERS)},
        pc_broker_config={"broker_network": {"accept_thread_num": 1}},  # one silent client then blocks TLS
    )


def is_open(address, port):
    with socket.socket() as stream:
        stream.settimeout(0.2)
        return stream.connect_ex((address, port)) == 0


def store_certificate(members, expires_at):
    created_at = expires_at - certificate.LIFETIME.total_seconds() + 86400
    login.apply_secret(members, "site", **certificate.create_self_signed(["broker"], created_at))


def test_status_reports_whether_each_broker_listener_works_and_exports_the_brokers_metrics(
    members, broker, tmp_path
):
    status = run_status(
        members,
        pc_status_probe=True,
        pc_status_format="openmetrics",
        pc_metrics_dest=str(tmp_path / "m.prom"),
    )
    assert status["healthy"] and status["broker_listeners"] == dict.fromkeys(LISTENERS, True), status[
        "output"
    ]
    assert not {"clients_not_measured", "certificate_outdated", "unknown_fact"} & set(status["codes"])
    assert status["broker_statistics"]["received_messages"] >= len(LISTENERS)
    for name in (*status["broker_statistics"], "listener_up", "certificate_current"):
        assert f"\nplacement_center_broker_{name}{{" in (tmp_path / "m.prom").read_text()

    with socket.create_connection((broker.address, 1885), 10):
        status = run_status(members)
    assert not status["healthy"]
    assert status["broker_listeners"] == {"mqtt": None, "mqtts": False, "ws": None, "wss": True}
    assert "mqtt not tested, mqtts does NOT work, ws not tested, wss works" in status["output"]


def test_broker_keeps_its_websocket_ports_closed_while_it_is_started_only_to_check_consumer_offsets(
    members, broker
):
    with broker.connect("stored", keep_session=True) as client:
        client.publish_until_accepted("news", "first")
        client.subscribe("news")
    broker.stop()
    kubectl("annotate", "statefulset/broker", f"{broker_names.OFFSETS_ANNOTATION}=", "-n", members.namespace)
    pod_uids, serving_pod_uids = set(), set()
    with ThreadPoolExecutor() as pool:
        run = pool.submit(members.play_successfully, "broker")
        while not run.done():
            pod = members.find("pod", POD)
            if address := pod.get("status", {}).get("podIP"):
                pod_uids.add(pod["metadata"]["uid"])
                if is_open(address, 8083) or is_open(address, 8085):
                    serving_pod_uids.add(pod["metadata"]["uid"])
            time.sleep(0.1)
    run.result()
    assert len(pod_uids) == 2 and serving_pod_uids == {members.get("pod", POD)["metadata"]["uid"]}


@pytest.mark.usefixtures("broker")
def test_status_reports_the_served_certificate_until_the_broker_playbook_loads_a_new_certificate(members):
    expires_at = int(time.time()) + SHORT_LIFE_SECONDS
    store_certificate(members, expires_at)
    members.play_successfully("broker", pc_broker_tls_secret="site")
    status = run_status(members)
    assert status["healthy"] and "certificate_outdated" in status["codes"]
    assert status["broker_certificate"] == {"expires": expires_at, "expiring": True, "matches_secret": True}

    store_certificate(members, expires_at + 90 * 86400)
    time.sleep(max(0, expires_at + 2 - time.time()))
    status = run_status(members)
    assert [reason["code"] for reason in status["reasons"]] == ["certificate_outdated"]
    assert status["broker_certificate"]["matches_secret"] is False

    members.play_successfully("broker")
    status = run_status(members)
    assert status["healthy"] and "certificate_outdated" not in status["codes"]
