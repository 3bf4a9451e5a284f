# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pictures of bars that share a scale, each with its name and its figure. Pure."""

from __future__ import annotations

import typing as t

from . import formatting
from .model import OperationReport, PvcExpansion
from .shapes import (
    NARROW_LAYOUT_WIDTH,
    NORMAL_FONT_SIZE,
    SMALL_FONT_SIZE,
    Box,
    Label,
    Picture,
    Shape,
    draw_line,
    draw_truncated_label,
    ellipsize,
    estimate_text_width,
    translate_shapes,
)

ROW_HEIGHT = 22.0


class Bar(t.NamedTuple):
    """One row: its name, its length and how that is said."""

    name: str
    length: float
    value_text: str
    css_class: str


def draw_bar_group(name: str, rows: t.Sequence[Bar], across: float, y: float) -> tuple[list[Shape], float]:
    """A heading over rows that share a scale, and where they end."""
    found: list[Shape] = [draw_truncated_label(0, y + 15, name, NORMAL_FONT_SIZE, "strong", across)]
    y += 24
    names = [ellipsize(row.name, SMALL_FONT_SIZE, across - 8) for row in rows]
    figures = [ellipsize(row.value_text, SMALL_FONT_SIZE, across / 2) for row in rows]

    left = max(60.0, *map(estimate_text_width, names)) + 12
    stacked = left > across / 3  # the names are too long to stand beside their bars
    if stacked:
        left = 1.0
    widest = max(map(estimate_text_width, figures))
    room = max(0.0, across - left - widest - 12)
    longest = max(row.length for row in rows) or 1.0

    for row, called, figure in zip(rows, names, figures):
        if stacked:
            found.append(Label(0, y + 12, called, SMALL_FONT_SIZE, "soft"))
            y += 18
        else:
            found.append(Label(0, y + 13, called, SMALL_FONT_SIZE, "soft"))

        found.append(draw_line(left, y, left, y + ROW_HEIGHT - 4, "edge"))
        length = room * row.length / longest
        if row.length:
            drawn = max(1.5, length)
            found.append(Box(left, y + 2, drawn, ROW_HEIGHT - 8, row.css_class))
        found.append(Label(left + length + 8, y + 13, figure, SMALL_FONT_SIZE, "plain"))
        y += ROW_HEIGHT
    return found, y + 10


def draw_forecast_comparison(op: OperationReport, across: float) -> Picture | None:
    """Forecast beside measured; None where there is nothing of either."""
    compared = formatting.list_forecast_comparisons(op)
    if not any(each.forecast or each.measured for each in compared):
        return None  # bars of no length show nothing; the table says it

    beside = across >= NARROW_LAYOUT_WIDTH and len(compared) > 1
    room = (across - 40) / 2 if beside else across

    found: list[Shape] = []
    said = []
    x = y = low = 0.0
    for each in compared:
        forecast, measured = each.formatted_values
        said.append(f"{each.name}: forecast {forecast}, measured {measured}")
        rows = [
            Bar("forecast", each.forecast or 0.0, forecast, "expected"),
            Bar("measured", each.measured or 0.0, measured, "came"),
        ]

        shapes, end = draw_bar_group(each.name, rows, room, y)
        found += translate_shapes(shapes, x, 0.0)
        low = max(low, end)
        if beside:
            x += room + 40
        else:
            y = low
    return Picture(across, low, tuple(found), "Forecast and measured", "; ".join(said))


def draw_pvc_expansion(op: OperationReport, across: float) -> Picture:
    """A bar for each claim that was grown."""
    rows = [_build_pvc_bar(claim) for claim in op.pvcs]

    shapes, low = draw_bar_group("Seconds from being asked to having the size", rows, across, 0.0)
    about = "; ".join(f"{row.name}: {row.value_text}" for row in rows)
    return Picture(across, low, tuple(shapes), f"{formatting.format_title(op)}: each claim", about)


def _build_pvc_bar(claim: PvcExpansion) -> Bar:
    has = claim.size_after or "?"
    if claim.duration_seconds is None:
        return Bar(claim.name, 0.0, f"has {has}", "expected")

    had = claim.size_before or "?"
    took = formatting.format_duration(claim.duration_seconds)
    return Bar(claim.name, claim.duration_seconds, f"{had} → {has} in {took}", "came")
