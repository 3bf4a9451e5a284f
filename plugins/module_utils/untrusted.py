# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses untrusted text: a member's response, a log, or a value in a ConfigMap or annotation. Pure.

Such text can contain anything. Call ``parse_json``, check the result with ``is_dict_with_value_types`` before
using its keys, and catch ``ValueError``. ``read_json_record`` does all of that for a stored record.
"""

from __future__ import annotations

import json
import typing as t

from .aliases import Object

T = t.TypeVar("T")

MAX_NESTING_DEPTH = 100  # a Kubernetes object has about 20 levels
MAX_JSON_NUMBER_DIGITS = 40  # enough for any 128-bit integer
MAX_INT64_DIGITS = 18  # every integer with this many digits fits into 64 bits
# No-break and zero-width spaces, direction marks and the like, which text copied from a web page can contain.
INVISIBLE_CHARACTERS = "\xa0\xad\u200b\u200c\u200d\u200e\u200f\u202f\u2060\ufeff"


def decode_text_file(content: bytes) -> str:
    """Decode a file that was saved as UTF-8, or as UTF-16 with a byte order mark. The mark is removed.

    :raises ValueError: the content has another encoding.
    """
    is_utf16 = content.startswith((b"\xff\xfe", b"\xfe\xff"))
    return content.decode("utf-16" if is_utf16 else "utf-8-sig")


def parse_json(text: object) -> t.Any:
    """Parse JSON, and reject values that later code could not safely process, print or write.

    :raises ValueError: the text is not valid JSON or UTF-8, is nested too deeply, or contains a number that
        is too long or not finite.
    """
    if not isinstance(text, (str, bytes)):
        raise ValueError("The value is not a string.")
    raw = text.encode() if isinstance(text, str) else text  # raises for a lone surrogate
    decoded = raw.decode()
    try:
        value = json.loads(
            decoded,
            parse_int=_parse_bounded_int,
            parse_float=_parse_finite_float,
            parse_constant=_parse_finite_float,
        )
    except RecursionError:
        raise ValueError("The JSON is nested too deeply.") from None

    if is_nested_too_deeply(value):
        raise ValueError("The JSON is nested too deeply.")
    if (
        "\\ud" in decoded or "\\uD" in decoded
    ):  # also reject an escaped lone surrogate, which no file could store
        json.dumps(value, ensure_ascii=False).encode()
    return value


def parse_json_object(text: object) -> Object:
    """Parse JSON like ``parse_json``, and require an object at the top level.

    :raises ValueError: the text is not a valid JSON object.
    """
    value = parse_json(text)
    if not isinstance(value, dict):
        raise ValueError("The JSON value is not an object.")
    return value


def read_json_record(text: object, shape: t.Mapping[str, type] | None = None) -> Object | None:
    """Return a stored JSON object; None if the text is missing or damaged, or lacks a field of ``shape``."""
    try:
        record = parse_json(text)
    except ValueError:
        return None
    return record if is_dict_with_value_types(record, shape or {}) else None


def read_json_list(text: object, item_type: type[T]) -> list[T]:
    """Return the items of this type in a stored JSON list; empty if the text is missing or damaged."""
    try:
        items = parse_json(text)
    except ValueError:
        return []
    return [item for item in items if isinstance(item, item_type)] if isinstance(items, list) else []


def parse_non_negative_int(text: object) -> int | None:
    """Return the text as an integer, or None unless it consists of at most 18 ASCII digits."""
    digits = str(text)
    is_valid = digits.isascii() and digits.isdigit() and len(digits) <= MAX_INT64_DIGITS
    return int(digits) if is_valid else None


def is_dict_with_value_types(obj: object, shape: t.Mapping[str, type]) -> t.TypeGuard[Object]:
    """Return whether ``obj`` is a dict that has every key of ``shape``, with a value of that type.

    A type such as ``list[dict[str, int]]`` also applies to the items, whose integers must fit into 64 bits.
    """
    return isinstance(obj, dict) and all(_has_type(obj.get(key), hint) for key, hint in shape.items())


def _has_type(value: t.Any, hint: t.Any) -> bool:
    container_type = t.get_origin(hint)
    if container_type is None:
        return isinstance(value, hint) and (hint is bool or not isinstance(value, bool))
    return isinstance(value, container_type) and all(
        _has_type(item, t.get_args(hint)[-1]) and not (isinstance(item, int) and item.bit_length() > 64)
        for item in (value.values() if container_type is dict else value)
    )


def _parse_bounded_int(digits: str) -> int:
    if len(digits) > MAX_JSON_NUMBER_DIGITS:
        raise ValueError(f"The JSON contains a number that is too long ({len(digits)} digits).")
    return int(digits)


def _parse_finite_float(text: str) -> float:
    number = float(text)
    if not abs(number) < float("inf"):
        raise ValueError(f"The JSON contains a number that is not finite: {text[:MAX_JSON_NUMBER_DIGITS]}.")
    return number


def is_nested_too_deeply(value: t.Any) -> bool:
    """Return whether lists and dictionaries are nested more than ``MAX_NESTING_DEPTH`` levels deep."""
    level = [value]
    for _depth in range(MAX_NESTING_DEPTH):
        children: list[t.Any] = []
        for item in level:
            if isinstance(item, dict):
                children.extend(item.values())
            elif isinstance(item, list):
                children.extend(item)
        if not children:
            return False
        level = children
    return True
