# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for share groups, carried out with the server's rule for choosing a leader."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.server import records
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    TENANT,
    Subscription,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    decode_protobuf_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.share_groups import (
    ShareGroup,
    build_placeholder_row,
    plan_groups,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.integration.support.members.broker_records import encode_bincode

from .group_store import BROKER, NODES, GroupStore

PREFIX = records.PLACEHOLDER_GROUP_PREFIX
# Node 4 is a member that was removed.
COUNTS = st.dictionaries(st.sampled_from([4, *sorted(NODES)]), st.integers(0, 300))


def build_plan(store, nodes=NODES):
    (tenant_plan,) = plan_groups(store.groups.values(), [], nodes, BROKER)
    return tenant_plan


def create_groups(store, names):
    return {store.create(TENANT, name).leader for name in names}


@settings(deadline=None, max_examples=25)
@given(COUNTS, COUNTS)
def test_share_group_repair_makes_the_broker_lead_all_subscription_groups_and_the_next_200_created(
    placeholders, used
):
    store = GroupStore(  # these placeholders have no row, as those of release 0.7.0
        ShareGroup(TENANT, f"{prefix}{node}-{number}", node)
        for prefix, counts in ((PREFIX, placeholders), ("workers/", used))
        for node, count in counts.items()
        for number in range(count)
    )
    plan = build_plan(store)
    for row in range(plan.missing_rows):
        for call in build_placeholder_row(plan, f"row{row}-"):
            tenant, name = decode_protobuf_fields(call.body[5:]).values()
            assert store.create(tenant.decode(), name.decode()).leader != BROKER
    for group in plan.to_delete:
        store.delete(group.tenant, group.name)
    assert create_groups(store, plan.unserved) <= {BROKER}
    assert not build_plan(store).describe()

    capacity = build_plan(store).capacity
    create_groups(store, [f"new/{number}" for number in range(capacity + 1)])
    assert capacity >= 200 and build_plan(store).unserved == [f"new/{capacity}"]
    assert sum(each.name.startswith("workers/") for each in store.groups.values()) == sum(used.values())


def test_placeholder_that_the_broker_has_inherited_is_deleted_in_its_row():
    inherited = ShareGroup(f"{TENANT}/row", f"{PREFIX}1", BROKER)
    assert build_plan(GroupStore([inherited])).to_delete == [inherited]


def test_row_has_a_placeholder_for_each_registered_member():
    rows = (
        build_placeholder_row(build_plan(GroupStore(), nodes), "row") for nodes in ({1}, {1, 2, 3}, NODES)
    )
    assert list(map(len, rows)) == [1, 3, 3]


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
