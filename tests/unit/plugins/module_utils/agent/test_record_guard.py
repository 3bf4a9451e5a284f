# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the agent keeps a member that is missing records stopped."""

import signal

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules import (
    record_guard as rules,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import engine_role
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.missing_records import (
    parse_problem,
)

from tests.integration.support.eventually import wait_until

from .member_world import HOST, PRIVATE, REAL, build_status, create_member_world

DUTY = "record-guard"
RECORD_GROUPS = ("data_0", "metadata_0")
SHORT_WAIT = 'patch("rules.record_guard", NO_QUORUM_SECONDS=1, START_TURN_SECONDS=0)'
RARE_CHECKS = 'patch("duties.record_guard", CHECK_SECONDS=600)'


@pytest.fixture
def world(tmp_path):
    with create_member_world(tmp_path) as created:
        yield created


def run_healthy(world):
    with world.start(DUTY) as agent:
        starts = world.wait_for_start()
        wait_until(lambda: world.read_lines("data/.records-checked"))
        assert not agent.read_problems()
        return starts


def mark(world, host=HOST):
    path = world.data / f".records-missing.{host}.data_0.4000"
    path.touch()
    return path


def assert_stays_stopped(world, agent):
    groups = parse_problem(wait_until(agent.read_problems)[DUTY])
    world.wait_for_requests(3)
    assert REAL not in world.read_lines()
    return groups


@pytest.mark.parametrize(
    ("values", "checked", "is_installed"),
    [
        pytest.param({}, {}, False, id="a complete log"),
        pytest.param({"purged": 3900, "snapshot": 4900}, {"data_0": 10}, False, id="its own snapshot"),
        pytest.param({"purged": 4900, "snapshot": 4900}, {"data_0": 10}, True, id="just installed"),
        pytest.param({"purged": 4900, "snapshot": 10}, {"data_0": 10}, True, id="being installed"),
        pytest.param({"purged": 4900}, {}, True, id="being installed on an empty volume"),
        pytest.param({"purged": 2000, "snapshot": 2100}, {"data_0": 10}, True, id="far ahead since"),
        pytest.param({"purged": 2000, "snapshot": 2000}, {}, True, id="far ahead without an index"),
        pytest.param({"purged": 3900, "snapshot": 4400}, {}, False, id="an old volume has lost a snapshot"),
        pytest.param({"purged": 3900, "snapshot": 4400}, {"data_0": 4800}, False, id="a copy's old snapshot"),
        pytest.param({"purged": 4900, "snapshot": 4900}, {"data_0": 4900}, False, id="accepted"),
        pytest.param({"purged": 4900, "snapshot": 4900, "group": "offset_0"}, {}, False, id="only offsets"),
    ],
)
def test_only_a_received_snapshot_counts_as_a_gap(values, checked, is_installed):
    assert bool(rules.find_installed_snapshots(build_status(1, **values), checked)) == is_installed


@pytest.mark.parametrize(
    ("peer", "log_end", "is_purged"),
    [
        ({"node": 2}, 3999, True),
        ({"node": 2}, 4000, False),
        ({"node": 3}, 10, False),
        ({"node": 2, "group": "offset_0"}, 10, False),
    ],
    ids=["one entry too late", "just in time", "only a follower has purged", "only offsets"],
)
def test_member_needs_a_snapshot_if_the_leader_has_purged_its_next_entry(peer, log_end, is_purged):
    log_ends = {"data_0": log_end, "offset_0": log_end}
    assert bool(rules.find_purged_entries(log_ends, [build_status(purged=4000, **peer)])) == is_purged


@pytest.mark.parametrize(
    ("peers", "has_quorum"),
    [
        ({}, False),
        ({2: {}}, False),
        ({2: {"leader": None}, 3: {"leader": None}}, True),
        ({2: {}, 3: {"state": "Err"}}, False),
        ({2: {}, 3: {"index": None, "voters": []}}, False),
        ({node: {"voters": [1, 2, 3, 4, 5]} for node in (2, 3)}, False),
        ({node: {"voters": [1, 2, 3, 4, 5]} for node in (2, 3, 5)}, True),
    ],
)
def test_quorum_counts_the_voters_that_run_raft_and_have_a_log(peers, has_quorum):
    assert rules.have_quorum({node: build_status(node, **each) for node, each in peers.items()}) == has_quorum


def test_of_two_members_without_records_the_lower_one_stops_first_and_starts_last():
    assert 0 == rules.compute_stop_delay(1, [2, 3]) < rules.compute_stop_delay(2, [1, 3]) - 1
    assert rules.compute_start_delay(1, [2, 3]) > rules.compute_start_delay(2, [1, 3]) + 1


@pytest.mark.parametrize(
    ("other", "is_damaged"),
    [({}, False), ({"index": 2000}, True), ({"purged": 4900, "snapshot": 4900}, True)],
    ids=["healthy", "needs a snapshot", "has received one"],
)
def test_member_keeps_running_while_a_damaged_member_with_a_lower_id_has_yet_to_stop(other, is_damaged):
    leader = {1: build_status(1, leader=1, purged=3900, snapshot=4900)}
    third, second = (build_status(node, leader=1) for node in (3, 2))
    assert rules.may_stop(third, leader | {2: build_status(2, leader=1, **other)}) != is_damaged
    assert rules.may_stop(second, leader | {3: build_status(3, leader=1, **other)})


def test_returning_member_never_starts_if_the_leader_has_purged_its_entries(world):
    assert run_healthy(world) == [REAL] and run_healthy(world) == [REAL]
    world.report(2, index=6100, purged=5100)
    world.report(0, index=5100)
    assert run_healthy(world) == [PRIVATE, REAL], "the log is longer than the checked index"
    world.report(2, index=9000, purged=8000)
    for starts in ([PRIVATE], []):
        with world.start(DUTY) as agent:
            assert assert_stays_stopped(world, agent) == RECORD_GROUPS and world.read_lines() == starts
        world.replace_pod()
        world.report(2)


def test_running_member_is_stopped_as_soon_as_it_receives_a_snapshot(world):
    with world.start(DUTY, code=RARE_CHECKS) as agent:
        wait_until(lambda: world.read_lines("data/.records-checked"))
        world.report(1, index=9000, purged=9000, snapshot=9000)
        (world.data / "_snapshot/data_0.recv.bin").touch()
        assert agent.process.wait(60) == 128 + signal.SIGKILL
    with world.start(DUTY) as agent:
        assert assert_stays_stopped(world, agent) == RECORD_GROUPS


def test_member_without_records_runs_only_while_the_others_have_no_quorum(world):
    mark(world)
    with world.start(DUTY, code=SHORT_WAIT) as agent:
        assert_stays_stopped(world, agent)
        world.silence(3)
        world.wait_for_start()
        world.wait_for_requests(2)
        assert parse_problem(agent.read_problems()[DUTY]) == ("data_0",)
        world.report(3)
        assert agent.process.wait(60) == 128 + signal.SIGKILL


def test_member_without_records_keeps_running_while_the_members_store_topics(world):
    mark(world)
    world.keys[engine_role.KEY] = engine_role.ON_ALL_NODES
    with world.start(DUTY, code='patch("duties.record_guard", CHECK_SECONDS=0.1)') as agent:
        world.wait_for_start()
        world.wait_for_requests(3, 5)
        assert agent.process.poll() is None and parse_problem(agent.read_problems()[DUTY])


def test_mark_ends_when_it_is_deleted_or_when_another_member_runs_on_a_copy_of_the_volume(world):
    copied = mark(world, "other-2")
    run_healthy(world)
    with world.start(DUTY):
        wait_until(lambda: not copied.exists())
    (key,) = world.keys.keys() - {engine_role.KEY}

    def accept(_path):
        world.keys[key.replace("other-2", HOST)] = world.keys[key]

    for end in (lambda path: path.unlink(), accept):
        own = mark(world)
        with world.start(DUTY) as agent:
            assert_stays_stopped(world, agent)
            end(own)
            world.wait_for_start()
            assert not agent.read_problems() and not own.exists()


@pytest.mark.parametrize("content", ["", "[1]", '{"data_0": null}', '{"data_0": 1e999}', "\0\0\0"])
def test_damaged_file_of_checked_indexes_condemns_no_member(world, content):
    (world.data / ".records-checked").write_text(content)
    world.report(1, purged=3900, snapshot=4900)
    with world.start(DUTY) as agent:
        wait_until(lambda: "5000" in (world.data / ".records-checked").read_text())
        assert not agent.read_problems()
