# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plugins say to people, read from their source: messages, hints and next steps.

Any of them may tell somebody what to type, so all are read, and a new one is among them by itself.
"""

from __future__ import annotations

import ast
import pathlib
import typing as t

PLUGINS = pathlib.Path(__file__).parents[2] / "plugins"
PLACEHOLDER = "{}"  # what is only known when it is told
DOCUMENTATION_NAMES = ("DOCUMENTATION", "EXAMPLES", "RETURN")


class MessageText(t.NamedTuple):
    """Words for people, and the file that has them."""

    path: str
    text: str


def list_message_texts() -> t.Iterator[MessageText]:
    """Every text of more than one word, but for comments and documentation."""
    for path in sorted(set(PLUGINS.rglob("*.py")) - set(PLUGINS.glob("doc_fragments/*.py"))):
        for text in _find_strings(ast.parse(path.read_text())):
            words = _render_string(text)
            if " " in words.strip() and "{%" not in words:  # a Jinja template is not a message
                yield MessageText(str(path.relative_to(PLUGINS)), words)


def _find_strings(node: ast.AST) -> t.Iterator[ast.expr]:
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.JoinedStr) or isinstance(getattr(child, "value", None), str):
            yield t.cast("ast.expr", child)
        elif not _is_documentation(child):
            yield from _find_strings(child)


def _is_documentation(node: ast.AST) -> bool:
    """A text that stands alone, or is a module's documentation."""
    names = {each.id for each in getattr(node, "targets", []) if isinstance(each, ast.Name)}
    alone = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    return alone or bool(names & {*DOCUMENTATION_NAMES})


def _render_string(text: ast.expr) -> str:
    parts = text.values if isinstance(text, ast.JoinedStr) else [text]
    return "".join(str(part.value) if isinstance(part, ast.Constant) else PLACEHOLDER for part in parts)
