# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records in a member's memory that keep it from calling the broker's storage engine. Pure.

During such a call, a member keeps locks on its lists of nodes and shards. A change of either list then
freezes the member until the call ends, which takes 30 seconds if the broker's pod has just been replaced.
"""

from __future__ import annotations

import json

from .cache_updates import Action, CacheUpdate, Resource
from .mqtt_records import TENANT, Topic, encode_topic
from .shard_records import encode_local_segment, encode_local_shard
from .shards import DELAYED_MESSAGE_TIMERS, LAST_WILLS, STORAGE_ROCKSDB, WILL_TIMERS

_SHARD = "placement-center-timers"  # on the member's own volume, and not in raft
_LONGEST_WILL_DELAY_SECONDS = 1 << 32
# This request of the admin API makes the server load the shard's stored offsets.
LOAD_PATH, LOAD_BODY = "/api/storage-engine/shard/list", json.dumps({"shard_name": _SHARD}).encode()


def build_timer_shard(member_id: int) -> list[CacheUpdate]:
    """Return the updates after which the server can load the offsets of its shard of timers."""
    return [
        CacheUpdate(
            Resource.SHARD, encode_local_shard(_SHARD, 0, STORAGE_ROCKSDB, _LONGEST_WILL_DELAY_SECONDS)
        ),
        CacheUpdate(Resource.SEGMENT, encode_local_segment(_SHARD, 0, member_id, False), Action.UPDATE),
    ]


def build_timer_segment(member_id: int) -> CacheUpdate:
    """Return the update that makes the shard writable. It empties a shard whose offsets are not loaded."""
    return CacheUpdate(Resource.SEGMENT, encode_local_segment(_SHARD, 0, member_id, True))


def build_topics() -> list[CacheUpdate]:
    """Return the updates after which a member finds no last will, no delayed message and only its own timers.

    Every node is asked to send every will. Their copies race to create the will's topic, and a loser deletes
    the will. Every node also reads both topics of timers, three seconds after its storage engine has started.
    """
    shard_names = {LAST_WILLS: (), DELAYED_MESSAGE_TIMERS: (), WILL_TIMERS: (_SHARD,)}
    return [
        CacheUpdate(Resource.TOPIC, encode_topic(Topic("", TENANT, topic, False, 0, frozenset(names))))
        for topic, names in shard_names.items()
    ]
