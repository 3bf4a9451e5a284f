# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script that creates missing shards, against prepared replies. Cluster tests have a real server."""

import contextlib
import json
import os
import shutil
import signal
import struct
import subprocess
import time
import urllib.parse
import uuid

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import pod_scripts
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import encode_frame
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    decode_protobuf_fields,
    list_records,
)

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import NO, YES, encode_bincode
from tests.integration.support.members.messages import encode_field
from tests.integration.support.members.topic_records import LIMITS, build_topic

from .fake_members import TRAILER, build_stream, run_server

WAIT_SECONDS = 4


def format_id(number):
    return f"{number:020}"


class World:
    """One server that answers as the raft leader and as the broker."""

    def __init__(self, server, folder):
        self.server, self.folder = server, folder
        self.topics, self.shards, self.on_broker, self.created = [], ["system"], set(), []
        server.replies |= {
            "ListTopic": lambda _body: build_stream(self.topics),
            "ListSegment": lambda _body: build_stream(encode_bincode(each, bytes(4)) for each in self.shards),
            "QueryReplicaLeo": self.read_end,
            "CreateShard": self.create_shard,
        }
        (folder / "config").write_text(f'meta_addrs = {{ 1 = "127.0.0.1:{server.server_port}" }}\n')

    def add_topic(self, name, has_shard=False, **options):
        """Return the name of the topic's first shard."""
        topic_id = format_id(len(self.topics))
        if has_shard:
            self.shards.append(f"{topic_id}-0")
        self.topics.append(build_topic(topic_id, name, **options))
        return f"{topic_id}-0"

    def read_end(self, body):
        is_known = decode_protobuf_fields(body[5:])[1].decode() in self.on_broker
        return encode_frame(encode_field(1, 7) + encode_field(4, 1) if is_known else b"") + TRAILER

    def create_shard(self, body):
        fields = decode_protobuf_fields(body[5:])
        self.shards.append(fields[1].decode())
        self.created.append((fields[1].decode(), fields[4].decode(), fields[2]))
        return encode_frame(encode_field(2, b"e")) + TRAILER

    def count_requests(self, method):
        return [each for each, _body in self.server.requests].count(method)

    def wait_for_rounds(self, count=WAIT_SECONDS + 3):
        before = self.count_requests("ListTopic")
        wait_until(lambda: self.count_requests("ListTopic") > before + count, seconds=120)

    @contextlib.contextmanager
    def start(self):
        hostname, port = uuid.uuid4().hex, self.server.server_port
        words = pod_scripts.build_words(
            pod_scripts.TOPIC_REPAIR, self.folder / "config", port, port, port, WAIT_SECONDS
        )
        with subprocess.Popen(
            [*words, "sleep", "600"],
            env={"PATH": os.environ["PATH"], "HOSTNAME": hostname},
            stderr=subprocess.PIPE,
            start_new_session=True,
        ) as process:
            try:
                yield
            finally:
                os.killpg(process.pid, signal.SIGKILL)
                shutil.rmtree(f"/dev/shm/topic-repair.{hostname}", ignore_errors=True)
            assert not process.stderr.read()


@pytest.fixture
def world(servers, tmp_path):
    return World(servers[1], tmp_path)


def build_config(is_system=NO):
    return struct.pack("<2I", 1, 2) + LIMITS + struct.pack("<I", 1) + is_system


def test_missing_shards_are_created_once_with_their_topics_settings_among_5000_working_topics(world):
    for number in range(5000):
        world.add_topic(f"plant/{number}", has_shard=True)
    names = ["t", "'\"$(id) a[`id`] \\x00 %s ü\n*", "x\0grpc-status:0", "t" * 65535]
    expected = [(world.add_topic(name), name, build_config()) for name in names]
    expected.append((world.add_topic("$SYS/load", source=0), "$SYS/load", build_config(YES)))
    first = world.add_topic("half", has_shard=True, partitions=2)
    expected.append((first.removesuffix("0") + "1", "half", build_config()))
    with world.start():
        wait_until(lambda: len(world.created) >= len(expected), seconds=120)
        world.wait_for_rounds()
    assert world.created == expected


