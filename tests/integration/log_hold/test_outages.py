# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that fail while no playbook runs."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import signal

import pytest

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.member_processes import (
    find_data_dir,
    find_server_pid,
    wait_for_server_pid,
)

from .support import (
    WRITE_BY_GROUP,
    assert_members_complete,
    list_warning_codes,
    read_hold_log,
    read_purged_index,
    wait_for_damage,
    write_entries,
    write_until,
)


def restart_server(members, ordinal, signal_number):
    pid = find_server_pid(members, ordinal)
    os.kill(pid, signal_number)
    wait_for_server_pid(members, ordinal, other_than=pid, seconds=60)


@pytest.mark.core
def test_with_pc_log_hold_a_frozen_member_misses_no_record_even_if_the_leader_restarts(members):
    members.play_successfully("deploy", pc_log_hold=True)
    with faults.suspend_members(members, 3):
        write_entries(members, WRITE_BY_GROUP)
        health = wait_until(members.probe_health, lambda health: health["writes_possible"], seconds=60)
        assert set(health["log_hold_room"]) == set(WRITE_BY_GROUP), health["members"]
        assert "log_held" in {warning["code"] for warning in health["concerns"]}
        restart_server(members, 1, signal.SIGTERM)
        members.write_key("after-restart")
        write_entries(members, count=300)
        assert read_purged_index(members, 1) == read_purged_index(members, 2) == 0
    assert_members_complete(members)
    write_until(members, lambda: read_purged_index(members))
    assert members.play_successfully("deploy").changed == 0


@pytest.mark.long
def test_with_pc_log_hold_a_frozen_leader_misses_no_record_even_if_the_other_members_crash(members):
    members.play_successfully("deploy", pc_log_hold=True)
    write_until(members, lambda: read_purged_index(members))
    with faults.suspend_members(members, 1):
        for ordinal in (2, 3):
            members.write_key("has-leader", seconds=120)
            write_entries(members)
            restart_server(members, ordinal, signal.SIGKILL)
        members.write_key("has-leader", seconds=120)
        write_entries(members)
    assert_members_complete(members)


@pytest.mark.long
def test_log_hold_ends_on_a_full_disk_and_does_not_block_a_snapshot_transfer(members):
    members.play_successfully("deploy", pc_log_hold=True)
    filler = find_data_dir(members, 1) / "filler"
    with faults.suspend_members(members, 3):
        write_entries(members)
        usage = shutil.disk_usage(filler.parent)
        with filler.open("w") as file:
            os.posix_fallocate(file.fileno(), 0, usage.free - usage.total // 12)
        write_until(members, lambda: read_purged_index(members) > 500)
        assert "of the volume is free" in read_hold_log(members)
        write_until(members, lambda: not members.probe_health()["log_hold_room"])
        assert "log_not_held" in list_warning_codes(members)

        filler.unlink()
        restart_server(members, 1, signal.SIGKILL)  # the new hold meets a follower that needs a snapshot
        members.write_key("after-restart")
    wait_for_damage(members)
    write_until(members, lambda: members.probe_health()["log_hold_room"])


@pytest.mark.long
def test_server_with_the_log_hold_exits_in_time_and_survives_the_loss_of_its_fifos(members):
    members.play_successfully("deploy", pc_log_hold=True)
    check_server_exits_within_its_grace_period_and_idle_groups_still_work(members)
    check_a_member_outlives_its_log_hold(members)


def check_a_member_outlives_its_log_hold(members):
    with faults.suspend_members(members, 3):
        write_entries(members, count=200)  # a build now waits
        for file in pathlib.Path(f"/proc/{find_server_pid(members, 1)}/root/dev/shm").glob("log-hold.*"):
            file.unlink(missing_ok=True)
        wait_until(lambda: "off for raft group metadata_0" in read_hold_log(members))
    members.wait_until_healthy()
    purged = read_purged_index(members)
    write_until(members, lambda: read_purged_index(members) > purged)
    assert_members_complete(members)
    assert members.probe_health()["members"][0]["restarts"] == 0


def check_server_exits_within_its_grace_period_and_idle_groups_still_work(members):
    with faults.suspend_members(members, 3):
        write_entries(members)
        # A server that waits for its snapshot build needs 20 seconds, and would be killed.
        pod = ("pod", f"{NAME}-2", "-n", members.namespace)
        kubectl("patch", *pod, "-p", '{"metadata": {"finalizers": ["test.robustmq.io/exit-code"]}}')
        try:
            kubectl("delete", *pod, "--grace-period=15", "--wait=false")
            path = "jsonpath={.status.containerStatuses[0].state.terminated.exitCode}"
            assert wait_until(lambda: kubectl("get", *pod, "-o", path), seconds=60) == "0"
        finally:
            kubectl("patch", *pod, "-p", '{"metadata": {"finalizers": null}}')
        members.write_key("after-restart")
        write_entries(members, ["data_0", "offset_0"])
    assert_members_complete(members)


@pytest.mark.long
@pytest.mark.parametrize(
    "limit, cause", [({"max_entries": 2000}, "has 2000 entries"), ({"max_seconds": 10}, "lasted 10 seconds")]
)
def test_raft_log_purging_resumes_at_the_log_hold_limit_and_health_reports_the_missing_records(
    members, limit, cause
):
    members.play_successfully("deploy", pc_log_hold=True)
    command = members.list_member_pods()[0]["spec"]["containers"][0]["command"]
    index = next(index for index, word in enumerate(command) if word.startswith('{"'))
    settings = json.dumps(json.loads(command[index]) | {"options": {"log-hold": limit}})
    patch = [
        {"op": "replace", "path": f"/spec/template/spec/containers/0/command/{index}", "value": settings}
    ]
    statefulset = ("statefulset", NAME, "-n", members.namespace)
    kubectl("patch", *statefulset, "--type=json", "-p", json.dumps(patch))
    kubectl("rollout", "status", *statefulset, "--timeout=180s")
    members.wait_until_healthy()
    leader = members.wait_for_leaders()["metadata_0"]
    with faults.suspend_members(members, leader % 3 + 1):
        write_until(members, lambda: read_purged_index(members, leader) > 500)
        assert cause in read_hold_log(members, leader)
    wait_for_damage(members)
