# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The StatefulSet annotation that records the members' PVCs. Any user or tool may have overwritten it."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PVC_RECORD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.pvc_findings import (
    build_pvc_bindings_annotation,
    parse_pvc_bindings_annotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import PvcBinding

FIRST_BINDING = {"data-pc-0": PvcBinding("uid-0", "pvc-0")}
SECOND_BINDING = {"data-pc-1": PvcBinding("uid-1", "pvc-1")}

INVALID_ANNOTATIONS = [
    ("no JSON", "data-pc-0"),
    ("a number", "7"),
    ("a list", "[]"),
    ("a UID alone", '{"data-pc-0": ["uid"]}'),
    ("too many items", '{"data-pc-0": ["uid", "pv", "more"]}'),
    ("a two-letter string instead of a pair", '{"data-pc-0": "ab"}'),
    ("a name with terminal escape codes", json.dumps({"data\x1b[2J": ["uid", "pv"]})),
    ("a number for a UID", '{"data-pc-0": [7, "pv"]}'),
    ("null for a volume", '{"data-pc-0": ["uid", null]}'),
    ("an object for a volume", '{"data-pc-0": ["uid", {}]}'),
    ("a volume with terminal escape codes", json.dumps({"data-pc-0": ["uid", "pv\n\x1b[2J"]})),
    ("a volume name that is too long", json.dumps({"data-pc-0": ["uid", "p" * 254]})),
    ("one valid and one invalid entry", '{"data-pc-0": ["uid", "pv"], "data-pc-1": 7}'),
    ("deeply nested lists", "[" * 100_000),
]


def test_pvc_bindings_annotation_parses_back_to_the_same_bindings() -> None:
    annotations = build_pvc_bindings_annotation({}, FIRST_BINDING)
    assert (
        parse_pvc_bindings_annotation(annotations) == FIRST_BINDING
        and parse_pvc_bindings_annotation({}) == {}
    )


def test_pvc_bindings_annotation_keeps_pvcs_that_are_currently_absent() -> None:
    assert parse_pvc_bindings_annotation(
        build_pvc_bindings_annotation(build_pvc_bindings_annotation({}, FIRST_BINDING), SECOND_BINDING)
    ) == {
        **FIRST_BINDING,
        **SECOND_BINDING,
    }


def test_pvc_bindings_annotation_does_not_depend_on_the_order_of_recording() -> None:
    assert build_pvc_bindings_annotation(
        build_pvc_bindings_annotation({}, FIRST_BINDING), SECOND_BINDING
    ) == build_pvc_bindings_annotation(build_pvc_bindings_annotation({}, SECOND_BINDING), FIRST_BINDING)


@pytest.mark.parametrize(
    "text", [case[1] for case in INVALID_ANNOTATIONS], ids=[case[0] for case in INVALID_ANNOTATIONS]
)
def test_invalid_pvc_bindings_annotation_parses_to_none_and_is_overwritten(text: str) -> None:
    assert parse_pvc_bindings_annotation({PVC_RECORD_ANNOTATION: text}) is None
    assert (
        parse_pvc_bindings_annotation(
            build_pvc_bindings_annotation({PVC_RECORD_ANNOTATION: text}, FIRST_BINDING)
        )
        == FIRST_BINDING
    )
