# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one reader of typed values, and its inverse."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import (
    REQUIRED,
    DamagedRecord,
    Key,
    between,
    matching,
    parse_record,
    read_record,
    try_parse_record,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.formats import to_json_value


class Pair(t.NamedTuple):
    name: t.Annotated[str, matching("[a-z]+")]
    size: int


@dataclass(frozen=True)
class Sample:
    number: int
    is_set: t.Annotated[bool, REQUIRED] = False
    kind: t.Annotated[str, Key("class")] = ""
    ratio: t.Annotated[float, between(0, 1)] = 0.5
    limit: int | str | None = None
    pairs: Mapping[int, Pair] = field(default_factory=dict)
    indexes: tuple[dict[str, int], ...] = ()


MINIMAL = {"number": 1, "is_set": False}
FULL = MINIMAL | {
    "class": "a",
    "ratio": 1.0,
    "limit": "5%",
    "pairs": {"7": ["a", 2]},
    "indexes": [{"g": 2**64 - 1}],
}
DAMAGED_OPTIONAL_FIELDS = [
    ({"class": None}, "class is not a string"),
    ({"ratio": 2}, "ratio is not between 0 and 1"),
    ({"ratio": True}, "ratio is not a number"),
    ({"limit": []}, "limit is not a string"),
    ({"pairs": []}, "pairs is not an object"),
    ({"pairs": {"x": ["a", 2]}}, "pairs.x is not an integer"),
    ({"pairs": {"7": ["a"]}}, "pairs.7 is not a list of 2 items"),
    ({"pairs": {"7": ["a\n", 2]}}, "pairs.7 does not have the expected form"),
    ({"indexes": "ab"}, "indexes is not a list"),
    ({"indexes": [1]}, "indexes.0 is not an object"),
]


def test_every_kind_of_annotation_is_read_and_written_back():
    sample = read_record(Sample, FULL)
    assert sample == Sample(1, False, "a", 1.0, "5%", {7: Pair("a", 2)}, ({"g": 2**64 - 1},))
    assert sample.pairs[7].size == 2 and to_json_value(sample) == FULL


def test_missing_keys_get_their_defaults_and_unknown_keys_are_ignored():
    assert read_record(Sample, MINIMAL | {"later": None}) == Sample(1)
    assert to_json_value(Sample(1), omits_defaults=True) == MINIMAL
    assert "limit" not in to_json_value(Sample(1))


@pytest.mark.parametrize(
    "damage, message",
    [
        *DAMAGED_OPTIONAL_FIELDS,
        *(({"number": value}, "number is not an integer") for value in (True, "1", 1.0, None, 2**64)),
        ({"is_set": 1}, "is_set is not true or false"),
        ({"indexes": [{"\x1b" + "k" * 999: "secret"}]}, "indexes.0.\\x1b" + "k" * 39 + " is not an integer"),
    ],
)
def test_error_names_the_damaged_place_and_quotes_no_value(damage, message):
    with pytest.raises(DamagedRecord) as caught:
        parse_record(Sample, json.dumps(MINIMAL | damage))
    assert str(caught.value) == message


@pytest.mark.parametrize("damage, _message", DAMAGED_OPTIONAL_FIELDS)
def test_skipped_damage_gives_the_default(damage, _message):
    assert read_record(Sample, MINIMAL | damage, skips_damage=True) == Sample(1)


@pytest.mark.parametrize("skips_damage", [False, True])
@pytest.mark.parametrize("text", [None, "", "{", "[]", "null", "{}", '{"number": 1}', '{"is_set": true}'])
def test_record_without_its_required_fields_is_none(text, skips_damage):
    assert try_parse_record(Sample, text, skips_damage) is None


@pytest.mark.parametrize("text, items", [('["a", 1]', ["a"]), ('{"a": 1}', None), ("[", None)])
def test_skipped_damage_leaves_the_other_items_of_a_list(text, items):
    assert try_parse_record(list[str], text, skips_damage=True) == items
