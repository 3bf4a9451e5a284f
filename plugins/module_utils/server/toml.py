# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""TOML out (the standard library only reads it) and back in. Keys keep their order, scalars before tables."""

from __future__ import annotations

import json
import re
import typing as t

from ..compat import tomllib

_BARE_KEY_PATTERN = re.compile(r"[A-Za-z0-9_-]+")


def parse(text: str) -> dict[str, t.Any]:
    """:raises tomllib.TOMLDecodeError: it is no TOML, or none that has an end."""
    try:
        return tomllib.loads(text)
    except RecursionError:
        raise tomllib.TOMLDecodeError("it is nested too deep") from None


def render(table: t.Mapping[str, t.Any]) -> str:
    """A document of nested tables.

    :raises TypeError: a value has no TOML form (``None``, say).
    """
    return "\n\n".join(_render_sections(table, ())) + "\n"


def _render_sections(table: t.Mapping[str, t.Any], path: tuple[str, ...]) -> t.Iterator[str]:
    """The table's own lines under its heading, then its tables."""
    lines = []
    if path:
        name = ".".join(map(_format_key, path))
        lines.append(f"[{name}]")
    own = [
        f"{_format_key(key)} = {_format_value(value)}"
        for key, value in table.items()
        if not _needs_own_section(value)
    ]
    if own or not table:
        yield "\n".join([*lines, *own])

    for key, value in table.items():
        if _needs_own_section(value):
            yield from _render_sections(value, (*path, str(key)))


def _needs_own_section(value: object) -> bool:
    """A table of names gets a block; one of numbers (a list of peers) stays on its line."""
    if not isinstance(value, t.Mapping):
        return False
    return not all(str(key).isdigit() for key in value)


def _format_key(key: object) -> str:
    name = str(key)
    return name if _BARE_KEY_PATTERN.fullmatch(name) else quote_string(name)


def quote_string(text: str) -> str:
    """A basic string with its quotes, on one line whatever is in it."""
    return json.dumps(text, ensure_ascii=False).replace("\x7f", "\\u007f")


def _format_value(value: object) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"

    if isinstance(value, (int, float)):
        return repr(value)
    if isinstance(value, str):
        return quote_string(value)
    if isinstance(value, (list, tuple)):
        return f"[{', '.join(map(_format_value, value))}]"
    if isinstance(value, t.Mapping):
        pairs = [f"{_format_key(key)} = {_format_value(each)}" for key, each in value.items()]
        return f"{{ {', '.join(pairs)} }}" if pairs else "{}"
    raise TypeError(f"{value!r} has no TOML form")
