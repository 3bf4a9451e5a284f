# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draw an operation's timeline chart, with one horizontal lane for each member. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ...records.receipts import WriteProbeSummary
from . import formatting
from .model import MemberRestart, OperationReport
from .phases import RestartPhase
from .shapes import (
    BOLD_WIDTH_FACTOR,
    HATCH_SPACING,
    LEGEND_LABELS,
    NARROW_LAYOUT_WIDTH,
    NORMAL_FONT_SIZE,
    SMALL_FONT_SIZE,
    Box,
    Curve,
    Label,
    Picture,
    Shape,
    draw_diamond,
    draw_hatching,
    draw_legend,
    draw_line,
    draw_truncated_label,
    estimate_text_width,
    truncate_with_ellipsis,
)

LABEL_COLUMN_WIDTH = 172.0
BAR_HEIGHT, LEADER_ROW_HEIGHT, LAG_CURVE_HEIGHT = 24.0, 18.0, 24.0
TICK_INTERVALS_SECONDS = (
    0.1,
    0.2,
    0.5,
    1,
    2,
    5,
    10,
    15,
    30,
    60,
    120,
    300,
    600,
    900,
    1800,
    3600,
    7200,
    14400,
    43200,
    86400,
)


@dataclass(frozen=True)
class TimeAxis:
    """The horizontal axis of a timeline, which maps seconds to x coordinates."""

    width: float
    total_seconds: float

    @property
    def is_narrow(self) -> bool:
        """Whether the chart is too narrow for a label column to the left of the lanes."""
        return self.width < NARROW_LAYOUT_WIDTH

    @property
    def left_x(self) -> float:
        """The x coordinate of the operation's start."""
        return 1.0 if self.is_narrow else LABEL_COLUMN_WIDTH

    @property
    def right_x(self) -> float:
        """The x coordinate of the operation's end."""
        return self.width - 1.0

    def seconds_to_x(self, seconds: float) -> float:
        """Return the x coordinate of a time. A time outside the axis maps to the nearest end."""
        fraction = min(1.0, max(0.0, seconds / self.total_seconds))
        return self.left_x + (self.right_x - self.left_x) * fraction

    def draw_separator(self, y: float) -> Shape:
        """Return the horizontal line between two lanes."""
        return draw_line(0, y, self.width, y, "edge")


def choose_axis_tick_times(total_seconds: float, max_intervals: int) -> list[float]:
    """Return round tick times that divide the axis into at most ``max_intervals`` intervals."""
    usable_intervals = (
        interval for interval in TICK_INTERVALS_SECONDS if total_seconds / interval <= max_intervals
    )
    interval = next(usable_intervals, total_seconds / max_intervals)
    last_index = int(total_seconds / interval)
    return [index * interval for index in range(last_index + 1)]


def format_tick_label(tick_seconds: float, total_seconds: float) -> str:
    """Return a tick's label in seconds, M:SS or H:MM, depending on the length of the axis."""
    if total_seconds < 60:
        return f"{tick_seconds:g} s"
    minutes, seconds = divmod(int(tick_seconds), 60)
    if total_seconds < 3600:
        return f"{minutes}:{seconds:02}"
    return f"{minutes // 60}:{minutes % 60:02} h"


def draw_timeline(operation: OperationReport, width: float) -> Picture:
    """Return the operation's timeline chart.

    The chart has a time axis, one horizontal lane for each member, a lane for the test writes, and a legend.
    """
    axis = TimeAxis(width, operation.timeline_end_seconds)
    top = y = 26.0
    lanes: list[Shape] = []
    for ordinal in operation.member_ordinals:
        shapes, bottom = _draw_member_lane(operation, ordinal, axis, y)
        lanes += [*shapes, axis.draw_separator(y)]
        y = bottom
    if operation.write_probe != WriteProbeSummary():
        shapes, bottom = _draw_write_probe_lane(operation, axis, y)
        lanes += [*shapes, axis.draw_separator(y)]
        y = bottom
    lanes.append(axis.draw_separator(y))

    legend, bottom = draw_legend(_list_legend_symbols(operation), width, y + 12)
    title = formatting.format_operation_title(operation)
    return Picture(
        width=width,
        height=bottom,
        shapes=(*_draw_time_axis(axis, top, y), *lanes, *legend),
        title=f"{title}: timeline for each member",
        description=f"{title}. {formatting.format_operation_result(operation)}"
        " The tables below show the same data.",
    )


