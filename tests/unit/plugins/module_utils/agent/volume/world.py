# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the agent against a member and a broker that give prepared replies."""

import contextlib
import pathlib
import shutil
import socket
import struct

from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.volume.private_server import (
    PORT_OFFSET,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.broker_volume import START_KEY
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.cache_updates import Resource
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import encode_frame
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    decode_protobuf_fields,
    list_records,
)

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import encode_bincode
from tests.integration.support.members.messages import encode_field

from ..agent_process import AgentProcess
from ..fake_members import TRAILER, build_stream, run_server, set_status

# The syncs are logged, and obey the files "hangs", "fails" and "loses".
FAULTY_SYNC = """
import errno, os

def fdatasync(descriptor):
    while os.path.exists("hangs"):
        time.sleep(0.02)
    if os.path.exists("fails"):
        raise OSError(errno.EINTR, "Interrupted system call")
    if os.path.exists("loses"):
        raise OSError(errno.EIO, "Input/output error")
    with open("synced", "a") as log:
        print(os.path.basename(os.readlink(f"/proc/self/fd/{descriptor}")), file=log)

os.fdatasync = fdatasync
"""


def build_reply(message=b""):
    return encode_frame(message) + TRAILER


class World:
    """A member's records, and a broker's volume. Each topic's shard has the topic's name."""

    def __init__(self, member, broker, private, folder):
        self.member, self.broker, self.private, self.folder = member, broker, private, folder
        self.ends, self.nodes, self.offsets, self.subscriptions, self.connectors = {}, {}, {}, [], []
        self.keys, self.emptied, self.is_loaded = {START_KEY: b""}, [], True
        self.startless = set()  # the shards that a complete start takes for empty
        self.mqtt = socket.create_server(("127.0.0.1", 0), backlog=0)
        self.mqtt_port = self.mqtt.getsockname()[1]
        (folder / "data/_rocksdb").mkdir(parents=True)
        (folder / "memory").mkdir()
        (folder / "config").write_text(f'meta_addrs = {{ 1 = "127.0.0.1:{member.server_port}" }}')
        member.replies |= {
            "ListSegment": lambda _body: build_stream(map(self.build_segment, list(self.ends))),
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
            "Get": lambda body: build_reply(
                encode_field(1, self.keys.get(decode_protobuf_fields(body[5:])[1].decode(), b""))
            ),
            "Set": self.store_key,
        }
        private.replies |= {"QueryReplicaLeo": self.read_end, "UpdateCache": self.update_cache}
        broker.replies["QueryReplicaLeo"] = lambda body: self.read_end(body, self.startless)

    def build_segment(self, topic):
        nodes = self.nodes.get(topic, [101])
        return encode_bincode(
            topic, bytes(4), len(nodes), *(each for node in nodes for each in (0, node, ""))
        )

    def store_key(self, body):
        fields = decode_protobuf_fields(body[5:])
        assert fields[1].decode() == START_KEY
        self.keys[START_KEY] = fields[2]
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

    def read_end(self, body, taken_for_empty=()):
        name = decode_protobuf_fields(body[5:])[1].decode()
        end = 0 if name in taken_for_empty else self.ends[name]
        is_known = end is not None and self.is_loaded
        return build_reply(encode_field(1, end) + encode_field(4, 1) if is_known else b"")

    def update_cache(self, body):
        wait_until(lambda: self.read_lines("starts"))
        for fields in map(decode_protobuf_fields, list_records([body[5:]])):
            if fields[3] == Resource.SEGMENT and self.is_loaded:
                topic = next(each for each in self.ends if self.build_segment(each) == fields[4])
                self.ends[topic] = 0
                self.emptied.append(topic)
                self.startless.discard(topic)
        return build_reply()

    def subscribe(self, client, topic_filter, position, *topics):
        self.subscriptions.append((client, topic_filter))
        for topic in topics or [topic_filter]:
            shared = topic_filter.startswith("$share/") and topic_filter.removeprefix("$share/")
            self.offsets[shared or f"directly_sub_{client}_{topic_filter}_{topic}", topic] = position

    @contextlib.contextmanager
    def start(self, server="exec sleep 600", code=""):
        """Run the agent, and yield its process. The file ``starts`` lists the starts of the server."""
        (self.folder / "starts").write_text("")
        with AgentProcess(
            self.folder,
            ["lost-writes"],
            FAULTY_SYNC + code,
            ["sh", "-c", f'echo "port=$ROBUST_MQ_SERVER_GRPC_PORT" >>starts; {server}'],
            data_dir=str(self.folder / "data"),
            config_file=str(self.folder / "config"),
            memory_dir=str(self.folder / "memory"),
            grpc_port=self.broker.server_port,
            mqtt_port=self.mqtt_port,
            options={"lost-writes": {"stall_seconds": 2, "record_seconds": 0.1}},
        ) as self.agent:
            yield self.agent.process

    def wait_until_admitted(self):
        wait_until(lambda: self.agent.get("/started")[0] == 200)

    def read_problem(self):
        return self.agent.read_problems().get("lost-writes", "")

    def wait_for_syncs(self, count=3):
        def read_count():
            return int(self.agent.get("/metrics")[1].partition('"sync_rounds"}')[2].partition("\n")[0] or 0)

        before = read_count()
        wait_until(lambda: read_count() >= before + count)

    def wait_for_start(self):
        """Return whether the volume was checked before the server's real start."""
        starts = wait_until(lambda: self.read_lines("starts"), lambda lines: "port=" in lines, 240)
        return len(starts) > 1

    def restart(self):
        with self.start():
            was_checked = self.wait_for_start()
            self.wait_until_admitted()
            self.wait_for_syncs(1)
            assert not self.read_problem()
            return was_checked

    def replace_pod(self):
        shutil.rmtree(self.folder / "memory")
        (self.folder / "memory").mkdir()

    def read_lines(self, name):
        path = pathlib.Path(self.folder, name)
        return path.read_text().splitlines() if path.exists() else []


@contextlib.contextmanager
def create_world(folder):
    with contextlib.ExitStack() as stack:
        while True:
            private = stack.enter_context(run_server())
            with contextlib.suppress(OSError):  # that port is in use
                broker = stack.enter_context(run_server(private.server_port - PORT_OFFSET))
                break
        member = stack.enter_context(run_server())
        set_status({1: member}, 1, voters=[1])
        world = World(member, broker, private, folder)
        with world.mqtt:
            yield world
