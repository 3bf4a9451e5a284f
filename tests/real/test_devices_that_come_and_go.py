# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Devices that sleep, drop their links and leave for good lose no message, and cause no alarm."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.real.support.broker import ManagedBroker
from tests.real.support.mqtt import Connection
from tests.real.support.outage_watch import OutageWatch
from tests.real.support.sensors import Sensors


@pytest.fixture
def broker(fresh_cluster):
    fresh_cluster.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    fresh_cluster.has_default_probes = True
    fresh_cluster.play_successfully("deploy")
    return ManagedBroker.deploy(fresh_cluster)


def test_devices_with_a_last_will_that_return_at_once_stop_no_raft_group(fresh_cluster, broker, row):
    def visit(number):
        """Half of the visits are by devices without a will, whose session timers share the queues."""
        name, will = (
            (f"phone-{number % 8}", ("state", "off")) if number % 2 else (f"meter-{number % 40}", None)
        )
        Connection(broker.address, broker.superuser, name, resume=True, keep_session=True, will=will).close()

    def read_restarts():
        return [unplanned.read_container(fresh_cluster, pod)["restartCount"] for pod in pods]

    pods = [f"{NAME}-{ordinal}" for ordinal in fresh_cluster.ordinals]
    broker.assert_delivers("state")
    restarts = read_restarts()
    with ThreadPoolExecutor(8) as pool:  # each thread has its own client IDs
        list(pool.map(lambda first: [visit(number) for number in range(first, 800, 8)], range(8)))
    logs = [kubectl("logs", "-n", fresh_cluster.namespace, pod) for pod in pods]
    row("timer queues that crashed", sum(log.count('panicked with message "invalid key"') for log in logs))
    fresh_cluster.play_successfully("status", pc_must_pass=True)
    assert read_restarts() == restarts


def test_upgrade_and_backup_lose_no_message_of_a_device_and_leave_every_topic_usable(
    fresh_cluster, broker, row
):
    with OutageWatch(fresh_cluster) as watch, Sensors(broker.address, broker.superuser, 20) as sensors:
        devices = sensors.devices
        wait_until(lambda: devices.log.arrived_wills, seconds=120, pause=1)
        fresh_cluster.play_successfully("upgrade", pc_image=fresh_cluster.server.next)
        fresh_cluster.play_successfully("backup")
        account, unusable = devices.account(watch.evidence), devices.list_unusable_topics()
        row("devices", f"{account}; {devices.log}")
        assert watch.evidence.member_outages, "the watch has missed the upgrade"
        assert account.acknowledged and not account.outside_limits
        assert not unusable and not devices.log.wrong_topic
        fresh_cluster.play_successfully("status", pc_must_pass=True, pc_content="full")
