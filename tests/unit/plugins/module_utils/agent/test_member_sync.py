# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The syncs of a member's volume, and a member's start after a power loss."""

import os
import signal
import socket
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules.member_sync import (
    PEER_SECONDS,
    explain_wait,
)

from tests.integration.support.eventually import wait_until

from .agent_process import find_free_port
from .member_world import HOST, PRIVATE, REAL, build_status, create_member_world

DUTY = "member-sync"
SLOW_ROUNDS = 'patch("volume.syncing_duty", IDLE_SECONDS=600)'
NO_WATCH = "\nimport fcntl; fcntl.F_NOTIFY = -1"


@pytest.fixture
def world(tmp_path):
    with create_member_world(tmp_path) as created:
        (created.data / "_rocksdb/000004.log").touch()
        created.report(0)
        yield created


def count_rounds(agent):
    return int(agent.get("/metrics")[1].partition('"sync_rounds"}')[2].partition("\n")[0] or 0)


def write(world):
    with (world.data / "_rocksdb/000004.log").open("a") as log:
        log.write("entry")


def lose_power(world):
    with world.start(DUTY):
        world.wait_for_start()
    world.replace_pod()


@pytest.mark.parametrize(
    ("own", "peers", "seconds", "cause"),
    [
        pytest.param({"leader": 2}, {2: {"index": 5003}}, 0, "", id="a follower"),
        pytest.param({}, {2: {}, 3: {"index": 4990}}, 0, "", id="the longest log"),
        pytest.param({}, {2: {}, 3: {"index": 5001}}, 900, "member 3 has a longer", id="a shorter log"),
        pytest.param({}, {2: {}, 3: {"index": 5001, "term": 2}}, 0, "", id="the election has started"),
        pytest.param({}, {2: {"term": 2}, 3: {"index": 5001}}, 0, "3 has a longer", id="the wrong candidate"),
        pytest.param({}, {2: {}}, 0, "waiting for member 3", id="a late voter"),
        pytest.param({}, {2: {}}, PEER_SECONDS, "", id="a dead voter"),
        pytest.param({}, {2: {"term": 2}}, 0, "", id="a dead voter and a new term"),
        pytest.param({}, {2: {}, 3: {"index": 5001, "state": "Err"}}, 0, "", id="raft has stopped"),
        pytest.param({"voters": [1]}, {2: {"index": 5001}}, 0, "", id="a learner starts no election"),
    ],
)
def test_leader_waits_while_a_voter_of_its_term_has_or_may_have_a_longer_log(own, peers, seconds, cause):
    stored = build_status(999999, **{"leader": 1, **own})
    statuses = {node: build_status(node, leader=1, **values) for node, values in peers.items()}
    text = explain_wait(1, stored, statuses, seconds)
    assert cause in text and bool(text) == bool(cause)


@pytest.mark.parametrize("code", [SLOW_ROUNDS, SLOW_ROUNDS + NO_WATCH], ids=["watched", "polled"])
def test_each_write_is_synced_and_an_idle_volume_is_not(world, code):
    with world.start(DUTY, code=code) as agent:
        wait_until(lambda: count_rounds(agent) >= 2)
        assert {f".unsynced.{HOST}", "data", "000004.log"} <= set(world.read_lines("synced"))
        for _write in range(3):
            time.sleep(0.5)
            before, rounds = world.read_lines("synced"), count_rounds(agent)
            time.sleep(0.5)
            assert world.read_lines("synced") == before
            assert code != SLOW_ROUNDS or count_rounds(agent) == rounds
            write(world)
            wait_until(lambda old=before: world.read_lines("synced") == [*old, "000004.log"], pause=0.02)


def test_sync_never_opens_the_fifo_of_the_log_hold(world):
    os.mkfifo(world.folder / "fifo")
    (world.data / "_snapshot/data.last_snapshot_id").symlink_to(world.folder / "fifo")
    with world.start(DUTY) as agent:
        wait_until(lambda: count_rounds(agent) >= 2)


def test_member_keeps_serving_while_a_sync_hangs_and_reports_that(world):
    with world.start(DUTY, "member-probes", stall_seconds=0.5) as agent:
        wait_until(lambda: count_rounds(agent))
        (world.folder / "hangs").touch()
        write(world)
        assert wait_until(agent.read_problems)[DUTY].startswith("sync_stalled")
        assert [agent.get(path)[0] for path in ("/ready", "/alive")] == [200, 200]
        (world.folder / "hangs").unlink()
        wait_until(lambda: not agent.read_problems())


def test_log_is_compared_only_after_a_stop_that_may_have_lost_writes(world):
    def restart(stop=None):
        with world.start(DUTY, code=SLOW_ROUNDS) as agent:
            starts = world.wait_for_start()
            wait_until(lambda: count_rounds(agent))
            if stop:
                stop(agent.process)
                assert agent.process.wait(60) in (128 + signal.SIGTERM, 128 + signal.SIGKILL)
            return PRIVATE in starts

    def reject_write(_process):
        (world.folder / "loses").touch()
        write(world)

    assert not restart(), "an earlier release has left no mark"
    assert not restart(lambda process: process.terminate()), "the pod still has its page cache"
    world.replace_pod()
    assert not restart(reject_write), "the server has stopped cleanly"
    (world.folder / "loses").unlink()
    assert restart(), "the storage has rejected a write"
    world.replace_pod()
    assert restart(), "the pod has ended without a clean stop"
    world.replace_pod()
    (world.data / f".unsynced.{HOST}").rename(world.data / ".unsynced.other-2")
    assert not restart(), "the volume is a seed"
    assert not (world.data / ".unsynced.other-2").exists()


def test_leader_with_a_shorter_log_starts_only_after_an_election_and_without_its_old_snapshot(world):
    lose_power(world)
    pointer = world.data / "_snapshot/data.last_snapshot_id"
    pointer.write_text("data-1")
    for node, index in ((0, 5000), (2, 5000), (3, 5002)):
        world.report(node, leader=1, index=index)
    with world.start(DUTY, "member-probes") as agent:
        agent.wait_for_log("member 3 has a longer log")
        assert agent.get("/ready")[0] == 503 and world.read_lines() == [PRIVATE] and not pointer.exists()
        world.report(3, leader=3, term=2, index=5003)
        assert world.wait_for_start() == [PRIVATE, REAL]


def test_waiting_leader_passes_its_probes_while_a_later_pod_is_missing_and_answers_no_call(world):
    lose_power(world)
    world.grpc_port = find_free_port()
    world.silence(3)
    for node in (0, 2):
        world.report(node, leader=1)
    offset = f'patch("volume.private_server", PORT_OFFSET={world.private.server_port - world.grpc_port})'

    def connect():
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", world.grpc_port)) == 0

    with world.start(DUTY, "member-probes", code=offset) as agent:
        wait_until(connect, pause=0.05)
        wait_until(lambda: not connect())
        assert [agent.get(path)[0] for path in ("/ready", "/alive")] == [200, 200]
        assert world.read_lines() == [PRIVATE]
        world.report(3, leader=1)
        world.wait_for_start()
        assert [agent.get(path)[0] for path in ("/ready", "/alive")] == [503, 200], "the server is starting"