def test_a_topic_is_repaired_only_after_it_has_had_no_shard_for_the_entire_wait(world):
    with world.start():
        world.wait_for_rounds(1)
        started_at = time.monotonic()
        slow, broken = world.add_topic("slow"), world.add_topic("broken")
        world.wait_for_rounds(1)
        world.shards.append(slow)
        wait_until(lambda: world.created, pause=0.05)
        assert time.monotonic() - started_at > WAIT_SECONDS - 1  # Bash counts entire seconds
    assert [shard for shard, *_rest in world.created] == [broken]


def test_no_shard_is_created_for_a_topic_that_may_have_messages_is_deleted_or_has_an_unknown_format(world):
    world.on_broker.add(world.add_topic("the leader has lost the shard's records"))
    world.add_topic("deleted", is_deleted=True)
    world.add_topic(f"names/{format_id(999)}-0", has_shard=True)
    record = build_topic(format_id(998), "another format")
    world.topics += [record + b"\0", record[:-1], record.replace(LIMITS, b"\2" + LIMITS), b"\xff" * 90]
    broken = world.add_topic("broken")
    with world.start():
        wait_until(lambda: world.created)
        world.wait_for_rounds()
    assert [shard for shard, *_rest in world.created] == [broken]
    assert world.count_requests("QueryReplicaLeo") == 2, "the same names are not examined again at once"


def test_broker_gets_the_stored_record_only_of_a_topic_for_which_it_has_long_had_no_shard(world):
    names = [
        "works",
        "broken &topic_name=works '\"$(id) ü%41",
        "both are missing",
        "new",
        "has another shard",
    ]
    ids = {name: format_id(900 + number) for number, name in enumerate(names)}
    for name in names:
        world.add_topic(name, has_shard=name != "both are missing")
    ids["works"] = format_id(0)
    world.shards.append(f"{ids['has another shard']}-0")

    def encode(data):
        return json.dumps({"code": 0, "data": data}, separators=(",", ":")).encode()

    def describe(query):
        (name,) = urllib.parse.parse_qs(query)["topic_name"]
        storage = {"0": {}} if f"{ids[name]}-0" in world.shards else {}
        return encode({"topic_info": {"topic_id": ids[name], "topic_name": name}, "storage_list": storage})

    world.server.replies |= {
        "list": encode([f"{topic_id}-0" for name, topic_id in ids.items() if name != "new"]),
        "detail": describe,
    }
    with world.start():
        wait_until(lambda: world.created)
        world.wait_for_rounds()
    updates = [body[5:] for method, body in world.server.requests if method == "UpdateCache"]
    sent = [decode_protobuf_fields(each) for each in list_records(updates)]
    assert sent == [{3: 3, 4: record} for record in world.topics[1:3]]
    assert [topic for _shard, topic, _config in world.created] == ["both are missing"]


def test_no_shard_is_created_if_another_member_lists_it(world):
    lost, broken = world.add_topic("lost"), world.add_topic("broken")
    port = world.server.server_port
    with contextlib.ExitStack() as stack:
        follower = stack.enter_context(run_server(port, "127.0.0.2"))
        follower.replies["ListSegment"] = build_stream([encode_bincode(lost, bytes(4))])
        addresses = (f'{node} = "127.0.0.{node}:{port}"\n' for node in (1, 3, 2))  # member 3 is down
        (world.folder / "config").write_text("".join(addresses))
        stack.enter_context(world.start())
        wait_until(lambda: world.created)
    assert [shard for shard, *_rest in world.created] == [broken]


@pytest.mark.parametrize("method", ["ListTopic", "ListSegment", "QueryReplicaLeo", "CreateShard"])
def test_repair_waits_while_a_reply_is_incomplete_and_then_succeeds(world, method):
    world.add_topic("working", has_shard=True)
    broken, reply = world.add_topic("broken"), world.server.replies[method]
    truncated = build_stream(world.topics).removesuffix(TRAILER)
    world.server.replies[method] = truncated if method == "ListTopic" else b""
    with world.start():
        world.wait_for_rounds()
        assert not world.created
        world.server.replies[method] = reply
        wait_until(lambda: world.created)
    assert [shard for shard, *_rest in world.created] == [broken]
