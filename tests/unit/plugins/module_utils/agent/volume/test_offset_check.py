# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's start moves consumer offsets back after a loss."""

import pytest

from tests.integration.support.eventually import wait_until

from .world import build_reply


def test_broker_start_moves_only_consumer_offsets_that_are_past_a_topics_end_back_to_that_end(world):
    odd = "'\"$(id) a[`id`] \\x00 %s ü\n"
    topics = ["plant/1", "plant/2/x", "flat", "/rooted", odd, "t" * 20000]
    world.ends = dict.fromkeys(topics, 300)
    for topic in topics:
        world.subscribe(odd, topic, 2**33)
    world.subscribe("all", "#", 301, *topics)
    world.subscribe("level", "+", 301, "flat")
    world.subscribe("a/b", "plant/#", 301, "plant/1", "plant/2/x")
    world.subscribe("a/b", "plant/+/x", 302, "plant/2/x")
    world.subscribe("plus", "+/1", 301, "plant/1")
    world.subscribe("alone", "$exclusive/rooted", 301, "/rooted")
    world.subscribe("worker", "$share/group/plant/#", 301, "plant/1", "plant/2/x")
    world.connectors.append("archive")
    world.offsets["archive", "flat"] = 301
    expected = dict.fromkeys(world.offsets, 300)

    world.ends |= {"member": 1, "replicated": 1}
    world.nodes = {"member": [2], "replicated": [101, 2]}
    world.subscribe("a/b", "plant/1", 299)
    world.subscribe("current", "#", 300, "flat", "member", "replicated", "deleted")
    expected = world.offsets | expected
    assert world.restart()
    assert (world.offsets, world.emptied) == (expected, [])


def test_broker_start_recreates_a_topic_missing_from_its_volume_and_resets_its_consumer_offset_to_zero(world):
    world.ends = {"lost": None, "kept": 5}
    world.subscribe("client", "#", 5, "lost", "kept")
    world.restart()
    assert (list(world.offsets.values()), world.emptied) == ([0, 5], ["lost"])


def test_broker_start_changes_no_consumer_offset_if_the_server_has_not_loaded_the_topics_end_offset(world):
    world.ends, world.is_loaded = {"topic": 9}, False
    world.subscribe("client", "topic", 5)
    assert world.restart() and list(world.offsets.values()) == [5]


def test_broker_start_corrects_the_offsets_past_a_topics_end_among_twenty_thousand_consumer_offsets(world):
    world.ends = {f"plant/{number}": 7 for number in range(1000)}
    for client in range(20):
        world.subscribe(f"client-{client}", "plant/#", 7 + (client == 13), *world.ends)
    world.restart()
    assert (len(world.offsets), set(world.offsets.values())) == (20000, {7})


@pytest.mark.parametrize("method", ["ClusterStatus", "ListShard", "GetOffsetData", "SaveOffsetData", "Set"])
def test_the_broker_waits_without_exiting_while_a_call_to_the_members_fails(world, method):
    world.ends = {"topic": 3}
    world.subscribe("client", "topic", 5)
    working, world.member.replies[method] = world.member.replies[method], b""
    with world.start() as process:
        wait_until(lambda: [each for each, _body in world.member.requests].count(method) > 2)
        assert process.poll() is None and "port=" not in world.read_lines("starts")
        world.member.replies[method] = working
        assert world.wait_for_start() and list(world.offsets.values()) == [3]


def test_consumer_offsets_in_several_raft_groups_stay_but_a_missing_shard_is_still_prepared(world):
    world.ends = {"lost": None}
    world.subscribe("client", "lost", 5)
    world.member.replies["ClusterStatus"] = world.member.replies["ClusterStatus"].replace(
        b'"offset_0"', b'"offset_1"'
    )
    assert world.restart() and (list(world.offsets.values()), world.emptied) == ([5], ["lost"])


def test_broker_container_exits_with_the_servers_exit_code_if_the_server_fails_during_the_offset_check(world):
    world.ends = {"topic": 3}
    world.private.replies["UpdateCache"] = b""
    with world.start(server="exit 101") as process:
        assert process.wait(60) == 101


def test_agent_that_is_killed_during_the_offset_check_repeats_the_check(world):
    world.ends = {"topic": 3}
    world.subscribe("client", "topic", 5)
    world.member.replies["SaveOffsetData"] = b""
    with world.start():
        wait_until(lambda: "SaveOffsetData" in dict(world.member.requests))
    world.member.replies["SaveOffsetData"] = world.save_offset
    assert world.restart() and list(world.offsets.values()) == [3]


# The test's servers would need minutes for the calls about single shards and groups.
WITHOUT_SINGLE_CALLS = """
patch("volume.own_shards", read_offsets=lambda *_arguments: types.SimpleNamespace(start=0, end=1000))
patch("volume.offset_check", _move_past_end=lambda *_arguments: 0)
"""


def test_check_of_ten_thousand_topics_and_subscriptions_needs_little_memory(world):
    def measure_peak_kib():
        with world.start(code=WITHOUT_SINGLE_CALLS):
            world.wait_until_admitted()
            assert not world.read_problem()
            return world.agent.read_usage("VmHWM")

    empty = measure_peak_kib()
    world.replace_pod()
    world.ends = {f"plant/line-7/device-{number:05}/command": 1000 for number in range(10_000)}
    world.subscriptions = [(f"device-{number:05}", topic) for number, topic in enumerate(world.ends)]
    world.private.replies["UpdateCache"] = build_reply()
    assert measure_peak_kib() - empty < 4 * 1024