def _list_legend_symbols(operation: OperationReport) -> list[str]:
    """Return the symbols that the chart uses, in legend order."""
    used_symbols = {phase.kind for step in operation.steps for phase in step.phases}
    if operation.leadership_periods:
        used_symbols.add("lead")
    if operation.write_gaps:
        used_symbols.add("stop")
    return [symbol for symbol in LEGEND_LABELS if symbol in used_symbols]


def _draw_time_axis(axis: TimeAxis, top: float, bottom: float) -> Iterator[Shape]:
    max_intervals = 4 if axis.is_narrow else 8
    for tick_seconds in choose_axis_tick_times(axis.total_seconds, max_intervals):
        x = axis.seconds_to_x(tick_seconds)
        text = format_tick_label(tick_seconds, axis.total_seconds)
        half_width = estimate_text_width(text) / 2

        anchor = "middle"
        if x - half_width < axis.left_x:
            anchor = "start"
        elif x + half_width > axis.right_x:
            anchor = "end"

        yield draw_line(x, top, x, bottom, "grid")
        yield Label(x, top - 9, text, SMALL_FONT_SIZE, "soft", anchor)


def _draw_member_lane(
    operation: OperationReport, ordinal: int, axis: TimeAxis, y: float
) -> tuple[list[Shape], float]:
    """Draw one member's horizontal lane of the timeline.

    Return the shapes and the y coordinate of their bottom edge.
    """
    steps = [step for step in operation.steps if step.ordinal == ordinal]
    shapes, y = _draw_lane_heading(
        f"{operation.cluster_name}-{ordinal}", _format_member_subtitle(steps, axis), axis, y
    )

    leadership_shapes = list(_draw_leadership_periods(operation, ordinal, axis, y))
    shapes += leadership_shapes
    y += LEADER_ROW_HEIGHT + 4 if leadership_shapes or not axis.is_narrow else 2

    if not steps and axis.is_narrow:
        return shapes, y + 8
    if not steps:
        middle = y + BAR_HEIGHT / 2
        shapes.append(draw_line(axis.left_x, middle, axis.right_x, middle, "rest"))
    for step in steps:
        shapes += _draw_restart_bar(operation, step, axis, y)
    y += BAR_HEIGHT + 6

    peak_lag = max((step.max_lag_entries or 0 for step in steps), default=0)
    if not peak_lag:
        return shapes, y + 6
    for step in steps:
        shapes += _draw_lag_curve(step, peak_lag, axis, y)
    return shapes, y + LAG_CURVE_HEIGHT + 10


def _format_member_subtitle(steps: Sequence[MemberRestart], axis: TimeAxis) -> list[str]:
    """Return the lines below a member's name: its version change and its downtime."""
    if not steps:
        return ["not restarted"]
    lines = [formatting.format_version_change(steps[-1]), formatting.format_downtime(steps[-1])]
    return [", ".join(lines)] if axis.is_narrow else lines


def _draw_lane_heading(
    name: str, subtitle_lines: Sequence[str], axis: TimeAxis, y: float
) -> tuple[list[Shape], float]:
    """Draw the name and the subtitle lines of one timeline lane.

    Return the labels and the y coordinate at which the lane's content starts.
    """
    max_width = axis.width if axis.is_narrow else LABEL_COLUMN_WIDTH - 12
    labels: list[Shape] = [
        draw_truncated_label(0, y + 18, name, NORMAL_FONT_SIZE, "strong", max_width, tooltip=name)
    ]
    for index, text in enumerate(subtitle_lines):
        line_y = y + 35 + 16 * index
        labels.append(draw_truncated_label(0, line_y, text, SMALL_FONT_SIZE, "soft", max_width, tooltip=text))

    if axis.is_narrow:
        return labels, y + (26 + 16 * len(subtitle_lines))
    return labels, y + 4


def _draw_leadership_periods(
    operation: OperationReport, ordinal: int, axis: TimeAxis, y: float
) -> Iterator[Shape]:
    """Yield a line, a marker and a label for each period in which the member was a raft leader.

    The label normally goes to the right of the marker. It goes to the left if only that side has enough
    space.
    """
    periods = [period for period in operation.leadership_periods if period.member == ordinal]
    start_xs = [axis.seconds_to_x(period.start_seconds) for period in periods]
    line_y = y + LEADER_ROW_HEIGHT - 3
    occupied_x = axis.left_x  # the right edge of the labels drawn so far
    for period, x, next_x in zip(periods, start_xs, [*start_xs[1:], axis.right_x]):
        text = formatting.format_raft_leader_label(period)
        yield draw_line(x, line_y, axis.seconds_to_x(period.end_seconds), line_y, "lead", text)
        yield draw_diamond(x, line_y, text)

        space_right = next_x - x - 14
        space_left = x - 12 - occupied_x
        if space_right < estimate_text_width(text) <= space_left:
            yield Label(x - 9, line_y - 5, text, SMALL_FONT_SIZE, "led", "end")
            occupied_x = x
            continue

        fitted_text = truncate_with_ellipsis(text, SMALL_FONT_SIZE, space_right)
        if fitted_text:
            yield Label(x + 9, line_y - 5, fitted_text, SMALL_FONT_SIZE, "led", tooltip=text)
            occupied_x = x + 9 + estimate_text_width(fitted_text)


