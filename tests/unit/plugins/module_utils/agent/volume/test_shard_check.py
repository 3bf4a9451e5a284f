# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No start of the broker empties a shard, and a usual restart needs no second server."""

import signal

from tests.integration.support.eventually import wait_until

from ..fake_members import set_status


def list_queried_shards(server):
    return {body[7:-2].decode() for method, body in server.requests if method == "QueryReplicaLeo"}


def test_shard_that_was_created_while_the_broker_was_down_is_prepared_although_no_write_was_lost(world):
    world.ends = {"known": 3}
    assert world.restart() and not world.restart()
    world.ends["missed"] = None
    world.private.requests.clear()
    assert world.restart() and world.emptied == ["missed"]
    assert list_queried_shards(world.private) == {"missed"}
    assert not world.restart()


def test_restart_checks_only_the_new_shard_for_which_the_running_server_had_no_offsets(world):
    with world.start():
        world.wait_for_syncs(1)
        world.ends = {"stored": 1, "missed": None}
        set_status({1: world.member}, 1, index=11, voters=[1])
        ledger = world.folder / "data/.checked-shards"
        wait_until(lambda: ledger.exists() and ledger.read_bytes())
    assert world.restart() and list_queried_shards(world.private) == {"missed"}


def test_shard_that_appears_between_the_check_and_the_servers_start_is_checked_at_the_next_start(world):
    def list_segments(body):
        if "port=" in world.read_lines("starts") and "late" not in world.ends:
            world.ends["late"] = None
            world.startless.add("late")
        return listed(body)

    world.ends, listed = {"known": 3}, world.member.replies["ListSegment"]
    world.member.replies["ListSegment"] = list_segments
    with world.start():
        wait_until(lambda: "late" in world.ends)
        world.wait_for_syncs(10)
    assert world.restart() and world.emptied == ["late"]


def test_shard_that_every_start_empties_is_repaired_before_clients_are_admitted(world):
    world.ends, world.startless = {"damaged": 7, "healthy": 7}, {"damaged"}
    world.subscribe("client", "#", 7, "damaged", "healthy")
    with world.start() as process:
        assert process.wait(60) == 128 + signal.SIGKILL
    assert world.restart() and (list(world.offsets.values()), world.emptied) == ([0, 7], ["damaged"])
    world.ends["damaged"] = 2
    world.replace_pod()
    assert world.restart() and world.ends == {"damaged": 2, "healthy": 7}


def test_damaged_ledger_only_causes_a_check(world):
    world.ends = {"topic": 3}
    world.restart()
    (world.folder / "data/.checked-shards").write_bytes(b"abc")
    assert world.restart() and not world.emptied and not world.restart()
