# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that assigns shared groups, against a server that chooses their leaders as RobustMQ does."""

import json
import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import shared_groups
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.grpc import CallFailed
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import share_groups
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import encode_frame
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    decode_protobuf_fields,
)

from tests.integration.support.members.broker_records import encode_bincode

from ..server.group_store import BROKER, GroupStore
from .agent_process import create_duty
from .fake_members import HANGS, TRAILER, build_stream
from .node_records import build_record

EMPTY_REPLY = encode_frame(b"") + TRAILER


class World:
    """One server that answers as the raft leader and as the broker."""

    def __init__(self, server, folder):
        self.server, self.store, self.filters, self.now = server, GroupStore(), [], 1000.0
        self.rejected, self.damaged = set(), []
        self.nodes = [*map(build_record, (1, 2, 3)), build_record(BROKER, ("broker", "engine"))]
        server.replies |= {
            "NodeList": lambda _body: build_stream(self.nodes),
            "ListSubscribe": lambda _body: build_stream(
                encode_bincode("default", "id", each, 0) for each in self.filters
            ),
            "ListShareGroup": self.list_groups,
            "CreateShareGroup": lambda body: self.write(self.store.create, body),
            "DeleteShareGroup": lambda body: self.write(self.store.delete, body),
            "list": self.count_groups,
        }
        self.duty = create_duty(shared_groups.SharedGroups, folder, server.server_port)
        self.duty.pod.admitted.set()

    def list_groups(self, body):
        groups = self.store.list_groups(decode_protobuf_fields(body[5:]).get(1, b"").decode())
        records = (encode_bincode("id", each.tenant, each.name, each.leader, bytes(4), 0) for each in groups)
        return build_stream([*self.damaged, *records])

    def count_groups(self, _query):
        count = sum("/" in each.name for each in self.store.groups.values())
        return json.dumps({"code": 0, "data": {"data": [], "total_count": count}}).encode()

    def write(self, change, body):
        tenant, name = (each.decode() for each in decode_protobuf_fields(body[5:]).values())
        if name in self.rejected:
            return b""
        change(tenant, name)
        return EMPTY_REPLY

    def subscribe(self, names, tenant="default"):
        """Return the leaders of these new groups."""
        self.filters += [f"$share/{name}" for name in names if tenant == "default"]
        return {self.store.create(tenant, name).leader for name in names}

    def run(self, ticks=4, seconds=2):
        """Return the number of raft writes."""
        before = self.store.writes
        for _tick in range(ticks):
            self.duty.tick()
            self.now += seconds
        return self.store.writes - before

    def list_leaders(self):
        return {each.leader for each in self.store.groups.values() if "/" in each.name}


@pytest.fixture
def world(servers, tmp_path, monkeypatch):
    world = World(servers[1], tmp_path)
    monkeypatch.setenv("ROBUST_MQ_SERVER_BROKER_ID", str(BROKER))
    monkeypatch.setattr(
        shared_groups, "time", types.SimpleNamespace(monotonic=lambda: world.now, thread_time=float)
    )
    monkeypatch.setattr(share_groups, "MIN_CAPACITY", 20)
    monkeypatch.setattr(share_groups, "REFILLED_CAPACITY", 22)
    return world


def build_names(prefix, count):
    return [f"{prefix}{number}/jobs" for number in range(count)]


def test_cluster_without_shared_groups_gets_no_writes_and_only_the_broker_is_polled(world):
    assert world.run() == 0
    world.server.requests.clear()
    assert world.run() == 0 and {method for method, _body in world.server.requests} == {"list"}


def test_reserve_is_refilled_so_that_no_new_group_goes_to_a_member(world):
    world.subscribe(["first/jobs"])
    world.run()
    for batch in range(5):
        assert world.subscribe(build_names(f"batch{batch}-", 15)) == {BROKER}
        assert world.run() == 3 * 15
    assert world.run(seconds=600) == 0 and world.duty.problem == ""


def test_burst_that_outruns_the_reserve_is_repaired_in_every_tenant(world):
    names = [
        *build_names("burst", 60),
        "/",
        "ü\0\n/#",
        "x" * 65000 + "/y",
        "placement-center-placeholder-1/x",
    ]
    for tenant in ("default", "acme"):  # the list of all groups has each name only once
        assert world.subscribe(names, tenant) > {BROKER}
    world.run()
    assert world.list_leaders() == {BROKER} and world.run(seconds=600) == 0
    assert sum("/" in each.name for each in world.store.groups.values()) == 2 * len(names)


def test_deleted_group_returns_also_if_its_repair_was_interrupted(world, monkeypatch):
    world.subscribe(["a/jobs", "b/jobs"])
    world.run()
    world.store.delete("default", "a/jobs")
    world.store.groups["default/b/jobs"] = world.store.groups["default/b/jobs"]._replace(leader=1)
    with monkeypatch.context() as patch, pytest.raises(CallFailed):
        patch.setattr(shared_groups, "WRITE_SECONDS", 0.2)
        patch.setitem(world.server.replies, "CreateShareGroup", HANGS)
        world.run()
    world.run(ticks=12)
    assert [world.store.groups[f"default/{each}/jobs"].leader for each in "ab"] == [BROKER, BROKER]


def test_rejected_group_and_damaged_record_cost_only_themselves(world):
    world.subscribe(build_names("group", 8))
    world.rejected, world.damaged = {"group0/jobs"}, [b"\xff" * 40]
    world.run(ticks=8)
    assert [
        each.name for each in world.store.list_groups() if "/" in each.name and each.leader != BROKER
    ] == ["group0/jobs"]
    assert world.duty.problem and "group0" not in world.duty.problem


@pytest.mark.parametrize("is_undone", [lambda name: "/" in name, lambda name: "/" not in name])
def test_raft_comes_to_rest_if_the_server_undoes_every_repair(world, is_undone):
    world.subscribe(["a/jobs"])
    writes = []
    for _hour in range(48):
        world.store.groups = {
            key: each for key, each in world.store.groups.items() if not is_undone(each.name)
        }
        writes.append(world.run(ticks=1, seconds=3600))
    assert sum(map(bool, writes[24:])) <= 2 and world.duty.problem


def test_placeholders_never_make_the_list_too_long_for_the_brokers_start(world, monkeypatch):
    monkeypatch.setattr(share_groups, "MAX_LIST_BYTES", 12000)
    world.subscribe(build_names("group", 60))
    world.run()
    assert len(world.list_groups(bytes(5))) < 12000
    assert world.run(seconds=600) == 0 and "too many" in world.duty.problem


def test_groups_are_left_alone_while_another_broker_is_registered(world):
    world.nodes.append(build_record(102, ("broker",)))
    world.subscribe(["a/jobs"])
    assert world.run() == 0


@pytest.mark.parametrize("is_starting", [True, False])
def test_no_client_makes_the_list_of_groups_too_long_for_a_servers_start(world, is_starting):
    world.subscribe(["ordinary/jobs", *build_names("x" * 60000, 80)])
    world.duty.prepare() if is_starting else world.run()
    names = [each.name for each in world.store.groups.values()]
    assert "ordinary/jobs" in names and sum(map(len, names)) < share_groups.MAX_LIST_BYTES
    world.run(seconds=600)
    assert world.run(seconds=600) == 0 and world.list_leaders() == {BROKER}
    assert world.subscribe(["later/jobs"]) == {BROKER}
