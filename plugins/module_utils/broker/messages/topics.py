# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists and deletes topics by the nodes that store them."""

from __future__ import annotations

from collections.abc import Iterable
from collections.abc import Set as AbstractSet

from ...base.errors import Refused, TimedOut
from ...base.run_guard import sleep
from ...base.wait import Waiter, describe_wait
from ...server import mqtt_records
from ...server.mqtt_calls import MqttClient
from ...server.mqtt_records import Topic
from ...server.shard_calls import read_all_shards
from ...server.shards import PROBE_TOPICS, Shard, build_unregister_node_request, format_topics
from ..members import Members

POLL_SECONDS = 0.5
CREATION_SECONDS = 10  # a younger topic may still get its shard from the server
CONFIRMATION_SECONDS = 2


def list_shards(mqtt: MqttClient) -> list[Shard]:
    """Return all shards, including those of the client probe.

    :raises Refused: no member lists them.
    """
    for pod in mqtt.pods:
        if (listed := read_all_shards(mqtt.kube, mqtt.namespace, pod, mqtt.profile)) is not None:
            return listed
    raise Refused(
        "unknown_fact", "Cannot tell where topics are stored: no member returned the list of message shards."
    )


def list_unusable_topics(mqtt: MqttClient, shards: Iterable[Shard]) -> list[str]:
    """Return the names of the topics that have no shard, and are not just being created.

    :param shards: an earlier reading. The shards are read again only if that one lacks an older topic's.
    :raises Refused: a list cannot be read.
    """
    suspects, now = _find_topics_without_shard(_list_topics(mqtt, reads_shards=True), shards), mqtt.kube.now()
    suspects = {topic for topic in suspects if abs(now - topic.created_at) >= CREATION_SECONDS}
    if suspects:  # a new topic looks old if its creator's clock is wrong
        sleep(CONFIRMATION_SECONDS)
        suspects = _find_topics_without_shard(suspects, list_shards(mqtt))
    if suspects:  # a topic may have been deleted meanwhile
        suspects &= set(_list_topics(mqtt, reads_shards=True))
    return sorted(topic.name for topic in suspects)


def _find_topics_without_shard(topics: Iterable[Topic], shards: Iterable[Shard]) -> set[Topic]:
    """Return the topics of which a shard is missing, except the client probe's and those being deleted."""
    names = {shard.name for shard in shards}
    needed = (topic for topic in topics if not topic.is_being_deleted and topic.name not in PROBE_TOPICS)
    return {topic for topic in needed if not topic.shard_names <= names}


def list_topics_stored_only_on(members: Members, node_ids: AbstractSet[int]) -> list[Topic]:
    """Return the topics that no other node stores, except those that are being deleted."""
    nodes_by_topic_id: dict[str, set[int]] = {}
    for shard in list_shards(members.mqtt):
        nodes_by_topic_id.setdefault(_get_topic_id(shard), set()).update(shard.replicas)
    topic_ids = {topic_id for topic_id, nodes in nodes_by_topic_id.items() if nodes and nodes <= node_ids}
    return [
        topic for topic in _list_topics(members.mqtt) if topic.id in topic_ids and not topic.is_being_deleted
    ]


def delete_topics(members: Members, topics: Iterable[Topic]) -> None:
    """Start to delete these topics. The server finishes only while all registered nodes run."""
    for topic in topics:
        members.mqtt.write(mqtt_records.build_request("DeleteTopic", topic.tenant, topic.name))


def unregister_with_topics(members: Members, node_ids: AbstractSet[int]) -> None:
    """Unregister stopped brokers. Delete the topics that only they store, which would refuse messages."""
    delete_topics(members, list_topics_stored_only_on(members, node_ids))
    for node_id in node_ids:
        members.mqtt.write(build_unregister_node_request(node_id))


def wait_for_deletions(members: Members, waiter: Waiter) -> None:
    """Wait until no topic is being deleted. A starting broker would not create such a topic again."""
    finished: set[Topic] = set()
    for _attempt in waiter.poll(POLL_SECONDS):
        with_shards = set(map(_get_topic_id, list_shards(members.mqtt)))
        pending = [topic for topic in _list_topics(members.mqtt) if topic.is_being_deleted]
        if not pending:
            return
        # The server deletes a topic's record before its shards, but only if one member leads both raft
        # groups. Otherwise a second request deletes the record.
        stuck = {topic for topic in pending if topic.id not in with_shards} - finished
        delete_topics(members, stuck)
        finished |= stuck
        text = f"The members are still deleting these topics: {format_topics(each.name for each in pending)}."
        describe_wait(text)
    raise TimedOut(text, "Make sure that all members run, then run the playbook again.")


def _list_topics(mqtt: MqttClient, reads_shards: bool = False) -> list[Topic]:
    request = mqtt_records.build_request("ListTopic")
    return mqtt.read_list(request, lambda record: mqtt_records.decode_topic(record, reads_shards))


def _get_topic_id(shard: Shard) -> str:
    return shard.name.rpartition("-")[0]
