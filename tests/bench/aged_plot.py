# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draw the samples of ``aged`` as an SVG picture."""

import itertools
import math
from collections.abc import Sequence

from tests.bench.aged_usage import GIB, PODS, Sample

LEFT, WIDTH, HEIGHT, PANEL_HEIGHT = 40, 700, 130, 180
# REUSE-IgnoreStart
LICENCE = """<!--
SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
SPDX-License-Identifier: GPL-3.0-or-later
-->"""
# REUSE-IgnoreEnd
MAX_POINTS = 150  # of one line; each point is the highest of the samples that it stands for
COLOURS = ("#0072b2", "#56b4e9", "#009e73", "#d55e00")
TITLES = ("Memory", "Write-ahead files", "Volume use")  # in the order of the fields of Usage


def draw_plot(samples: Sequence[Sample]) -> str:
    """Return a picture with one panel for each quantity, and one line for each server."""
    samples = [sample for sample in samples if len(sample.usage) == len(PODS)]
    start = samples[0].seconds
    duration, bottom = samples[-1].seconds - start, len(TITLES) * PANEL_HEIGHT
    step = math.ceil(len(samples) / MAX_POINTS)
    groups = [samples[index : index + step] for index in range(0, len(samples), step)]

    def get_x(seconds: float) -> int:
        return round(LEFT + WIDTH * (seconds - start) / duration)

    parts = [LICENCE, f'<rect width="{WIDTH + 2 * LEFT}" height="{bottom + 50}" fill="white"/>']
    for field, title in enumerate(TITLES):
        base = (field + 1) * PANEL_HEIGHT
        top_gib = math.ceil(max(each[field] for sample in samples for each in sample.usage.values()) / GIB)
        parts.append(_draw_text(LEFT, base - HEIGHT - 10, f"{title} (GiB)"))
        for gib in range(0, top_gib + 1, math.ceil(top_gib / 5)):
            y = round(base - HEIGHT * gib / top_gib)
            parts += [f'<path d="M{LEFT} {y}h{WIDTH}" stroke="#ddd"/>', _draw_text(LEFT - 22, y + 4, gib)]
        for name, colour in zip(PODS, COLOURS):
            peaks = [max(each.usage[name][field] for each in group) / GIB for group in groups]
            points = " ".join(
                f"{get_x(group[0].seconds)},{round(base - HEIGHT * peak / top_gib)}"
                for group, peak in zip(groups, peaks)
            )
            parts.append(f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="1.5"/>')

    for index, (name, colour) in enumerate(zip(PODS, COLOURS)):
        parts.append(_draw_text(LEFT + 160 * index, 18, name, colour))
    for minute in range(0, int(duration / 60) + 1, math.ceil(duration / 600)):
        parts.append(_draw_text(get_x(start + 60 * minute) - 4, bottom + 16, f"{minute} min"))
    for before, sample in itertools.pairwise(samples):
        if before.phase != sample.phase:
            x = get_x(sample.seconds)
            parts.append(f'<path d="M{x} 50V{bottom}" stroke="#888" stroke-dasharray="4"/>')
            parts.append(_draw_text(x, bottom + 36, sample.phase))
    view = f'viewBox="0 0 {WIDTH + 2 * LEFT} {bottom + 50}" font-family="sans-serif" font-size="13"'
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" role="img" {view}>', *parts, "</svg>", ""])


def _draw_text(x: int, y: int, text: object, colour: str = "#222") -> str:
    return f'<text x="{x}" y="{y}" fill="{colour}">{text}</text>'
