# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converting a Reason to the dictionary that module results contain."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason

FULL_REASON = Reason("lagging", "it is behind", 2, "meta")


def test_finding_converts_to_a_dict_with_all_fields_or_only_the_requested_fields_in_order() -> None:
    assert list(FULL_REASON.to_dict().items()) == [
        ("code", "lagging"),
        ("member", 2),
        ("group", "meta"),
        ("message", "it is behind"),
    ]
    assert list(FULL_REASON.to_dict("code", "message").items()) == [
        ("code", "lagging"),
        ("message", "it is behind"),
    ]


def test_finding_without_a_member_or_raft_group_converts_to_a_dict_with_none_for_both() -> None:
    assert Reason("no_leader", "nobody leads").to_dict("member", "group") == {"member": None, "group": None}
