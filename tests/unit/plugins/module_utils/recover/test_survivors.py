# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The survivor that is chosen has all that any has; two histories are never merged."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.recover import survivors
from ansible_collections.robustmq.placement_center.plugins.module_utils.recover.survivors import (
    SurvivingMember,
)
from hypothesis import given
from hypothesis import strategies as st

from ..membership.looks import PROFILE, addresses, view

GROUP = PROFILE.kv_raft_group
BACKUP = {
    "id": "b",
    "fence": {GROUP: 90},
    "opened": {GROUP: {"applied": 90}},
    "content": {"records": {"k": [50, "sum"]}},
}


def left(ordinal: int, applied: int, last: int = 0, records: int = 50, **more: t.Any) -> SurvivingMember:
    said = view(ordinal, applied=applied, last_log=last or applied, **more)
    return SurvivingMember(ordinal, {GROUP: said}, {"k": [records, "sum"]})


@pytest.mark.parametrize(
    "found, chosen",
    [
        ([left(1, 100), left(2, 120)], 2),
        ([left(1, 100, 110), left(2, 100, 105)], "two_histories"),
        ([left(1, 120, applied_term=2), left(2, 100, applied_term=3)], "two_histories"),
        ([left(1, 101, records=5), left(2, 100)], "two_histories"),
        ([left(1, 80)], "survivor_lacks"),
        ([left(1, 100, records=5)], "survivor_lacks"),
        ([left(1, 3000, purged=2900, snapshot=2900)], "survivor_lacks"),
    ],
)
def test_who_is_chosen(found: list[SurvivingMember], chosen: int | str) -> None:
    try:
        assert survivors.choose_member_with_most_data(found, BACKUP, PROFILE).ordinal == chosen
    except Refused as refused:
        assert refused.reason == chosen


@given(st.lists(st.tuples(st.integers(1, 9), st.integers(0, 3)), min_size=1, max_size=3))
def test_nothing_that_a_survivor_has_is_told_as_lost(logs: list[tuple[int, int]]) -> None:
    found = [left(1, applied, applied + tail) for applied, tail in logs]
    try:
        (row,) = survivors.summarize_log_indexes(
            survivors.choose_member_with_most_data(found, None, PROFILE), None
        )
    except Refused:
        assert any(tail for _applied, tail in logs)
    else:
        assert row["last"] == max(map(sum, logs))


def test_a_volume_with_other_voters_is_another_clusters() -> None:
    ours = {str(i): address for i, address in addresses(3).items()}
    assert not survivors.describe_raft_membership_mismatch(left(1, 9), ours)
    assert survivors.describe_raft_membership_mismatch(left(1, 9, voters=1), ours)
    assert survivors.describe_raft_membership_mismatch(left(1, 9), ours | {"2": "elsewhere:1228"})
