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
UNKNOWN = "{}"  # what is only known when it is told
DOCUMENTS = ("DOCUMENTATION", "EXAMPLES", "RETURN")


class Said(t.NamedTuple):
    """Words for people, and the file that has them."""

    place: str
    words: str


def everything_said() -> t.Iterator[Said]:
    """Every text of more than one word, but for comments and documentation."""
    for path in sorted(set(PLUGINS.rglob("*.py")) - set(PLUGINS.glob("doc_fragments/*.py"))):
        for text in _texts(ast.parse(path.read_text())):
            words = _written(text)
            if " " in words.strip():
                yield Said(str(path.relative_to(PLUGINS)), words)


def _texts(node: ast.AST) -> t.Iterator[ast.expr]:
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.JoinedStr) or isinstance(getattr(child, "value", None), str):
            yield t.cast("ast.expr", child)
        elif not _documents(child):
            yield from _texts(child)


def _documents(node: ast.AST) -> bool:
    """A text that stands alone, or is a module's documentation."""
    names = {each.id for each in getattr(node, "targets", []) if isinstance(each, ast.Name)}
    alone = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    return alone or bool(names & {*DOCUMENTS})


def _written(text: ast.expr) -> str:
    parts = text.values if isinstance(text, ast.JoinedStr) else [text]
    return "".join(str(part.value) if isinstance(part, ast.Constant) else UNKNOWN for part in parts)
