# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds numbers with a leading zero, which YAML reads as octal: 01000 becomes 512. Pure."""

from __future__ import annotations

import re
import typing as t
from collections.abc import Iterator, Mapping

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import is_secret_name

_OCTAL = re.compile(r"[-+]?0[0-7]+(?![\w.:])")


def iter_leaves(key: object, value: object, prefix: str = "") -> Iterator[tuple[str, object, t.Any]]:
    """Yield the dotted path, the key and the value of every scalar in nested lists and dictionaries."""
    if isinstance(value, (Mapping, list)):
        for inner_key, item in value.items() if isinstance(value, Mapping) else enumerate(value):
            yield from iter_leaves(inner_key, item, f"{prefix}{key}.")
    else:
        yield f"{prefix}{key}", key, value


def check_number(label: str, source: str, value: object, is_secret: bool = False) -> list[Refused]:
    """Return an error if YAML has read the number as octal, and its decimal reading is different.

    :param source: text that starts with the value as the user wrote it.
    :param is_secret: the error must not show the value.
    """
    match = _OCTAL.match(source)
    if match is None or not isinstance(value, int) or not int(match[0], 8) == value != int(match[0]):
        return []
    variable, _dot, keys = label.split()[0].partition(".")
    if is_secret or variable.endswith(("broker_users", "_env")) or _has_secret_key(keys):
        text = f"Invalid variable {label}: YAML reads a number with a leading zero as an octal number."
        return [
            Refused("bad_input", text, "Remove the leading zero. If the value is text, put it in quotes.")
        ]
    text = f"Invalid variable {label}: YAML reads {match[0]} as the octal number {value}."
    hint = (
        f"Write {int(match[0])} or {value}, without a leading zero. If the value is text, put it in quotes."
    )
    return [Refused("bad_input", text, hint)]


def _has_secret_key(keys: str) -> bool:
    """Return whether a dotted path leads to a secret, or to an environment variable, which may be one."""
    return is_secret_name(keys) or "env" in keys.split(".")
