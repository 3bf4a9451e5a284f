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


def test_hints_read_for_the_reason_codes_page_equal_the_hints_that_the_modules_use() -> None:
    assert reason_page.read_next_steps() == {code: rule.hint for code, rule in reasons.RULES.items()}


def test_updating_a_hint_on_the_reason_codes_page_replaces_only_that_codes_what_to_do_line() -> None:
    step = r"Run ``sed 's/\r$//'``."
    assert reason_page.replace_next_steps(ENTRIES, {"one": step}) == ENTRIES.replace("Wait.", step)


@pytest.mark.parametrize("page", [ENTRIES, ENTRIES.replace("*What to do:* Wait.", "Wait.")])
def test_updating_the_reason_codes_page_fails_if_a_code_has_no_what_to_do_line(page: str) -> None:
    steps = {"one": "Go."} if page != ENTRIES else {"three": "Go."}
    with pytest.raises(ToolError, match="one" if page != ENTRIES else "three"):
        reason_page.replace_next_steps(page, steps)
