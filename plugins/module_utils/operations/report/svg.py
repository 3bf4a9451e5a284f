# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render shapes as SVG. This is the only file that imports drawsvg."""

from __future__ import annotations

import typing as t

from ...base import compat
from .shapes import Box, Curve, Label, Picture, Shape


def import_drawsvg() -> t.Any:
    """Import and return the drawsvg library.

    :raises MissingLibrary: drawsvg is not installed on the host that runs the module.
    """
    try:
        import drawsvg
    except ImportError as exc:
        raise compat.build_missing_library_error(
            "Cannot draw the report without the Python package drawsvg", exc
        ) from exc
    return drawsvg


def render_svg(picture: Picture, css_class: str = "", style: str = "") -> str:
    """Return the picture as SVG text.

    drawsvg escapes the text of elements, but not attribute values. Attributes must therefore contain only
    numbers and this package's own class names.

    :param css_class: an additional class for the ``svg`` element.
    :param style: a style sheet to embed, for an image that is not part of an HTML page.
    """
    drawsvg = import_drawsvg()
    drawing = drawsvg.Drawing(
        _round_coordinate(picture.width),
        _round_coordinate(picture.height),
        role="img",
        class_=f"pc {css_class}".strip(),
    )

    drawing.append(drawsvg.Title(picture.title))
    if picture.description:
        drawing.append(_build_description_element(drawsvg, picture.description))
    if style:
        drawing.append_css(style)
    for shape in picture.shapes:
        drawing.append(_build_shape_element(drawsvg, shape))
    return str(drawing.as_svg(header=""))


def _build_description_element(drawsvg: t.Any, description: str) -> t.Any:
    element = drawsvg.Title(description)
    element.TAG_NAME = "desc"
    return element


def _build_shape_element(drawsvg: t.Any, shape: Shape) -> t.Any:
    if isinstance(shape, Label):
        anchor = {} if shape.anchor == "start" else {"text_anchor": shape.anchor}
        position = _round_coordinate(shape.x), _round_coordinate(shape.y)
        element = drawsvg.Text(shape.text, shape.font_size, *position, class_=shape.css_class, **anchor)
    elif isinstance(shape, Box):
        geometry = map(_round_coordinate, (shape.x, shape.y, shape.width, shape.height))
        element = drawsvg.Rectangle(*geometry, class_=shape.css_class)
    else:
        element = drawsvg.Path(d=_format_path_data(shape), class_=shape.css_class)

    if getattr(shape, "tooltip", ""):
        element.append_title(shape.tooltip)
    return element


def _format_path_data(curve: Curve) -> str:
    end = "Z" if curve.is_closed else ""
    path = ""
    for line in filter(None, curve.polylines):
        points = "L".join(f"{_round_coordinate(x)},{_round_coordinate(y)}" for x, y in line)
        path += f"M{points}{end}"
    return path or "M0,0"


def _round_coordinate(number: float) -> float:
    rounded = round(number, 1)
    return int(rounded) if rounded == int(rounded) else rounded
