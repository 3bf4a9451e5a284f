# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that repairs topics, against prepared replies. Cluster tests have a real server."""

import json
import struct
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import topic_repair
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.grpc import CallFailed
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    decode_stored_topic,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import encode_frame
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    decode_protobuf_fields,
    list_records,
)

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import NO, YES, encode_bincode
from tests.integration.support.members.messages import encode_field
from tests.integration.support.members.topic_records import LIMITS, build_topic

from .agent_process import AgentProcess, create_duty, find_free_port
from .fake_members import TRAILER, build_stream, set_status
from .shard_records import build_shard

EMPTY_REPLY = encode_frame(b"") + TRAILER
LOSER = "loser-0"


class World:
    """One server that answers as the raft leader and as the broker."""

    def __init__(self, server, folder):
        self.server, self.folder = server, folder
        self.topics, self.shards, self.created, self.sent = [], {}, [], []
        self.ends, self.in_memory = {}, {}  # the broker's offsets by shard, and its shards by topic
        server.replies |= {
            "ListTopic": lambda _body: build_stream(self.topics),
            "ListSegment": lambda _body: build_stream(
                encode_bincode(each, bytes(4), 1, 0, 101, "") for each in self.shards
            ),
            "ListShard": self.list_shards,
            "QueryReplicaLeo": self.read_end,
            "CreateShard": self.create_shard,
            "UpdateCache": self.update_cache,
            "list": self.list_memory,
        }
        self.restart()

    def restart(self, wait_seconds=0):
        options = {"wait_seconds": wait_seconds}
        self.duty = create_duty(topic_repair.TopicRepair, self.folder, self.server.server_port, options)
        self.duty.admit()

    def add_topic(self, name, has_shard=False, **options):
        """Return the name of the topic's first shard."""
        topic_id = f"{len(self.topics):020}"
        self.topics.append(build_topic(topic_id, name, **options))
        self.in_memory[name] = [f"{topic_id}-{each}" for each in range(options.get("partitions", 1))]
        if has_shard:
            self.add_shard(f"{topic_id}-0", name)
        return f"{topic_id}-0"

    def add_shard(self, name, topic, messages=0, at=100):
        self.shards[name], self.ends[name] = build_shard(topic, name=name, at=at), messages

    def list_shards(self, body):
        name = decode_protobuf_fields(body[5:]).get(3)
        return build_stream([self.shards[name.decode()]] if name else self.shards.values())

    def read_end(self, body):
        end = self.ends.get(decode_protobuf_fields(body[5:])[1].decode())
        return (
            EMPTY_REPLY if end is None else encode_frame(encode_field(1, end) + encode_field(4, 1)) + TRAILER
        )

    def create_shard(self, body):
        fields = decode_protobuf_fields(body[5:])
        if fields[4] == b"rejected":
            return b""
        self.add_shard(fields[1].decode(), fields[4].decode())
        self.created.append((fields[1].decode(), fields[4].decode(), fields[2]))
        return EMPTY_REPLY

    def update_cache(self, body):
        """Store the topics. Like the server, this keeps their shards in any order."""
        for fields in map(decode_protobuf_fields, list_records([body[5:]])):
            if fields[3] == 3:
                topic, storage, _record = decode_stored_topic(fields[4])
                self.sent.append(fields[4])
                is_reversed = self.sent.count(fields[4]) % 3 == 0
                self.in_memory[topic.name] = storage.shard_names[:: -1 if is_reversed else 1]
        return EMPTY_REPLY

    def list_memory(self, query):
        rows = [
            {"tenant": "default", "topic_name": name, "storage_name_list": dict(enumerate(shards))}
            for name, shards in ({} if "page=" in query else self.in_memory).items()
        ]
        return json.dumps({"code": 0, "data": {"data": rows, "total_count": len(self.in_memory)}}).encode()

    def run_rounds(self):
        for _round in range(4):
            self.duty.tick()

    def count_requests(self, method):
        return [each for each, _body in self.server.requests].count(method)


