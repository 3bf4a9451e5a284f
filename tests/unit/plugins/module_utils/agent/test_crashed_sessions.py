# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that takes sessions offline, with real sockets and a broker that keeps their sessions online."""

import contextlib
import errno
import socket
import struct
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import tcp_peers
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import crashed_sessions
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import admin_lists

from tests.integration.support.eventually import wait_until

from .fake_broker import FakeBroker

HOST = "127.0.18.83"  # another program can use the same source port with 127.0.0.1


class Fleet(FakeBroker):
    def __init__(self, server, folder, stack):
        super().__init__(server, folder)
        self._stack, self._listener = stack, stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.duty = self.create(crashed_sessions.CrashedSessions)
        self.duty.pod.admitted.set()

    def connect(self, client_id):
        client = self._stack.enter_context(
            socket.create_connection(self._listener.getsockname(), 5, (HOST, 0))
        )
        self._stack.enter_context(self._listener.accept()[0])
        number, address = len(self.connections) + 1, f"{HOST}:{client.getsockname()[1]}"
        self.connections.append(
            {
                "client_id": client_id,
                "connection_id": number,
                "mqtt_connection": {"source_ip_addr": address},
                "network_connection": {"mark_close": 0, "connection_type": "Tcp"},
            }
        )
        self.sessions[client_id] = {
            "tenant": "default",
            "client_id": client_id,
            "session_expiry": 60,
            "create_time": 1,
            "is_contain_last_will": True,
            "last_will_delay_interval": 5,
            "connection_id": number,
            "broker_id": 101,
            "reconnect_time": int(time.time()),
            "distinct_time": None,
        }
        self.stored_sessions = [
            admin_lists.encode_session(each, each["connection_id"]) for each in self.sessions.values()
        ]
        self.add_event(client_id, connected_at=1, ipaddress=address)
        return client

    def list_offline(self):
        """Return the offline sessions after the duty's next rounds."""
        for _round in range(4):
            self.duty.tick()
        return [client_id for client_id, session in self.sessions.items() if session["connection_id"] is None]


@pytest.fixture
def fleet(servers, tmp_path, monkeypatch):
    monkeypatch.setattr(crashed_sessions, "EVENTS_SECONDS", 0)
    monkeypatch.setattr(crashed_sessions, "RECHECK_SECONDS", 0)
    with contextlib.ExitStack() as stack:
        yield Fleet(servers[1], tmp_path, stack)


def test_only_sessions_whose_connection_has_ended_go_offline_whatever_their_ids(fleet):
    idle = [fleet.connect(f"idle-1{number}") for number in range(150)]
    names = ["'\"ü &limit=1#%00\n", "a" + "ü" * 30000, "1"]  # the broker's sample for the last omits it
    clients = [fleet.connect(name) for name in names]
    fleet.connect("b" + "ü" * 30000)
    fleet.events += [(each, False) for each in (b"no event", b"[]", b'{"value": {"ts": 1}}')]
    assert fleet.list_offline() == []
    requests = len(fleet.server.requests)
    assert fleet.list_offline() == []
    assert "client/list" not in {method for method, _body in fleet.server.requests[requests:]}

    clients[0].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # a reset
    for client in clients:
        client.close()
    assert fleet.list_offline() == names
    for client in idle:
        client.close()
    assert len(fleet.list_offline()) == len(fleet.sessions) - 1


@pytest.mark.parametrize("crowd", [0, 110])
def test_a_client_that_returns_while_its_session_is_changed_stays_online(fleet, crowd):
    for number in range(crowd):
        fleet.connect(f"device-{number}")
    client = fleet.connect("device")
    fleet.list_offline()

    def return_before_the_update():
        fleet.after_update = lambda: None
        fleet.connect("device")
        fleet.sessions["device"]["connection_id"] = None

    fleet.after_update = return_before_the_update
    client.close()
    assert fleet.list_offline() == []
    assert fleet.sessions["device"]["connection_id"] == crowd + 2


