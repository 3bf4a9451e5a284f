# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster test runs every command of the disaster runbook."""

from __future__ import annotations

import ast
import re

from tests.integration.support.playbooks.runbook import CODE_BLOCK, NAME_PREFIX, PAGE
from tests.support.documented import ROOT

TEXT = PAGE.read_text()
COMMAND = re.compile(r"\b(?:kubectl|ansible-playbook)\s.*")


def find_blocks_used_by_tests() -> set[str]:
    """Return the names of the blocks that test functions pass to ``runbook.run`` or ``runbook.save``."""
    paths = [
        path for folder in ("integration", "nodes") for path in (ROOT / "tests" / folder).rglob("test_*.py")
    ]
    tests = [
        node
        for source in (path.read_text() for path in paths)
        if "runbook" in source
        for node in ast.parse(source).body
        if isinstance(node, ast.FunctionDef) and node.name.startswith("test_")
    ]
    return {
        NAME_PREFIX + ast.literal_eval(node.args[0])
        for test in tests
        for node in ast.walk(test)
        if isinstance(node, ast.Call)
        and ast.unparse(node.func) in ("runbook.run", "runbook.run_and_follow", "runbook.save")
    }


def test_every_command_block_of_the_disaster_runbook_is_used_by_a_cluster_test() -> None:
    names = [block["name"] for block in CODE_BLOCK.finditer(TEXT) if block["language"] != "text"]
    assert None not in names, "give each block a :name:, and pass that name to runbook.run in a test"
    assert sorted(names) == sorted(find_blocks_used_by_tests())


def test_every_disaster_runbook_command_is_in_a_code_block_with_a_name_by_which_tests_can_run_it() -> None:
    other_text = CODE_BLOCK.sub(lambda block: "" if block["name"] else block[0], TEXT)
    assert COMMAND.findall(other_text) == [] and not re.search(r"(?m)^ *\$ ", other_text)
