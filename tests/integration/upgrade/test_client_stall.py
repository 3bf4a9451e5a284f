# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade with a 30-second DNS cache does not make a broker wait for a deleted pod's address."""

from __future__ import annotations

import pathlib

import pytest

from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.playbooks.upgrade_runs import STEP_TIMEOUTS
from tests.real.support.broker import POD, Broker
from tests.real.support.sensors import STORAGE_TIMEOUT_SECONDS, Sensors
from tests.real.support.servers import REFERENCE_SERVER

# New shards go to the least loaded node, and member 1 starts with the seven system shards. So the other
# three nodes get seven topics each before member 1 gets its first.
SENSOR_COUNT = 22


@pytest.mark.core
@pytest.mark.usefixtures("long_dns_cache")
def test_no_client_waits_for_the_storage_timeout(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    cluster.play_successfully("deploy", pc_profile="v0_4", pc_image=REFERENCE_SERVER.image)
    broker = Broker.install(cluster, tmp_path)

    with Sensors(broker.address, broker.superuser, SENSOR_COUNT) as sensors:
        cluster.play_successfully(
            "upgrade", quick=False, pc_profile="v0_4", pc_image=REFERENCE_SERVER.next, **STEP_TIMEOUTS
        )
        figures = sensors.measure()

    print(figures)
    assert kubectl("logs", POD, "-n", cluster.namespace).count("storage request timed out") == 0
    assert max(figures.longest_gap_seconds, figures.longest_delay_seconds) < STORAGE_TIMEOUT_SECONDS
    assert (figures.missing, figures.wrong_topic, figures.disconnects) == (0, 0, 0)
