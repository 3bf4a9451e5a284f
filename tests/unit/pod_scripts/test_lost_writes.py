# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script that syncs the broker's volume and corrects offsets, against prepared replies."""

import contextlib
import os
import pathlib
import shutil
import signal
import socket
import struct
import subprocess
import uuid

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import pod_scripts
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import encode_frame
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    decode_protobuf_fields,
    list_records,
)

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import encode_bincode
from tests.integration.support.members.messages import encode_field

from .fake_members import TRAILER, build_stream, run_server, set_status

PRIVATE_PORT_OFFSET = 4000
SEGMENT = 10
SLOW_TO_EXIT = "trap '' TERM; exec sleep 600"


def build_reply(message=b""):
    return encode_frame(message) + TRAILER


class World:
    """A member's records, and a broker's volume. Each topic's shard has the topic's name."""

    def __init__(self, member, broker, folder):
        self.member, self.folder, self.hostname = member, folder, uuid.uuid4().hex
        self.ends, self.nodes, self.offsets, self.subscriptions, self.connectors = {}, {}, {}, [], []
        self.keys, self.emptied, self.is_loaded = {pod_scripts.START_KEY: b""}, [], True
        self.broker = broker
        self.mqtt = socket.create_server(("127.0.0.1", 0), backlog=0)
        (folder / "data/_rocksdb").mkdir(parents=True)
        (folder / "config").write_text(f'meta_addrs = {{ 1 = "127.0.0.1:{member.server_port}" }}')
        member.replies |= {
            "ListSegment": lambda _body: build_stream(map(self.build_segment, self.ends)),
            "ListShard": lambda _body: build_stream(
                encode_bincode("uid", topic, topic, struct.pack("<6I", 0, 0, 0, 0, 1, 2))
                for topic in self.ends
            ),
            "ListSubscribe": lambda _body: build_stream(
                encode_bincode("default", *each, 1) for each in self.subscriptions
            ),
            "ListConnectors": lambda _body: build_stream(
                encode_bincode("default", each) for each in self.connectors
            ),
            "GetOffsetData": self.read_offsets,
            "SaveOffsetData": self.save_offset,
            "Get": lambda _body: build_reply(encode_field(1, self.keys[pod_scripts.START_KEY])),
            "Set": self.store_key,
        }
        broker.replies |= {"QueryReplicaLeo": self.read_end, "UpdateCache": self.update_cache}

    def build_segment(self, topic):
        nodes = self.nodes.get(topic, [101])
        return encode_bincode(
            topic, bytes(4), len(nodes), *(each for node in nodes for each in (0, node, ""))
        )

    def store_key(self, body):
        fields = decode_protobuf_fields(body[5:])
        assert fields[1].decode().startswith(pod_scripts.START_KEY)
        self.keys[fields[1].decode()] = fields[2]
        return build_reply()

    def read_offsets(self, body):
        prefix = decode_protobuf_fields(body[5:])[2].decode() + "/"
        return build_reply(
            b"".join(
                encode_field(1, encode_field(2, topic) + encode_field(3, position) + encode_field(4, topic))
                for (group, topic), position in self.offsets.items()
                if f"{group}/".startswith(prefix)
            )
        )

    def save_offset(self, body):
        entry = decode_protobuf_fields(decode_protobuf_fields(body[5:])[2])
        offset = decode_protobuf_fields(entry[2])
        key = entry[1].decode(), offset[2].decode()
        if is_expected := self.offsets.get(key) == offset[6] and entry[3] == b"default":
            self.offsets[key] = offset[3]
        return build_reply(encode_field(1, int(is_expected)))

    def read_end(self, body):
        end = self.ends[decode_protobuf_fields(body[5:])[1].decode()]
        is_known = end is not None and self.is_loaded
        return build_reply(encode_field(1, end) + encode_field(4, 1) if is_known else b"")

    def update_cache(self, body):
        for fields in map(decode_protobuf_fields, list_records([body[5:]])):
            if fields[3] == SEGMENT and self.is_loaded:
                topic = next(each for each in self.ends if self.build_segment(each) == fields[4])
                self.ends[topic] = 0
                self.emptied.append(topic)
        return build_reply()

    def subscribe(self, client, topic_filter, position, *topics):
        self.subscriptions.append((client, topic_filter))
        for topic in topics or [topic_filter]:
            shared = topic_filter.startswith("$share/") and topic_filter.removeprefix("$share/")
            self.offsets[shared or f"directly_sub_{client}_{topic_filter}_{topic}", topic] = position

    @contextlib.contextmanager
    def start(self, server="exec sleep 600", next_script=()):
        """Run the script, and yield its process. The file ``starts`` lists the starts of the server."""
        arguments = (
            self.folder / "config",
            self.member.server_port,
            self.mqtt.getsockname()[1],
            self.folder / "data",
        )
        command = ["sh", "-c", f'echo "port=$ROBUST_MQ_SERVER_GRPC_PORT" >>{self.folder}/starts; {server}']
        (self.folder / "starts").write_text("")
        self.set_sync("")
        with subprocess.Popen(
            [*pod_scripts.build_words(pod_scripts.LOST_WRITES, *arguments), *next_script, *command],
            env={"PATH": f"{self.folder}:{os.environ['PATH']}", "HOSTNAME": self.hostname},
            stderr=subprocess.PIPE,
            start_new_session=True,
        ) as process:
            try:
                yield process
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
            assert not process.stderr.read()

    def set_sync(self, fault):
        """Replace the program ``sync`` with one that runs this command, and then logs its arguments."""
        (self.folder / "new").write_text(f'#!/bin/sh\n{fault}\necho "$*" >>{self.folder}/synced\n')
        (self.folder / "new").chmod(0o755)
        (self.folder / "new").rename(self.folder / "sync")

    def wait_for_syncs(self, count=3):
        before = len(self.read_lines("synced"))
        wait_until(lambda: len(self.read_lines("synced")) >= before + count)

    def wait_for_start(self):
        """Return whether the offsets were checked before the server's real start."""
        starts = wait_until(lambda: self.read_lines("starts"), lambda lines: "port=" in lines, 240)
        return len(starts) > 1

    def restart(self):
        with self.start():
            was_checked = self.wait_for_start()
            self.wait_for_syncs(1)
            return was_checked

    def replace_pod(self):
        for script in (pod_scripts.LOST_WRITES, pod_scripts.TOPIC_REPAIR):
            shutil.rmtree(f"/dev/shm/{script}.{self.hostname}", ignore_errors=True)

    def read_lines(self, name):
        path = pathlib.Path(self.folder, name)
        return path.read_text().splitlines() if path.exists() else []


