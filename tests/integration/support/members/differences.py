# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the records of three reference members differ."""

from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records
from tests.integration.support.members.faults import set_fault
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.members import RealCluster

KEEPER = 3  # the only member that keeps the live session


def leave_a_session_on_one_member(members: RealCluster, client: str) -> None:
    """Make two members delete a live session. Their clocks jump by two days for that."""
    leader = read_member_ip(members, members.wait_for_leaders()["data_0"])
    broker_records.purge_raft_log(leader)
    broker_records.store_offline_sessions(leader, [client], broker_records.DAY_SECONDS)
    for ordinal in (1, 2):
        set_fault(members, ordinal, "clock_ahead", "--value", str(2 * broker_records.DAY_SECONDS))
    wait_until(lambda: broker_records.count_sessions(members, client), lambda counts: counts == [0, 0, 1])
    for ordinal in (1, 2):
        set_fault(members, ordinal, "clear", "all")