@pytest.fixture
def world(servers, tmp_path, monkeypatch):
    for name in ("ADMIT_SECONDS", "PAUSE_FACTOR", "RAFT_PAUSE_FACTOR", "RAFT_POLL_SECONDS"):
        monkeypatch.setattr(topic_repair, name, 0)
    return World(servers[1], tmp_path)


def build_config(is_system=NO):
    return struct.pack("<2I", 1, 2) + LIMITS + struct.pack("<I", 1) + is_system


def test_missing_shards_are_created_once_with_their_topics_settings(world):
    world.add_topic("working", has_shard=True)
    names = ["t", "'\"$(id) a[`id`] \\x00 %s ü\n*", "x\0grpc-status:0", "t" * 65535]
    expected = [(world.add_topic(name), name, build_config()) for name in names]
    expected.append((world.add_topic("$SYS/load", source=0), "$SYS/load", build_config(YES)))
    first = world.add_topic("half", has_shard=True, partitions=2)
    expected.append((first.removesuffix("0") + "1", "half", build_config()))
    world.run_rounds()
    assert (world.created, world.sent) == (expected, [])


def test_topics_are_listed_only_after_the_broker_has_a_new_topic_or_raft_has_a_write(servers, world):
    counts = []
    for change in (
        list,
        list,
        lambda: world.add_topic("t", has_shard=True),
        lambda: set_status(servers, 1, 11),
    ):
        change()
        world.run_rounds()
        counts.append(world.count_requests("ListSegment"))
    assert counts == [1, 1, 2, 3]


def test_topic_is_repaired_only_after_it_has_had_no_shard_for_the_entire_wait(world):
    world.restart(wait_seconds=0.5)
    started_at, slow, broken = time.monotonic(), world.add_topic("slow"), world.add_topic("broken")
    world.duty.tick()
    world.add_shard(slow, "slow")
    wait_until(lambda: world.duty.tick() and world.created)
    assert time.monotonic() - started_at > 0.5 and [shard for shard, *_rest in world.created] == [broken]


def test_no_shard_is_created_for_a_topic_that_may_have_messages_is_deleted_or_has_an_unknown_format(world):
    world.ends[world.add_topic("the leader has lost the shard's records")] = 7
    world.add_topic("deleted", is_deleted=True)
    del world.in_memory["deleted"]
    record = build_topic("id", "another format")
    world.topics += [record + b"\0", record[:-1], record.replace(LIMITS, b"\2" + LIMITS), b"\xff" * 90]
    broken = world.add_topic("broken")
    world.run_rounds()
    assert ([shard for shard, *_rest in world.created], world.sent) == ([broken], [])


def test_no_shard_is_created_if_another_member_lists_it(servers, world):
    lost, broken = world.add_topic("lost"), world.add_topic("broken")
    servers[2].replies["ListSegment"] = build_stream([encode_bincode(lost, bytes(4))])
    with (world.folder / "config.toml").open("a") as config:  # member 3 is down
        config.write(f'3 = "127.0.0.1:{find_free_port()}"\n2 = "127.0.0.1:{servers[2].server_port}"\n')
    world.run_rounds()
    assert [shard for shard, *_rest in world.created] == [broken]


@pytest.mark.parametrize("method", ["ListTopic", "ListSegment", "QueryReplicaLeo", "CreateShard"])
def test_repair_fails_while_a_reply_is_incomplete_and_then_succeeds(world, method):
    world.add_topic("working", has_shard=True)
    broken, reply = world.add_topic("broken"), world.server.replies[method]
    truncated = build_stream(world.topics).removesuffix(TRAILER)
    world.server.replies[method] = truncated if method == "ListTopic" else b""
    with pytest.raises(CallFailed):
        world.run_rounds()
    assert not world.created
    world.server.replies[method] = reply
    world.run_rounds()
    assert [shard for shard, *_rest in world.created] == [broken]


