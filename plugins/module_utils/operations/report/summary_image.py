# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lay out the SVG summary image for chats and tickets. Pure.

The image shows the newest operation in full, and each earlier operation on one line.
"""

from __future__ import annotations

from collections.abc import Sequence

from . import formatting
from .bar_charts import draw_forecast_vs_measured_chart, draw_pvc_expansion_chart
from .model import BackupSummary, OperationReport
from .shapes import (
    BOLD_WIDTH_FACTOR,
    Box,
    Label,
    Picture,
    Shape,
    draw_line,
    draw_truncated_label,
    move_shapes,
    wrap_text,
)
from .timeline import draw_timeline

IMAGE_WIDTH, MARGIN = 1200.0, 40.0
CONTENT_WIDTH = IMAGE_WIDTH - 2 * MARGIN
MAX_HINT_LINES = 6


def draw_summary_image(
    title: str, operations: Sequence[OperationReport], backups: Sequence[BackupSummary] | None, now: float
) -> Picture:
    """Return the summary image of the operations and backups, including its background.

    If ``backups`` is None, the image has no line about backups.
    """
    shapes: list[Shape] = [draw_truncated_label(MARGIN, 50, title, 24, "strong", CONTENT_WIDTH)]
    y = 66.0
    if operations:
        section_shapes, y = _draw_newest_operation(operations[0], y)
        shapes += section_shapes
    else:
        shapes.append(Label(MARGIN, y + 24, "No receipts (operation records) were found.", 15, "plain"))
        y += 40

    if len(operations) > 1:
        section_shapes, y = _draw_earlier_operations(operations[1:], y + 8)
        shapes += section_shapes

    if backups is not None:
        summary, severity = formatting.summarize_newest_backup(backups, now)
        text = f"{formatting.SEVERITY_SYMBOLS[severity]} {summary}"
        shapes.append(draw_line(MARGIN, y + 8, IMAGE_WIDTH - MARGIN, y + 8, "edge"))
        shapes.append(Label(MARGIN, y + 34, "Backups", 13, "strong"))
        shapes.append(draw_truncated_label(MARGIN + 100, y + 34, text, 13, severity, CONTENT_WIDTH - 100))
        y += 44

    background = Box(0, 0, IMAGE_WIDTH, y + 20, "sheet")
    description = formatting.format_operation_result(operations[0]) if operations else ""
    return Picture(IMAGE_WIDTH, y + 20, (background, *shapes), title, description)


def _draw_newest_operation(operation: OperationReport, y: float) -> tuple[list[Shape], float]:
    state_label, severity = formatting.get_state_badge(operation)
    subtitle = f"Operation {operation.id}, started {formatting.format_timestamp(operation.started_at)}"
    shapes: list[Shape] = [
        draw_truncated_label(
            MARGIN, y + 26, formatting.format_operation_title(operation), 18, "strong", CONTENT_WIDTH - 260
        ),
        draw_truncated_label(
            IMAGE_WIDTH - MARGIN,
            y + 26,
            f"{formatting.SEVERITY_SYMBOLS[severity]} {state_label}",
            18,
            severity,
            250,
            "end",
        ),
        draw_truncated_label(MARGIN, y + 46, subtitle, 13, "soft", CONTENT_WIDTH),
    ]

    y += 54

    for text in wrap_text(formatting.format_operation_result(operation), 15, CONTENT_WIDTH, 2):
        y += 21
        shapes.append(Label(MARGIN, y, text, 15, "lead-in"))

    for hold in operation.hold_reasons[:3]:
        shapes.append(Label(MARGIN, y + 20, "!", 13, "bad"))
        for text in wrap_text(f"{hold.code}: {hold.message}", 13, CONTENT_WIDTH - 20, 2):
            y += 20
            shapes.append(Label(MARGIN + 14, y, text, 13, "plain"))

    if hint := formatting.get_hint_for_reason_code(operation.reason):
        for text in wrap_text(f"What to do: {hint}", 13 * BOLD_WIDTH_FACTOR, CONTENT_WIDTH, MAX_HINT_LINES):
            y += 20
            shapes.append(Label(MARGIN, y, text, 13, "strong"))

    metric_shapes, y = _draw_key_metrics(operation, y + 16)
    shapes += metric_shapes
    main_chart = (
        draw_pvc_expansion_chart(operation, CONTENT_WIDTH)
        if operation.pvcs
        else draw_timeline(operation, CONTENT_WIDTH)
    )

    for chart in (main_chart, draw_forecast_vs_measured_chart(operation, CONTENT_WIDTH)):
        if chart is not None:
            shapes += move_shapes(chart.shapes, MARGIN, y)
            y += chart.height + 16
    return shapes, y


def _draw_key_metrics(operation: OperationReport, y: float) -> tuple[list[Shape], float]:
    """Draw the operation's key metrics, four per row.

    Return the shapes and the y coordinate of their bottom edge.
    """
    shapes: list[Shape] = []
    metrics = formatting.list_key_metrics(operation)
    for index, (name, value) in enumerate(metrics):
        row, column = divmod(index, 4)
        x = MARGIN + column * CONTENT_WIDTH / 4
        top = y + row * 50

        shapes.append(draw_line(x, top + 2, x, top + 40, "edge"))
        shapes.append(Label(x + 10, top + 15, name, 12, "soft"))
        shapes.append(draw_truncated_label(x + 10, top + 34, value, 14, "strong", CONTENT_WIDTH / 4 - 24))

    row_count = (len(metrics) + 3) // 4
    return shapes, y + 50 * row_count + 14


def _draw_earlier_operations(operations: Sequence[OperationReport], y: float) -> tuple[list[Shape], float]:
    shapes: list[Shape] = [
        draw_line(MARGIN, y, IMAGE_WIDTH - MARGIN, y, "edge"),
        Label(MARGIN, y + 26, "Earlier operations", 13, "strong"),
    ]
    y += 30
    for operation in operations:
        y += 22
        state_label, severity = formatting.get_state_badge(operation)
        duration = (
            ""
            if operation.duration_seconds is None
            else formatting.format_duration(operation.duration_seconds)
        )
        shapes += [
            Label(MARGIN, y, formatting.format_timestamp(operation.started_at), 13, "soft"),
            draw_truncated_label(
                MARGIN + 200, y, formatting.format_operation_title(operation), 13, "plain", 480
            ),
            draw_truncated_label(
                MARGIN + 700, y, f"{formatting.SEVERITY_SYMBOLS[severity]} {state_label}", 13, severity, 200
            ),
            Label(IMAGE_WIDTH - MARGIN, y, duration, 13, "soft", "end"),
        ]

    return shapes, y + 12
