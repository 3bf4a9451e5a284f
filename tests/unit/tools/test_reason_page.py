# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests for updating the page of reason codes from the table of hints, as ``make docs`` does."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils import reasons

from tools import reason_page
from tools.progress import ToolError

ENTRIES = """\
Health
------

``one``
    What it means.

    *To confirm:* Look.

    *What to do:* Wait.
    And this is said by hand.

``two``
    What it means.

    *What to do:* What the message says.
"""


def test_reason_code_page_is_up_to_date() -> None:
    page = reason_page.PAGE.read_text()
    assert reason_page.replace_next_steps(page, reason_page.read_next_steps()) == page, "run: make docs"


def test_next_steps_match_the_imported_reason_table() -> None:
    assert reason_page.read_next_steps() == {code: rule.hint for code, rule in reasons.RULES.items()}


def test_only_the_what_to_do_line_of_a_listed_code_is_replaced() -> None:
    step = r"Run ``sed 's/\r$//'``."
    assert reason_page.replace_next_steps(ENTRIES, {"one": step}) == ENTRIES.replace("Wait.", step)


@pytest.mark.parametrize("page", [ENTRIES, ENTRIES.replace("*What to do:* Wait.", "Wait.")])
def test_code_without_a_what_to_do_line_raises_an_error(page: str) -> None:
    steps = {"one": "Go."} if page != ENTRIES else {"three": "Go."}
    with pytest.raises(ToolError, match="one" if page != ENTRIES else "three"):
        reason_page.replace_next_steps(page, steps)
