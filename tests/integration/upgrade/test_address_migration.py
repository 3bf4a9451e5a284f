# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of release 0.2.0 gets member Services under load. ``make real`` runs this on the real server."""

from __future__ import annotations

import pytest

from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.volume_guard import deploy_and_expect_new_guard
from tests.integration.support.playbooks import releases
from tests.real.support.broker import POD, Broker
from tests.real.support.members import RealCluster
from tests.real.support.sensors import STORAGE_TIMEOUT_SECONDS, Sensors
from tests.real.support.servers import REFERENCE_SERVER

# Other tests run alongside the reference member, whose broker then delivers under 100 messages a second.
SENSOR_COUNT = 100 if REAL_SERVER else 25


@pytest.mark.long
def test_enabling_per_member_services_loses_no_mqtt5_message_and_the_next_upgrade_stalls_no_client(
    cluster, tmp_path, request
):
    members = RealCluster.for_server(REAL_SERVER or REFERENCE_SERVER, cluster.namespace)
    cluster.profile, cluster.ordinals = members.profile, members.ordinals
    members.env = releases.install_release(releases.THIRD, tmp_path)
    members.play_successfully("deploy")
    request.getfixturevalue("long_dns_cache")  # with that cache, 0.2.0 can fail to start the real server
    broker = Broker.install(members, tmp_path)
    broker_uid = members.get("pod", POD)["metadata"]["uid"]
    members.env = {}
    deploy_and_expect_new_guard(members, pc_member_services=False)

    with (
        Sensors(broker.address, broker.superuser, SENSOR_COUNT, device_seed=None) as sensors,
        Writer(members) as writer,
    ):
        members.play_successfully("deploy", pc_member_services=True)
        migration = sensors.measure()
        members.play_successfully("upgrade", pc_image=members.server.next)
        upgrade = sensors.measure()

    print(f"migration: {migration}", f"next upgrade: {upgrade}", sep="\n")
    # Members store topics here, so a restart can refuse MQTT 5 messages and lose MQTT 3.1.1 messages.
    assert (migration.missing_mqtt5, upgrade.missing_mqtt5, upgrade.wrong_topic) == (0, 0, 0)
    assert max(upgrade.longest_gap_seconds, upgrade.longest_delay_seconds) < STORAGE_TIMEOUT_SECONDS
    assert writer.find_lost_writes() == []
    assert members.get("pod", POD)["metadata"]["uid"] == broker_uid
