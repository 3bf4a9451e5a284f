# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that is missing records stays away from the broker, until ``replace_member`` has repaired it."""

import pytest

from tests.integration.log_hold.support import assert_members_complete, write_entries
from tests.integration.membership.support import delete_member_volumes, stop_all_members
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, unplanned
from tests.integration.support.members.member_processes import find_server_pid
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.real.support.broker import ManagedBroker

from .support import wait_for_payloads

pytestmark = pytest.mark.long

CODE = "filled_by_snapshot"
ENTRIES = 1800  # the first few hundred may wait in a suspended member's socket, and still arrive


def deploy(members):
    members.play_successfully("deploy", pc_log_hold=False)
    return ManagedBroker.deploy(members)


def wait_until_kept_stopped(members, ordinal):
    """Wait until that is the member's only problem, and the other members have their leaders."""

    def is_settled(reasons):
        codes = [each["code"] for each in reasons if each["member"] == ordinal or each["code"] == "no_leader"]
        return codes == [CODE] and not find_server_pid(members, ordinal)

    wait_until(lambda: members.probe_health()["reasons"], is_settled, 240)


def miss_entries_while_suspended(members, ordinal):
    with faults.suspend_until_log_is_purged(members, ordinal, 1, ["metadata_0"]):
        write_entries(members, count=ENTRIES)


@pytest.mark.core
def test_member_that_returns_too_late_never_starts_and_is_repaired_from_a_snapshot(members):
    broker = deploy(members)
    with unplanned.keep_members_dead(members, 1):
        wait_until(lambda: 1 not in members.wait_for_leaders().values(), seconds=120)
        with broker.connect("device", keep_session=True) as device:
            device.publish_until_accepted("commands", "first")
            device.subscribe("commands")
            wait_for_payloads(device, [("commands", "first")])
        write_entries(members, ["data_0"])
    wait_until_kept_stopped(members, 1)
    assert unplanned.read_container(members, f"{NAME}-1")["restartCount"] == 0
    failure = members.play("status", pc_must_pass=True, pc_min_free_percent=0)
    assert failure.failure()["reason"] == CODE and "pc_ordinal=1" in failure.output
    with broker.connect() as sender, broker.connect("device", resume=True) as device:
        sender.publish_until_accepted("commands", "second")
        wait_for_payloads(device, [("commands", "second")])

    unplanned.delete_pods(members, f"{NAME}-3")  # with OrderedReady, that needs a Ready member 1
    wait_until_kept_stopped(members, 1)
    assert "the server starts" not in kubectl("logs", f"{NAME}-1", "-n", members.namespace)
    backup = create_backup(members)
    assert backup["member"] != 1

    members.play_successfully("replace_member", pc_ordinal=1)
    assert_members_complete(members)
    run = run_restore(members, backup["id"])
    assert run.exit_code == 0, run.output
    assert_members_complete(members)


def test_two_members_without_records_keep_a_quorum_and_are_repaired_without_snapshots(members):
    members.has_default_probes = False
    broker = deploy(members)
    miss_entries_while_suspended(members, 3)
    wait_until_kept_stopped(members, 3)
    with faults.suspend_members(members, 2):
        wait_until(lambda: find_server_pid(members, 3), seconds=120)
        members.write_key("quorum")
        write_entries(members, count=ENTRIES)
        wait_until(lambda: is_purged_for(members, 2))
    for ordinal in (2, 3):
        wait_until_kept_stopped(members, ordinal)
        broker.assert_delivers(f"while-{ordinal}-is-stopped")
        run = members.play("replace_member", pc_ordinal=ordinal, pc_fill="files")
        is_next_advised = run.exit_code and run.failure()["reason"] == CODE and "pc_ordinal=3" in run.output
        assert is_next_advised if ordinal == 2 else not run.exit_code, run.output
    assert_members_complete(members)
    broker.assert_delivers()


def is_purged_for(members, ordinal):
    metrics = members.read_raft_metrics(1)["metadata_0"]
    return metrics["purged"]["index"] > metrics["replication"][str(ordinal)]["index"]


def test_recover_from_a_marked_volume_as_the_only_survivor_ends_the_mark(members):
    members.has_default_probes = False  # they would end the freeze
    broker = deploy(members)
    members.write_key("saved", "value")
    miss_entries_while_suspended(members, 3)
    wait_until_kept_stopped(members, 3)
    stop_all_members(members)
    delete_member_volumes(members, 1, 2)
    members.play_successfully("recover", pc_confirm=NAME, pc_survivor=3)
    assert members.wait_until_healthy()["healthy"] and members.list_values(3, "saved") == ["value"]
    broker.assert_delivers()
