# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draw the bar charts: forecast against measured values, and PVC expansion times. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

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
    estimate_text_width,
    move_shapes,
    truncate_with_ellipsis,
)

ROW_HEIGHT = 22.0


class Bar(t.NamedTuple):
    """One row of a bar chart. ``length`` is the plotted value, and ``value_text`` is its label."""

    name: str
    length: float
    value_text: str
    css_class: str


def draw_bar_group(heading: str, bars: Sequence[Bar], width: float, y: float) -> tuple[list[Shape], float]:
    """Draw a heading with bars below it, all on the same scale.

    Return the shapes and the y coordinate of their bottom edge.
    """
    shapes: list[Shape] = [draw_truncated_label(0, y + 15, heading, NORMAL_FONT_SIZE, "strong", width)]
    y += 24
    names = [truncate_with_ellipsis(row.name, SMALL_FONT_SIZE, width - 8) for row in bars]
    value_texts = [truncate_with_ellipsis(row.value_text, SMALL_FONT_SIZE, width / 2) for row in bars]

    left = max(60.0, *map(estimate_text_width, names)) + 12
    is_stacked = left > width / 3  # long names go above their bars
    if is_stacked:
        left = 1.0
    value_width = max(map(estimate_text_width, value_texts))
    max_bar_width = max(0.0, width - left - value_width - 12)
    max_length = max(row.length for row in bars) or 1.0

    for row, name, value_text in zip(bars, names, value_texts):
        if is_stacked:
            shapes.append(Label(0, y + 12, name, SMALL_FONT_SIZE, "soft"))
            y += 18
        else:
            shapes.append(Label(0, y + 13, name, SMALL_FONT_SIZE, "soft"))

        shapes.append(draw_line(left, y, left, y + ROW_HEIGHT - 4, "edge"))
        bar_width = max_bar_width * row.length / max_length
        if row.length:
            visible_width = max(1.5, bar_width)
            shapes.append(Box(left, y + 2, visible_width, ROW_HEIGHT - 8, row.css_class))
        shapes.append(Label(left + bar_width + 8, y + 13, value_text, SMALL_FONT_SIZE, "plain"))
        y += ROW_HEIGHT
    return shapes, y + 10


def draw_forecast_vs_measured_chart(operation: OperationReport, width: float) -> Picture | None:
    """Return a bar chart that compares the predicted write downtime and elections with the measured ones.

    Return None if all values are zero or unknown.
    """
    comparisons = formatting.list_forecast_comparisons(operation)
    if not any(comparison.forecast or comparison.measured for comparison in comparisons):
        return None  # all bars would be empty; the table still shows the values

    is_side_by_side = width >= NARROW_LAYOUT_WIDTH and len(comparisons) > 1
    group_width = (width - 40) / 2 if is_side_by_side else width

    shapes: list[Shape] = []
    descriptions = []
    x = y = bottom = 0.0
    for comparison in comparisons:
        forecast, measured = comparison.formatted_values
        descriptions.append(f"{comparison.name}: forecast {forecast}, measured {measured}")
        bars = [
            Bar("forecast", comparison.forecast or 0.0, forecast, "expected"),
            Bar("measured", comparison.measured or 0.0, measured, "came"),
        ]

        group_shapes, group_bottom = draw_bar_group(comparison.name, bars, group_width, y)
        shapes += move_shapes(group_shapes, x, 0.0)
        bottom = max(bottom, group_bottom)
        if is_side_by_side:
            x += group_width + 40
        else:
            y = bottom
    return Picture(width, bottom, tuple(shapes), "Forecast and measured values", "; ".join(descriptions))


def draw_pvc_expansion_chart(operation: OperationReport, width: float) -> Picture:
    """Return a chart of how long each PVC's expansion took."""
    bars = [_build_pvc_bar(pvc) for pvc in operation.pvcs]

    shapes, bottom = draw_bar_group("Time taken to expand each PVC", bars, width, 0.0)
    description = "; ".join(f"{row.name}: {row.value_text}" for row in bars)
    return Picture(
        width,
        bottom,
        tuple(shapes),
        f"{formatting.format_operation_title(operation)}: time for each PVC",
        description,
    )


def _build_pvc_bar(pvc: PvcExpansion) -> Bar:
    new_size = pvc.size_after or "?"
    if pvc.duration_seconds is None:
        return Bar(pvc.name, 0.0, f"size is {pvc.capacity or new_size}", "expected")

    old_size = pvc.size_before or "?"
    duration = formatting.format_duration(pvc.duration_seconds)
    return Bar(pvc.name, pvc.duration_seconds, f"{old_size} → {new_size} in {duration}", "came")