@pytest.fixture
def world(tmp_path):
    with contextlib.ExitStack() as stack:
        broker = stack.enter_context(run_server())
        while True:
            with contextlib.suppress(OSError):  # that port is in use
                member = stack.enter_context(run_server(broker.server_port - PRIVATE_PORT_OFFSET))
                break
            broker = stack.enter_context(run_server())
        set_status({1: member}, 1, voters=[1])
        world = World(member, broker, tmp_path)
        stack.callback(world.replace_pod)
        stack.enter_context(world.mqtt)
        yield world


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


def test_broker_start_checks_consumer_offsets_only_if_its_volume_may_have_lost_writes(world):
    world.ends = {"topic": 3}
    assert world.restart()
    assert not world.restart(), "the container has crashed, and the pod still has its page cache"
    world.replace_pod()
    with world.start(SLOW_TO_EXIT) as process:
        assert world.wait_for_start(), "the pod has ended without a clean stop"
        world.wait_for_syncs(1)
        process.terminate()
        world.wait_for_syncs()
        assert not world.read_lines("data/.clean-stop"), "the server still serves"
        world.mqtt.shutdown(socket.SHUT_RDWR)
        wait_until(lambda: world.read_lines("data/.clean-stop"))
    world.replace_pod()
    assert not world.restart(), "the server has stopped cleanly"
    world.replace_pod()
    assert world.restart(), "the volume's record is from an earlier start, as in a restored snapshot"


