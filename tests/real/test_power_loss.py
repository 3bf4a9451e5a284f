# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""All nodes lose power at the same moment. Only the real server loses raft writes in that case."""

from __future__ import annotations

import contextlib
import random
import time
import uuid

import pytest

from tests.integration.log_hold.support import assert_members_complete
from tests.integration.support.cluster import NAME, XFS
from tests.integration.support.members import unplanned
from tests.integration.support.members.raw_grpc import MemberConnection
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.power_loss import NumberWriter, measure_power_loss, read_payloads

from .conftest import RecordFigure

pytestmark = pytest.mark.long

PODS = (f"{NAME}-1", f"{NAME}-2", f"{NAME}-3", POD)
CUTS, MESSAGES, CUTS_UNDER_LOAD, WRITERS = 10, 12, 5, 3
MAX_LOST_SECONDS = 0.2
STORAGE = {"ext4": {}, "xfs": XFS}


def deploy(members: RealCluster, file_system: str) -> ManagedBroker:
    members.server.skip_unless_profile("v0_4", "only RobustMQ 0.4 has the agent")
    members.has_default_probes = True
    members.play_successfully("deploy", **STORAGE[file_system])
    return ManagedBroker.deploy(members, **STORAGE[file_system])


def test_absent_device_gets_all_messages_that_were_sent_three_seconds_before_each_of_ten_power_losses(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    broker, counts = deploy(fresh_cluster, "ext4"), []
    for cut in range(CUTS):
        device, payloads = f"device-{cut}", {str(number) for number in range(MESSAGES)}
        with broker.connect(device, keep_session=True) as client:
            client.subscribe(f"{device}/#")
        with broker.connect() as client:
            for payload in payloads:
                client.publish_until_accepted(f"{device}/{payload}", payload)
        time.sleep(3)
        with unplanned.cut_power(fresh_cluster, *PODS):
            pass
        with broker.connect(device, resume=True) as client:
            counts.append(len(payloads & read_payloads(client, payloads)))
    row(f"arrived, of {MESSAGES}", counts)
    assert counts == [MESSAGES] * CUTS
    assert_members_complete(fresh_cluster)


def start_key_writer(members: RealCluster, prefix: str) -> NumberWriter:
    connection = MemberConnection(read_member_ip(members, members.wait_for_leaders()["metadata_0"]))
    return NumberWriter(lambda number: connection.put(f"{prefix}/{number}", number), 0.02)


@pytest.mark.parametrize("file_system", STORAGE)
def test_power_loss_under_load_takes_at_most_a_fifth_of_a_second_and_leaves_equal_members(
    fresh_cluster: RealCluster, row: RecordFigure, file_system: str
) -> None:
    members, moments = fresh_cluster, random.Random(file_system)
    broker, lost_seconds = deploy(members, file_system), []
    for cut in range(CUTS_UNDER_LOAD):
        prefixes = [f"k{uuid.uuid4().hex}" for _writer in range(WRITERS)]
        with contextlib.ExitStack() as stack:
            writers = {each: stack.enter_context(start_key_writer(members, each)) for each in prefixes}
            result = measure_power_loss(broker, moments.uniform(1, 6), PODS)
        assert_members_complete(members)
        lost = [result.cut_at]
        for prefix, writer in writers.items():
            first, *others = (set(members.list_values(ordinal, prefix)) for ordinal in members.ordinals)
            assert writer.times and others == [first, first], "the members have different records"
            lost += writer.list_lost(first)
        lost_seconds += [result.lost_seconds, result.cut_at - min(lost)]
        leaders = sorted(set(members.wait_for_leaders().values()))
        row(f"cut {cut}", f"{result}; records of the last {lost_seconds[-1]:.2f} s; leaders {leaders}")
        assert result.skipped == 0
    assert max(lost_seconds) <= MAX_LOST_SECONDS
    members.play_successfully("status", pc_must_pass=True, pc_min_free_percent=0)
