# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaves new topics, last wills and delayed messages to the broker.

The duty removes the role ``engine`` from the member's registration. A member needs that role to start, and
registers it at every start, before its storage engine opens a port. The member still serves the shards that
it has.
"""

from __future__ import annotations

import contextlib
import time

from ...server import member_topics
from ...server.duties import ENGINE_ROLE
from ...server.engine_role import KEY, ON_BROKER, Registration, decode_registration
from ...server.protocol import MalformedReply
from ...server.shards import LIST_NODES
from ..broker_cache import update_cache
from ..duty import Duty
from ..grpc import TIMEOUT_SECONDS, CallFailed, Endpoint
from ..leaders import Leaders
from ..rules.engine_role import has_broker_with_engine, has_role
from ..rules.raft_status import METADATA, get_own_id

IDLE_SECONDS, RETRY_SECONDS = 60.0, 2.0
START_SECONDS = 60.0  # for this long, a starting member is checked many times a second
MAX_NODES = 1000


class EngineRole(Duty):
    """Acts only while the playbooks' key is set, so a cluster without the managed broker stays as it is."""

    name = ENGINE_ROLE
    is_required = False  # the duty can act only on a server that runs
    _hurry_until = 0.0
    _has_found_leader = False
    _has_registered = False  # True once this start of the server has certainly registered
    _has_only_raft_role = False
    _has_timer_shard = False
    _engine_port = 0

    def tick(self) -> float:
        if not self._hurry_until:
            self.wait_for_port(self.pod.settings.grpc_port)
            self._hurry_until = time.monotonic() + START_SECONDS
        try:
            if self._check():
                return IDLE_SECONDS
        except CallFailed:
            if time.monotonic() > self._hurry_until:
                raise
            return 0.1
        if time.monotonic() > self._hurry_until:
            return RETRY_SECONDS
        return 0.1 if self._has_registered or not self._engine_port else 0

    def _check(self) -> bool:
        """Return whether nothing is left to do."""
        member = self.pod.connect(self.pod.settings.grpc_port)
        own_id, leader = get_own_id(member.read_status()), Leaders([member.address]).find(METADATA)
        if not self._has_found_leader:  # the server registers only now, however long it had no quorum
            self._has_found_leader, self._hurry_until = True, time.monotonic() + START_SECONDS
        if leader.read_key(KEY) != ON_BROKER:
            return True
        self._has_registered = self._has_registered or self.pod.is_listening(self._engine_port)
        is_removed = self._remove_role(leader, own_id)
        if self._has_registered and self._has_only_raft_role and own_id is not None:
            self._replace_topics(own_id)
        if self._has_registered or not self._engine_port:
            return is_removed
        # Waiting for the engine's port would be too slow: it opens only after the engine has checked all
        # shards (2 s for 500 topics).
        for _attempt in range(25 if time.monotonic() < self._hurry_until else 0):
            time.sleep(0.01)
            self._remove_role(leader, own_id)
        return False

    def _replace_topics(self, own_id: int) -> None:
        if not self._has_timer_shard:
            update_cache(self, member_topics.build_timer_shard(own_id))
            admin_api = self.pod.connect(self.pod.settings.http_port)
            admin_api.get(member_topics.LOAD_PATH, body=member_topics.LOAD_BODY)
            update_cache(self, [member_topics.build_timer_segment(own_id)])
            self._has_timer_shard = True
        # This is repeated, because the member gets the stored record if a topic is created again.
        update_cache(self, member_topics.build_topics())
        self.counters["wills_left"] += 1

    def _remove_role(self, leader: Endpoint, own_id: int | None) -> bool:
        """Return whether the member's registration was seen to need no change."""
        nodes, has_unknown_format = _list_nodes(leader)
        own = next((node for node in nodes if node.id == own_id), None)
        self._has_only_raft_role = own is not None and own.roles == ("meta",)
        is_unreadable = has_unknown_format and not own
        self.set_problem("the member's registration has an unknown format" if is_unreadable else "")
        # Before its first registration, a member expects the port of another member.
        if like := own or next((node for node in nodes if "meta" in node.roles), None):
            self._engine_port = int(like.engine_address.rpartition(":")[2])
        if own and has_role(own) and has_broker_with_engine(nodes):
            leader.call(own.build_request(is_engine=False))
            self.counters["removed"] += 1
            self.log("removed from this member's registration, so new topics go to the broker")
        return bool(own and not has_role(own))


def _list_nodes(leader: Endpoint) -> tuple[list[Registration], bool]:
    """Return the registrations that have the known format, and whether there are others."""
    nodes, count = [], 0
    for count, record in enumerate(leader.stream(LIST_NODES, TIMEOUT_SECONDS), 1):
        if count > MAX_NODES:
            raise CallFailed(f"NodeList at {leader.address}: the list has more than {MAX_NODES} nodes")
        with contextlib.suppress(MalformedReply):
            nodes.append(decode_registration(record))
    return nodes, len(nodes) < count
