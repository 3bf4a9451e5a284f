# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The section "Node addresses" of ``architecture.rst``, on the real server with a real broker."""

from __future__ import annotations

import time

from tests.integration.membership.support import run_successfully
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import Messages
from tests.real.support.broker import Broker
from tests.real.support.messages import Sample


def test_switching_member_addresses_from_ips_to_dns_names_keeps_messages_even_after_a_broker_outage(
    fresh_cluster, row, tmp_path
):
    fresh_cluster.server.skip_unless_profile("v0_4", "its members store no messages")
    fresh_cluster.play_successfully("deploy", pc_config={"meta_runtime": {"heartbeat_timeout_ms": 30000}})
    broker = Broker.install(fresh_cluster, tmp_path)
    old_sample = Sample(broker)
    written_counts = old_sample.write()

    fresh_cluster.play_successfully(
        "deploy", pc_config={"meta_runtime": {"heartbeat_timeout_ms": 1000000000000}}
    )
    run_successfully(fresh_cluster, "restart")
    broker.restart()
    row("after the change", kept_counts := old_sample.read(subscribes_again=True))
    assert kept_counts == written_counts == old_sample.expected

    new_sample = Sample(broker)
    assert new_sample.write() == new_sample.expected, "new topics must reach every member"
    broker.stop()
    time.sleep(40)  # longer than the server's default timeout
    broker.start()
    row("after the broker was down", kept_counts := new_sample.read(subscribes_again=True))
    assert kept_counts == new_sample.expected

    broker.stop()
    fresh_cluster.play_successfully("broker", pc_broker_action="remove", pc_discard_messages="broker-101")
    wait_until(Messages(fresh_cluster).read_registered_hosts, lambda hosts: hosts.keys() == {1, 2, 3})
