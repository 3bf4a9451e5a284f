# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log hold's decisions, and its FIFOs with a thread in the place of the server's snapshot build."""

import contextlib
import shutil
import socket
import threading
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules import log_hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.log_hold import HoldLimits
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import (
    parse_raft_group_metrics,
)

from tests.integration.support.eventually import wait_until

from .agent_process import AgentProcess
from .fake_members import TRAILER, build_stream, set_status

GROUP = "data_0"
FAST = """
patch('duties.log_hold', TURN_SECONDS=0.05, CHECK_SECONDS=0.03)
patch('rules.log_hold', MAX_UNCHECKED_TURNS=10000)
"""
EMPTY_VALUE = bytes(5) + TRAILER


def build_status(index, groups=(GROUP,)):
    return dict.fromkeys(groups, parse_raft_group_metrics({"last_applied": {"index": index}}))


@pytest.mark.parametrize(
    "steps, state",  # a step is the own index, the peer's index, the time and the free percentage
    [
        ([(499, 499, 0, 50)], "waits"),
        ([(500, 0, 0, 50)], "finishes"),
        ([(501, 0, 0, 50)], "waits"),
        ([(500, None, 0, 50)], "waits"),
        ([(500, 500, 0, 50), (1000, None, 1, 50)], "waits"),
        ([(600, None, 0, 50), (700, 700, 1, 50)], "finishes"),
        ([(600, None, 0, 50), (600, None, 99, 50)], "waits"),
        ([(600, None, 0, 50), (600, None, 100, 50)], "ended"),
        ([(2000, None, 0, 50)], "ended"),
        ([(2000, None, 0, 50), (2001, 2001, 1, 50)], "waits"),
        ([(1, 1, 0, 9.9)], "ended"),
        ([(1, 1, 0, 9.9), (1, None, 1, 50)], "ended"),
        ([(1, 1, 0, 9.9), (1, 1, 1, 10)], "waits"),
    ],
)
def test_build_finishes_when_the_peer_has_caught_up_and_the_hold_ends_at_its_limits(steps, state):
    hold = log_hold.Hold(GROUP, HoldLimits(2000, 100, 10), print)
    for index, peer_index, now, free_percent in [(0, 0, 0, 50), *steps]:
        if hold.check(build_status(index), free_percent):
            hold.compare(build_status(index), [build_status(peer_index)], 1, now)
    assert ("ended" if hold.is_ended else "finishes" if hold.may_finish else "waits") == state


def test_hold_ends_for_good_if_the_server_has_extra_raft_groups():
    hold = log_hold.Hold(GROUP, HoldLimits(), print)
    assert not any(hold.check(build_status(index, (GROUP, "data_1")), 50) for index in (1, 999))
    assert hold.is_ended


@pytest.mark.parametrize(
    "value, result",
    [("until=1800000001", True), ("until=1800000000", False), ("until=0", False), ("", False)],
)
def test_request_holds_the_log_until_its_time(value, result):
    assert log_hold.is_requested(value, 1800000000) == result


class Member:
    """The files of member 1, and what its server does with them."""

    def __init__(self, servers, folder):
        self.servers, self.folder = servers, folder
        self.memory, self.pointer = folder / "shm", folder / "data/_snapshot/data.last_snapshot_id"
        self.memory.mkdir()
        self.pointer.parent.mkdir(parents=True)
        self.write_snapshot("data-1")
        self.pointer.write_text("data-1")
        self.status = servers[1].replies.pop("ClusterStatus")
        servers[1].replies["Get"] = EMPTY_VALUE

    def write_snapshot(self, name):
        for suffix in (".bin", ".meta"):
            self.pointer.with_name(name + suffix).write_text("x")

    def run(self, code=""):
        settings = {"data_dir": "data", "memory_dir": "shm", "grpc_port": self.servers[1].server_port}
        options = {"log-hold": {"min_free_percent": 0}}
        command = ("sh", "-c", "cat data/_snapshot/data.last_snapshot_id; echo ' read'; sleep 600")
        return AgentProcess(self.folder, ["log-hold"], FAST + code, command, options=options, **settings)

    def start_and_build(self, agent):
        """Return the thread of a build that waits."""
        agent.wait_for_log("data-1 read")
        self.write_snapshot("data-2")
        build = threading.Thread(target=self.pointer.write_text, args=("data-2",), daemon=True)
        build.start()
        self.servers[1].replies["ClusterStatus"] = self.status
        self.assert_waits(build)
        return build

    def assert_waits(self, build):
        count = len(self.servers[1].requests)
        wait_until(lambda: len(self.servers[1].requests) > count + 6, pause=0.02)
        assert build.is_alive()


