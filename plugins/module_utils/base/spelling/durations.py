# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts a duration such as ``90s`` or ``1h30m`` to a number in the unit of its option. Pure."""

from __future__ import annotations

import math
import re
import typing as t
from fractions import Fraction

from ..errors import BadInput


class Unit(t.NamedTuple):
    """A unit of time."""

    name: str
    milliseconds: int
    abbreviations: tuple[str, ...]  # the first one is used in messages


MILLISECONDS = Unit("milliseconds", 1, ("ms", "msec", "millis"))
SECONDS = Unit("seconds", 1000, ("s", "sec", "secs"))
MINUTES = Unit("minutes", 60_000, ("m", "min", "mins"))
HOURS = Unit("hours", 3_600_000, ("h", "hr", "hrs"))
DAYS = Unit("days", 86_400_000, ("d",))
WEEKS = Unit("weeks", 604_800_000, ("w", "wk"))

_UNIT_BY_WORD = {
    word: unit
    for unit in (MILLISECONDS, SECONDS, MINUTES, HOURS, DAYS, WEEKS)
    for word in (unit.name, unit.name.removesuffix("s"), *unit.abbreviations)
}
MAX_LENGTH = 50  # characters
_PLAIN_NUMBER = re.compile(r"[+-]?\d+(?:_\d+)*(?:\.\d*)?(?:e[+-]?\d{1,2})?")
_PART = re.compile(r"(\d+(?:\.\d+)?|\.\d+)\s*([a-z]+)\s*")


def convert_duration(option: str, value: object, unit: Unit, reason: str = "bad_input") -> int:
    """Return the duration as a number of ``unit``. A plain number already has that unit.

    :raises BadInput: the value is not a duration, or not a whole number of the unit. It is never rounded,
        because 0 turns many checks off.
    """
    if isinstance(value, int):
        return value
    amount = _parse_amount(str(value).strip().lower(), unit)
    symbol = unit.abbreviations[0]
    if amount is None:
        hint = f"Write a number of {unit.name}, or a number with a unit, such as 2{symbol}."
        raise BadInput(
            option, value, "it is not a duration.", f"{hint} The units are ms, s, m, h, d and w.", reason
        )
    if amount.denominator != 1:
        nearest = [f"{count}{symbol}" for count in (math.floor(amount), math.ceil(amount)) if count > 0]
        hint = f"Write {' or '.join(nearest) or f'1{symbol}'}."
        raise BadInput(option, value, f"it must be a whole number of {unit.name}.", hint, reason)
    return int(amount)


def format_seconds(seconds: int) -> str:
    """Return a duration exactly, in the largest unit up to days that divides it, such as ``36h``."""
    unit = next(each for each in (DAYS, HOURS, MINUTES, SECONDS) if seconds * 1000 % each.milliseconds == 0)
    return f"{seconds * 1000 // unit.milliseconds}{unit.abbreviations[0]}"


def convert_duration_with_unit(option: str, value: object, min_seconds: int, max_seconds: int) -> str:
    """Return the canonical spelling of a duration for which a guessed unit would be dangerous.

    :raises BadInput: the value has no unit, is not a whole number of seconds, or is outside the range.
    """
    text = str(value).strip().lower()
    amount = _parse_amount(text, SECONDS)
    if _PLAIN_NUMBER.fullmatch(text):
        problem = "it has no unit."
    elif amount is None or amount.denominator != 1:
        problem = "it is not a positive duration in whole seconds."
    elif not min_seconds <= amount <= max_seconds:
        problem = f"it is too {'short' if amount < min_seconds else 'long'}."
    else:
        return format_seconds(int(amount))
    hint = (
        f"Write a time from {format_seconds(min_seconds)} to {format_seconds(max_seconds)}, with the unit m"
        " (minutes), h (hours) or d (days)."
    )
    raise BadInput(option, value, problem, hint)


def _parse_amount(text: str, unit: Unit) -> Fraction | None:
    if not text or len(text) > MAX_LENGTH:
        return None
    if _PLAIN_NUMBER.fullmatch(text):
        return Fraction(text)
    parts = _PART.findall(text)
    if _PART.sub("", text) or any(word not in _UNIT_BY_WORD for _number, word in parts):
        return None
    milliseconds = sum(Fraction(number) * _UNIT_BY_WORD[word].milliseconds for number, word in parts)
    return Fraction(milliseconds) / unit.milliseconds
