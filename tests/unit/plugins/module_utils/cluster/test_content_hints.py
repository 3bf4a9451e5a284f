# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A hint advises replacing a member's volume only if the evidence shows that this member is wrong."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import content
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_EMPTY,
    SNAPSHOT_KEEPS_DELETED,
)

from .test_content import EQUAL_RECORDS, build_compared_members

MISSING, SURPLUS, STALE = (RecordComparison(100, **{key: 1}) for key in ("missing", "surplus", "stale"))
MISSING_SESSION = MISSING._replace(differing_record_kinds=("sessions",))
INSTALLED_SNAPSHOT = {"purged": 4900}
CASES = {
    "one member lacks a write of the majority": (SNAPSHOT_EMPTY, {3: MISSING}, {}, {3}),
    "one member missed an update": (SNAPSHOT_EMPTY, {3: STALE}, {}, {3}),
    "one member has a record more": (SNAPSHOT_EMPTY, {3: SURPLUS}, {}, set()),
    "only the leader has a record": (SNAPSHOT_EMPTY, {2: MISSING, 3: MISSING}, {}, set()),
    "one member lacks only a session": (SNAPSHOT_EMPTY, {3: MISSING_SESSION}, {}, set()),
    "the third member is unknown": (SNAPSHOT_EMPTY, {2: RecordComparison(error="x"), 3: MISSING}, {}, set()),
    "a snapshot install explains one of two": (
        SNAPSHOT_EMPTY,
        {2: MISSING, 3: MISSING},
        INSTALLED_SNAPSHOT,
        {3},
    ),
    "a snapshot install explains a surplus": (SNAPSHOT_EMPTY, {3: SURPLUS}, INSTALLED_SNAPSHOT, {3}),
    "the server is known to keep deleted records": (SNAPSHOT_KEEPS_DELETED, {3: SURPLUS}, {}, {3}),
}


@pytest.mark.parametrize("snapshots, differing, third_view, wrong", CASES.values(), ids=CASES)
def test_hint_advises_a_repair_only_with_evidence(snapshots, differing, third_view, wrong):
    observation = build_compared_members(snapshots, EQUAL_RECORDS | differing, **third_view)
    hints = {each.member: each.format_hint() for each in content.find_record_differences(observation)}
    assert 3 in hints
    assert {member for member, hint in hints.items() if "replace" in hint or "restor" in hint} == wrong
    assert all(f"``pc_ordinal={member}``" in hints[member] for member in wrong)


def test_finding_names_records_as_one_short_line_of_text():
    comparison = SURPLUS._replace(differing_record_kinds=("users",), record_names=("a\n\x1b[2Jb", "c" * 999))
    observation = build_compared_members(SNAPSHOT_EMPTY, EQUAL_RECORDS | {3: comparison})
    (finding,) = content.find_record_differences(observation)
    assert "'a b'" in finding.message and finding.message.isprintable() and len(finding.message) < 200
