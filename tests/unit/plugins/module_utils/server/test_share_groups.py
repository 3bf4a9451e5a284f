# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for share groups, carried out with the server's rule for choosing a leader."""

from __future__ import annotations

import collections

from ansible_collections.robustmq.placement_center.plugins.module_utils.server import records
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    TENANT,
    Subscription,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.share_groups import (
    ShareGroup,
    plan_groups,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.integration.support.members.broker_records import encode_bincode

BROKER = 101
NODES = frozenset({1, 2, 3, BROKER})
PREFIX = records.PLACEHOLDER_GROUP_PREFIX
# Node 4 is a member that was removed.
COUNTS = st.dictionaries(st.sampled_from([4, *sorted(NODES)]), st.integers(0, 300))


def build_plan(leaders, nodes=NODES):
    (tenant_plan,) = plan_groups([ShareGroup(TENANT, *each) for each in leaders.items()], [], nodes, BROKER)
    return tenant_plan


def create_groups(leaders, names):
    counts = collections.Counter(leaders.values())
    for name in names:
        leaders[name] = min(sorted(NODES), key=counts.__getitem__)
        counts[leaders[name]] += 1


@settings(deadline=None, max_examples=50)
@given(COUNTS, COUNTS)
def test_share_group_repair_makes_the_broker_lead_all_subscription_groups_and_the_next_200_created(
    placeholders, used
):
    leaders = {
        f"{prefix}{node}-{number}": node
        for prefix, counts in ((PREFIX, placeholders), ("workers/", used))
        for node, count in counts.items()
        for number in range(count)
    }
    create_groups(
        leaders, [f"{PREFIX}{number}" for number in range(build_plan(leaders).placeholders_to_create)]
    )
    second = build_plan(leaders)
    for name in second.to_delete:
        del leaders[name]
    create_groups(leaders, second.unserved)
    assert not build_plan(leaders).describe()

    capacity = build_plan(leaders).capacity
    create_groups(leaders, [f"new/{number}" for number in range(capacity + 1)])
    assert capacity >= 200 and build_plan(leaders).unserved == [f"new/{capacity}"]
    assert sum(name.startswith("workers/") for name in leaders) == sum(used.values())


def test_share_group_plan_creates_placeholder_groups_only_for_registered_nodes():
    assert build_plan({}, {1, 2, 3}).placeholders_to_create * 4 == build_plan({}).placeholders_to_create * 3


def test_missing_share_group_is_created_in_its_tenant_and_other_protocols_are_ignored():
    subscriptions = [Subscription("acme", "id", text, 0, b"") for text in ("$share/a/b", "$share/a", "c/d")]
    plans = plan_groups([ShareGroup(TENANT, "nats/queue", 1, False)], subscriptions, NODES, BROKER)
    assert [(each.unserved, each.to_delete) for each in plans] == [(["a/b"], []), ([], [])]
    assert "$share/a/b of tenant acme" in plans[0].describe()[-1]


def test_record_comparison_reads_no_offsets_of_a_placeholder_share_group():
    collector = records.ConsumerGroupCollector()
    for name in (f"{PREFIX}1", f"{PREFIX}1/jobs"):
        collector.add_record(records.SHARE_GROUPS, encode_bincode("id", TENANT, name))
    assert [group.name_prefix.decode() for group in collector] == [f"{PREFIX}1/jobs"]
