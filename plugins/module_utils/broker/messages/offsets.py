# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the consumer offsets that point beyond the last message of their shard.

A backup copies the raft leader, which has the offsets, after the other members. A lost volume has the same
effect. The subscriber would silently skip new messages until the shard has reached its offset.
"""

from __future__ import annotations

import math
import typing as t
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor

from ...base.errors import Refused, Unreachable
from ...base.run_guard import raise_if_run_must_stop
from ...base.wait import describe_wait
from ...cluster.broker.broker_names import BROKER_ID, get_pod_name
from ...engine.context import ModuleContext
from ...k8s.http.connections import MAX_POOL_CONNECTIONS
from ...server import consumer_offsets
from ...server.calls import LONG_LIST_TIMEOUT_SECONDS
from ...server.consumer_offsets import Group, Offset
from ...server.mqtt_calls import MqttClient
from ...server.protocol import GrpcCall, MalformedReply
from ...server.shard_calls import read_shard_offsets
from ...server.shards import Shard
from ..members import Members
from .topics import list_shards

# A member that is still starting knows no shard. Taking that for 0 would deliver all messages again.
UNKNOWN_END = 2**64
RETRY_SECONDS = 15.0
SAMPLE_SIZE = 40  # each offset costs two requests
SAMPLE_THREADS = 8  # each further thread costs a TLS handshake

T = t.TypeVar("T")


class Rewind(t.NamedTuple):
    """The write that moves an offset back to the end of its shard."""

    topic: str
    write: GrpcCall


def plan_rewinds(ctx: ModuleContext, members: Members, pod_by_id: Mapping[int, str]) -> list[GrpcCall]:
    """Return the writes that move each such offset on these nodes to the end of its shard.

    The broker must be stopped for the writes, because it caches offsets.

    :param pod_by_id: the pod that answers for each node.
    :raises Refused: a read has failed repeatedly.
    """
    for _attempt in ctx.waiter.poll(1.0, RETRY_SECONDS):
        try:
            return [each.write for each in _find_past_end(members, pod_by_id)]
        except (Refused, Unreachable, MalformedReply) as error:
            text = f"Cannot check the consumer offsets. {error}"
            describe_wait(text)
    raise Refused("unknown_fact", text)


def sample_topics_past_end(
    members: Members, broker_name: str, listed: Sequence[Shard] | None = None
) -> list[str]:
    """Return the running broker's topics in which an offset is past the end, from a fixed sample of offsets.

    :param listed: the cluster's shards; None if they have not been read yet.
    :raises PcError: a read has failed.
    """
    pod_by_id = {BROKER_ID: get_pod_name(broker_name)}
    found = _find_past_end(members, pod_by_id, is_sample=True, listed=listed)
    return sorted({each.topic for each in found})


def list_shortened_topics(mqtt: MqttClient, broker_pod: str, expected_ends: Mapping[str, int]) -> list[str]:
    """Return the topics whose shards end earlier than expected. ``expected_ends`` is by the shard's name."""
    shortened = []
    for shard in list_shards(mqtt):
        if shard.name in expected_ends:
            stored = read_shard_offsets(mqtt.kube, mqtt.namespace, broker_pod, mqtt.profile, shard)
            if not stored or stored.end < expected_ends[shard.name]:
                shortened.append(shard.topic)
    return shortened


def _find_past_end(
    members: Members,
    pod_by_id: Mapping[int, str],
    is_sample: bool = False,
    listed: Sequence[Shard] | None = None,
) -> list[Rewind]:
    """Read the offsets, and then the ends. In the other order, a subscriber could pass an end meanwhile.

    :param is_sample: the broker is serving, and only a few offsets are read.
    """
    mqtt = members.mqtt
    subscriptions = mqtt.list_subscriptions()
    last_segments = {shard.name: shard for shard in listed or list_shards(mqtt)} if subscriptions else {}
    shards = {name: shard for name, shard in last_segments.items() if shard.leader in pod_by_id}
    if not shards:
        return []

    # On a controller that is short of CPU, dozens of parallel TLS handshakes outlast the usual timeout.
    timeout_seconds = None if is_sample else LONG_LIST_TIMEOUT_SECONDS

    def read_offsets(group: Group) -> list[tuple[Group, Offset]]:
        raise_if_run_must_stop()  # thousands of reads can take minutes
        offsets = mqtt.read_list(group.build_read_request(), consumer_offsets.decode_offset, timeout_seconds)
        return [(group, offset) for offset in offsets if offset.shard in shards and offset.position]

    def read_end(name: str) -> int:
        raise_if_run_must_stop()
        shard = shards[name]
        if stored := read_shard_offsets(
            mqtt.kube, mqtt.namespace, pod_by_id[shard.leader], mqtt.profile, shard, timeout_seconds
        ):
            return stored.end
        return 0 if shard.leader == BROKER_ID and not is_sample else UNKNOWN_END

    def select(items: Iterable[T]) -> list[T]:
        return _spread_sample(items) if is_sample else list(items)

    topics = {shard.topic for shard in shards.values()}
    groups = {group for each in select(subscriptions) for group in consumer_offsets.list_groups(each, topics)}
    if not is_sample:
        groups.update(mqtt.read_list(consumer_offsets.LIST_SHARE_GROUPS, consumer_offsets.decode_share_group))
    with ThreadPoolExecutor(SAMPLE_THREADS if is_sample else MAX_POOL_CONNECTIONS) as pool:
        offsets = select(pair for pairs in pool.map(read_offsets, select(groups)) for pair in pairs)
        names = sorted({offset.shard for _group, offset in offsets})
        ends = dict(zip(names, pool.map(read_end, names)))
    return [
        Rewind(shards[offset.shard].topic, group.build_move_request(offset, ends[offset.shard]))
        for group, offset in offsets
        if offset.position > ends[offset.shard]
    ]


def _spread_sample(items: Iterable[T]) -> list[T]:
    """Return the same evenly spaced items in every run, so that a repair finds what ``status`` found."""
    ordered = sorted(items, key=repr)
    return ordered[:: math.ceil(len(ordered) / SAMPLE_SIZE) or 1]
