# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay passes each call to the leader, and waits for it. curl plays the broker's HTTP/2 client."""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import tomllib
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import quote

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import main
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties.call_relay import (
    CallRelay,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.relay import header_blocks
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules import call_relay as rules
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.settings import Settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    cache_updates,
    mqtt_records,
    protocol,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView

from tests.integration.support.eventually import wait_until

from .agent_process import find_free_port
from .fake_members import HANGS, TRAILER, build_stream, run_server
from .node_records import build_record

NOT_STARTED = "NodeCallManager global sender is not initialized; call start() before send()"
HAS_OFFSETS = protocol.encode_frame(protocol.encode_uint_field(4, 1)) + TRAILER
NO_OFFSETS = protocol.encode_frame(b"") + TRAILER
TOPIC = mqtt_records.encode_topic(mqtt_records.Topic("id", "default", "a/b", False, 0, frozenset({"id-0"})))
CREATE_TOPIC = mqtt_records.build_request("", "default", "a/b", TOPIC).body
CREATE_SHARD = mqtt_records.build_request("", "id-0", b"config", "", "a/b").body


def fail(text, code=13):
    trailer = f"grpc-status:{code}\r\ngrpc-message:{quote(text)}\r\n".encode()
    return b"\x80" + len(trailer).to_bytes(4, "big") + trailer


def in_turn(*replies):
    """Return a reply function that gives these replies, and then repeats the last."""
    left = list(replies)
    return lambda _body: left.pop(0) if len(left) > 1 else left[0]


def count(server, method):
    return sum(each == method for each, _body in server.requests)


class World:
    """An agent with the duty, whose server only writes down the addresses that it gets."""

    def __init__(self, folder, members, broker):
        self.members, self.broker, self._folder = members, broker, folder
        broker.replies["QueryReplicaLeo"] = HAS_OFFSETS
        self.lead(1)

    def lead(self, leader):
        nodes = {n: {"node_id": n, "rpc_addr": self.get_address(n)} for n in self.members}
        for node, member in self.members.items():
            metrics = {
                "running_state": {"Ok": None},
                "id": node,
                "state": "Leader" if node == leader else "Follower",
                "current_term": 1,
                "current_leader": leader,
                "last_log_index": 10,
                "last_applied": {"leader_id": {"term": 1}, "index": 10},
                "membership_config": {"membership": {"configs": [list(self.members)], "nodes": nodes}},
            }
            status = json.dumps(dict.fromkeys(("data_0", "metadata_0", "offset_0"), metrics))
            member.replies["ClusterStatus"] = build_stream([status.encode()])

    def get_address(self, node):
        return f"127.0.0.1:{self.members[node].server_port}"

    @contextlib.contextmanager
    def run_agent(self, config=""):
        file, seen = self._folder / "config.toml", self._folder / "addresses"
        entries = ", ".join(f'{node} = "{self.get_address(node)}"' for node in self.members)
        file.write_text(config or f"meta_addrs = {{ {entries} }}\n")
        settings = Settings(
            [CallRelay.name], config_file=str(file), port=find_free_port(), grpc_port=self.broker.server_port
        )
        server = f'echo "a = ${{ROBUST_MQ_SERVER_META_ADDRS:-{{\\}}}}" > {seen}; exec sleep 600'
        self.agent = subprocess.Popen(
            [sys.executable, "-S", "-m", main.__name__, settings.format(), "sh", "-c", server],
            env=os.environ
            | {"PYTHONPATH": str(pathlib.Path(main.__file__).parents[main.__name__.count(".")])},
            start_new_session=True,
        )
        try:
            text = wait_until(lambda: seen.exists() and seen.read_text(), pause=0.02)
            self.addresses = list(tomllib.loads(text)["a"].values())
            yield self
        finally:
            os.killpg(self.agent.pid, signal.SIGKILL)
            self.agent.wait()

    def call(self, method, body=b"\0\0\0\0\0", seconds=60):
        """Return the reply's status, message and body; None if there is no reply in time."""
        url, headers = f"http://{self.addresses[0]}/meta.service.mqtt.MqttService/{method}", "/dev/stderr"
        options = ["-s", "--noproxy", "*", "--http2-prior-knowledge", "-m", str(seconds), "-D", headers]
        run = subprocess.run(
            ["curl", *options, "--data-binary", "@-", url], input=body, capture_output=True, check=False
        )
        lines = dict(line.partition(":")[::2] for line in run.stderr.decode().splitlines())
        return (
            None if run.returncode else (int(lines["grpc-status"]), lines["grpc-message"].strip(), run.stdout)
        )

    def list_updates(self):
        return [body for method, body in self.broker.requests if method == "UpdateCache"]

    def find_relay_pid(self):
        for task in pathlib.Path(f"/proc/{self.agent.pid}/task").iterdir():
            with contextlib.suppress(OSError):
                for pid in (task / "children").read_text().split():
                    if b"relay.process" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes():
                        return int(pid)
        return None


@pytest.fixture
def stopped(tmp_path, servers):
    with run_server() as broker:
        yield World(tmp_path, servers, broker)


@pytest.fixture
def world(stopped):
    with stopped.run_agent():
        yield stopped


def build_update(*records):
    return next(cache_updates.build_requests(cache_updates.CacheUpdate(*each) for each in records)).body


@pytest.mark.parametrize("records", [0, 1, 30_000])
def test_requests_and_replies_of_any_size_arrive_unchanged(world, records):
    reply, request = build_stream(os.urandom(100) for _ in range(records)), os.urandom(5 + 10 * records)
    world.members[1].replies["ListSession"] = reply
    assert world.call("ListSession", request) == (0, "", reply.removesuffix(TRAILER))
    assert ("ListSession", request) in world.members[1].requests


def test_rejection_reaches_the_broker_and_is_not_repeated(world):
    text = "Subscription " + "ü" * 100 + " does not exist"
    world.members[1].replies["DeleteSubscribe"] = fail(text)
    assert world.call("DeleteSubscribe") == (13, quote(text), b"")
    assert count(world.members[1], "DeleteSubscribe") == 1


def test_clients_text_in_a_rejection_causes_no_repetition_and_no_redirect(world):
    topic = f'forward request to rpc_addr: "{world.get_address(2)}" raft stopped'
    world.members[1].replies["DeleteSubscribe"] = fail(f"{topic} does not exist")
    assert world.call("DeleteSubscribe", mqtt_records.build_request("", "client", topic).body)[0] == 13
    assert [count(each, "DeleteSubscribe") for each in world.members.values()] == [1, 0, 0]


def test_calls_go_to_the_leader_while_the_first_member_hangs(stopped):
    stopped.lead(3)
    stopped.members[1].replies["ClusterStatus"] = HANGS
    with stopped.run_agent():
        assert stopped.call("CreateSession")[0] == stopped.call("ListSession")[0] == 0
    assert [
        count(each, "CreateSession") + count(each, "ListSession") for each in stopped.members.values()
    ] == [0, 0, 2]


@pytest.mark.parametrize("failure", [fail(NOT_STARTED), fail("data has raft stopped"), b"", TRAILER[:8]])
def test_call_that_a_restarting_leader_fails_is_repeated(world, failure):
    world.members[1].replies["CreateSession"] = in_turn(failure, failure, TRAILER)
    assert world.call("CreateSession")[0] == 0
    assert count(world.members[1], "CreateSession") == 3


def test_write_waits_for_a_leader_and_a_read_does_not(stopped):
    stopped.members[1].replies["ClusterStatus"] = b""
    with stopped.run_agent(), ThreadPoolExecutor() as pool:
        write = pool.submit(stopped.call, "CreateSession")
        assert stopped.call("ListSession")[0] == 0 and not write.done()
        stopped.lead(1)
        assert write.result()[0] == 0
    assert [count(each, "CreateSession") for each in stopped.members.values()] == [1, 0, 0]


def test_redirect_is_followed(world):
    text = (
        f'has to forward request to: Some(2), Some(Node {{ node_id: 2, rpc_addr: "{world.get_address(2)}" }})'
    )
    world.members[1].replies["CreateSession"] = fail(text)
    assert world.call("CreateSession")[0] == 0 and count(world.members[2], "CreateSession") == 1


def test_cancelled_call_ends_on_the_member_too_and_is_not_repeated(world):
    leader = world.members[1]
    assert world.call("CreateSession")[0] == 0
    leader.replies["SaveOffsetData"] = HANGS
    assert world.call("SaveOffsetData", seconds=3) is None
    wait_until(lambda: all(each.fileno() < 0 for each in leader.connections), seconds=30)
    assert count(leader, "SaveOffsetData") == 1


def test_broker_gets_a_stored_topic_although_the_leader_sent_no_update(world):
    world.members[1].replies |= {
        "CreateTopic": in_turn(fail(NOT_STARTED), TRAILER),
        "ListTopic": build_stream([TOPIC]),
    }
    assert world.call("CreateTopic", CREATE_TOPIC)[0] == 0
    assert wait_until(world.list_updates) == [build_update((cache_updates.Resource.TOPIC, TOPIC))]


def test_broker_has_a_shard_before_the_reply_although_the_leader_sent_no_update(world):
    world.members[1].replies |= {
        "ListShard": build_stream([b"shard"]),
        "ListSegment": build_stream([b"segment"]),
    }
    world.broker.replies["QueryReplicaLeo"] = NO_OFFSETS
    assert world.call("CreateShard", CREATE_SHARD)[0] == 0
    kinds = cache_updates.Resource
    assert world.list_updates() == [build_update((kinds.SHARD, b"shard"), (kinds.SEGMENT, b"segment"))]


def test_reply_for_a_shard_waits_until_the_broker_has_set_its_offsets(world):
    world.broker.replies["QueryReplicaLeo"] = in_turn(NO_OFFSETS, HAS_OFFSETS)
    assert world.call("CreateShard", CREATE_SHARD)[0] == 0
    assert count(world.broker, "QueryReplicaLeo") == 2


def test_shard_is_not_requested_while_a_restarted_member_offers_to_store_it(world):
    leader = world.members[1]
    records = ([], [build_record(1, ["meta", "engine"])], [build_record(1, ["meta"])])
    list_nodes = in_turn(*map(build_stream, records))
    leader.replies |= {"CreateShard": in_turn(fail(NOT_STARTED), TRAILER), "NodeList": list_nodes}
    assert world.call("CreateShard", CREATE_SHARD)[0] == 0
    methods = [method for method, _body in leader.requests if method != "ClusterStatus"]
    assert methods == ["CreateShard", "NodeList", "NodeList", "NodeList", "CreateShard"]


def test_relay_that_exits_is_started_again_on_the_same_port(world):
    first = wait_until(world.find_relay_pid)
    os.kill(first, signal.SIGKILL)
    assert world.call("CreateSession")[0] == 0 and world.find_relay_pid() != first


def test_relay_ends_with_the_agent(world):
    status = pathlib.Path(f"/proc/{wait_until(world.find_relay_pid)}/cmdline")
    world.agent.kill()
    wait_until(lambda: not (status.exists() and status.read_bytes()))


@pytest.mark.parametrize(
    ("config", "entries"),
    [
        ('meta_addrs = { 1 = "127.0.0.1:1", 2 = "127.0.0.1:2" }', 7),
        ('meta_addrs = { 1 = "127.0.0.1:1" }', 1),  # the server derives a topic's replicas from this number
        ('roles = ["meta", "broker"]\nmeta_addrs = { 1 = "127.0.0.1:1" }', 0),
        ("not TOML", 0),
    ],
)
def test_server_gets_the_relay_in_place_of_the_members(stopped, config, entries):
    with stopped.run_agent(config):
        assert len(stopped.addresses) == entries and "127.0.0.1:1" not in stopped.addresses


def view(node, applied=10, last_log=None, leader=1, term=1, voters=(1, 2, 3)):
    state, nodes = "Leader" if node == leader else "Follower", dict.fromkeys(voters, "")
    return RaftGroupView(
        node, state, term, leader, last_log or applied, applied, (frozenset(voters),), nodes, 0, True
    )


@pytest.mark.parametrize(
    ("views", "known_applied", "writer", "reader"),
    [
        ([view(1, 3, leader=2), view(2, leader=2)], None, 2, 2),
        ([view(1), view(2, leader=2, term=2)], None, 2, 2),
        ([view(1), view(3, leader=2, term=2)], None, None, 1),  # member 1 has been deposed
        ([view(1), view(2, leader=None, term=9)], None, 1, 1),  # member 2 is cut off from the leader
        ([view(3, 1, leader=3, voters=(3,)), view(1)], None, 1, 1),
        ([view(2, 9), view(3)], None, None, 3),
        ([view(2, 9), view(3, 9, last_log=10)], None, None, None),  # the last entry may be acknowledged
        ([view(2)], None, None, None),
        ([view(2)], 10, None, 2),
        ([view(2, 9)], 10, None, None),
        ([], 0, None, None),
    ],
)
def test_no_call_goes_to_a_member_that_may_lack_a_write(views, known_applied, writer, reader):
    statuses = {each.id: {"data_0": each} for each in views}
    chosen = [
        rules.choose_member(rules.classify(path), statuses, known_applied)
        for path in ("/service/CreateSession", "/service/ListSession")
    ]
    assert chosen == [writer, reader]


@pytest.mark.parametrize(
    ("method", "group", "needs_leader"),
    [
        ("Heartbeat", "metadata_0", True),
        ("ListTopicRewriteRule", "metadata_0", False),
        ("CreateTopic", "data_0", True),
        ("GetOffsetData", "offset_0", False),
    ],
)
def test_method_names_its_raft_group(method, group, needs_leader):
    assert rules.classify(f"/meta.service.mqtt.MqttService/{method}") == (group, needs_leader)


def test_path_is_found_in_the_table_of_earlier_header_blocks():
    decoder = header_blocks.PathDecoder()
    coded_name = bytes.fromhex("f1e3c2e5f23a6ba0ab90f4ff")  # www.example.com
    assert decoder.decode(b"\x44\x8c" + coded_name + b"\x40\x01a\x01b") == "www.example.com"
    assert decoder.decode(b"\x3f\xe1\x1f\xbe\xbf") == "www.example.com"
    assert decoder.decode(header_blocks.encode({"long": "x" * 300, ":path": "/" * 127})) == "/" * 127
    for damaged in (b"\xc5", b"\x44\x05ab", b"\x7f"):
        with pytest.raises(ValueError, match="header block"):
            decoder.decode(damaged)
