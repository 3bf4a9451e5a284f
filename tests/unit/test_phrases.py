# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection can still print every phrase that a cluster test depends on."""

import ast
import pathlib

from tests.support.phrases import Phrase

ROOT = pathlib.Path(__file__).parents[2]


def list_messages(source):
    """Return the string literals of a Python file, without its docstrings and Ansible documentation."""
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    literals = (node for node in nodes if isinstance(node, ast.Constant) and node not in docstrings)
    return [node.value for node in literals if isinstance(node.value, str) and node.value.count("\n") < 3]


def test_scan_of_the_source_for_printed_messages_skips_docstrings():
    assert list_messages('"""Old words."""\nprint(f"{name} stops")') == [" stops"]


def test_every_phrase_that_cluster_tests_use_is_part_of_a_message():
    files = (ROOT / "plugins").rglob("*.py")
    messages = [message for path in files for message in list_messages(path.read_text())]
    messages += [path.read_text() for path in ROOT.glob("roles/*/tasks/*.yml")]
    assert [phrase for phrase in Phrase if not any(phrase in message for message in messages)] == []
