# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Devices that sleep, drop their links and leave for good lose no message, and cause no alarm."""

from __future__ import annotations

from tests.integration.support.eventually import wait_until
from tests.real.support.broker import ManagedBroker
from tests.real.support.outage_watch import OutageWatch
from tests.real.support.sensors import Sensors


def test_upgrade_and_backup_lose_no_message_of_a_device_and_leave_every_topic_usable(fresh_cluster, row):
    fresh_cluster.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    fresh_cluster.has_default_probes = True
    fresh_cluster.play_successfully("deploy")
    broker = ManagedBroker.deploy(fresh_cluster)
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
