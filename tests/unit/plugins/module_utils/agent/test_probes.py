# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes' duties, with replies that no working server gives. Cluster tests have real ones."""

import itertools
import os
import signal
import subprocess
import sys

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import (
    broker_probe,
    member_probes,
)

from .agent_process import create_duty
from .fake_members import ENDLESS, HANGS, set_status


@pytest.fixture
def probes(servers, tmp_path, monkeypatch):
    """Return the duty of member 2."""
    monkeypatch.setattr(member_probes, "LAG_SECONDS", 0.1)
    monkeypatch.setattr(member_probes, "PEER_SECONDS", 0.1)
    return create_duty(member_probes.MemberProbes, tmp_path, servers[2].server_port)


def get_code(objection):
    return objection.partition(":")[0]


def advance_with_each_reply(servers, node, indexes):
    replies = []
    for index in indexes:
        set_status(servers, node, index=index)
        replies.append(servers[node].replies["ClusterStatus"])
    remaining = itertools.chain(replies, itertools.repeat(replies[-1]))
    servers[node].replies["ClusterStatus"] = lambda _body: next(remaining)


@pytest.mark.parametrize("reply", [HANGS, ENDLESS, b"\xff\0<html>"], ids=repr)
def test_member_is_ready_if_a_peer_hangs_or_sends_a_malformed_reply(servers, probes, reply):
    servers[1].replies["ClusterStatus"] = reply
    assert probes.check_ready() == "" and probes.counters["caught_up"] == 1


def test_member_is_ready_without_any_peer_but_does_not_count_as_caught_up(servers, probes):
    servers[1].replies["ClusterStatus"] = servers[3].replies["ClusterStatus"] = b""
    assert probes.check_ready() == "" and not probes.counters["caught_up"]


@pytest.mark.parametrize("missing, code", [(1, "raft_stopped"), (3, ""), (2, "no_answer")])
def test_member_with_stopped_raft_is_ready_only_if_a_member_with_a_higher_id_does_not_answer(
    servers, probes, missing, code
):
    set_status(servers, 2, state="Err")
    servers[missing].replies["ClusterStatus"] = b""
    assert get_code(probes.check_ready()) == code


@pytest.mark.parametrize("voters, code", [((1, 2, 3), "lagging"), ((1, 3), "")])
def test_lag_behind_a_peer_counts_only_if_that_peer_lists_the_member(servers, probes, voters, code):
    set_status(servers, 1, index=11, voters=voters)
    assert get_code(probes.check_ready()) == code


def test_member_must_reach_its_peers_once_and_afterwards_only_make_progress(servers, probes):
    for peer_index, own_indexes, code in [
        (20, (10, 11), "lagging"),
        (20, (11, 20), ""),
        (99, (20, 21), ""),
        (99, (21,), "lagging"),
        (99, (21, 22), "lagging"),
    ]:
        set_status(servers, 1, index=peer_index)
        advance_with_each_reply(servers, 2, own_indexes)
        assert get_code(probes.check_ready()) == code


def test_member_whose_raft_has_stopped_is_restarted_only_if_its_volume_is_writable(servers, tmp_path):
    (tmp_path / "data").mkdir()
    folder = os.open(tmp_path / "data", os.O_RDONLY)  # like a mount, this outlives the folder
    path = f"/proc/self/fd/{folder}"
    probes = create_duty(member_probes.MemberProbes, tmp_path, servers[2].server_port, data_dir=path)
    set_status(servers, 2, state="Err")
    assert get_code(probes.check_alive()) == "raft_stopped"
    (tmp_path / "data").rmdir()
    assert (probes.check_alive(), get_code(probes.check_ready())) == ("", "storage_error")
    os.close(folder)


@pytest.mark.parametrize("reply, code", [(b"<html>", ""), (HANGS, "no_answer")])
def test_liveness_probes_pass_with_any_reply_and_ask_no_peer(
    servers, probes, tmp_path, monkeypatch, reply, code
):
    if reply == HANGS:
        monkeypatch.setattr(member_probes, "ALIVE_TIMEOUT_SECONDS", 0.1)
        monkeypatch.setattr(broker_probe, "TIMEOUT_SECONDS", 0.1)
    servers[2].replies |= {"ClusterStatus": reply, "UpdateCache": reply}
    broker = create_duty(broker_probe.BrokerProbe, tmp_path, servers[2].server_port)
    broker.pod.server_pid = os.getpid()
    assert get_code(probes.check_alive()) == get_code(broker.check_alive()) == code
    assert not servers[1].requests


FULL_SERVER = """
import os, resource, sys, time
files = [os.open("/dev/null", os.O_RDONLY) for _file in range(500)]
resource.setrlimit(resource.RLIMIT_NOFILE, (int(sys.argv[1]),) * 2)
print(flush=True)
while True:
    pass
"""


@pytest.mark.parametrize(
    "file_limit, is_frozen, code", [(510, False, ""), (510, True, "no_answer"), (1000, False, "no_answer")]
)
def test_broker_liveness_probe_excuses_only_a_server_that_runs_and_is_near_its_own_file_limit(
    tmp_path, monkeypatch, file_limit, is_frozen, code
):
    monkeypatch.setattr(broker_probe, "WATCH_SECONDS", 2 if not code else 0.1)
    probe = create_duty(broker_probe.BrokerProbe, tmp_path)
    probe.pod.server_pid = os.getpid()  # a wrapper
    with subprocess.Popen(
        [sys.executable, "-c", FULL_SERVER, str(file_limit)], stdout=subprocess.PIPE
    ) as server:
        try:
            server.stdout.readline()
            if is_frozen:
                server.send_signal(signal.SIGSTOP)
                os.waitpid(server.pid, os.WUNTRACED)
            assert get_code(probe.check_alive()) == code
        finally:
            server.kill()