def test_rejected_shard_blocks_no_other_and_a_broker_without_a_list_of_topics_gets_its_shards(world):
    world.server.replies["list"] = b""
    world.add_topic("rejected")
    broken = world.add_topic("broken")
    with pytest.raises(CallFailed):
        world.run_rounds()
    assert ([shard for shard, *_rest in world.created], world.sent) == ([broken], [])


@pytest.mark.parametrize("has_shard", [False, True])
@pytest.mark.parametrize("used", [[LOSER], None], ids=["without a shard", "no record"])
def test_broker_that_cannot_use_a_topic_gets_the_stored_record(world, used, has_shard):
    world.add_topic("works", has_shard=True)
    world.add_topic("broken", has_shard)
    world.in_memory = {
        name: shards for name, shards in (world.in_memory | {"broken": used}).items() if shards
    }
    world.run_rounds()
    assert world.sent == world.topics[1:] and len(world.shards) == 2


def test_broker_that_writes_to_a_losers_shard_moves_to_the_stored_one_and_reads_the_older_one_first(world):
    stored = world.add_topic("t")
    world.add_shard(LOSER, "t")
    world.in_memory["t"] = [LOSER]
    world.duty.tick()
    del world.ends[stored]  # the members' update has not reached the broker yet
    world.duty.tick()
    assert not world.sent
    world.ends[stored] = 0
    world.run_rounds()
    assert world.in_memory["t"] == (LOSER, stored) and len(world.sent) == 3
    topic, storage, _record = decode_stored_topic(world.sent[0])
    assert (storage.partitions, storage.shard_names) == (1, (stored, LOSER))
    assert topic._replace(shard_names=frozenset({stored})) == decode_stored_topic(world.topics[0]).topic


@pytest.mark.parametrize(
    "name, shard, tenant, is_read",
    [
        ("t", {"messages": 1}, "default", True),
        ("t", {"messages": 0}, "default", False),
        ("t", {"messages": 1, "at": 30}, "default", False),
        ("$SYS/events", {"messages": 1}, "default", False),
        ("t", {"messages": 1}, "another", False),
    ],
    ids=["has messages", "empty", "of a deleted topic", "internal topic", "maybe of another tenant"],
)
def test_starting_broker_reads_a_losers_shard_only_if_it_has_messages_of_that_topic(
    world, name, shard, tenant, is_read
):
    stored = world.add_topic(name, has_shard=True)
    world.add_shard(LOSER, name, **shard)
    world.topics.append(build_topic("other", name, is_deleted=True).replace(b"default", tenant.encode()))
    world.duty.tick()
    assert tuple(world.in_memory[name]) == ((LOSER, stored) if is_read else (stored,))


def test_10000_topics_and_names_of_60000_bytes_take_little_memory(world):
    """Both duties that list every topic run in a real agent."""
    code = "patch('duties.topic_repair', POLL_SECONDS=0.05, PAUSE_FACTOR=0)\n"
    code += "patch('duties.message_retention', CHECK_SECONDS=0.2)"
    settings = world.duty.pod.settings._asdict()
    settings |= {
        "duties": ["message-retention", "topic-repair"],
        "options": {"topic-repair": {"wait_seconds": 0}},
    }
    del settings["port"]
    world.server.replies["Get"] = EMPTY_REPLY
    with AgentProcess(world.folder, code=code, **settings) as agent:
        wait_until(lambda: world.count_requests("ListTopic") >= 2)
        idle_kib, replies = agent.read_usage("VmHWM"), world.server.replies
        replies["list"] = world.list_memory("page=")
        for number in range(10000):
            world.add_topic(f"plant/{number}", has_shard=True)
        for number in range(100):
            world.add_topic(f"{number}'\"\n".ljust(60000, "x"), has_shard=number >= 20)
        replies |= {"list": world.list_memory, "Get": build_stream([b"seconds=600;"])}
        wait_until(lambda: len(world.created) == 20, seconds=240)
        agent.wait_for_log("set to 600 s for 10")
        growth_kib = agent.read_usage("VmHWM") - idle_kib
        assert growth_kib < 9 * 1024 and not agent.read_problems()
