# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shapes that charts are made of, text measurement, and the chart legend. Pure.

The layout is separate from the SVG output, so that tests can inspect the shapes.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterable
from dataclasses import dataclass

DEFAULT_CHAR_WIDTH_EM = 0.6  # a character's width in the widest system font, relative to the font size
SMALL_FONT_SIZE, NORMAL_FONT_SIZE = 11.5, 13.0
NARROW_LAYOUT_WIDTH = 600.0  # below this width, side-by-side elements are stacked vertically
WIDE_CHAR_WIDTH_EM, CJK_CHAR_WIDTH_EM = 0.95, 1.05
BOLD_WIDTH_FACTOR = 1.12  # the width of bold text relative to normal text
BOLD_CSS_CLASSES = ("strong", "good", "bad", "note")


class Box(t.NamedTuple):
    """A rectangle with an optional tooltip."""

    x: float
    y: float
    width: float
    height: float
    css_class: str
    tooltip: str = ""


class Label(t.NamedTuple):
    """One line of text in a chart. ``anchor`` aligns the start, middle or end of the text with ``x``."""

    x: float
    y: float
    text: str
    font_size: float
    css_class: str
    anchor: str = "start"
    tooltip: str = ""


class Curve(t.NamedTuple):
    """One or more separate polylines. If ``is_closed`` is True, each is closed so that it can be filled."""

    polylines: tuple[tuple[tuple[float, float], ...], ...]
    css_class: str
    tooltip: str = ""
    is_closed: bool = False


Shape: t.TypeAlias = Box | Label | Curve


@dataclass(frozen=True)
class Picture:
    """A drawing with its size and shapes. ``description`` is the text for screen readers."""

    width: float
    height: float
    shapes: tuple[Shape, ...]
    title: str = ""
    description: str = ""


def draw_line(x1: float, y1: float, x2: float, y2: float, css_class: str, tooltip: str = "") -> Curve:
    """Return a straight line between two points."""
    return Curve((((x1, y1), (x2, y2)),), css_class, tooltip)


def draw_hatching(box: Box, css_class: str, spacing: float = 6.0) -> Curve:
    """Return diagonal lines that fill a box."""
    right = box.x + box.width
    bottom = box.y + box.height

    lines: list[tuple[tuple[float, float], ...]] = []
    count = int((box.width + box.height) / spacing)
    for index in range(1, count + 1):
        # Each line runs from the bottom of the box to the top, and is clipped at the box's sides.
        bottom_x = box.x + index * spacing
        top_x = bottom_x - box.height
        cut_right = max(0.0, bottom_x - right)
        cut_left = max(0.0, box.x - top_x)

        start = (min(bottom_x, right), bottom - cut_right)
        end = (max(box.x, top_x), box.y + cut_left)
        lines.append((start, end))
    return Curve(tuple(lines), css_class)


def estimate_text_width(text: str, font_size: float = SMALL_FONT_SIZE) -> float:
    """Return the approximate width of the text in pixels."""
    return sum(map(_get_char_width_em, text)) * font_size


def _get_char_width_em(char: str) -> float:
    if char in "MW@%":
        return WIDE_CHAR_WIDTH_EM
    return CJK_CHAR_WIDTH_EM if char >= "\u2e80" else DEFAULT_CHAR_WIDTH_EM


def truncate_with_ellipsis(text: str, font_size: float, max_width: float) -> str:
    """Return the text, shortened with "…" if it is wider than ``max_width``.

    Return "" if fewer than four characters would fit.
    """
    if estimate_text_width(text, font_size) <= max_width:
        return text
    for length in range(len(text), 3, -1):
        if estimate_text_width(f"{text[:length]}…", font_size) <= max_width:
            return f"{text[:length].rstrip()}…"
    return ""


def draw_truncated_label(
    x: float,
    y: float,
    text: str,
    font_size: float,
    css_class: str,
    max_width: float,
    anchor: str = "start",
    tooltip: str = "",
) -> Label:
    """Return a one-line label that is shortened to fit ``max_width``."""
    effective_size = font_size * BOLD_WIDTH_FACTOR if css_class in BOLD_CSS_CLASSES else font_size
    return Label(
        x, y, truncate_with_ellipsis(text, effective_size, max_width), font_size, css_class, anchor, tooltip
    )


def wrap_text(text: str, font_size: float, max_width: float, max_lines: int) -> list[str]:
    """Split the text into at most ``max_lines`` lines. The last line ends with "…" if text is cut off."""
    lines: list[str] = []
    remaining_words = text.split()
    while remaining_words and len(lines) < max_lines:
        word_count = 1
        while (
            word_count < len(remaining_words)
            and estimate_text_width(" ".join(remaining_words[: word_count + 1]), font_size) <= max_width
        ):
            word_count += 1
        if len(lines) == max_lines - 1:
            word_count = len(remaining_words)
        lines.append(truncate_with_ellipsis(" ".join(remaining_words[:word_count]), font_size, max_width))
        remaining_words = remaining_words[word_count:]

    return lines


def move_shapes(shapes: Iterable[Shape], dx: float, dy: float) -> list[Shape]:
    """Return the shapes moved right by ``dx`` and down by ``dy``."""
    moved_shapes: list[Shape] = []
    for shape in shapes:
        if isinstance(shape, Curve):
            lines = [tuple((x + dx, y + dy) for x, y in points) for points in shape.polylines]
            moved_shapes.append(shape._replace(polylines=tuple(lines)))
        else:
            moved_shapes.append(shape._replace(x=shape.x + dx, y=shape.y + dy))

    return moved_shapes


LEGEND_LABELS = {
    "away": "down",
    "back": "rejoined, not Ready",
    "proof": "stability check",
    "stuck": "not finished",
    "lead": "raft leader",
    "stop": "write gap (no write acknowledged)",
}
HATCH_SPACING = {"away": 6.0, "stuck": 12.0}  # pixels between the diagonal lines, by phase kind


def draw_diamond(x: float, y: float, tooltip: str = "") -> Curve:
    """Return a diamond marker, which shows where a member became a raft leader."""
    top = (x, y - 5)
    right = (x + 5, y)
    bottom = (x, y + 5)
    left = (x - 5, y)
    return Curve(((top, right, bottom, left),), "diamond", tooltip, is_closed=True)


def draw_legend(symbols: Iterable[str], width: float, y: float) -> tuple[list[Shape], float]:
    """Draw the chart legend, wrapped into rows that fit ``width``.

    Return the shapes and the y coordinate of their bottom edge.
    """
    shapes: list[Shape] = []
    x = 0.0
    for symbol in symbols:
        text = LEGEND_LABELS[symbol]
        entry_width = 33 + estimate_text_width(text)
        if x and x + entry_width > width:
            x = 0.0
            y += 20

        shapes += _draw_legend_symbol(symbol, x, y)
        shapes.append(Label(x + 33, y + 10, text, SMALL_FONT_SIZE, "soft"))
        x += entry_width + 16
    return shapes, y + 16


def _draw_legend_symbol(symbol: str, x: float, y: float) -> list[Shape]:
    if symbol == "lead":
        return [draw_line(x, y + 6, x + 26, y + 6, "lead"), draw_diamond(x + 8, y + 6)]

    if symbol == "stop":
        return [Box(x, y, 26, 12, "stop")]
    box = Box(x, y, 26, 12, f"phase {symbol}")
    if symbol not in HATCH_SPACING:
        return [box]
    return [box, draw_hatching(box, f"hatch {symbol}", HATCH_SPACING[symbol] * 0.75)]
