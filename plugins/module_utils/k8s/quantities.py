# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses Kubernetes quantities. Pure."""

from __future__ import annotations

import re
from fractions import Fraction

_MULTIPLIER_BY_SUFFIX = {
    "": Fraction(1),
    "n": Fraction(1, 10**9),
    "u": Fraction(1, 10**6),
    "m": Fraction(1, 1000),
    **{suffix: Fraction(1000**power) for power, suffix in enumerate(["k", "M", "G", "T", "P", "E"], 1)},
    **{suffix: Fraction(1024**power) for power, suffix in enumerate(["Ki", "Mi", "Gi", "Ti", "Pi", "Ei"], 1)},
}
MAX_QUANTITY_LENGTH = 50  # characters
_QUANTITY_PATTERN = re.compile(r"([0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE]([+-]?[0-9]{1,2}))?([numkMGTPE]i?|Ki)?")


def parse_quantity(value: object) -> Fraction:
    """Parse a Kubernetes quantity (``20Gi``, ``500m``, ``1e3``) into an exact number.

    :raises ValueError: the value is not a valid quantity.
    """
    text = str(value).strip()
    match = _QUANTITY_PATTERN.fullmatch(text) if len(text) <= MAX_QUANTITY_LENGTH else None
    if match is not None:
        number, exponent, suffix = match.groups(default="")
        if suffix in _MULTIPLIER_BY_SUFFIX and not (exponent and suffix):
            power = Fraction(10) ** int(exponent or 0)
            return Fraction(number) * power * _MULTIPLIER_BY_SUFFIX[suffix]
    raise ValueError(f"{text[:MAX_QUANTITY_LENGTH]!r} is not a valid Kubernetes quantity.")


def format_quantity(amount: Fraction) -> str:
    """Return the shortest exact Kubernetes quantity for an amount, such as ``3Gi``, ``20G`` or ``1500m``."""
    candidates = [
        f"{amount / multiplier}{suffix}"
        for suffix, multiplier in _MULTIPLIER_BY_SUFFIX.items()
        if (amount / multiplier).denominator == 1
    ]
    return min(candidates, key=len, default=str(float(amount)))
