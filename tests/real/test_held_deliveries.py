# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What MQTT clients see with the log hold, and after a member has lost consumer offsets without it."""

from __future__ import annotations

import time

import pytest

from tests.integration.log_hold.support import assert_members_complete, list_warning_codes, write_entries
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records
from tests.integration.support.members.faults import suspend_until_log_is_purged
from tests.integration.support.members.messages import Messages
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.broker import Broker
from tests.real.support.sensors import STORAGE_TIMEOUT_SECONDS, Sensors


@pytest.fixture(autouse=True)
def _require_broker(server):
    server.skip_unless_profile("v0_4", "this version's broker is a separate binary")


def test_upgrade_loses_no_acknowledged_mqtt5_message_when_members_delay_raft_log_purging(
    fresh_cluster, row, tmp_path
):
    fresh_cluster.play_successfully("deploy", pc_log_hold=True)
    broker = Broker.install(fresh_cluster, tmp_path)
    with Sensors(broker.address, broker.superuser) as sensors:
        wait_until(lambda: "offset_0" in fresh_cluster.probe_health()["log_hold_room"], seconds=90, pause=2)
        fresh_cluster.play_successfully("upgrade", pc_image=fresh_cluster.server.next)
        figures = sensors.measure()
    row("upgrade", figures)
    # Members store topics here, so a restart can refuse MQTT 5 messages and lose MQTT 3.1.1 messages.
    assert (figures.missing_mqtt5, figures.wrong_topic) == (0, 0)
    assert figures.longest_gap_seconds < STORAGE_TIMEOUT_SECONDS
    assert_members_complete(fresh_cluster)


def test_broker_rewrites_a_consumer_offset_that_a_member_lost_and_an_old_offset_only_repeats_messages(
    fresh_cluster, row, tmp_path
):
    fresh_cluster.play_successfully("deploy", pc_log_hold=False)
    broker = Broker.install(fresh_cluster, tmp_path)
    leader_ip = read_member_ip(fresh_cluster, 1)
    with broker.connect("reader", keep_session=True) as client:
        topic = next(
            topic
            for topic in (f"offsets{number}" for number in range(20))
            if client.publish(topic, "0") == 0 and find_shard(fresh_cluster, topic).leader != 3
        )
        client.subscribe(topic)
        wait_until(lambda: client.received)
        time.sleep(62 - time.time() % 60)  # the broker writes all offsets at the start of each minute
        with suspend_until_log_is_purged(fresh_cluster, 3, 1, ["offset_0"]):
            write_entries(fresh_cluster, ["offset_0"], 400)
            client.publish(topic, "1")
            wait_until(lambda: len(client.received) == 2)
            write_entries(fresh_cluster, ["offset_0"])

        def has_differing_offset():
            return any(
                "1 consumer offsets" in item["message"] for item in fresh_cluster.probe_health()["concerns"]
            )

        wait_until(has_differing_offset)
        started_at = time.monotonic()
        wait_until(lambda: not has_differing_offset(), seconds=150, pause=3)
        row("repaired after", f"{time.monotonic() - started_at:.0f} s")
        assert "content_unknown" not in list_warning_codes(fresh_cluster)

    broker.stop()
    group = f"directly_sub_reader_{topic}_{topic}"
    broker_records.commit_offset(leader_ip, group, 1, shard=find_shard(fresh_cluster, topic).name)
    broker.start()
    with broker.connect("reader", resume=True) as client:
        client.publish(topic, "2")
        client.subscribe(topic)
        wait_until(
            lambda: [message.payload for message in client.received], lambda payloads: payloads == ["1", "2"]
        )


def find_shard(members, topic):
    return next(shard for shard in Messages(members).list_shards() if shard.topic == topic)
