# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read-only calls that ask a member about message shards and brokers."""

from __future__ import annotations

from ..base.errors import Forbidden, Unreachable
from ..k8s.client import Kube
from . import shards
from .profiles import Profile
from .protocol import GRPC_WEB_HEADERS, GrpcCall, MalformedReply
from .shards import OffsetRange, Shard

MAX_REPLY_BYTES = 1 << 27  # about half a million shards


def read_shards(kube: Kube, namespace: str, pod: str, profile: Profile) -> list[Shard] | None:
    """Return the cluster's message shards as listed by one member, or None if the request fails.

    The member answers from its local data, so the caller should choose a member that has all raft records.
    The client probe's topics are omitted, so that no loss check or backup counts them.
    """
    listed = read_all_shards(kube, namespace, pod, profile)
    return None if listed is None else [shard for shard in listed if shard.topic not in shards.PROBE_TOPICS]


def read_all_shards(kube: Kube, namespace: str, pod: str, profile: Profile) -> list[Shard] | None:
    """Return the same as ``read_shards``, but with the client probe's topics."""
    if not shards.has_message_storage(profile):
        return []
    try:
        segments = call_streaming_method(kube, namespace, pod, profile, shards.LIST_SEGMENTS)
        return shards.decode_shards(
            segments, call_streaming_method(kube, namespace, pod, profile, shards.LIST_SHARDS)
        )
    except (Forbidden, Unreachable, MalformedReply):
        return None


def read_broker_hosts(kube: Kube, namespace: str, pod: str, profile: Profile) -> list[str] | None:
    """Return the hosts that brokers have registered, as listed by one member; None if the request fails."""
    try:
        return shards.decode_broker_hosts(
            call_streaming_method(kube, namespace, pod, profile, shards.LIST_NODES)
        )
    except (Forbidden, Unreachable, MalformedReply):
        return None


def read_node_records(kube: Kube, namespace: str, pod: str, profile: Profile) -> list[bytes] | None:
    """Return the undecoded registration of each node, as listed by one member; None if the request fails."""
    try:
        return list(
            shards.list_records(call_streaming_method(kube, namespace, pod, profile, shards.LIST_NODES))
        )
    except (Forbidden, Unreachable, MalformedReply):
        return None


def read_shard_offsets(
    kube: Kube, namespace: str, pod: str, profile: Profile, shard: Shard, timeout_seconds: float | None = None
) -> OffsetRange | None:
    """Return the offsets of this member's own copy of a shard, or None if the member has no record of it.

    :raises Forbidden, Unreachable, MalformedReply: the request failed, or the server does not have the call.
    """
    request = shards.build_offsets_request(shard.name, shard.segment)
    return shards.decode_offsets(
        call_streaming_method(kube, namespace, pod, profile, request, timeout_seconds)
    )


def call_streaming_method(
    kube: Kube,
    namespace: str,
    pod: str,
    profile: Profile,
    call: GrpcCall,
    timeout_seconds: float | None = None,
) -> list[bytes]:
    """Return the messages of a member's reply."""
    reply = kube.proxy(
        namespace,
        pod,
        profile.grpc_port,
        *call,
        GRPC_WEB_HEADERS,
        max_bytes=MAX_REPLY_BYTES,
        timeout_seconds=timeout_seconds,
    )
    return shards.split_grpc_reply_into_messages(*reply)
