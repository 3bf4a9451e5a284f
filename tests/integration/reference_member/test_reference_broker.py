# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's broker manifest works on the reference member."""

from __future__ import annotations

import pathlib

import paho.mqtt.client as paho
import pytest
from paho.mqtt import publish

from tests.integration.support.cluster import Cluster, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.real.support.broker import Broker
from tests.real.support.mqtt import SUCCESS, Connection, Credentials, LoginRejected, Message
from tests.real.support.servers import REFERENCE_SERVER


def test_simulated_broker_rejects_a_wrong_password_and_delivers_queued_messages_to_a_resumed_session(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    cluster.play_successfully("deploy", pc_profile="v0_4", pc_image=REFERENCE_SERVER.image)
    broker = Broker.install(cluster, tmp_path)
    user, password = broker.superuser
    with pytest.raises(LoginRejected):
        Connection(broker.address, Credentials(user, "wrong"))
    with broker.connect("reader", keep_session=True) as reader:
        reader.subscribe("room/+")
        assert reader.publish("hall/1", "not subscribed") == SUCCESS

    offset_index = cluster.read_raft_metrics(1)["offset_0"]["last_log_index"]
    for qos in (0, 1):
        publish.single(
            f"room/{qos}",
            "stored",
            qos,
            hostname=broker.address,
            auth={"username": user, "password": password},
            protocol=paho.MQTTv311,
        )

    with broker.connect("reader", resume=True, keep_session=True) as reader:
        wait_until(lambda: sorted(reader.received) == [Message(f"room/{qos}", "stored") for qos in (0, 1)])
    wait_until(lambda: cluster.read_raft_metrics(1)["offset_0"]["last_log_index"] >= offset_index + 2)
    wait_healthy(cluster)
