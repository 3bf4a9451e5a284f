# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Charts stay inside their frame, and labels do not overlap."""

from __future__ import annotations

import dataclasses
import itertools
import xml.etree.ElementTree as ET

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.bar_charts import (
    draw_forecast_vs_measured_chart,
    draw_pvc_expansion_chart,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.formatting import (
    get_hint_for_reason_code,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.model import (
    OperationReport,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.page import (
    DESKTOP_CHART_WIDTH,
    MOBILE_CHART_WIDTH,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.shapes import (
    Box,
    Curve,
    Label,
    Picture,
    draw_hatching,
    estimate_text_width,
    truncate_with_ellipsis,
    wrap_text,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.style import (
    DARK_PALETTE,
    LIGHT_PALETTE,
    SUMMARY_IMAGE_CSS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.summary_image import (
    draw_summary_image,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.svg import (
    render_svg,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.timeline import (
    TimeAxis,
    choose_axis_tick_times,
    draw_timeline,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.receipts import (
    WriteProbeSummary,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.reports import (
    SAMPLE_RECEIPT_NAMES,
    build_report_content,
    compute_contrast_ratio,
    inject_markup,
    load_operation_report,
    load_sample_json,
    parse_receipt,
)

WIDTHS = [DESKTOP_CHART_WIDTH, MOBILE_CHART_WIDTH]


def get_bounding_box(shape: object) -> tuple[float, float, float, float]:
    """Return the shape's left, top, right and bottom coordinates."""
    if isinstance(shape, Label):
        text_width = estimate_text_width(shape.text, shape.font_size)
        left = shape.x - {"start": 0.0, "middle": text_width / 2, "end": text_width}[shape.anchor]
        return left, shape.y - shape.font_size * 0.75, left + text_width, shape.y + shape.font_size * 0.2
    if isinstance(shape, Box):
        return shape.x, shape.y, shape.x + shape.width, shape.y + shape.height
    assert isinstance(shape, Curve)
    points = [p for line in shape.polylines for p in line] or [(0.0, 0.0)]
    return (
        min(x for x, _y in points),
        min(y for _x, y in points),
        max(x for x, _y in points),
        max(y for _x, y in points),
    )


def list_texts(picture: Picture) -> list[str]:
    return [shape.text for shape in picture.shapes if isinstance(shape, Label)]


def assert_valid_layout(picture: Picture) -> None:
    for shape in picture.shapes:
        left, top, right, bottom = get_bounding_box(shape)
        assert left >= -6 and top >= 0 and right <= picture.width + 6 and bottom <= picture.height, shape
    labels = [(shape, get_bounding_box(shape)) for shape in picture.shapes if isinstance(shape, Label)]
    for (first, a), (second, b) in itertools.combinations(labels, 2):
        apart = a[2] <= b[0] or b[2] <= a[0] or a[3] <= b[1] or b[3] <= a[1]
        assert apart, f"{first.text!r} overlaps {second.text!r}"


@pytest.mark.parametrize("width", WIDTHS)
@pytest.mark.parametrize("name", SAMPLE_RECEIPT_NAMES)
def test_charts_stay_inside_their_frame_without_overlapping_labels(name: str, width: float) -> None:
    op = load_operation_report(name)
    for picture in (
        draw_timeline(op, width),
        draw_pvc_expansion_chart(op, width) if op.pvcs else None,
        draw_forecast_vs_measured_chart(op, width),
    ):
        if picture is not None:
            assert_valid_layout(picture)


@pytest.mark.parametrize("name", SAMPLE_RECEIPT_NAMES)
def test_summary_image_stays_inside_its_frame_without_overlapping_labels(name: str) -> None:
    report = build_report_content(name, *(n for n in SAMPLE_RECEIPT_NAMES if n != name))
    assert_valid_layout(draw_summary_image(report.title, report.operations, report.backups, report.now))


def test_summary_image_shows_the_longest_hint_in_full() -> None:
    code = max(RULES, key=lambda code: len(get_hint_for_reason_code(code)))
    picture = draw_summary_image(
        "pc", [dataclasses.replace(load_operation_report("hold"), reason=code)], None, 0.0
    )
    assert get_hint_for_reason_code(code) in " ".join(list_texts(picture))
    assert_valid_layout(picture)


@pytest.mark.parametrize("width", WIDTHS)
@pytest.mark.parametrize("name", SAMPLE_RECEIPT_NAMES)
def test_timeline_of_a_hostile_receipt_stays_inside_the_frame(name: str, width: float) -> None:
    op = parse_receipt(inject_markup(load_sample_json(name)))
    assert op is not None
    picture = draw_timeline(op, width)
    assert all(get_bounding_box(shape)[2] <= width + 6 for shape in picture.shapes)
    assert ET.fromstring(render_svg(picture)).tag.endswith("svg")


@pytest.mark.parametrize("width", WIDTHS)
def test_timeline_has_a_lane_per_member_and_a_visible_box_per_phase(width: float) -> None:
    op = load_operation_report("update")
    picture = draw_timeline(op, width)
    labels = {shape.text for shape in picture.shapes if isinstance(shape, Label)}
    assert {f"placement-center-{n}" for n in op.member_ordinals} <= labels
    boxes = [
        shape
        for shape in picture.shapes
        if isinstance(shape, Box) and shape.css_class.startswith("phase") and shape.tooltip
    ]
    assert len(boxes) == sum(len(step.phases) for step in op.steps) and all(box.width >= 1.5 for box in boxes)


LEADER_CHANGES = st.lists(
    st.tuples(st.floats(0, 60), st.sampled_from(["metadata_0", "data_0"]), st.none() | st.integers(0, 4)),
    max_size=8,
)


@given(
    LEADER_CHANGES,
    st.lists(st.tuples(st.floats(0, 180), st.floats(0.25, 30)), max_size=8),
    st.sampled_from(WIDTHS),
)
def test_timeline_labels_never_overlap_for_any_leader_changes_and_write_gaps(
    changes: list[tuple[float, str, int | None]], stops: list[tuple[float, float]], across: float
) -> None:
    receipt = load_sample_json("update")
    for step in receipt["steps"]:
        step["leaders"] = [
            {"at": at, "group": group, "member": member, "term": n}
            for n, (at, group, member) in enumerate(sorted(changes, key=str))
        ]
    receipt["writer"]["stops"] = [
        {"after_ms": 1000 * at, "ms": 1000 * seconds} for at, seconds in sorted(stops)
    ]
    op = parse_receipt(receipt)
    assert op is not None
    assert_valid_layout(draw_timeline(op, across))


def test_timeline_has_no_write_probe_lane_when_no_probe_ran() -> None:
    quiet = dataclasses.replace(
        load_operation_report("update"), write_probe=WriteProbeSummary(), write_gaps=(), write_latency_ms={}
    )
    assert "Write probe" in list_texts(draw_timeline(load_operation_report("update"), DESKTOP_CHART_WIDTH))
    assert "Write probe" not in list_texts(draw_timeline(quiet, DESKTOP_CHART_WIDTH))


@given(st.floats(0.01, 1e15), st.integers(2, 12))
def test_time_axis_has_a_limited_number_of_ticks_starting_at_zero(seconds: float, most: int) -> None:
    ticks = choose_axis_tick_times(seconds, most)
    assert 1 <= len(ticks) <= most + 1 and ticks[0] == 0 and ticks[-1] <= seconds * 1.0001


@given(st.floats(-1e6, 1e12))
def test_time_outside_the_axis_range_is_clamped_to_the_edge(at: float) -> None:
    frame = TimeAxis(352.0, 60.0)
    assert frame.left_x <= frame.seconds_to_x(at) <= frame.right_x


@given(st.floats(1, 2000), st.floats(4, 60), st.floats(3, 20))
def test_hatch_pattern_in_a_timeline_chart_stays_inside_the_box_that_it_fills(
    across: float, high: float, gap: float
) -> None:
    left, top, right, bottom = get_bounding_box(draw_hatching(Box(5, 7, across, high, ""), "", gap))
    assert left >= 0 and top >= 0 and right <= 5 + across + 0.01 and bottom <= 7 + high + 0.01


@given(st.text(), st.floats(0, 300))
def test_truncated_and_wrapped_text_fits_the_given_width(text: str, width: float) -> None:
    assert estimate_text_width(truncate_with_ellipsis(text, 12, width), 12) <= max(width, 0) + 0.01
    assert (
        all(estimate_text_width(line, 12) <= width + 0.01 for line in wrap_text(text, 12, width, 3))
        and len(wrap_text(text, 12, width, 3)) <= 3
    )


def parse_rgb(colour: str) -> list[float]:
    return [int(colour[n : n + 2], 16) for n in (1, 3, 5)]


TEXT_COLOUR_PAIRS = [
    ("ink", "paper"),
    ("ink", "ground"),
    ("soft", "paper"),
    ("soft", "ground"),
    ("good", "goodback"),
    ("bad", "badback"),
    ("note", "noteback"),
]
TEXT_COLOUR_PAIRS += [
    ("good", "paper"),
    ("bad", "paper"),
    ("note", "paper"),
    ("ink", "badback"),
    ("lead", "paper"),
    ("ink", "away"),
    ("backink", "back"),
]
GRAPHIC_COLOUR_PAIRS = [
    ("lead", "paper"),
    ("flow", "paper"),
    ("bad", "paper"),
    ("good", "paper"),
    ("note", "paper"),
]


@pytest.mark.parametrize("palette", [LIGHT_PALETTE, DARK_PALETTE], ids=["light", "dark"])
def test_palette_has_enough_contrast_for_text_and_graphics(palette: dict[str, str]) -> None:
    assert set(palette) == set(LIGHT_PALETTE)
    for foreground, background in TEXT_COLOUR_PAIRS:
        assert (
            compute_contrast_ratio(parse_rgb(palette[foreground]), parse_rgb(palette[background])) >= 4.5
        ), (
            foreground,
            background,
        )
    for foreground, background in GRAPHIC_COLOUR_PAIRS:
        assert compute_contrast_ratio(parse_rgb(palette[foreground]), parse_rgb(palette[background])) >= 3, (
            foreground,
            background,
        )


def test_summary_image_is_a_self_contained_svg() -> None:
    report = build_report_content(*SAMPLE_RECEIPT_NAMES)
    text = render_svg(
        draw_summary_image(report.title, report.operations, report.backups, report.now),
        style=SUMMARY_IMAGE_CSS,
    )
    root = ET.fromstring(text)
    assert root.find("{http://www.w3.org/2000/svg}title") is not None and "prefers-color-scheme" in text
    assert "url(" not in text and "@import" not in text and "href=" not in text


def test_summary_image_is_drawn_for_a_cluster_without_operations() -> None:
    assert_valid_layout(draw_summary_image("placement-center in robustmq", [], None, 0.0))


def render_timelines(ops: list[OperationReport]) -> str:
    return "".join(render_svg(draw_timeline(op, DESKTOP_CHART_WIDTH)) for op in ops)


def test_same_receipts_render_identical_timelines() -> None:
    assert render_timelines([load_operation_report(n) for n in SAMPLE_RECEIPT_NAMES]) == render_timelines(
        [load_operation_report(n) for n in SAMPLE_RECEIPT_NAMES]
    )
