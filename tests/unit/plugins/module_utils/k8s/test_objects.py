# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What YAML makes of a value reaches Kubernetes as the text that readers expect, or is refused by name."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.option_validation import (
    stringify_values,
)

from tests.messages import are_distinct

WRITTEN = [
    (True, "true"),
    (False, "false"),
    (3000, "3000"),
    (0, "0"),
    (1.5, "1.5"),
    ("True", "True"),
    ("", ""),
]


@pytest.mark.parametrize("value, text", WRITTEN)
def test_a_value_has_one_text(value: t.Any, text: str) -> None:
    once = stringify_values("env", {"A": value})
    assert once == {"A": text}
    assert stringify_values("env", once) == once, "given as text it is the same"


def test_what_has_no_text_is_refused_by_name_and_not_shown() -> None:
    errors = []
    for value in (None, ["s3cret"], {"a": "s3cret"}):
        with pytest.raises(BadInput, match=r"option statefulset\.env\.TOKEN: ") as told:
            stringify_values("statefulset.env", {"A": "b", "TOKEN": value})
        assert "s3cret" not in told.value.full_message and told.value.hint
        errors.append(told.value)
    assert are_distinct(*errors), "each message names the type that was given"
