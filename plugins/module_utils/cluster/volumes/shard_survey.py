# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads where a cluster's message shards are, and how many messages the members' copies contain."""

from __future__ import annotations

import typing as t
from collections.abc import Container, Mapping
from concurrent.futures import ThreadPoolExecutor

from ...base.errors import Forbidden, Unreachable
from ...base.run_guard import sleep
from ...k8s.http.connections import MAX_POOL_CONNECTIONS
from ...server.protocol import MalformedReply
from ...server.shard_calls import read_shard_offsets, read_shards
from ...server.shards import OffsetRange, Shard, has_message_storage
from ..broker.broker_names import BROKER_ID, get_pod_name
from ..broker.managed_broker import find_managed_broker
from ..model import Observation
from ..observe import Observer
from .shard_loss import NO_SHARDS, ShardPlacement, rank_members_for_listing_shards

# Each copy takes one request. A shard without a follower that is not read counts as containing messages.
MAX_SHARDS_MEASURED = 200
FOLLOWER_LAG_SECONDS = 1.0

_ShardCopy: t.TypeAlias = tuple[int, Shard]  # node id and shard


def read_shard_placement(
    observer: Observer, observation: Observation, distrusted: Container[int] = ()
) -> ShardPlacement | None:
    """Ask a member for the list of message shards and the nodes that store them. Offsets are not read.

    Only members with complete raft data are asked. Return None if none of them returns the list.

    :param distrusted: ordinals of members that must not be queried.
    """
    profile = observer.profile
    if not has_message_storage(profile):
        return NO_SHARDS
    for member in rank_members_for_listing_shards(observation, profile.kv_raft_group, distrusted):
        shards = read_shards(observer.kube, observer.namespace, f"{observer.name}-{member.ordinal}", profile)
        if shards is not None:
            return ShardPlacement(shards)
    return None


def read_shards_with_offsets(
    observer: Observer,
    observation: Observation,
    nodes: Container[int],
    distrusted: Container[int] = (),
    limit: int | None = None,
) -> ShardPlacement | None:
    """List all message shards, and read the offsets of the shards that are led by one of ``nodes``.

    Return None if no member with complete raft data can list the shards.

    :param limit: how many shards to read, for a report. None reads every shard that has a follower.
    """
    placement = read_shard_placement(observer, observation, distrusted)
    if placement is None:
        return None

    # Shards without a follower come first, because they count as lost unless they are known to be empty.
    # System topics begin with $, so they sort before other topics.
    led_shards = sorted((each for each in placement.shards if each.leader in nodes), key=lambda s: s.topic)
    single = [shard for shard in led_shards if len(shard.in_sync_replicas) < 2][:MAX_SHARDS_MEASURED]
    led_shards = [*single, *(shard for shard in led_shards if len(shard.in_sync_replicas) > 1)][:limit]
    followers = [
        (node, shard) for shard in led_shards for node in shard.in_sync_replicas if node != shard.leader
    ]
    pods = _find_pods(observer, observation, distrusted, {node for node, _shard in followers})
    # The pods of a user's own brokers are unknown, so only the server can say whether those are in sync.
    followers = [copy for copy in followers if copy[0] in pods]

    # Leaders are read first, so a follower that keeps up has reached at least the same offset.
    offsets = _read_shard_replica_offsets(observer, pods, [(shard.leader, shard) for shard in led_shards])

    def read_followers(copies: list[_ShardCopy]) -> ShardPlacement:
        offsets.update(_read_shard_replica_offsets(observer, pods, copies))
        return ShardPlacement(placement.shards, offsets, set(followers) - offsets.keys())

    measured = read_followers(followers)
    lagging = [
        (node, shard)
        for node, shard in followers
        if pods[node] and node not in measured.find_nodes_with_up_to_date_copy(shard)
    ]
    if lagging:
        sleep(FOLLOWER_LAG_SECONDS)
        return read_followers(lagging)
    return measured


def _find_pods(
    observer: Observer, observation: Observation, distrusted: Container[int], followers: Container[int]
) -> dict[int, str]:
    """Return the pod of each member and of a managed broker that follows; empty if it cannot be asked."""
    pods = {
        member.id: member.pod.name
        if member.pod and member.raft is not None and member.ordinal not in distrusted
        else ""
        for member in observation.members
    }
    if BROKER_ID in followers and (
        broker := find_managed_broker(observer.kube, observer.namespace, observer.name)
    ):
        pods[BROKER_ID] = get_pod_name(broker.name) if broker.is_ready else ""
    return pods


def _read_shard_replica_offsets(
    observer: Observer, pods: Mapping[int, str], copies: list[_ShardCopy]
) -> dict[_ShardCopy, OffsetRange]:
    """Read the offsets of each shard copy from the pod that stores it.

    A pod is not queried again after a request to it has failed.
    """
    failed: set[int] = set()

    def read_replica_offsets(copy: _ShardCopy) -> OffsetRange | None:
        node, shard = copy
        if not pods.get(node) or node in failed:
            return None
        try:
            return read_shard_offsets(observer.kube, observer.namespace, pods[node], observer.profile, shard)
        except (Forbidden, Unreachable, MalformedReply):
            failed.add(node)
            return None

    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        return {
            copy: offsets for copy, offsets in zip(copies, pool.map(read_replica_offsets, copies)) if offsets
        }
