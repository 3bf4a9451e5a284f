# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks that other tests use on messages fail when they should."""

from __future__ import annotations

import pytest

from tests.support.messages import are_distinct, mentions

MESSAGE = "PVC data-pc-1 of pc-20 has 3.5 GiB free; waited 40s. Set pc_replicas=5."


@pytest.mark.parametrize("fact", ["data-pc-1", "pc-20", 3.5, 40, "pc_replicas", "pc_replicas=5", "GiB free;"])
def test_mentions_helper_finds_a_complete_name_or_number_in_a_message(fact):
    assert mentions(MESSAGE, fact)
    assert not mentions(MESSAGE, fact, "absent")


@pytest.mark.parametrize("fact", ["pc-1", "pc-2", "data", 1, 20, 3, 4, 0, "replicas", "pc_replica", "3.."])
def test_mentions_helper_does_not_match_part_of_a_name_or_number_in_a_message(fact):
    assert not mentions(MESSAGE, fact)


def test_mentions_helper_raises_an_error_for_an_empty_search_text():
    with pytest.raises(ValueError):
        mentions(MESSAGE, "")


def test_are_distinct_helper_is_false_for_repeated_or_empty_messages_or_a_single_message():
    assert are_distinct("a", "b", "c")
    assert not any(are_distinct(*messages) for messages in (["a", "b", "a"], ["a", ""], ["a", None], ["a"]))
