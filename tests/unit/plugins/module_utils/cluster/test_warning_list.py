# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One printed warning for each kind."""

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.warning_list import (
    merge_by_code,
)


def test_warnings_with_the_same_code_for_several_members_are_merged_into_one_and_others_are_kept():
    findings = [("a", 1), ("b", 2), ("a", 2), ("a", 3), ("a", None)]
    merged = merge_by_code([{"code": code, "member": n, "message": f"{code}{n}."} for code, n in findings])
    assert [each["message"] for each in merged] == ["a1. This also affects members 2, 3.", "b2.", "aNone."]
