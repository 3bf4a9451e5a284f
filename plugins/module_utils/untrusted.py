# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what others wrote: a member's answer, a log, the texts in a ConfigMap or an annotation. Pure.

Such a text may hold anything. Whoever reads one calls ``parse``, asks ``fits`` before keys are used, and
catches ``ValueError``.
"""

from __future__ import annotations

import json
import typing as t

from .aliases import Object

MAX_NESTING_DEPTH = 100  # values within one another; an object of Kubernetes has some twenty
MAX_JSON_NUMBER_DIGITS = 40  # of a number; a whole one of 128 bits has no more
MAX_INT64_DIGITS = 18  # digits of a whole number that stands in a text: what 64 bits hold in any case


def parse_json(text: object) -> t.Any:
    """What a JSON text says; nothing in it is too deep, too large or too odd to be counted, told or written.

    :raises ValueError: it is no such text.
    """
    if not isinstance(text, (str, bytes)):
        raise ValueError("it is no text")
    raw = text.encode() if isinstance(text, str) else text  # half a character, which no file takes, ends here
    said = raw.decode()
    try:
        found = json.loads(
            said,
            parse_int=_parse_bounded_int,
            parse_float=_parse_finite_float,
            parse_constant=_parse_finite_float,
        )
    except RecursionError:
        raise ValueError("it is nested too deep") from None

    if _is_nested_too_deeply(found):
        raise ValueError("it is nested too deep")
    if "\\ud" in said or "\\uD" in said:  # the same, written as an escape
        json.dumps(found, ensure_ascii=False).encode()
    return found


def parse_json_object(text: object) -> Object:
    """The same, of a text that holds an object.

    :raises ValueError: it holds none.
    """
    found = parse_json(text)
    if not isinstance(found, dict):
        raise ValueError("it holds no object")
    return found


def parse_non_negative_int(text: object) -> int | None:
    """A whole number that is not negative, as a text has it; None where it is something else."""
    said = str(text)
    plain = said.isascii() and said.isdigit() and len(said) <= MAX_INT64_DIGITS
    return int(said) if plain else None


def has_typed_keys(said: object, shape: t.Mapping[str, type]) -> t.TypeGuard[Object]:
    """Is it an object that has all these keys, each with a value of that type?"""
    if not isinstance(said, dict):
        return False
    for key, kind in shape.items():
        value = said.get(key)
        if not isinstance(value, kind) or (isinstance(value, bool) and kind is not bool):
            return False
    return True


def _parse_bounded_int(digits: str) -> int:
    if len(digits) > MAX_JSON_NUMBER_DIGITS:
        raise ValueError(f"it has a number of {len(digits)} digits")
    return int(digits)


def _parse_finite_float(said: str) -> float:
    number = float(said)
    if not abs(number) < float("inf"):
        raise ValueError(f"it has the number {said[:MAX_JSON_NUMBER_DIGITS]}")
    return number


def _is_nested_too_deeply(found: t.Any) -> bool:
    level = [found]
    for _depth in range(MAX_NESTING_DEPTH):
        inside: list[t.Any] = []
        for each in level:
            if isinstance(each, dict):
                inside.extend(each.values())
            elif isinstance(each, list):
                inside.extend(each)
        if not inside:
            return False
        level = inside
    return True
