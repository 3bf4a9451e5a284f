# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A value is converted as the user meant it or is rejected. It never silently becomes the default."""

from __future__ import annotations

import datetime
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import (
    convert_to_string_or_bool,
    is_changed_by_yaml,
    parse_list_or_dict,
)

SCALARS: list[tuple[str, t.Any, t.Any, t.Any]] = [
    ("an empty string", "", "usual", "usual"),
    ("a line of YAML without a value", None, "usual", "usual"),
    ("a space", " ", "usual", "usual"),
    ("a flag without a value", None, True, True),
    ("a zero", 0, 10, "0"),
    ("text with a trailing newline", "robustmq\n", "", "robustmq"),
    ("a no-break space pasted from a chat", "\u00a0robustmq", "", "robustmq"),
    ("a word for true", "y", False, True),
    ("a word for true with a trailing space", "True ", False, True),
    ("a word for false", "off", True, False),
    ("a number for false", 0, True, False),
]


@pytest.mark.parametrize("value, default, expected", [a[1:] for a in SCALARS], ids=[a[0] for a in SCALARS])
def test_scalar_input_is_converted_to_a_string_or_boolean_or_gets_the_default(
    value: t.Any, default: t.Any, expected: t.Any
) -> None:
    converted = convert_to_string_or_bool(value, default)
    assert converted == expected and type(converted) is type(expected)


@pytest.mark.parametrize("value, default", [("ture", False), ("2", True), ([], False), (False, "usual")])
def test_string_or_boolean_variable_rejects_a_misspelled_boolean_or_a_value_of_another_type(
    value: t.Any, default: t.Any
) -> None:
    with pytest.raises(ValueError):
        convert_to_string_or_bool(value, default)


STRUCTURES: list[tuple[str, t.Any, t.Any, t.Any]] = [
    ("an empty string", "", {"a": 1}, {"a": 1}),
    ("an empty list is a value", [], ["usual"], []),
    ("an empty dictionary is a value", "{}", {"a": 1}, {}),
    ("a name for a preset", "basic", "", "basic"),
    ("one item for a list", "regcred", [], ["regcred"]),
    ("comma-separated items", "a, b,", [], ["a", "b"]),
    ("a list as text", '["a", "7"]', [], ["a", "7"]),
    ("numbers that YAML keeps", "{a: 7, b: 0.5, c: true}", {}, {"a": 7, "b": 0.5, "c": True}),
    (
        "numbers that YAML would change",
        "{mode: 0640, version: 1.10, at: 22:30, day: 2026-12-01, k: 1_0}",
        {},
        {"mode": "0640", "version": "1.10", "at": "22:30", "day": "2026-12-01", "k": "1_0"},
    ),
]


@pytest.mark.parametrize(
    "value, default, expected", [s[1:] for s in STRUCTURES], ids=[s[0] for s in STRUCTURES]
)
def test_list_or_dictionary_variable_is_parsed_from_text_and_gets_its_default_if_empty(
    value: t.Any, default: t.Any, expected: t.Any
) -> None:
    assert parse_list_or_dict(value, default) == expected


def test_list_or_dictionary_variable_rejects_a_boolean() -> None:
    with pytest.raises(ValueError):
        parse_list_or_dict(False, [])


YAML_NUMBERS: list[tuple[str, t.Any, bool]] = [
    ("0640", 416, True),
    ("1.10", 1.1, True),
    ("22:30", 1350, True),
    ("640", 640, False),
    ("0.5, b: 1}", 0.5, False),
    ("2026-12-01", datetime.date(2026, 12, 1), False),
    ("3833363733", 5, False),  # an encrypted file: the value comes from elsewhere
    ("", 5, False),
]


@pytest.mark.parametrize("line, value, is_changed", YAML_NUMBERS)
def test_number_that_yaml_parses_differently_from_how_it_was_typed_is_detected(
    line: str, value: t.Any, is_changed: bool
) -> None:
    assert is_changed_by_yaml(f"a: {line}\n", 3, value) is is_changed
