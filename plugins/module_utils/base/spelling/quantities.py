# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts sizes, CPU amounts and percentages to the form that Kubernetes or the option expects. Pure."""

from __future__ import annotations

import re
import typing as t

from ..errors import BadInput

_NUMBER = r"(\d+(?:[.,]\d+)?|\.\d+)"
_SIZE = re.compile(rf"{_NUMBER}\s*([kmgtpe])(i?)(b?)", re.IGNORECASE | re.ASCII)
_CPU = re.compile(rf"{_NUMBER} ?(?:(m|millicores?)|cores?|v?cpus?)?", re.ASCII)
_PERCENTAGE = re.compile(r"([+-]?\d{1,9})(?:\.0*)? ?%?")
_DECIMAL_PREFIXES = "kMGTPE"


def convert_size(option: str, value: t.Any) -> t.Any:
    """Return a size such as ``20 GiB`` as a Kubernetes quantity. Anything else is returned unchanged.

    :raises BadInput: the size has two meanings, as ``20GB`` has.
    """
    match = _SIZE.fullmatch(" ".join(value.split())) if isinstance(value, str) else None
    if match is None:
        return value
    digits, prefix, binary_mark, byte_mark = match.groups()
    binary, decimal = f"{prefix.upper()}i", prefix.upper().replace("K", "k")
    if binary_mark:
        return _convert_number(option, value, digits, binary, "size_invalid")
    if prefix in _DECIMAL_PREFIXES and not byte_mark:
        return _convert_number(option, value, digits, decimal, "size_invalid")

    number = _convert_number(option, value, digits, "", "size_invalid")
    raise BadInput(
        option,
        value,
        f"it can mean {number}{binary} or {number}{decimal}.",
        f"Write {number}{binary} for units of 1024, or {number}{decimal} for units of 1000.",
        "size_invalid",
    )


def convert_cpu(option: str, value: t.Any) -> t.Any:
    """Return a CPU amount such as ``500 m`` or ``2 cores`` as a quantity. Anything else is unchanged."""
    match = _CPU.fullmatch(" ".join(value.split())) if isinstance(value, str) else None
    return _convert_number(option, value, match[1], "m" if match[2] else "", "bad_input") if match else value


def convert_percentage(option: str, value: t.Any) -> int:
    """Return a percentage such as ``10%`` as a number.

    :raises BadInput: the value is not a whole percentage.
    """
    if isinstance(value, int):
        return value
    match = _PERCENTAGE.fullmatch(" ".join(str(value).split()))
    if match is None:
        raise BadInput(option, value, "it is not a whole percentage.", "Write a number such as 10.")
    return int(match[1])


def _convert_number(option: str, value: str, digits: str, suffix: str, reason: str) -> str:
    """Return the number with a decimal point instead of a decimal comma, followed by the suffix."""
    quantity = digits.replace(",", ".") + suffix
    whole, comma, fraction = digits.partition(",")
    if comma and len(fraction) == 3 and not whole.startswith("0"):
        thousands = f"{whole}{fraction}{suffix}"
        hint = f"Write {quantity} or {thousands}."
        raise BadInput(option, value, f"it can mean {quantity} or {thousands}.", hint, reason)
    return quantity
