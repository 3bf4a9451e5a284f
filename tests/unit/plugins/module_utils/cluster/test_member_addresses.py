# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the members' DNS names resolve to, and what that means for the write rate limit."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import member_addresses
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import content
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.member_addresses import (
    MemberAddresses,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    member_services,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES


def build_slice(service, controller, owner="", target="", annotations=None):
    labels = {member_addresses.SERVICE_NAME_LABEL: service, member_addresses.MANAGED_BY_LABEL: controller}
    metadata = {"labels": labels, "annotations": annotations, "ownerReferences": [{"uid": owner}]}
    return {"metadata": metadata, "endpoints": [{"hostname": "pc-1", "targetRef": {"uid": target}}]}


SELECTED, MIRRORED = member_addresses.SELECTOR_CONTROLLER, member_addresses.MIRRORING_CONTROLLER
SERVICE = build_slice("pc-member-1", SELECTED, owner="service")
POD_RECORD = build_slice("pc-headless", SELECTED, target="pod")
SERVICE_RECORD = build_slice("pc-headless", MIRRORED, target="service")
NEW_RECORD = build_slice(
    "pc-headless", MIRRORED, target="service", annotations={member_addresses.SWITCHING_ANNOTATION: "true"}
)
MISROUTED = MemberAddresses(True, ("pc-1",))


@pytest.mark.parametrize(
    ("slices", "expected"),
    [
        pytest.param([POD_RECORD, SERVICE], MemberAddresses(), id="pod addresses"),
        pytest.param([SERVICE_RECORD, SERVICE], MemberAddresses(True), id="Services"),
        pytest.param([NEW_RECORD, SERVICE], MemberAddresses(True, (), True), id="caches not expired"),
        pytest.param([SERVICE_RECORD, POD_RECORD, SERVICE], MISROUTED, id="both records"),
        pytest.param([SERVICE_RECORD], MISROUTED, id="Service deleted"),
        pytest.param(
            [SERVICE_RECORD, build_slice("pc-member-1", SELECTED, "new")], MISROUTED, id="recreated"
        ),
        pytest.param([{**SERVICE_RECORD, "endpoints": None}], MISROUTED, id="no record"),
    ],
)
def test_write_rate_limit_is_lowered_for_dns_caching_unless_member_names_resolve_to_their_services(
    slices, expected
):
    addresses = member_addresses.parse_member_addresses(slices, "pc", "pc-headless", [1])
    assert addresses == expected

    snapshots = content.add_dns_cache(PROFILES["v0_4"].raft_snapshots, addresses)
    rate = content.WriteRate(entries_per_second=(38,) * 5)
    is_safe = expected == MemberAddresses(True)
    assert (content.check_write_rate(rate, snapshots, 1, 9) is None) is is_safe
    assert content.is_write_rate_persistently_high(rate, snapshots, 9) is not is_safe
    assert f" {111 if is_safe else 25} " in content.format_write_rate_warning(snapshots, 9)[0]


def test_longest_cluster_name_gives_a_valid_service_name():
    assert len(member_addresses.format_service_name("x" * settings.MAX_CLUSTER_NAME_LENGTH, 999)) <= 63


@pytest.mark.parametrize(("version", "kind"), [((1, 29), "exec"), ((1, 30), "sleep"), (None, "sleep")])
def test_pod_stop_delay_uses_an_exec_hook_before_kubernetes_1_30_and_a_sleep_hook_otherwise(version, kind):
    assert list(member_services.build_stop_delay_handler(version)) == [kind]
