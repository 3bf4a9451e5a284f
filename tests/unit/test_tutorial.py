# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No command in the tutorial can escape the tests that run the tutorial."""

from __future__ import annotations

import re

import pytest

from tests.support.tutorial import PAGE, Commands, find_missing_lines, parse_steps


def test_every_prompt_in_the_tutorial_is_in_a_parsed_script() -> None:
    page = PAGE.read_text()
    scripts = [step.script for step in parse_steps(page)]
    assert "\n".join(scripts).splitlines() == re.findall(r"^ *[$>] (.*)", page, re.MULTILINE)


def test_tutorial_command_in_a_list_item_is_parsed() -> None:
    addition = "\n1. Look:\n\n   .. code-block:: console\n\n       $ ls \\\n       > -l\n\n2. Done.\n"
    assert parse_steps(PAGE.read_text() + addition)[-1] == Commands("ls \\\n-l")


@pytest.mark.parametrize(
    "addition",
    [
        ".. code-block:: bash\n\n    ls\n",
        ".. code-block:: console\n\n    ls\n",
        ".. code-block:: console\n    :caption: Look\n\n    $ ls\n",
        ".. code-block:: yaml\n\n    pc_replicas: 5\n",
        ".. code:: console\n\n    ls\n",
        "Type this::\n\n    ls\n",
        "Type this:\n\n    $ ls\n",
        "Run ``kubectl get pods``.\n",
    ],
)
def test_tutorial_command_outside_a_plain_console_block_is_rejected(addition: str) -> None:
    with pytest.raises(ValueError, match="No test would run"):
        parse_steps(f"{PAGE.read_text()}\n{addition}")


def test_sample_output_line_in_the_tutorial_matches_only_an_entire_line_of_real_output() -> None:
    output = "  not healthy: 3 members\n  Result:    done, changed\n"
    sample = ["healthy: ...", "Result: done, ...", "Result: done", "..."]
    assert find_missing_lines(sample, output) == ["healthy: ...", "Result: done"]
