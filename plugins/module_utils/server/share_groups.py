# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the writes after which the broker leads the groups of all MQTT shared subscriptions. Pure.

Only a group's leader delivers its messages. The server gives a new group to the registered node that leads
the fewest groups of the tenant, even to a member. So each member gets empty groups, the *placeholders*.

The server counts a tenant's groups by the prefix ``TENANT/`` of their keys. A new tenant ``TENANT/ROW`` has
no group, so its first groups go to the members in turn, and they also count for ``TENANT``. Such a *row* of
placeholders reserves the broker for one more group. Adding a row never lowers the reserve, even for a moment.
"""

from __future__ import annotations

import collections
import typing as t
from collections.abc import Callable, Iterable, Sequence

from . import shards
from .mqtt_records import TENANT, Subscription, build_request, decode_subscription
from .protocol import GrpcCall, encode_request_with_string_fields
from .records import COMMON_SERVICE, PLACEHOLDER_GROUP_PREFIX, is_placeholder_group
from .shards import ByteReader, format_topics

T = t.TypeVar("T")

SHARE_PREFIX = "$share/"
MIN_CAPACITY = 200
# The margin keeps a few new groups from causing writes in every run.
REFILLED_CAPACITY = MIN_CAPACITY + 20
LOW_CAPACITY = 50
# A server cannot start if the list of all groups exceeds 4 MiB, so placeholders must stay well below that.
MAX_LIST_BYTES = 3 << 20
# Clients' groups are deleted above these sizes of the list. Long names must leave room for placeholders.
_DELETION_BYTES, _LONG_NAME_DELETION_BYTES, _LONG_NAME_BYTES = 7 << 19, 2 << 20, 1000
_RECORD_BYTES, _PLACEHOLDER_BYTES = 70, 130  # the first is without the tenant and the name


class ShareGroup(t.NamedTuple):
    """A stored group. The subscription ``$share/GROUP/FILTER`` has the group ``GROUP/FILTER``."""

    tenant: str
    name: str
    leader: int
    is_mqtt: bool = True

    @property
    def counted_tenant(self) -> str:
        """The tenant without the row of a placeholder."""
        return (is_placeholder_group(self.name) and self.tenant.rpartition("/")[0]) or self.tenant


class ListReader(t.Protocol):
    """A function that returns the decoded records of a list."""

    def __call__(self, call: GrpcCall, decode: Callable[[bytes], T], /) -> Iterable[T]: ...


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
    group_count: int  # of the clients' groups
    member_count: int
    missing_rows: int
    is_full: bool  # rows are missing, but the list of groups may not grow
    to_delete: list[ShareGroup]
    unserved: list[str]  # the clients' groups that the broker does not lead; created last
    excess: Sequence[str] = ()  # the stored groups that would keep a server from starting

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
        if self.missing_rows or any(is_placeholder_group(group.name) for group in self.to_delete):
            lines.append(
                f"reserve the broker for {MIN_CAPACITY} new shared subscriptions{self.tenant_suffix}"
            )
        if self.unserved:
            lines.append(f"assign shared subscriptions to the broker: {self.format_unserved()}")
        return lines


def build_placeholder_row(plan: GroupPlan, random_text: str) -> list[GrpcCall]:
    """Return the requests for one placeholder on each member. Send them one after the other."""
    names = (f"{PLACEHOLDER_GROUP_PREFIX}{random_text}{number}" for number in range(plan.member_count))
    return [build_group_request("Create", f"{plan.tenant}/{random_text}", name) for name in names]


def read_plans(read_list: ListReader, broker: int, reads_subscriptions: bool = True) -> list[GroupPlan]:
    """Return no plans while another broker is registered, because that broker may serve the groups."""
    if any(each and each.id != broker for each in list(read_list(shards.LIST_NODES, shards.decode_broker))):
        return []
    # These come first, because a group is older than its subscriptions.
    listed = read_list(build_request("ListSubscribe"), decode_subscription) if reads_subscriptions else ()
    subscriptions = [each for each in listed if each.topic_filter.startswith(SHARE_PREFIX)]
    groups = set(read_list(build_group_request("List"), decode_group))
    tenants = {each.counted_tenant for each in groups} | {each.tenant for each in subscriptions}
    for tenant in tenants if len(tenants) > 1 else ():  # the list of all tenants has each name only once
        groups.update(read_list(build_group_request("List", tenant), decode_group))
    nodes = {node for node, _host in read_list(shards.LIST_NODES, shards.decode_node_id_and_host)}
    return plan_groups(sorted(groups), subscriptions, nodes, broker)


def plan_groups(
    groups: Iterable[ShareGroup], subscriptions: Iterable[Subscription], nodes: set[int], broker: int
) -> list[GroupPlan]:
    """Return a plan for the default tenant, and for each other tenant that has shared subscriptions.

    :param nodes: the ids of the registered nodes. A broker that has never started is not among them.
    """
    listed = list(groups)
    names = {(group.tenant, group.name) for group in listed if group.is_mqtt and "/" in group.name}
    other_bytes = sum(_measure(*group[:2]) for group in listed if group[:2] not in names)
    for each in subscriptions:  # a killed run, or the server after 7 idle days, may have deleted the group
        name = each.topic_filter.removeprefix(SHARE_PREFIX)
        if name != each.topic_filter and "/" in name:
            names.add((each.tenant, name))
    excess = _find_excess(names, other_bytes)
    stored: dict[str, list[ShareGroup]] = collections.defaultdict(list)
    needed: dict[str, set[str]] = {TENANT: set()} | {tenant: set() for tenant, _name in names}
    free_bytes = MAX_LIST_BYTES
    for group in listed:
        if group[:2] not in excess:
            stored[group.counted_tenant].append(group)
            free_bytes -= _measure(group.tenant, group.name)
    for tenant, name in names - excess:
        needed[tenant].add(name)
    plans = []
    for tenant in sorted(needed):
        plan = _plan_tenant(tenant, stored[tenant], needed[tenant], nodes, broker)
        plan = plan._replace(
            excess=[each.name for each in listed if each.tenant == tenant and each[:2] in excess]
        )
        row_bytes = max(1, plan.member_count) * (_PLACEHOLDER_BYTES + len(tenant.encode()))
        rows = max(0, min(plan.missing_rows, free_bytes // row_bytes))
        free_bytes -= rows * row_bytes
        plans.append(plan._replace(missing_rows=rows, is_full=plan.missing_rows > 0 and not rows))
    return plans


def _measure(tenant: str, name: str) -> int:
    return _RECORD_BYTES + len(f"{tenant}{name}".encode())


def _find_excess(names: set[tuple[str, str]], other_bytes: int) -> set[tuple[str, str]]:
    """Return the clients' groups for which the list has no room. Shorter names come first."""
    excess, total = set(), other_bytes
    for size, name in sorted((_measure(*name), name) for name in names):
        total += size
        if total > (_LONG_NAME_DELETION_BYTES if size > _LONG_NAME_BYTES else _DELETION_BYTES):
            excess.add(name)
    return excess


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

    rows = REFILLED_CAPACITY - left if (left := compute_capacity(repaired)) < MIN_CAPACITY else 0
    capacity = max(0, compute_capacity(counts))
    return GroupPlan(tenant, capacity, len(needed), len(members), rows, False, misplaced, sorted(unserved))
