# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what the members store about the broker in this pod."""

from __future__ import annotations

import functools
import os
import typing as t
from collections.abc import Callable, Iterable, Iterator, Sequence

from ..server.mqtt_records import TENANT, Topic, build_request, decode_topic
from ..server.protocol import MalformedReply
from .duty import Duty
from .grpc import TIMEOUT_SECONDS, Endpoint
from .leaders import Leaders, read_config
from .rules.raft_status import METADATA
from .settings import PROFILE, Settings

T = t.TypeVar("T")


def read_broker_id(settings: Settings) -> int:
    """Return the server's node id."""
    return int(os.environ.get(str(PROFILE.node_id_env_var)) or read_config(settings.config_file)["broker_id"])


def decode_readable(records: Iterable[bytes], decode: Callable[[bytes], T]) -> Iterator[T]:
    """Yield the records that can be decoded, so that a damaged record does not hide the others."""
    for record in records:
        try:
            yield decode(record)
        except MalformedReply:
            continue


@functools.cache
def get_leaders(duty: Duty) -> Leaders:
    """Return the duty's own list of the members. A change of the configuration restarts the broker."""
    return Leaders.from_config(duty.pod.settings.config_file)


def find_leader(duty: Duty, group: str) -> Endpoint:
    """Return the leader of a raft group, or raise CallFailed."""
    return get_leaders(duty).find(group)


def read_topics(duty: Duty, names: Sequence[str]) -> dict[str, Topic]:
    """Return those of these topics that exist, with their shards, or raise CallFailed."""
    leader, topics = find_leader(duty, METADATA), {}
    for name in names:
        records = leader.stream(build_request("ListTopic", TENANT, name), TIMEOUT_SECONDS)
        for topic in decode_readable(records, lambda record: decode_topic(record, reads_shards=True)):
            if (topic.tenant, topic.name) == (TENANT, name) and not topic.is_being_deleted:
                topics[name] = topic
    return topics