@pytest.fixture
def member(servers, tmp_path):
    return Member(servers, tmp_path)


def assert_finishes(build):
    build.join(30)
    assert not build.is_alive()


@pytest.mark.parametrize("key", [b"", build_stream([b"until=9999999999"])], ids=["unreadable", "requested"])
def test_build_waits_for_a_lagging_member_and_for_the_request_key(servers, member, key):
    with member.run() as agent:
        build = member.start_and_build(agent)
        for node in (2, 1):
            set_status(servers, node, index=900)
        agent.wait_for_log("log hold: keeping the log of raft group data_0")
        servers[1].replies["Get"] = key
        member.assert_waits(build)
        set_status(servers, 3, index=900)
        member.assert_waits(build)
        servers[1].replies["Get"] = EMPTY_VALUE
        assert_finishes(build)
        assert not agent.read_problems() and "ended" not in agent.read_log()


def test_leader_that_must_send_a_snapshot_gets_exactly_one_id_and_ends_the_hold(servers, member):
    servers[3].replies["ClusterStatus"] = b""
    with member.run() as agent:
        agent.wait_for_log("data-1 read")
        servers[1].replies["ClusterStatus"] = member.status
        member.pointer.with_name("data-2.meta").write_text("its data is missing")
        assert [member.pointer.read_text() for _read in range(3)] == ["data-1"] * 3
        agent.wait_for_log("ended for raft group data_0, because a member needs entries")
        wait_until(member.pointer.is_file)


def test_first_build_of_a_server_without_a_snapshot_does_not_wait_and_a_restart_replaces_old_files(member):
    with member.run() as agent:
        agent.wait_for_log("data-1 read")
        other = member.pointer.with_name("offset.last_snapshot_id")
        time.sleep(0.1)
        other.write_text("offset-1")
        member.servers[1].replies["ClusterStatus"] = member.status
        wait_until(other.is_fifo)
    del member.servers[1].replies["ClusterStatus"]
    with member.run() as agent:
        agent.wait_for_log("data-1 read")
    assert {path.is_symlink() for path in member.pointer.parent.glob("*.last_snapshot_id*")} == {True}


@pytest.mark.parametrize("fault", ["time.sleep(600)", "1 / 0"])
def test_hold_ends_if_its_decisions_hang_or_fail(servers, member, fault):
    shorten = "patch('rules.log_hold', MAX_UNCHECKED_TURNS=5)"
    with member.run(f"patch('duties.log_hold', read_peers=lambda own: {shorten} or {fault})") as agent:
        build = member.start_and_build(agent)
        set_status(servers, 1, index=900)
        assert_finishes(build)
        wait_until(member.pointer.is_file)


def test_hold_turns_itself_off_and_frees_the_waiting_build_if_its_files_are_deleted(member):
    with member.run() as agent:
        build = member.start_and_build(agent)
        member.memory.rename(member.folder / "moved")
        shutil.rmtree(member.folder / "moved")
        assert_finishes(build)
        assert not member.pointer.is_symlink() and member.pointer.read_text() == "data-2"
        assert agent.read_problems()["log-hold"].startswith("off for raft group")


def test_waiting_build_finishes_when_the_server_closes_its_port(servers, member):
    with member.run() as agent:
        build = member.start_and_build(agent)
        servers[1].shutdown()
        servers[1].socket.close()
        for connection in servers[1].connections:
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)
        assert_finishes(build)


def test_server_starts_with_a_plain_pointer_if_the_fifos_cannot_be_created(member):
    member.memory.rmdir()
    member.pointer.unlink()
    member.pointer.symlink_to("/missing/target")
    with member.run() as agent:
        agent.wait_for_log("data-1 read")
        assert agent.read_log().startswith("log hold: off") and "log-hold" in agent.read_problems()