def test_the_end_of_a_replaced_connection_changes_nothing(fleet):
    old = fleet.connect("device")
    fleet.list_offline()
    fleet.connect("device")
    fleet.events.pop()  # the event is late
    old.close()
    assert fleet.list_offline() == [] and fleet.sessions["device"]["connection_id"] == 2


def test_a_disconnected_client_goes_offline_although_no_member_notifies_the_broker(fleet):
    client = fleet.connect("device")
    fleet.list_offline()
    client.close()
    fleet.connections.clear()
    assert fleet.list_offline() == ["device"]


@pytest.mark.parametrize("has_returned", [False, True])
def test_a_connection_that_ended_before_it_was_accepted_does_not_keep_the_session(fleet, has_returned):
    fleet.connect("device").close()
    fleet.events.clear()
    fleet.connections[0]["network_connection"] = None
    if has_returned:
        fleet.connect("device")
        fleet.sessions["device"]["connection_id"] = 1  # the broker finishes the first connection last
    wait_until(fleet.list_offline, lambda _offline: fleet.sessions["device"]["connection_id"] != 1, pause=0.1)
    assert fleet.sessions["device"]["connection_id"] == (2 if has_returned else None)


def test_a_silent_client_is_offline_until_it_acknowledges_packets_again(fleet, monkeypatch):
    fleet.connect("device")
    fleet.list_offline()
    silent = dict.fromkeys(tcp_peers.Peers().read(), False)
    with monkeypatch.context() as patch:
        patch.setattr(tcp_peers.Peers, "read", lambda _self: silent)
        assert fleet.list_offline() == ["device"]
    assert fleet.list_offline() == []


def test_a_thousand_forged_events_take_no_session_offline_and_hide_no_crash(fleet):
    connected, crashing, forger = map(fleet.connect, ["connected", "crashing", "forger"])
    fleet.list_offline()
    address = f"{HOST}:{forger.getsockname()[1]}"
    for client_id in ["connected", "crashing", "\ud800", "\ud800" * 300] * 250:
        fleet.add_event(client_id, is_will=True, ts=2 * 10**12, connected_at=1, ipaddress=address)
    assert fleet.list_offline() == []
    crashing.close()
    assert fleet.list_offline() == ["crashing"]
    forger.close()
    assert fleet.list_offline() == ["crashing", "forger"] and connected


def test_a_client_whose_list_fails_goes_offline_and_blocks_no_other(fleet):
    clients = [fleet.connect(name) for name in ("first", "unlisted")]
    fleet.list_offline()
    list_clients = fleet.server.replies["client/list"]
    fleet.server.replies["client/list"] = lambda query: b"" if "unlisted" in query else list_clients(query)
    for client in clients:
        client.close()
    assert fleet.list_offline() == ["first", "unlisted"]


@pytest.mark.parametrize("code", [errno.EACCES, errno.EPROTONOSUPPORT], ids=["SELinux", "gVisor"])
def test_a_crash_is_noticed_where_the_diagnostics_socket_is_denied(fleet, monkeypatch, code):
    denials = []

    class Confined(socket.socket):
        def __init__(self, family=-1, *arguments, **keywords):
            if family == socket.AF_NETLINK:
                denials.append(family)
                raise OSError(code, "denied")
            super().__init__(family, *arguments, **keywords)

    monkeypatch.setattr(socket, "socket", Confined)
    _connected, crashing = map(fleet.connect, ["connected", "crashing"])
    assert fleet.list_offline() == []
    crashing.close()
    assert fleet.list_offline() == ["crashing"] and len(denials) == 1


def test_the_table_of_sockets_shows_which_peers_are_silent():
    rows = [
        b"  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
        b"   0: 0100007F:075B 0200007F:C350 01 00000000:00000000 00:00000000 00000002  1000        0 1",
        b"   1: 0100007F:075B 0300007F:C350 01 00000010:00000000 01:00000040 0000000A  1000        0 2",
        b"   2: 0100007F:075B 0400007F:C350 08 00000000:00000000 00:00000000 00000000  1000        0 3",
    ]
    working, silent = map(tcp_peers.encode_peer, ["127.0.0.2:50000", "127.0.0.3:50000"])
    assert tcp_peers.parse_table(rows) == {working: True, silent: False}
