# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of reason codes and the modules' hints are generated from the same entries."""

from __future__ import annotations

import ast

import pytest

from tools.reasons import files
from tools.support.progress import ToolError

HINT = "Run ``sed 's/\\r$//'`` on the \"key file\", " + "and wait. " * 30 + "Then retry."
ENTRY = {"meaning": "What it means.\n\n*To confirm:* Look.\n", "hint": HINT, "details": "More.\n"}
SUBJECT = {"title": "Health", "codes": {"one": ENTRY}}


def test_reason_code_page_and_hints_are_up_to_date():
    outdated = [path.name for path, text in files.render_reason_files().items() if path.read_text() != text]
    assert outdated == [], "run: make reference"


def test_page_and_module_have_the_same_hint_unchanged():
    assert ast.literal_eval(ast.parse(files.render_module([SUBJECT])).body[-2].value) == {"one": HINT}
    assert files.render_section(SUBJECT) == (
        "Health\n------\n\n``one``\n    What it means.\n\n    *To confirm:* Look.\n\n"
        f"    *What to do:* {HINT}\n\n    More.\n"
    )


@pytest.mark.parametrize("codes", [{"one": ENTRY}, {"two": {"meaning": "Text."}}, {"two": {"hint": "Wait."}}])
def test_repeated_or_incomplete_reason_code_is_rejected(codes):
    with pytest.raises(ToolError, match=next(iter(codes))):
        files.check_entries([SUBJECT, {"title": "Other", "codes": codes}])
