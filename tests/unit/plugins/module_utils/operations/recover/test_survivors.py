# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The chosen survivor has all the data of the other survivors. Diverged histories are never merged."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.recover import survivors
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.recover.survivors import (
    SurvivingMember,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.manifests import build_manifest

from ..scale.state_builders import PROFILE, build_group_view, build_raft_addresses

GROUP = PROFILE.kv_raft_group
BACKUP = build_manifest(
    fence={GROUP: 90},
    opened={GROUP: {"applied": 90}},
    content={"group": GROUP, "unapplied": 0, "records": {"k": [50, "sum"]}},
)


def build_survivor(
    ordinal: int, applied: int, last: int = 0, records: int = 50, **view_fields: t.Any
) -> SurvivingMember:
    raft_view = build_group_view(ordinal, applied=applied, last_log=last or applied, **view_fields)
    return SurvivingMember(ordinal, {GROUP: raft_view}, {"k": [records, "sum"]})


@pytest.mark.parametrize(
    "members, expected",
    [
        ([build_survivor(1, 100), build_survivor(2, 120)], 2),
        ([build_survivor(1, 100, 110), build_survivor(2, 100, 105)], "two_histories"),
        ([build_survivor(1, 120, applied_term=2), build_survivor(2, 100, applied_term=3)], "two_histories"),
        ([build_survivor(1, 101, records=5), build_survivor(2, 100)], "two_histories"),
        ([build_survivor(1, 80)], "survivor_lacks"),
        ([build_survivor(1, 100, records=5)], "survivor_lacks"),
        ([build_survivor(1, 3000, purged=2900, snapshot=2900)], "survivor_lacks"),
    ],
)
def test_recovery_chooses_the_survivor_with_most_data_and_refuses_diverged_or_incomplete_data(
    members: list[SurvivingMember], expected: int | str
) -> None:
    try:
        assert survivors.choose_member_with_most_data(members, BACKUP, PROFILE).ordinal == expected
    except Refused as error:
        assert error.reason == expected


@given(st.lists(st.tuples(st.integers(1, 9), st.integers(0, 3)), min_size=1, max_size=3))
def test_chosen_survivor_has_the_highest_last_log_index_of_all_survivors(logs: list[tuple[int, int]]) -> None:
    members = [build_survivor(1, applied, applied + tail) for applied, tail in logs]
    try:
        (row,) = survivors.summarize_log_indexes(
            survivors.choose_member_with_most_data(members, None, PROFILE), None
        )
    except Refused:
        assert any(tail for _applied, tail in logs)
    else:
        assert row["last"] == max(map(sum, logs))


def test_survivor_with_other_voters_or_addresses_is_reported_as_a_membership_mismatch() -> None:
    expected_addresses = {str(i): address for i, address in build_raft_addresses(3).items()}
    assert not survivors.describe_raft_membership_mismatch(build_survivor(1, 9), expected_addresses)
    assert survivors.describe_raft_membership_mismatch(build_survivor(1, 9, voters=1), expected_addresses)
    assert survivors.describe_raft_membership_mismatch(
        build_survivor(1, 9), expected_addresses | {"2": "elsewhere:1228"}
    )
