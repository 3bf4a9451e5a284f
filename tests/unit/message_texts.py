# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extract all messages, hints and next steps from the source code of the plugins.

Any of them may contain a command or a variable name, so the tests check all of them. New messages are
included automatically.
"""

from __future__ import annotations

import ast
import pathlib
import typing as t
from collections.abc import Iterator

PLUGINS = pathlib.Path(__file__).parents[2] / "plugins"
PLACEHOLDER = "{}"  # replaces each expression in an f-string
DOCUMENTATION_NAMES = ("DOCUMENTATION", "EXAMPLES", "RETURN")


class MessageText(t.NamedTuple):
    """A string that users may see, and the path of the file that contains it."""

    path: str
    text: str


def list_message_texts() -> Iterator[MessageText]:
    """Yield every string of more than one word in the plugins, except for docstrings and documentation."""
    without_messages = {*PLUGINS.glob("doc_fragments/*.py"), PLUGINS / "plugin_utils/variables/usage.py"}
    for path in sorted(set(PLUGINS.rglob("*.py")) - without_messages):
        for node in _find_strings(ast.parse(path.read_text())):
            text = _render_string(node)
            if " " in text.strip() and "{%" not in text:  # a Jinja template is not a message
                yield MessageText(str(path.relative_to(PLUGINS)), text)


def _find_strings(node: ast.AST) -> Iterator[ast.expr]:
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.JoinedStr) or isinstance(getattr(child, "value", None), str):
            yield t.cast("ast.expr", child)
        elif not _is_documentation(child):
            yield from _find_strings(child)


def _is_documentation(node: ast.AST) -> bool:
    """Return whether the node is a docstring or the assignment of a module's documentation."""
    names = {target.id for target in getattr(node, "targets", []) if isinstance(target, ast.Name)}
    is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    return is_docstring or bool(names & {*DOCUMENTATION_NAMES})


def _render_string(node: ast.expr) -> str:
    parts = node.values if isinstance(node, ast.JoinedStr) else [node]
    return "".join(str(part.value) if isinstance(part, ast.Constant) else PLACEHOLDER for part in parts)
