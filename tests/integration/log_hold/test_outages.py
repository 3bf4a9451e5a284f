# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that fail while no playbook runs."""

from __future__ import annotations

import os
import pathlib
import shutil
import signal

import pytest

from tests.integration.support.cluster import NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.member_processes import (
    find_data_dir,
    find_server_pid,
    list_pod_pids,
    wait_for_server_pid,
)

from .support import (
    WRITE_BY_GROUP,
    assert_members_complete,
    list_warning_codes,
    read_hold_log,
    read_purged_index,
    write_entries,
    write_until,
)


def restart_server(members, ordinal, number):
    pid = find_server_pid(members, ordinal)
    os.kill(pid, number)
    wait_for_server_pid(members, ordinal, other_than=pid, seconds=60)


@pytest.mark.core
def test_a_frozen_member_returns_complete_although_the_leader_restarts(members):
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
def test_a_frozen_leader_returns_complete_although_the_other_members_crash(members):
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
def test_the_hold_ends_on_a_full_disk_and_does_not_block_a_snapshot_transfer(members):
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
    wait_until(
        lambda: "content_missing" in {reason["code"] for reason in members.probe_health()["reasons"]},
        seconds=120,
    )
    write_until(members, lambda: members.probe_health()["log_hold_room"])


@pytest.mark.long
def test_a_member_outlives_its_log_hold(members):
    members.play_successfully("deploy", pc_log_hold=True)
    write_entries(members)

    def list_script_pids():
        def is_script(pid):
            path = pathlib.Path(f"/proc/{pid}/exe")
            return os.path.realpath(path).endswith("/bash")

        return sorted(filter(is_script, list_pod_pids(members, f"{NAME}-1")))

    os.kill(list_script_pids()[2], signal.SIGKILL)  # the worker, which its parent starts again
    write_until(members, lambda: read_purged_index(members))
    for pid in list_script_pids()[:3]:
        os.kill(pid, signal.SIGKILL)
    write_entries(members)
    assert_members_complete(members)
    assert members.probe_health()["members"][0]["restarts"] == 0
