# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where things stand in the picture for chats and tickets: the newest operation whole, the others in a line
each. Pure.
"""

from __future__ import annotations

import typing as t

from . import formatting
from .bar_charts import draw_forecast_comparison, draw_pvc_expansion
from .model import BackupSummary, OperationReport
from .shapes import Box, Label, Picture, Shape, draw_line, draw_truncated_label, translate_shapes, wrap_text
from .timeline import draw_timeline

IMAGE_WIDTH, MARGIN = 1200.0, 40.0
CONTENT_WIDTH = IMAGE_WIDTH - 2 * MARGIN


def draw_summary_image(
    title: str, ops: t.Sequence[OperationReport], backups: t.Sequence[BackupSummary] | None, now: float
) -> Picture:
    """All of it, on a sheet of its own."""
    found: list[Shape] = [draw_truncated_label(MARGIN, 50, title, 24, "strong", CONTENT_WIDTH)]
    y = 66.0
    if ops:
        shapes, y = _draw_newest_operation(ops[0], y)
        found += shapes
    else:
        found.append(Label(MARGIN, y + 24, "No operation has left a receipt.", 15, "plain"))
        y += 40

    if len(ops) > 1:
        shapes, y = _draw_earlier_operations(ops[1:], y + 8)
        found += shapes

    if backups is not None:
        said, means = formatting.summarize_newest_backup(backups, now)
        marked = f"{formatting.SEVERITY_SYMBOLS[means]} {said}"
        found.append(draw_line(MARGIN, y + 8, IMAGE_WIDTH - MARGIN, y + 8, "edge"))
        found.append(Label(MARGIN, y + 34, "Backups", 13, "strong"))
        found.append(draw_truncated_label(MARGIN + 100, y + 34, marked, 13, means, CONTENT_WIDTH - 100))
        y += 44

    sheet = Box(0, 0, IMAGE_WIDTH, y + 20, "sheet")
    about = formatting.format_headline(ops[0]) if ops else ""
    return Picture(IMAGE_WIDTH, y + 20, (sheet, *found), title, about)


def _draw_newest_operation(op: OperationReport, y: float) -> tuple[list[Shape], float]:
    said, means = formatting.get_state_badge(op)
    when = f"{op.id}, begun {formatting.format_timestamp(op.started_at)}"
    found: list[Shape] = [
        draw_truncated_label(MARGIN, y + 26, formatting.format_title(op), 18, "strong", CONTENT_WIDTH - 260),
        draw_truncated_label(
            IMAGE_WIDTH - MARGIN,
            y + 26,
            f"{formatting.SEVERITY_SYMBOLS[means]} {said}",
            18,
            means,
            250,
            "end",
        ),
        draw_truncated_label(MARGIN, y + 46, when, 13, "soft", CONTENT_WIDTH),
    ]

    y += 54

    for text in wrap_text(formatting.format_headline(op), 15, CONTENT_WIDTH, 2):
        y += 21
        found.append(Label(MARGIN, y, text, 15, "lead-in"))

    for hold in op.hold_reasons[:3]:
        found.append(Label(MARGIN, y + 20, "!", 13, "bad"))
        for text in wrap_text(f"{hold.code}: {hold.message}", 13, CONTENT_WIDTH - 20, 2):
            y += 20
            found.append(Label(MARGIN + 14, y, text, 13, "plain"))

    if advice := formatting.get_hint(op.reason):
        y += 20
        found.append(draw_truncated_label(MARGIN, y, f"What to do: {advice}", 13, "strong", CONTENT_WIDTH))

    shapes, y = _draw_key_metrics(op, y + 16)
    found += shapes
    members = draw_pvc_expansion(op, CONTENT_WIDTH) if op.pvcs else draw_timeline(op, CONTENT_WIDTH)

    for picture in (members, draw_forecast_comparison(op, CONTENT_WIDTH)):
        if picture is not None:
            found += translate_shapes(picture.shapes, MARGIN, y)
            y += picture.height + 16
    return found, y


def _draw_key_metrics(op: OperationReport, y: float) -> tuple[list[Shape], float]:
    """The numbers in columns, four in a row."""
    found: list[Shape] = []
    figures = formatting.list_key_metrics(op)
    for n, (name, value) in enumerate(figures):
        row, column = divmod(n, 4)
        x = MARGIN + column * CONTENT_WIDTH / 4
        top = y + row * 50

        found.append(draw_line(x, top + 2, x, top + 40, "edge"))
        found.append(Label(x + 10, top + 15, name, 12, "soft"))
        found.append(draw_truncated_label(x + 10, top + 34, value, 14, "strong", CONTENT_WIDTH / 4 - 24))

    rows = (len(figures) + 3) // 4
    return found, y + 50 * rows + 14


def _draw_earlier_operations(ops: t.Sequence[OperationReport], y: float) -> tuple[list[Shape], float]:
    found: list[Shape] = [
        draw_line(MARGIN, y, IMAGE_WIDTH - MARGIN, y, "edge"),
        Label(MARGIN, y + 26, "Before that", 13, "strong"),
    ]
    y += 30
    for op in ops:
        y += 22
        said, means = formatting.get_state_badge(op)
        took = "" if op.duration_seconds is None else formatting.format_duration(op.duration_seconds)
        found += [
            Label(MARGIN, y, formatting.format_timestamp(op.started_at), 13, "soft"),
            draw_truncated_label(MARGIN + 200, y, formatting.format_title(op), 13, "plain", 480),
            draw_truncated_label(
                MARGIN + 700, y, f"{formatting.SEVERITY_SYMBOLS[means]} {said}", 13, means, 200
            ),
            Label(IMAGE_WIDTH - MARGIN, y, took, 13, "soft", "end"),
        ]

    return found, y + 12