@pytest.mark.parametrize("signal_number", [signal.SIGKILL, signal.SIGTERM], ids=["crash", "eviction"])
def test_shard_from_a_start_that_never_opened_the_mqtt_port_is_prepared_at_the_next_start(
    world, signal_number
):
    world.mqtt.shutdown(socket.SHUT_RDWR)
    with world.start() as process:
        assert not world.wait_for_start(), "a new cluster has no shard to check"
        world.wait_for_syncs(1)
        world.ends = {"$retain-message": None}
        process.send_signal(signal_number)
        process.wait(60)
    assert world.restart() and world.emptied == ["$retain-message"]


def test_broker_script_syncs_a_write_ahead_log_file_to_disk_again_only_if_the_file_has_changed(world):
    old, current = (world.folder / f"data/_rocksdb/00000{number}.log" for number in (1, 2))
    for path in (old, current):
        path.touch()
    with world.start():
        wait_until(lambda: world.read_lines("synced") == [f"-d {old} {current}"])
        current.write_text("message")
        wait_until(lambda: world.read_lines("synced")[1:2] == [f"-d {current}"])


def test_broker_script_keeps_syncing_while_the_accept_queue_of_the_mqtt_port_is_full(world):
    with socket.create_connection(world.mqtt.getsockname()), world.start():
        with pytest.raises(TimeoutError):
            socket.create_connection(world.mqtt.getsockname(), 0.5)
        world.wait_for_syncs()
    assert not world.read_lines("data/.clean-stop")


def test_running_server_is_not_marked_as_cleanly_stopped_although_its_mqtt_port_is_closed(world):
    with world.start(SLOW_TO_EXIT) as process:
        world.wait_for_syncs()
        world.mqtt.shutdown(socket.SHUT_RDWR)
        world.wait_for_syncs()
        process.terminate()  # as for a server that is still starting, and may open its port later
        world.wait_for_syncs()
    assert not world.read_lines("data/.clean-stop")


def test_server_that_exits_after_sigterm_is_marked_as_cleanly_stopped(world):
    with world.start() as process:
        world.wait_for_syncs(1)
        process.terminate()
        assert process.wait(60) == 128 + signal.SIGTERM and world.read_lines("data/.clean-stop")


@pytest.mark.parametrize("fault", ["exit 1", "while [ -e $0.hangs ]; do sleep 0.1; done"])
def test_failing_or_hanging_syncs_are_reported_until_one_succeeds_or_the_broker_restarts(world, fault):
    def is_stalled():
        return pod_scripts.is_volume_reported_as("stalled", list(world.keys.values()))

    def start_fault():
        (world.folder / "sync.hangs").touch()
        world.set_sync(fault)
        wait_until(is_stalled)

    with world.start():
        world.wait_for_syncs(7)
        assert list(world.keys) == [pod_scripts.START_KEY]
        start_fault()
        world.set_sync("")
        (world.folder / "sync.hangs").unlink()
        wait_until(lambda: not is_stalled())
        start_fault()
    world.restart()
    assert not is_stalled()


def test_topic_repair_does_not_start_with_the_temporary_server_of_the_offset_check(world):
    world.ends, folder = {"topic": 3}, pathlib.Path(f"/dev/shm/topic-repair.{world.hostname}")
    working, world.member.replies["Set"] = world.member.replies["Set"], b""
    world.broker.replies["UpdateCache"] = lambda body: (
        world.update_cache(body) if world.read_lines("starts") else b""
    )
    with world.start(next_script=pod_scripts.build_words(pod_scripts.TOPIC_REPAIR, "config", 0, 0, 0, 60)):
        wait_until(lambda: "Set" in [method for method, _body in world.member.requests])
        assert world.read_lines("starts") and not folder.exists()
        world.member.replies["Set"] = working
        assert world.wait_for_start() and folder.exists()


def test_broker_container_exits_with_the_servers_exit_code_if_the_server_fails_during_the_offset_check(world):
    world.ends = {"topic": 3}
    world.broker.replies["UpdateCache"] = b""
    with world.start(server="exit 101") as process:
        assert process.wait(60) == 101
