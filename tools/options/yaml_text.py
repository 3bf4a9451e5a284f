# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write YAML in the style of the files that people edit."""

from __future__ import annotations

import re
from typing import Any

import yaml

WIDTH = 125  # PyYAML breaks a line only after the word that passes this column
FOLD_LENGTH = 120
SHORT_WORD = re.compile(r"\w+")


class _Dumper(yaml.SafeDumper):
    """Indents lists, folds long text, prefers double quotes, and writes no anchors."""

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        super().increase_indent(flow, False)

    def ignore_aliases(self, data: Any) -> bool:
        return True

    def choose_scalar_style(self) -> str:
        style = super().choose_scalar_style()
        return '"' if style == "'" else style

    def write_double_quoted(self, text: str, split: bool = True) -> None:
        super().write_double_quoted(text, split=False)

    def write_plain(self, text: str, split: bool = True) -> None:
        super().write_plain(text, split=False)


def _represent_text(dumper: _Dumper, text: str) -> yaml.Node:
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, ">" if len(text) > FOLD_LENGTH else None)


def _represent_list(dumper: _Dumper, items: list[Any]) -> yaml.Node:
    is_inline = all(SHORT_WORD.fullmatch(str(item)) for item in items)
    return dumper.represent_sequence("tag:yaml.org,2002:seq", items, is_inline)


_Dumper.add_representer(str, _represent_text)
_Dumper.add_representer(list, _represent_list)


def format_yaml(document: dict[str, Any]) -> str:
    """Return the document as YAML, with its keys in their order."""
    return yaml.dump(document, Dumper=_Dumper, sort_keys=False, width=WIDTH, allow_unicode=True)
