# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sees to it that the broker can use each topic that it creates, and so keeps the topic's first message.

The leader stores a record, and then sends it to the broker, which waits for it. That fails in three ways:

- A leader that starts or stops sends nothing, and a repeated request only finds that the record exists.
- The broker uses a new shard before it has set the shard's offsets, if the reply overtakes that step.
- A starting member offers to store topics until its agent has withdrawn the offer.
"""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Iterator

from ...server import engine_role, shard_records, shards
from ...server.cache_updates import CacheUpdate, Resource, build_requests
from ...server.mqtt_records import build_request, decode_topic
from ...server.protocol import GrpcCall, MalformedReply, extract_first_message
from ..broker_records import decode_readable
from ..grpc import TIMEOUT_SECONDS, CallFailed, Endpoint
from ..rules.call_relay import classify, has_finished_starting
from ..volume.own_shards import read_offsets
from .routes import Routes

CREATE_TOPIC, CREATE_SHARD = "/CreateTopic", "/CreateShard"
# How long the leader's own update may take. Two updates at once could reset the offsets of a shard in use.
UPDATE_SECONDS, DOUBTFUL_UPDATE_SECONDS = 1.0, 0.1
SETTLE_SECONDS = 0.02  # the broker reports a shard's offsets one step before it can use them
POLL_SECONDS = 0.01
START_SECONDS = 3.0  # a member that has answered for this long holds up no shard
RESTART_SECONDS = 0.25  # no member restarts faster
ANNOUNCE_SECONDS = 10.0  # the broker waits no longer for a record


class NewTopics:
    """Its methods run in the threads of the calls."""

    def __init__(self, routes: Routes, broker_address: str) -> None:
        self._routes, self._broker_address = routes, broker_address
        self._shard_requests: dict[bytes, threading.Event] = {}  # by the name of a new topic

    def prepare(self, call: GrpcCall) -> None:
        """Take note of a call before its first attempt."""
        if call.path.endswith(CREATE_TOPIC):
            self._routes.refresh(RESTART_SECONDS)
        elif call.path.endswith(CREATE_SHARD) and (event := self._shard_requests.get(_get_field(call, 4))):
            event.set()

    def wait_for_starting_members(self, call: GrpcCall, leader_address: str) -> None:
        """Delay the request for a shard while a member could still offer to store it."""
        while call.path.endswith(CREATE_SHARD) and (ids := self._routes.list_returned_ids(START_SECONDS)):
            with contextlib.suppress(CallFailed):
                records = Endpoint(leader_address).stream(shards.LIST_NODES, TIMEOUT_SECONDS)
                nodes = decode_readable(records, engine_role.decode_registration)
                # A starting leader lists no node at first.
                if ids <= {node.id for node in nodes if has_finished_starting(node, time.time())}:
                    return
            time.sleep(2 * POLL_SECONDS)

    @contextlib.contextmanager
    def complete(self, call: GrpcCall, is_doubtful: bool) -> Iterator[None]:
        """Surround the reply to a successful call.

        :param is_doubtful: an earlier attempt has failed.
        """
        seconds = DOUBTFUL_UPDATE_SECONDS if is_doubtful else UPDATE_SECONDS
        if call.path.endswith(CREATE_SHARD) and not self._wait_for_offsets(_get_field(call, 1), seconds):
            self._announce(call)
        if not call.path.endswith(CREATE_TOPIC):
            yield
            return
        name = _get_field(call, 2)
        has_requested_shard = self._shard_requests.setdefault(name, threading.Event())
        yield
        if not has_requested_shard.wait(seconds):  # the broker does that as soon as it has the topic
            self._announce(call)
        self._shard_requests.pop(name, None)

    def _wait_for_offsets(self, shard: bytes, seconds: float) -> bool:
        """Return False if the broker has not heard of the shard."""
        broker, deadline = Endpoint(self._broker_address), time.monotonic() + seconds
        with contextlib.suppress(CallFailed):  # such as a release without this call
            while not read_offsets(broker, shard.decode("utf-8", "replace"), TIMEOUT_SECONDS):
                if time.monotonic() > deadline:
                    return False
                time.sleep(POLL_SECONDS)
        time.sleep(SETTLE_SECONDS)
        return True

    def _announce(self, call: GrpcCall) -> None:
        deadline = time.monotonic() + ANNOUNCE_SECONDS
        while time.monotonic() < deadline:
            if address := self._routes.choose(classify(call.path)):
                try:
                    updates = list(_read_records(Endpoint(address), call))
                except CallFailed:
                    self._routes.report_failure(address)
                    time.sleep(DOUBTFUL_UPDATE_SECONDS)
                    continue
                with contextlib.suppress(CallFailed):  # the broker then reports the topic as failed
                    for request in build_requests(updates):
                        Endpoint(self._broker_address).call(request, ANNOUNCE_SECONDS)
                return


def _get_field(call: GrpcCall, number: int) -> bytes:
    """Return a text in a request; empty if the request has an unknown format."""
    with contextlib.suppress(MalformedReply):
        if isinstance(
            value := shards.decode_protobuf_fields(extract_first_message(call.body)).get(number), bytes
        ):
            return value
    return b""


def _read_records(leader: Endpoint, call: GrpcCall) -> Iterator[CacheUpdate]:
    """Yield the stored records that a call has asked for. They can be those of an earlier request."""
    if call.path.endswith(CREATE_TOPIC) and (name := _get_field(call, 2)):
        records = leader.stream(build_request("ListTopic", _get_field(call, 1), name), TIMEOUT_SECONDS)
        for topic, record in decode_readable(records, lambda each: (decode_topic(each), each)):
            if topic.name.encode() == name and not topic.is_being_deleted:
                yield CacheUpdate(Resource.TOPIC, record)
    elif call.path.endswith(CREATE_SHARD) and (name := _get_field(call, 1)):
        shard = shard_records.build_read_request(name.decode("utf-8", "replace"))
        first_segment = GrpcCall(shards.LIST_SEGMENTS.path, shard.body)
        for resource, request in ((Resource.SHARD, shard), (Resource.SEGMENT, first_segment)):
            yield from (CacheUpdate(resource, record) for record in leader.stream(request, TIMEOUT_SECONDS))
