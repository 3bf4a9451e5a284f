# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that removes a member's role ``engine``, against prepared replies."""

import re
import socket

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import engine_role
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import (
    encode_frame,
    encode_message_field,
)

from .agent_process import create_duty
from .fake_members import ENDLESS, TRAILER, build_stream
from .node_records import build_record

BROKER = build_record(101, ("broker", "engine"))


class Leader:
    """Member 1, which stores the registration of member 2."""

    def __init__(self, server):
        self.others, self.own, self.registered = [BROKER], [], []
        server.replies |= {
            "Get": build_stream([b"on-broker"]),
            "NodeList": lambda _body: build_stream(self.others + self.own),
            "RegisterNode": self.register,
        }

    def register(self, body):
        self.registered.append(body)
        self.own = [body[body.index(b"\1" + bytes(7) + b"\4") :]]
        return encode_frame(b"") + TRAILER


@pytest.fixture
def leader(servers):
    return Leader(servers[1])


@pytest.fixture
def duty(servers, tmp_path):
    servers[2].replies["UpdateCache"] = encode_frame(b"") + TRAILER
    return create_duty(engine_role.EngineRole, tmp_path, servers[2].server_port)


@pytest.mark.parametrize("host", ["h", "[fd00::1]", "m" * 253])
def test_role_is_removed_whenever_it_returns_and_checks_are_rare_once_the_engine_listens(leader, duty, host):
    with socket.socket() as engine:
        engine.bind(("127.0.0.1", 0))
        with_role, without = (
            build_record(roles=roles, host=host, engine_port=engine.getsockname()[1])
            for roles in (("meta", "engine"), ("meta",))
        )
        leader.own = [without]  # of the last start
        assert duty.tick() == 0 and not leader.registered
        leader.own = [with_role]
        assert duty.tick() == 0
        engine.listen()
        assert duty.tick() == engine_role.IDLE_SECONDS
        leader.own = [with_role]
        assert [duty.tick(), duty.tick()] == [0.1, engine_role.IDLE_SECONDS]
    assert leader.registered == [encode_frame(encode_message_field(1, without))] * 2


@pytest.mark.parametrize(
    "key, roles, is_started, sends_wills",
    [
        (b"on-broker", ("meta",), True, False),
        (b"on-broker", ("meta",), False, True),  # the start would load the stored record over the change
        (b"on-all-nodes", ("meta",), True, True),
        (b"on-broker", ("meta", "broker"), True, True),
    ],
)
def test_started_member_without_clients_leaves_last_wills_to_the_broker(
    servers, leader, duty, key, roles, is_started, sends_wills
):
    with socket.socket() as engine:
        engine.bind(("127.0.0.1", 0))
        if is_started:
            engine.listen()
        servers[1].replies["Get"] = build_stream([key])
        leader.own = [build_record(roles=roles, engine_port=engine.getsockname()[1])]
        duty.tick()
        duty.tick()
    updates = [body for method, body in servers[2].requests if method == "UpdateCache"]
    assert (not updates) == sends_wills
    assert sends_wills or b"$last-will-message" in updates[-1]


def test_member_gets_its_own_timers_once_and_loads_their_offsets_before_they_could_be_reset(
    servers, leader, duty
):
    with socket.create_server(("127.0.0.1", 0)) as engine:
        leader.own = [build_record(roles=("meta",), engine_port=engine.getsockname()[1])]
        for _tick in range(3):
            duty.tick()
    calls = [(method, body) for method, body in servers[2].requests if method in ("UpdateCache", "list")]
    shard, load, segment, topics, repeated = calls
    assert load == ("list", b'{"shard_name": "placement-center-timers"}')
    update_segment, create_segment = b"\x10\1\x18\x0a", b"\x18\x0a"
    assert update_segment in shard[1] and update_segment not in segment[1] and create_segment in segment[1]
    assert topics == repeated
    _start, wills, delayed, timers = re.split(rb"\$last-will-message|\$delay-\w+-index", topics[1])
    assert [b"placement-center-timers" in record for record in (wills, delayed, timers)] == [
        False,
        False,
        True,
    ]


@pytest.mark.parametrize(
    "value, others, roles",
    [
        (b"on-all-nodes", [BROKER], ("meta", "engine")),
        (b"", [BROKER], ("meta", "engine")),
        (b"on-broker", [], ("meta", "engine")),
        (b"on-broker", [build_record(101, ("broker",))], ("meta", "engine")),
        (b"on-broker", [BROKER], ("meta", "broker", "engine")),
    ],
)
def test_member_keeps_the_role_without_the_key_without_another_engine_or_as_a_broker(
    servers, leader, duty, value, others, roles
):
    servers[1].replies["Get"] = build_stream([value])
    leader.others, leader.own = others, [build_record(roles=roles)]
    duty.tick()
    assert not leader.registered


@pytest.mark.parametrize("tenants", [[], ["member"], ["a", "b", "c"]])
def test_registration_of_the_main_branch_loses_only_its_engine_role(leader, duty, tenants):
    leader.own = [build_record(tenants=tenants)]
    duty.tick()
    assert not duty.problem and leader.own == [build_record(roles=["meta"], tenants=tenants)]


@pytest.mark.parametrize(
    "record",
    [
        build_record(listeners=10),
        build_record(listeners=12),
        build_record(listeners=12, tenants=["a"]),
        build_record() + b"\0",
        build_record()[:-1],
        b"\xff" * 40,
    ],
    ids=["older", "newer", "newer with tenants", "longer", "shorter", "huge count"],
)
def test_registration_of_an_unknown_format_is_never_rewritten(leader, duty, record):
    leader.own = [record]
    duty.tick()
    assert duty.problem and not leader.registered
    leader.own.append(build_record())
    duty.tick()
    assert not duty.problem and len(leader.registered) == 1


@pytest.mark.parametrize("reply", [b"", b"<html>", ENDLESS, build_stream([BROKER, build_record()])[:-20]])
def test_nothing_is_registered_from_an_incomplete_list(servers, leader, duty, reply):
    servers[1].replies["NodeList"] = reply
    assert duty.tick() == 0.1 and not leader.registered
