# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shapes into SVG, by drawsvg: the only door to it."""

from __future__ import annotations

import typing as t

from .. import compat
from .shapes import Box, Curve, Label, Picture, Shape


def import_drawsvg() -> t.Any:
    """drawsvg itself.

    :raises MissingLibrary: it is not installed where this runs.
    """
    try:
        import drawsvg
    except ImportError as exc:
        raise compat.build_missing_library_error(
            "a report is drawn by the Python package drawsvg", exc
        ) from exc
    return drawsvg


def render_svg(picture: Picture, css: str = "", style: str = "") -> str:
    """The picture as text; ``css`` is its class, ``style`` goes into it where it stands alone.

    The library puts words into elements with care, and values of attributes as they are: only numbers and
    classes of ours go there.
    """
    draw = import_drawsvg()
    drawing = draw.Drawing(
        _round_coordinate(picture.width),
        _round_coordinate(picture.height),
        role="img",
        class_=f"pc {css}".strip(),
    )

    drawing.append(draw.Title(picture.title))
    if picture.description:
        drawing.append(_build_desc_element(draw, picture.description))
    if style:
        drawing.append_css(style)
    for shape in picture.shapes:
        drawing.append(_build_shape_element(draw, shape))
    return str(drawing.as_svg(header=""))


def _build_desc_element(draw: t.Any, about: str) -> t.Any:
    element = draw.Title(about)
    element.TAG_NAME = "desc"
    return element


def _build_shape_element(draw: t.Any, shape: Shape) -> t.Any:
    if isinstance(shape, Label):
        anchor = {} if shape.anchor == "start" else {"text_anchor": shape.anchor}
        place = _round_coordinate(shape.x), _round_coordinate(shape.y)
        made = draw.Text(shape.text, shape.font_size, *place, class_=shape.css_class, **anchor)
    elif isinstance(shape, Box):
        sides = map(_round_coordinate, (shape.x, shape.y, shape.width, shape.height))
        made = draw.Rectangle(*sides, class_=shape.css_class)
    else:
        made = draw.Path(d=_format_path_data(shape), class_=shape.css_class)

    if getattr(shape, "tip", ""):
        made.append_title(shape.tip)
    return made


def _format_path_data(curve: Curve) -> str:
    end = "Z" if curve.is_closed else ""
    path = ""
    for line in filter(None, curve.polylines):
        points = "L".join(f"{_round_coordinate(x)},{_round_coordinate(y)}" for x, y in line)
        path += f"M{points}{end}"
    return path or "M0,0"


def _round_coordinate(number: float) -> float:
    short = round(number, 1)
    return int(short) if short == int(short) else short
