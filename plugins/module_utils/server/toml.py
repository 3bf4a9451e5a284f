# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing and rendering of TOML. The standard library can only parse it.

Rendering keeps the order of keys, except that a table's own values come before its subtables.
"""

from __future__ import annotations

import json
import re
import typing as t
from collections.abc import Iterator, Mapping

from ..base.compat import tomllib

_BARE_KEY_PATTERN = re.compile(r"[A-Za-z0-9_-]+")


def parse(text: str) -> dict[str, t.Any]:
    """Parse a TOML document.

    :raises ValueError: the text is not valid TOML, or is nested too deeply.
    """
    try:
        return tomllib.loads(text)
    except RecursionError:
        raise ValueError("The document is nested too deeply") from None


def render(table: Mapping[str, t.Any]) -> str:
    """Return nested tables as a TOML document.

    :raises TypeError: TOML cannot represent one of the values, for example ``None``.
    """
    return "\n\n".join(_render_sections(table, ())) + "\n"


def _render_sections(table: Mapping[str, t.Any], path: tuple[str, ...]) -> Iterator[str]:
    """Yield the TOML text of the table (its header and values), then the text of each subtable."""
    header = []
    if path:
        name = ".".join(map(_format_key, path))
        header.append(f"[{name}]")
    assignments = [
        f"{_format_key(key)} = {format_value(value)}"
        for key, value in table.items()
        if not _needs_table_header(value)
    ]
    if assignments or not table:
        yield "\n".join([*header, *assignments])

    for key, value in table.items():
        if _needs_table_header(value):
            yield from _render_sections(value, (*path, str(key)))


def _needs_table_header(value: object) -> bool:
    """Return whether the value is a dict that is written under its own ``[header]``.

    A dict with numeric keys, such as the list of raft peers, is written as an inline table instead.
    """
    if not isinstance(value, Mapping):
        return False
    return not all(str(key).isdigit() for key in value)


def _format_key(key: object) -> str:
    name = str(key)
    return name if _BARE_KEY_PATTERN.fullmatch(name) else quote_string(name)


def quote_string(text: str) -> str:
    """Return the text as a quoted TOML basic string, escaped so that it always fits on one line."""
    return json.dumps(text, ensure_ascii=False).replace("\x7f", "\\u007f")


def format_value(value: object) -> str:
    """Return a value as TOML, on one line."""
    if isinstance(value, bool):
        return "true" if value else "false"

    if isinstance(value, (int, float)):
        return repr(value)
    if isinstance(value, str):
        return quote_string(value)
    if isinstance(value, (list, tuple)):
        return f"[{', '.join(map(format_value, value))}]"
    if isinstance(value, Mapping):
        pairs = [f"{_format_key(key)} = {format_value(item)}" for key, item in value.items()]
        return f"{{ {', '.join(pairs)} }}" if pairs else "{}"
    raise TypeError(f"TOML cannot represent the value {value!r}.")
