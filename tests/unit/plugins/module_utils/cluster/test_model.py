# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reason as results have it."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason

WHOLE = Reason("lagging", "it is behind", 2, "meta")


def test_a_row_has_every_field_or_those_that_are_named_in_their_order() -> None:
    assert list(WHOLE.to_dict().items()) == [
        ("code", "lagging"),
        ("member", 2),
        ("group", "meta"),
        ("message", "it is behind"),
    ]
    assert list(WHOLE.to_dict("code", "message").items()) == [
        ("code", "lagging"),
        ("message", "it is behind"),
    ]


def test_what_a_reason_is_not_about_is_none() -> None:
    assert Reason("no_leader", "nobody leads").to_dict("member", "group") == {"member": None, "group": None}
