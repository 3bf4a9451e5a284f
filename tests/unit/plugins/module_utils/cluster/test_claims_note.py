# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The set's record of its members' claims is an annotation, which anybody may have written over."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PVC_RECORD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.pvc_findings import (
    PvcBinding,
    build_pvc_bindings_annotation,
    parse_pvc_bindings_annotation,
)

ONE = {"data-pc-0": PvcBinding("uid-0", "pvc-0")}
TWO = {"data-pc-1": PvcBinding("uid-1", "pvc-1")}

UNREADABLE = [
    ("no JSON", "data-pc-0"),
    ("a number", "7"),
    ("a list", "[]"),
    ("a UID alone", '{"data-pc-0": ["uid"]}'),
    ("too much", '{"data-pc-0": ["uid", "pv", "more"]}'),
    ("a text of two letters for both", '{"data-pc-0": "ab"}'),
    ("a name that would write on a screen", json.dumps({"data\x1b[2J": ["uid", "pv"]})),
    ("a number for a UID", '{"data-pc-0": [7, "pv"]}'),
    ("null for a volume", '{"data-pc-0": ["uid", null]}'),
    ("an object for a volume", '{"data-pc-0": ["uid", {}]}'),
    ("a volume that would write on a screen", json.dumps({"data-pc-0": ["uid", "pv\n\x1b[2J"]})),
    ("a volume without an end", json.dumps({"data-pc-0": ["uid", "p" * 254]})),
    ("one good and one bad", '{"data-pc-0": ["uid", "pv"], "data-pc-1": 7}'),
    ("no end of lists", "[" * 100_000),
]


def test_what_is_written_is_read() -> None:
    note = build_pvc_bindings_annotation({}, ONE)
    assert parse_pvc_bindings_annotation(note) == ONE and parse_pvc_bindings_annotation({}) == {}


def test_claims_that_are_not_there_now_stay_recorded() -> None:
    assert parse_pvc_bindings_annotation(
        build_pvc_bindings_annotation(build_pvc_bindings_annotation({}, ONE), TWO)
    ) == {
        **ONE,
        **TWO,
    }


def test_the_same_claims_are_the_same_text() -> None:
    assert build_pvc_bindings_annotation(
        build_pvc_bindings_annotation({}, ONE), TWO
    ) == build_pvc_bindings_annotation(build_pvc_bindings_annotation({}, TWO), ONE)


@pytest.mark.parametrize("text", [case[1] for case in UNREADABLE], ids=[case[0] for case in UNREADABLE])
def test_what_somebody_else_has_written_is_no_record_and_is_written_anew(text: str) -> None:
    assert parse_pvc_bindings_annotation({PVC_RECORD_ANNOTATION: text}) is None
    assert (
        parse_pvc_bindings_annotation(build_pvc_bindings_annotation({PVC_RECORD_ANNOTATION: text}, ONE))
        == ONE
    )
