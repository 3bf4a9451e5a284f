# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""YAML values become the strings that Kubernetes consumers expect, or are rejected with the option's name."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.option_validation import (
    stringify_values,
)

from tests.support.messages import are_distinct

STRING_CASES = [
    (True, "true"),
    (False, "false"),
    (3000, "3000"),
    (0, "0"),
    (1.5, "1.5"),
    ("True", "True"),
    ("", ""),
]


@pytest.mark.parametrize("value, text", STRING_CASES)
def test_scalar_option_values_are_converted_to_canonical_strings(value: t.Any, text: str) -> None:
    converted = stringify_values("env", {"A": value})
    assert converted == {"A": text}
    assert stringify_values("env", converted) == converted, "a second conversion must change nothing"


def test_null_list_or_dict_value_is_rejected_by_option_name_without_showing_the_value() -> None:
    errors = []
    for value in (None, ["s3cret"], {"a": "s3cret"}):
        with pytest.raises(BadInput, match=r"option statefulset\.env\.TOKEN: ") as caught:
            stringify_values("statefulset.env", {"A": "b", "TOKEN": value})
        assert "s3cret" not in caught.value.full_message and caught.value.hint
        errors.append(caught.value)
    assert are_distinct(*errors), "each message names the type that was given"