def _draw_restart_bar(
    operation: OperationReport, step: MemberRestart, axis: TimeAxis, y: float
) -> Iterator[Shape]:
    """Yield the bar for one member's restart: a box for each phase, and a label.

    The label shows the duration of a finished restart, or the reason why the operation stopped.
    """
    for phase in step.phases:
        yield from _draw_phase_box(phase, axis, y)
    if step.is_done:
        duration = formatting.format_duration(step.end_seconds - step.start_seconds)
        yield from _draw_label_next_to_bar(duration, "soft", step, axis, y + 16)
        return

    text = f"! {operation.reason or 'not finished'}"
    last_phase = step.phases[-1]
    start_x = axis.seconds_to_x(last_phase.start_seconds)
    end_x = axis.seconds_to_x(last_phase.end_seconds)
    if estimate_text_width(text) + 16 <= end_x - start_x:
        middle = (start_x + end_x) / 2
        yield Label(middle, y + 16, text, SMALL_FONT_SIZE, "on stuck", "middle")
    else:
        yield from _draw_label_next_to_bar(text, "bad", step, axis, y + 16)


def _draw_phase_box(phase: RestartPhase, axis: TimeAxis, y: float) -> Iterator[Shape]:
    text = formatting.PHASE_LABELS[phase.name]
    tooltip = f"{text}: {formatting.format_duration(phase.end_seconds - phase.start_seconds)}"
    if phase.kind == "stuck":
        tooltip += ", not finished"

    x = axis.seconds_to_x(phase.start_seconds)
    width = max(1.5, axis.seconds_to_x(phase.end_seconds) - x)
    box = Box(x, y, width, BAR_HEIGHT, f"phase {phase.kind}", tooltip)
    yield box
    if phase.kind in HATCH_SPACING:
        yield draw_hatching(box, f"hatch {phase.kind}", HATCH_SPACING[phase.kind])

    label_fits = estimate_text_width(text) + 6 <= width
    if label_fits and phase.kind != "stuck":
        middle = x + width / 2
        yield Label(middle, y + 16, text, SMALL_FONT_SIZE, f"on {phase.kind}", "middle")


def _draw_label_next_to_bar(
    text: str, css_class: str, step: MemberRestart, axis: TimeAxis, y: float
) -> Iterator[Shape]:
    """Yield a label to the right of a restart's bar, or to the left if it does not fit on the right."""
    start_x = axis.seconds_to_x(step.start_seconds)
    end_x = axis.seconds_to_x(step.end_seconds)
    space_right = axis.right_x - end_x - 8
    space_left = start_x - axis.left_x - 8
    text = truncate_with_ellipsis(text, SMALL_FONT_SIZE, max(space_right, space_left))
    if not text:
        return

    if estimate_text_width(text) <= space_right:
        yield Label(end_x + 7, y, text, SMALL_FONT_SIZE, css_class)
    else:
        yield Label(start_x - 7, y, text, SMALL_FONT_SIZE, css_class, "end")


def _draw_lag_curve(step: MemberRestart, peak_lag: int, axis: TimeAxis, y: float) -> Iterator[Shape]:
    """Yield the member's raft lag over time. The curve has a gap wherever the member did not answer."""
    baseline_y = y + LAG_CURVE_HEIGHT
    segments: list[list[tuple[float, float]]] = [[]]
    for seconds, entries in step.lag_samples:
        if entries is None:
            segments.append([])
        else:
            height = LAG_CURVE_HEIGHT * entries / peak_lag
            segments[-1].append((axis.seconds_to_x(seconds), baseline_y - height))

    polylines = [tuple(segment) for segment in segments if len(segment) > 1]
    areas = []
    for segment in polylines:
        start_x, _y = segment[0]
        end_x, _y = segment[-1]
        areas.append(((start_x, baseline_y), *segment, (end_x, baseline_y)))

    yield draw_line(
        axis.seconds_to_x(step.start_seconds),
        baseline_y,
        axis.seconds_to_x(step.end_seconds),
        baseline_y,
        "ground",
    )
    yield Curve(tuple(areas), "lagfill", is_closed=True)
    yield Curve(tuple(polylines), "lag", "raft lag: log entries behind the leader")
    yield from _draw_peak_lag_label(step, axis, baseline_y - 7)


