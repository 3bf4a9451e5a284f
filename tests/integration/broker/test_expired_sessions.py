# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restarted member keeps the sessions that the others expire. That raises no alarm and blocks nothing."""

import pytest

from tests.integration.broker.support import restore, run_status
from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records
from tests.integration.support.members.broker_records import count_sessions
from tests.integration.support.members.faults import kill_member, set_fault
from tests.integration.support.playbooks.backup_runs import create_backup, read_verified_manifest
from tests.integration.support.playbooks.health_cases import read_member_ip

VISITORS = [f"visitor-{number}" for number in range(50)]
KEEPER = 3  # the member that restarts, and the source of the backup's main copy


def check_a_fast_clock_raises_no_alarm(members, leader):
    set_fault(members, 2, "clock_ahead", "--value", "120")
    broker_records.store_offline_sessions(leader, ["early"], 110)
    wait_until(lambda: count_sessions(members, "early"), lambda counts: counts == [1, 0, 1])
    assert members.probe_health(content="full")["healthy"]
    set_fault(members, 2, "clear", "all")


@pytest.mark.core
def test_sessions_that_only_a_restarted_member_keeps_block_no_playbook(members):
    members.play_successfully("deploy")
    leader = read_member_ip(members, members.wait_for_leaders()["data_0"])
    broker_records.purge_raft_log(leader)
    broker_records.store_offline_sessions(leader, ["sleeper"], broker_records.DAY_SECONDS)
    broker_records.store_offline_sessions(leader, VISITORS, 8)
    wait_until(lambda: count_sessions(members, "visitor"), lambda counts: counts == [50, 50, 50])
    kill_member(members, KEEPER)
    members.wait_until_healthy()
    wait_until(lambda: count_sessions(members, "visitor"), lambda counts: counts == [0, 0, 50])

    status = run_status(members, pc_must_pass=True)
    assert [(each["content"]["missing"], each["content"]["surplus"]) for each in status["members"]] == [
        (0, 0)
    ] * 3
    members.play_successfully("upgrade", "--check", pc_log_level="warn")
    backup_id = create_backup(members, pc_ordinal=KEEPER)["id"]
    assert read_verified_manifest(members, backup_id)["content"]["records"]["sessions"][0] == 2
    if not REAL_SERVER:  # a real server's clock cannot be set
        check_a_fast_clock_raises_no_alarm(members, leader)

    members.play_successfully("drill", pc_backup_id=backup_id)
    restore(members, backup_id)
    assert count_sessions(members, "visitor") == [0, 0, 50], "each member has got its own copy"
    assert count_sessions(members, "sleeper") == [1, 1, 1]
