# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shapes of a picture, the width of words, and its legend. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

DEFAULT_CHAR_WIDTH_EM = (
    0.6  # width of a letter in the broadest of the fonts that systems have, measured in its height
)
SMALL_FONT_SIZE, NORMAL_FONT_SIZE = 11.5, 13.0  # letters
NARROW_LAYOUT_WIDTH = (
    600.0  # on a page not as wide as this, what stands side by side stands one below the other
)
WIDE_CHAR_WIDTH_EM, CJK_CHAR_WIDTH_EM = 0.95, 1.05  # of those that are broader
BOLD_WIDTH_FACTOR = 1.12  # what is bold is broader too, as these classes are
BOLD_CSS_CLASSES = ("strong", "good", "bad", "note")


class Box(t.NamedTuple):
    """A rectangle; ``tip`` is told when it is pointed at."""

    x: float
    y: float
    width: float
    height: float
    css_class: str
    tip: str = ""


class Label(t.NamedTuple):
    """One line of words; ``anchor`` says which part of it stands at x."""

    x: float
    y: float
    text: str
    font_size: float
    css_class: str
    anchor: str = "start"
    tip: str = ""


class Curve(t.NamedTuple):
    """Lines through points, each a line of its own; ``closed`` fills it."""

    polylines: tuple[tuple[tuple[float, float], ...], ...]
    css_class: str
    tip: str = ""
    is_closed: bool = False


Shape: t.TypeAlias = Box | Label | Curve


@dataclass(frozen=True)
class Picture:
    """Shapes with the size of the whole; ``about`` says in words what is to be seen."""

    width: float
    height: float
    shapes: tuple[Shape, ...]
    title: str = ""
    description: str = ""


def draw_line(x1: float, y1: float, x2: float, y2: float, css: str, tip: str = "") -> Curve:
    """From one point to another."""
    return Curve((((x1, y1), (x2, y2)),), css, tip)


def draw_hatching(box: Box, css: str, gap: float = 6.0) -> Curve:
    """Slanted lines that fill a box."""
    right = box.x + box.width
    low = box.y + box.height

    lines: list[tuple[tuple[float, float], ...]] = []
    count = int((box.width + box.height) / gap)
    for n in range(1, count + 1):
        # Each would rise from the foot of the box to its head; the sides of the box cut it off.
        foot = box.x + n * gap
        head = foot - box.height
        cut_right = max(0.0, foot - right)
        cut_left = max(0.0, box.x - head)

        start = (min(foot, right), low - cut_right)
        end = (max(box.x, head), box.y + cut_left)
        lines.append((start, end))
    return Curve(tuple(lines), css)


def estimate_text_width(words: str, size: float = SMALL_FONT_SIZE) -> float:
    """About how much room they take."""
    return sum(map(_get_char_width_em, words)) * size


def _get_char_width_em(letter: str) -> float:
    if letter in "MW@%":
        return WIDE_CHAR_WIDTH_EM
    return CJK_CHAR_WIDTH_EM if letter >= "\u2e80" else DEFAULT_CHAR_WIDTH_EM


def ellipsize(words: str, size: float, room: float) -> str:
    """The words, or their beginning; nothing where that would say nothing."""
    if estimate_text_width(words, size) <= room:
        return words
    for letters in range(len(words), 3, -1):
        if estimate_text_width(f"{words[:letters]}…", size) <= room:
            return f"{words[:letters].rstrip()}…"
    return ""


def draw_truncated_label(
    x: float, y: float, words: str, size: float, css: str, room: float, anchor: str = "start", tip: str = ""
) -> Label:
    """One line of words, cut where the room ends."""
    breadth = size * BOLD_WIDTH_FACTOR if css in BOLD_CSS_CLASSES else size
    return Label(x, y, ellipsize(words, breadth, room), size, css, anchor, tip)


def wrap_text(words: str, size: float, room: float, most: int) -> list[str]:
    """The words in lines; what does not fit into so many ends with a mark."""
    lines: list[str] = []
    left = words.split()
    while left and len(lines) < most:
        taken = 1
        while taken < len(left) and estimate_text_width(" ".join(left[: taken + 1]), size) <= room:
            taken += 1
        if len(lines) == most - 1:
            taken = len(left)
        lines.append(ellipsize(" ".join(left[:taken]), size, room))
        left = left[taken:]

    return lines


def translate_shapes(shapes: t.Iterable[Shape], right: float, down: float) -> list[Shape]:
    """The same elsewhere."""
    found: list[Shape] = []
    for shape in shapes:
        if isinstance(shape, Curve):
            lines = [tuple((x + right, y + down) for x, y in points) for points in shape.polylines]
            found.append(shape._replace(polylines=tuple(lines)))
        else:
            found.append(shape._replace(x=shape.x + right, y=shape.y + down))

    return found


LEGEND_LABELS = {
    "away": "away",
    "back": "back, not Ready",
    "proof": "proves itself",
    "stuck": "never ended",
    "lead": "leads",
    "stop": "no writes",
}
HATCH_SPACING = {"away": 6.0, "stuck": 12.0}  # between slanted lines


def draw_diamond(x: float, y: float, tip: str = "") -> Curve:
    """Where somebody begins to lead."""
    top = (x, y - 5)
    right = (x + 5, y)
    low = (x, y + 5)
    left = (x - 5, y)
    return Curve(((top, right, low, left),), "diamond", tip, is_closed=True)


def draw_legend(signs: t.Iterable[str], across: float, y: float) -> tuple[list[Shape], float]:
    """What each sign means, in as many rows as it takes, and where they end."""
    found: list[Shape] = []
    x = 0.0
    for sign in signs:
        meaning = LEGEND_LABELS[sign]
        needed = 33 + estimate_text_width(meaning)
        if x and x + needed > across:
            x = 0.0
            y += 20

        found += _draw_legend_symbol(sign, x, y)
        found.append(Label(x + 33, y + 10, meaning, SMALL_FONT_SIZE, "soft"))
        x += needed + 16
    return found, y + 16


def _draw_legend_symbol(sign: str, x: float, y: float) -> list[Shape]:
    if sign == "lead":
        return [draw_line(x, y + 6, x + 26, y + 6, "lead"), draw_diamond(x + 8, y + 6)]

    if sign == "stop":
        return [Box(x, y, 26, 12, "stop")]
    box = Box(x, y, 26, 12, f"phase {sign}")
    if sign not in HATCH_SPACING:
        return [box]
    return [box, draw_hatching(box, f"hatch {sign}", HATCH_SPACING[sign] * 0.75)]
