# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the writes after which the broker leads the groups of all MQTT shared subscriptions. Pure.

Only a group's leader delivers its messages. The server gives a new group to the registered node that leads
the fewest groups of the tenant, even to a member. So each member gets empty groups, the *placeholders*.
"""

from __future__ import annotations

import collections
import typing as t

from .mqtt_records import TENANT, Subscription
from .protocol import GrpcCall, encode_request_with_string_fields
from .records import COMMON_SERVICE, is_placeholder_group
from .shards import ByteReader, format_topics

SHARE_PREFIX = "$share/"
MIN_CAPACITY = 200
# The margin keeps a few new groups from causing writes in every run.
REFILLED_CAPACITY = MIN_CAPACITY + 20
LOW_CAPACITY = 50


class ShareGroup(t.NamedTuple):
    """A stored group. The subscription ``$share/GROUP/FILTER`` has the group ``GROUP/FILTER``."""

    tenant: str
    name: str
    leader: int
    is_mqtt: bool = True


def decode_group(record: bytes) -> ShareGroup:
    """Decode a group, or raise MalformedReply."""
    reader = ByteReader(record)
    _id, tenant, name = (reader.read_string() for _field in range(3))
    return ShareGroup(tenant, name, reader.read_integer(8), reader.read_integer(4) == 0)


def build_group_request(verb: t.Literal["List", "Create", "Delete"], *tenant_and_name: str) -> GrpcCall:
    """Return a request. Repeating a request changes nothing, and a deletion keeps the group's offsets."""
    return GrpcCall(f"{COMMON_SERVICE}/{verb}ShareGroup", encode_request_with_string_fields(*tenant_and_name))


class GroupPlan(t.NamedTuple):
    """One tenant's state, and the three steps of its repair."""

    tenant: str
    capacity: int  # how many new groups the broker would get now
    placeholders_to_create: int
    to_delete: list[str]
    unserved: list[str]  # the clients' groups that the broker does not lead; created last

    @property
    def tenant_suffix(self) -> str:
        """The words that name the tenant in a message; empty for the default tenant."""
        return "" if self.tenant == TENANT else f" of tenant {format_topics([self.tenant])}"

    def format_unserved(self) -> str:
        """Return the unserved groups as clients spell them."""
        return format_topics((SHARE_PREFIX + name for name in self.unserved), 20) + self.tenant_suffix

    def describe(self) -> list[str]:
        """Return the plan's lines; none if there is nothing to write."""
        lines = []
        if self.placeholders_to_create or any(map(is_placeholder_group, self.to_delete)):
            lines.append(
                f"reserve the broker for {MIN_CAPACITY} new shared subscriptions{self.tenant_suffix}"
            )
        if self.unserved:
            lines.append(f"assign shared subscriptions to the broker: {self.format_unserved()}")
        return lines


def plan_groups(
    groups: t.Iterable[ShareGroup], subscriptions: t.Iterable[Subscription], nodes: set[int], broker: int
) -> list[GroupPlan]:
    """Return a plan for the default tenant, and for each other tenant that has shared subscriptions.

    :param nodes: the ids of the registered nodes. A broker that has never started is not among them.
    """
    stored: dict[str, list[ShareGroup]] = collections.defaultdict(list)
    needed: dict[str, set[str]] = collections.defaultdict(set, {TENANT: set()})
    for group in groups:
        stored[group.tenant].append(group)
        if group.is_mqtt and "/" in group.name:
            needed[group.tenant].add(group.name)
    for each in subscriptions:  # a killed run, or the server after 7 idle days, may have deleted the group
        name = each.topic_filter.removeprefix(SHARE_PREFIX)
        if name != each.topic_filter and "/" in name:
            needed[each.tenant].add(name)
    return [_plan_tenant(tenant, stored[tenant], needed[tenant], nodes, broker) for tenant in sorted(needed)]


def _plan_tenant(
    tenant: str, groups: list[ShareGroup], needed: set[str], nodes: set[int], broker: int
) -> GroupPlan:
    unserved = needed - {group.name for group in groups if group.leader == broker}
    misplaced = [
        group
        for group in groups
        if group.name in unserved or (group.leader == broker and is_placeholder_group(group.name))
    ]
    counts = collections.Counter(group.leader for group in groups)
    repaired = counts - collections.Counter(group.leader for group in misplaced)
    repaired[broker] += len(unserved)
    members = nodes - {broker}

    def compute_capacity(led: collections.Counter[int]) -> int:
        return min((led[member] - led[broker] for member in members), default=MIN_CAPACITY)

    missing = 0
    if compute_capacity(repaired) < MIN_CAPACITY:
        # The server fills all registered nodes to one level, so the broker gets placeholders for a moment.
        level = repaired[broker] + REFILLED_CAPACITY + max(counts[each] - repaired[each] for each in members)
        missing = sum(max(0, level - counts[node]) for node in nodes)
    capacity = max(0, compute_capacity(counts))
    return GroupPlan(tenant, capacity, missing, [group.name for group in misplaced], sorted(unserved))