def _draw_peak_lag_label(step: MemberRestart, axis: TimeAxis, y: float) -> Iterator[Shape]:
    """Yield a label with the member's peak raft lag, placed after the peak, where the curve is low."""
    samples = [(seconds, entries) for seconds, entries in step.lag_samples if entries is not None]
    peak_seconds, peak_lag = max(samples, key=lambda point: point[1], default=(0.0, 0))
    if not peak_lag:
        return

    recovered_times = [
        seconds for seconds, entries in samples if seconds > peak_seconds and entries * 8 < peak_lag
    ]
    label_seconds = recovered_times[0] if recovered_times else step.end_seconds
    x = axis.seconds_to_x(label_seconds)
    text = f"peak lag {formatting.format_count(peak_lag, 'entry', 'entries')}"
    if estimate_text_width(text) + 8 <= axis.right_x - x:
        yield Label(x + 8, y, text, SMALL_FONT_SIZE, "soft")
    else:
        yield from _draw_label_next_to_bar(text, "soft", step, axis, y)


def _draw_write_probe_lane(operation: OperationReport, axis: TimeAxis, y: float) -> tuple[list[Shape], float]:
    """Draw the timeline lane for the test writes, with their interruptions and latencies.

    Return the shapes and the y coordinate of their bottom edge.
    """
    longest_gap_ms = operation.write_probe.longest_gap_ms
    subtitle_lines = (
        [] if longest_gap_ms is None else [f"longest gap {formatting.format_milliseconds(longest_gap_ms)}"]
    )
    shapes, top = _draw_lane_heading("Write probe", subtitle_lines, axis, y)

    row_y = top + LEADER_ROW_HEIGHT
    middle = row_y + 8
    start_seconds = min((step.start_seconds for step in operation.steps), default=0.0)
    shapes.append(draw_line(axis.seconds_to_x(start_seconds), middle, axis.right_x, middle, "flow"))

    shapes += _draw_write_gaps(operation, axis, row_y)
    for step in operation.steps:
        shapes += _draw_latency_label(step, axis, row_y + 32)
    return shapes, row_y + 42


def _draw_write_gaps(operation: OperationReport, axis: TimeAxis, y: float) -> Iterator[Shape]:
    next_free_x = axis.left_x
    for start_seconds, duration_seconds in operation.write_gaps:
        start_x = axis.seconds_to_x(start_seconds)
        end_x = axis.seconds_to_x(start_seconds + duration_seconds)
        width = max(2.5, end_x - start_x)
        text = formatting.format_duration(duration_seconds)
        yield Box(start_x, y, width, 16, "stop", f"no write was acknowledged for {text}")

        half_width = estimate_text_width(text, SMALL_FONT_SIZE * BOLD_WIDTH_FACTOR) / 2
        min_x = axis.left_x + half_width
        max_x = axis.right_x - half_width
        middle = min(max((start_x + end_x) / 2, min_x), max_x)
        if middle - half_width >= next_free_x:
            yield Label(middle, y - 5, text, SMALL_FONT_SIZE, "bad", "middle")
            next_free_x = middle + half_width + 8


def _draw_latency_label(step: MemberRestart, axis: TimeAxis, y: float) -> Iterator[Shape]:
    """Yield a label with the median write latency during one member's restart, and the p99 if it fits."""
    if "median" not in step.write_latency_ms:
        return

    start_x = axis.seconds_to_x(step.start_seconds)
    end_x = axis.seconds_to_x(step.end_seconds)
    max_width = end_x - start_x
    text = f"median {formatting.format_milliseconds(step.write_latency_ms['median'])}"
    if "p99" in step.write_latency_ms:
        text_with_p99 = f"{text}, p99 {formatting.format_milliseconds(step.write_latency_ms['p99'])}"
        text = text_with_p99 if estimate_text_width(text_with_p99) <= max_width else text

    if estimate_text_width(text) <= max_width:
        middle = (start_x + end_x) / 2
        yield Label(
            middle,
            y,
            text,
            SMALL_FONT_SIZE,
            "soft",
            "middle",
            formatting.format_latency(step.write_latency_ms),
        )
