# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves consumer offsets back that point beyond the last message of a member's shard.

A backup copies the raft leader, which has the offsets, after the other members. A lost volume has the same
effect. The subscriber would silently skip new messages until the shard has reached its offset.
"""

from __future__ import annotations

import functools
from concurrent.futures import ThreadPoolExecutor

from ..cluster.broker_names import BROKER_ID
from ..errors import Refused, Unreachable
from ..k8s.http.connections import MAX_POOL_CONNECTIONS
from ..operation.run_context import RunContext
from ..server import consumer_offsets
from ..server.consumer_offsets import Group
from ..server.protocol import MalformedReply
from ..server.shard_calls import read_shard_offsets, read_shards
from .members import Members

# A member that is still starting knows no shard. Taking that for 0 would deliver all messages again.
UNKNOWN_END = 2**64


def rewind_offsets(run: RunContext, members: Members, is_broker_empty: bool = False) -> None:
    """Move each such offset to the end of its shard. The broker must be stopped, as it caches offsets.

    :param is_broker_empty: the broker will start on a new volume, so its own shards end at 0.
    """
    cluster, mqtt = members.spec, members.mqtt
    subscriptions = mqtt.list_subscriptions()
    listed = read_shards(run.kube, cluster.namespace, mqtt.pods[0], cluster.profile) if subscriptions else []
    if listed is None:
        raise Refused(
            "unknown_fact",
            "Cannot check the consumer offsets: could not read the list of message shards from pod"
            f" {mqtt.pods[0]}.",
        )
    pods = {cluster.profile.member_id(ordinal): f"{cluster.name}-{ordinal}" for ordinal in cluster.ordinals}
    last_segments = {shard.name: shard for shard in listed}
    nodes = {node for node, pod in pods.items() if pod in mqtt.pods} | (
        {BROKER_ID} if is_broker_empty else set()
    )
    shards = {name: shard for name, shard in last_segments.items() if shard.leader in nodes}

    @functools.cache
    def read_end(name: str) -> int:
        shard = shards[name]
        if shard.leader == BROKER_ID:
            return 0
        try:
            stored = read_shard_offsets(
                run.kube, cluster.namespace, pods[shard.leader], cluster.profile, shard
            )
        except (Unreachable, MalformedReply) as error:
            raise Refused("unknown_fact", f"Cannot check the consumer offsets: {error}") from error
        return stored.end if stored else UNKNOWN_END

    def rewind(group: Group) -> int:
        run.waiter.check()
        offsets = mqtt.read_list(group.build_read_request(), consumer_offsets.decode_offset)
        beyond = [each for each in offsets if each.shard in shards and each.position > read_end(each.shard)]
        for offset in beyond:
            mqtt.write(group.build_move_request(offset, read_end(offset.shard)))
        return len(beyond)

    topics = {shard.topic for shard in shards.values()}
    groups = mqtt.read_list(consumer_offsets.LIST_SHARE_GROUPS, consumer_offsets.decode_share_group)
    groups += (group for each in subscriptions for group in consumer_offsets.list_groups(each, topics))
    with ThreadPoolExecutor(MAX_POOL_CONNECTIONS) as pool:
        if count := sum(pool.map(rewind, groups)):
            run.log(f"moved {count} consumer offset(s) back to the last stored message")
