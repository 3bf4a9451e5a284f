# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the consumer offsets that point beyond the last message of their shard.

A backup copies the raft leader, which has the offsets, after the other members. A lost volume has the same
effect. The subscriber would silently skip new messages until the shard has reached its offset.
"""

from __future__ import annotations

import functools
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..cluster.broker_names import BROKER_ID
from ..errors import Refused, Unreachable
from ..k8s.http.connections import MAX_POOL_CONNECTIONS
from ..operation.run_context import RunContext
from ..server import consumer_offsets
from ..server.consumer_offsets import Group
from ..server.protocol import GrpcCall, MalformedReply
from ..server.shard_calls import read_shard_offsets
from ..wait import describe_wait
from .members import Members
from .topics import list_shards

# A member that is still starting knows no shard. Taking that for 0 would deliver all messages again.
UNKNOWN_END = 2**64
RETRY_SECONDS = 15.0


def plan_rewinds(run: RunContext, members: Members, pod_by_id: t.Mapping[int, str]) -> list[GrpcCall]:
    """Return the writes that move each such offset on these nodes to the end of its shard.

    The broker must be stopped for the writes, because it caches offsets.

    :param pod_by_id: the pod that answers for each node.
    :raises Refused: a read has failed repeatedly.
    """
    for _attempt in run.waiter.poll(1.0, RETRY_SECONDS):
        try:
            return _read_rewinds(run, members, pod_by_id)
        except (Refused, Unreachable, MalformedReply) as error:
            text = f"Cannot check the consumer offsets. {error}"
            describe_wait(text)
    raise Refused("unknown_fact", text)


def _read_rewinds(run: RunContext, members: Members, pod_by_id: t.Mapping[int, str]) -> list[GrpcCall]:
    mqtt = members.mqtt
    subscriptions = mqtt.list_subscriptions()
    last_segments = {shard.name: shard for shard in list_shards(mqtt)} if subscriptions else {}
    shards = {name: shard for name, shard in last_segments.items() if shard.leader in pod_by_id}
    if not shards:
        return []

    @functools.cache
    def read_end(name: str) -> int:
        shard = shards[name]
        pod = pod_by_id[shard.leader]
        if stored := read_shard_offsets(run.kube, mqtt.namespace, pod, mqtt.profile, shard):
            return stored.end
        return 0 if shard.leader == BROKER_ID else UNKNOWN_END

    def plan_group(group: Group) -> list[GrpcCall]:
        run.waiter.check()
        return [
            group.build_move_request(offset, read_end(offset.shard))
            for offset in mqtt.read_list(group.build_read_request(), consumer_offsets.decode_offset)
            if offset.shard in shards and offset.position > read_end(offset.shard)
        ]

    topics = {shard.topic for shard in shards.values()}
    groups = mqtt.read_list(consumer_offsets.LIST_SHARE_GROUPS, consumer_offsets.decode_share_group)
    groups += (group for each in subscriptions for group in consumer_offsets.list_groups(each, topics))
    with ThreadPoolExecutor(MAX_POOL_CONNECTIONS) as pool:
        return [write for writes in pool.map(plan_group, groups) for write in writes]
