# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests that add and remove members, compared with literal protobuf bytes."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import (
    GrpcCall,
    build_add_learner_request,
    build_join_cluster_request,
    build_remove_member_request,
)

META_SERVICE = "/meta.service.common.MetaServiceService"
ADD_LEARNER = "/placement.center.openraft.OpenRaftService/AddLearner"
CHANGE_MEMBERSHIP = "/placement.center.openraft.OpenRaftService/ChangeMembership"


@pytest.mark.parametrize("profile", ["contract", "v0_4"])
def test_membership_requests_for_newer_servers_name_the_leaving_or_joining_member(profile: str) -> None:
    assert build_remove_member_request(PROFILES[profile], 2, {1, 2, 3}) == GrpcCall(
        f"{META_SERVICE}/LeaveCluster", b"\0\0\0\0\x02\x08\x02"
    )
    assert build_remove_member_request(PROFILES[profile], 300, {1, 2, 3}).body == b"\0\0\0\0\x03\x08\xac\x02"
    assert build_join_cluster_request(PROFILES[profile], 2, "a:1", {1, 3}) == GrpcCall(
        f"{META_SERVICE}/JoinCluster", b"\0\0\0\0\x07\x08\x02\x12\x03a:1"
    )


def test_membership_requests_for_v0_1_list_the_resulting_voters() -> None:
    assert build_remove_member_request(PROFILES["v0_1"], 2, {1, 2, 3}) == GrpcCall(
        CHANGE_MEMBERSHIP, b"\0\0\0\0\x04\x0a\x02\x01\x03"
    )
    assert build_add_learner_request(PROFILES["v0_1"], 2, "a:1") == GrpcCall(
        ADD_LEARNER, b"\0\0\0\0\x0d\x08\x02\x12\x07\x0a\x03a:1\x10\x02\x18\x00"
    )
    assert build_join_cluster_request(PROFILES["v0_1"], 2, "a:1", {1, 3}) == GrpcCall(
        CHANGE_MEMBERSHIP, b"\0\0\0\0\x07\x0a\x03\x01\x02\x03\x10\x01"
    )
