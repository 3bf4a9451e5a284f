# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends new topics to the broker alone, or to all nodes again."""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Callable, Sequence

from ...base.errors import Refused, Unreachable
from ...engine.context import ModuleContext
from ...engine.messages.message_placement import has_duty
from ...server import engine_role
from ...server.engine_role import ROLE, SYSTEM_TOPICS
from ...server.mqtt_records import TENANT, Topic
from ...server.protocol import GrpcCall, MalformedReply
from ...server.shard_calls import read_shard_offsets
from ...server.shards import Shard
from ..members import Members
from . import topics


class PlacementPlan(t.NamedTuple):
    """The changes to the members' records. Each of them is safe to repeat."""

    lines: Sequence[str] = ()
    writes: Sequence[GrpcCall] = ()
    empty_topics: Sequence[Topic] = ()  # to delete, so that the starting broker creates them on itself
    is_before_first_broker: bool = False

    def carry_out(
        self, ctx: ModuleContext, members: Members, meanwhile: Callable[[], None] = lambda: None
    ) -> None:
        """Make the changes. ``meanwhile`` is other work, because the server deletes topics slowly."""
        for write in self.writes:
            members.mqtt.write(write)
        deletes_topics = self.is_before_first_broker and not members.mqtt.list_brokers()
        if deletes_topics:
            topics.delete_topics(members, self.empty_topics)
        meanwhile()
        if deletes_topics:
            topics.wait_for_deletions(members, ctx.waiter)  # also for those of a killed run


def plan_placement(members: Members, is_wanted: bool) -> PlacementPlan:
    """Return the changes after which new topics go to the broker alone, or else to all nodes.

    :raises Refused: the members' records cannot be read, or have an unknown format.
    """
    mqtt, profile = members.mqtt, members.spec.profile
    if not has_duty(profile, members.statefulset):  # each member has registered its role when it started
        return PlacementPlan()
    writes = (
        []
        if mqtt.is_placement_on_broker() == is_wanted
        else [engine_role.build_key_request(profile, is_wanted)]
    )
    writes += [
        member.build_request(is_engine=not is_wanted)
        for member in _list_registrations(members)
        if (ROLE in member.roles) == is_wanted
    ]
    lines = (
        [f"store new topics {'only on the broker' if is_wanted else 'on the members again'}"]
        if writes
        else []
    )
    # A broker could write to a topic between the check and the deletion.
    if not is_wanted or mqtt.list_brokers():
        return PlacementPlan(lines, writes)

    if empty := _list_empty_system_topics(members):
        lines.append(f"move {len(empty)} empty system topic(s) from the members to the broker")
    return PlacementPlan(lines, writes, empty, is_before_first_broker=True)


def _list_registrations(members: Members) -> list[engine_role.Registration]:
    try:
        return members.mqtt.list_member_registrations()
    except Refused as error:
        hint = (
            "Run the playbook again. If the image is not the release that its tag names, first deploy with"
            " ``pc_messages_on_broker`` set to false."
        )
        raise Refused(error.reason, f"Cannot keep new topics off the members. {error}", hint) from error


def _list_empty_system_topics(members: Members) -> list[Topic]:
    shards = [shard for shard in topics.list_shards(members.mqtt) if shard.topic in SYSTEM_TOPICS]
    names = SYSTEM_TOPICS - {shard.topic for shard in shards if not _is_known_to_be_empty(members, shard)}
    on_members = topics.list_topics_stored_only_on(members, members.pod_by_id.keys())
    return [topic for topic in on_members if topic.tenant == TENANT and topic.name in names]


def _is_known_to_be_empty(members: Members, shard: Shard) -> bool:
    mqtt, pod = members.mqtt, members.pod_by_id.get(shard.leader)
    with contextlib.suppress(Unreachable, MalformedReply):
        stored = read_shard_offsets(mqtt.kube, mqtt.namespace, pod, mqtt.profile, shard) if pod else None
        return stored is not None and stored.start == stored.end
    return False
