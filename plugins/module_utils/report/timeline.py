# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The picture of an operation: one lane for each member over time. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from . import formatting
from .model import MemberStep, OperationReport
from .parse import Phase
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
    ellipsize,
    estimate_text_width,
)

LABEL_COLUMN_WIDTH = 172.0
BAR_HEIGHT, LEADER_ROW_HEIGHT, LAG_CURVE_HEIGHT = 24.0, 18.0, 24.0  # heights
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
    """The scale of time across the picture."""

    width: float
    total_seconds: float

    @property
    def is_narrow(self) -> bool:
        """There is no room beside the lanes."""
        return self.width < NARROW_LAYOUT_WIDTH

    @property
    def left_x(self) -> float:
        """Where time begins."""
        return 1.0 if self.is_narrow else LABEL_COLUMN_WIDTH

    @property
    def right_x(self) -> float:
        """Where it ends."""
        return self.width - 1.0

    def seconds_to_x(self, at: float) -> float:
        """Where a second is; what lies outside is at the edge."""
        part = min(1.0, max(0.0, at / self.total_seconds))
        return self.left_x + (self.right_x - self.left_x) * part

    def draw_separator(self, y: float) -> Shape:
        """The line on which a lane begins."""
        return draw_line(0, y, self.width, y, "edge")


def choose_tick_seconds(seconds: float, most: int) -> list[float]:
    """Round seconds to write beside the scale."""
    few_enough = (step for step in TICK_INTERVALS_SECONDS if seconds / step <= most)
    step = next(few_enough, seconds / most)
    last = int(seconds / step)
    return [n * step for n in range(last + 1)]


def format_tick_label(at: float, seconds: float) -> str:
    """A second as the scale writes it."""
    if seconds < 60:
        return f"{at:g} s"
    minutes, rest = divmod(int(at), 60)
    if seconds < 3600:
        return f"{minutes}:{rest:02}"
    return f"{minutes // 60}:{minutes % 60:02} h"


def draw_timeline(op: OperationReport, across: float) -> Picture:
    """The whole operation: a lane a member, one for the writes, and the scale behind them."""
    frame = TimeAxis(across, op.timeline_end_seconds)
    top = y = 26.0
    found: list[Shape] = []
    for ordinal in op.member_ordinals:
        shapes, low = _draw_member_lane(op, ordinal, frame, y)
        found += [*shapes, frame.draw_separator(y)]
        y = low
    if op.write_probe_stats:
        shapes, low = _draw_writes_lane(op, frame, y)
        found += [*shapes, frame.draw_separator(y)]
        y = low
    found.append(frame.draw_separator(y))

    key, low = draw_legend(_list_legend_symbols(op), across, y + 12)
    title = formatting.format_title(op)
    return Picture(
        width=across,
        height=low,
        shapes=(*_draw_time_axis(frame, top, y), *found, *key),
        title=f"{title}: members by time",
        description=f"{title}. {formatting.format_headline(op)} A table with the same numbers follows.",
    )


def _list_legend_symbols(op: OperationReport) -> list[str]:
    """Those that the picture has, in the order of the legend."""
    shown = {phase.kind for step in op.steps for phase in step.phases}
    if op.leadership_periods:
        shown.add("lead")
    if op.write_gaps:
        shown.add("stop")
    return [sign for sign in LEGEND_LABELS if sign in shown]


def _draw_time_axis(frame: TimeAxis, top: float, low: float) -> t.Iterator[Shape]:
    most = 4 if frame.is_narrow else 8
    for at in choose_tick_seconds(frame.total_seconds, most):
        x = frame.seconds_to_x(at)
        said = format_tick_label(at, frame.total_seconds)
        half = estimate_text_width(said) / 2

        anchor = "middle"
        if x - half < frame.left_x:
            anchor = "start"
        elif x + half > frame.right_x:
            anchor = "end"

        yield draw_line(x, top, x, low, "grid")
        yield Label(x, top - 9, said, SMALL_FONT_SIZE, "soft", anchor)


def _draw_member_lane(
    op: OperationReport, ordinal: int, frame: TimeAxis, y: float
) -> tuple[list[Shape], float]:
    """A member's lane, and where it ends."""
    steps = [step for step in op.steps if step.ordinal == ordinal]
    shapes, y = _draw_lane_heading(
        f"{op.cluster_name}-{ordinal}", _format_member_subtitle(steps, frame), frame, y
    )

    leads = list(_draw_leadership(op, ordinal, frame, y))
    shapes += leads
    y += LEADER_ROW_HEIGHT + 4 if leads or not frame.is_narrow else 2

    if not steps and frame.is_narrow:
        return shapes, y + 8
    if not steps:
        middle = y + BAR_HEIGHT / 2
        shapes.append(draw_line(frame.left_x, middle, frame.right_x, middle, "rest"))
    for step in steps:
        shapes += _draw_step_bar(op, step, frame, y)
    y += BAR_HEIGHT + 6

    most = max((step.max_lag_entries or 0 for step in steps), default=0)
    if not most:
        return shapes, y + 6
    for step in steps:
        shapes += _draw_lag_curve(step, most, frame, y)
    return shapes, y + LAG_CURVE_HEIGHT + 10


def _format_member_subtitle(steps: t.Sequence[MemberStep], frame: TimeAxis) -> list[str]:
    """What is said of a member below its name."""
    if not steps:
        return ["stayed as it was"]
    said = [formatting.format_version_change(steps[-1]), formatting.format_downtime(steps[-1])]
    return [", ".join(said)] if frame.is_narrow else said


def _draw_lane_heading(
    name: str, about: t.Sequence[str], frame: TimeAxis, y: float
) -> tuple[list[Shape], float]:
    """What a lane is called, and where its first row begins."""
    room = frame.width if frame.is_narrow else LABEL_COLUMN_WIDTH - 12
    found: list[Shape] = [draw_truncated_label(0, y + 18, name, NORMAL_FONT_SIZE, "strong", room, tip=name)]
    for n, said in enumerate(about):
        row = y + 35 + 16 * n
        found.append(draw_truncated_label(0, row, said, SMALL_FONT_SIZE, "soft", room, tip=said))

    if frame.is_narrow:
        return found, y + (26 + 16 * len(about))
    return found, y + 4


def _draw_leadership(op: OperationReport, ordinal: int, frame: TimeAxis, y: float) -> t.Iterator[Shape]:
    """When the member led, and what; the words stand behind the sign, or before it where there is room."""
    mine = [led for led in op.leadership_periods if led.member == ordinal]
    starts = [frame.seconds_to_x(led.start_seconds) for led in mine]
    low = y + LEADER_ROW_HEIGHT - 3
    taken = frame.left_x  # by words, up to here
    for led, x, after in zip(mine, starts, [*starts[1:], frame.right_x]):
        said = formatting.format_leadership(led)
        yield draw_line(x, low, frame.seconds_to_x(led.end_seconds), low, "lead", said)
        yield draw_diamond(x, low, said)

        behind = after - x - 14
        before = x - 12 - taken
        if behind < estimate_text_width(said) <= before:
            yield Label(x - 9, low - 5, said, SMALL_FONT_SIZE, "led", "end")
            taken = x
            continue

        fits = ellipsize(said, SMALL_FONT_SIZE, behind)
        if fits:
            yield Label(x + 9, low - 5, fits, SMALL_FONT_SIZE, "led", tip=said)
            taken = x + 9 + estimate_text_width(fits)


def _draw_step_bar(op: OperationReport, step: MemberStep, frame: TimeAxis, y: float) -> t.Iterator[Shape]:
    """A step's phases, and how it ended."""
    for phase in step.phases:
        yield from _draw_phase(phase, frame, y)
    if step.is_done:
        took = formatting.format_duration(step.end_seconds - step.start_seconds)
        yield from _draw_label_next_to_step(took, "soft", step, frame, y + 16)
        return

    said = f"! {op.reason or 'did not end'}"
    last = step.phases[-1]
    start = frame.seconds_to_x(last.start_seconds)
    end = frame.seconds_to_x(last.end_seconds)
    if estimate_text_width(said) + 16 <= end - start:
        middle = (start + end) / 2
        yield Label(middle, y + 16, said, SMALL_FONT_SIZE, "on stuck", "middle")
    else:
        yield from _draw_label_next_to_step(said, "bad", step, frame, y + 16)


def _draw_phase(phase: Phase, frame: TimeAxis, y: float) -> t.Iterator[Shape]:
    said = formatting.PHASE_LABELS[phase.name]
    tip = f"{said}: {formatting.format_duration(phase.end_seconds - phase.start_seconds)}"
    if phase.kind == "stuck":
        tip += ", and has not ended"

    x = frame.seconds_to_x(phase.start_seconds)
    length = max(1.5, frame.seconds_to_x(phase.end_seconds) - x)
    box = Box(x, y, length, BAR_HEIGHT, f"phase {phase.kind}", tip)
    yield box
    if phase.kind in HATCH_SPACING:
        yield draw_hatching(box, f"hatch {phase.kind}", HATCH_SPACING[phase.kind])

    fits = estimate_text_width(said) + 6 <= length
    if fits and phase.kind != "stuck":
        middle = x + length / 2
        yield Label(middle, y + 16, said, SMALL_FONT_SIZE, f"on {phase.kind}", "middle")


def _draw_label_next_to_step(
    said: str, css: str, step: MemberStep, frame: TimeAxis, y: float
) -> t.Iterator[Shape]:
    """Words behind the end of a step, or before its start where that is nearer to the edge."""
    start = frame.seconds_to_x(step.start_seconds)
    end = frame.seconds_to_x(step.end_seconds)
    behind = frame.right_x - end - 8
    before = start - frame.left_x - 8
    said = ellipsize(said, SMALL_FONT_SIZE, max(behind, before))
    if not said:
        return

    if estimate_text_width(said) <= behind:
        yield Label(end + 7, y, said, SMALL_FONT_SIZE, css)
    else:
        yield Label(start - 7, y, said, SMALL_FONT_SIZE, css, "end")


def _draw_lag_curve(step: MemberStep, most: int, frame: TimeAxis, y: float) -> t.Iterator[Shape]:
    """How far it was behind; a silence is a break."""
    low = y + LAG_CURVE_HEIGHT
    runs: list[list[tuple[float, float]]] = [[]]
    for at, entries in step.lag_samples:
        if entries is None:
            runs.append([])
        else:
            height = LAG_CURVE_HEIGHT * entries / most
            runs[-1].append((frame.seconds_to_x(at), low - height))

    drawn = [tuple(run) for run in runs if len(run) > 1]
    filled = []
    for run in drawn:
        start, _height = run[0]
        end, _height = run[-1]
        filled.append(((start, low), *run, (end, low)))

    yield draw_line(
        frame.seconds_to_x(step.start_seconds), low, frame.seconds_to_x(step.end_seconds), low, "ground"
    )
    yield Curve(tuple(filled), "lagfill", is_closed=True)
    yield Curve(tuple(drawn), "lag", "entries behind the leader")
    yield from _draw_peak_lag_label(step, frame, low - 7)


def _draw_peak_lag_label(step: MemberStep, frame: TimeAxis, y: float) -> t.Iterator[Shape]:
    """The worst in words, where the curve has come down again."""
    known = [(at, entries) for at, entries in step.lag_samples if entries is not None]
    worst_at, worst = max(known, key=lambda point: point[1], default=(0.0, 0))
    if not worst:
        return

    low_again = [at for at, entries in known if at > worst_at and entries * 8 < worst]
    clear = low_again[0] if low_again else step.end_seconds
    x = frame.seconds_to_x(clear)
    said = f"up to {formatting.format_count(worst, 'entry', 'entries')} behind"
    if estimate_text_width(said) + 8 <= frame.right_x - x:
        yield Label(x + 8, y, said, SMALL_FONT_SIZE, "soft")
    else:
        yield from _draw_label_next_to_step(said, "soft", step, frame, y)


def _draw_writes_lane(op: OperationReport, frame: TimeAxis, y: float) -> tuple[list[Shape], float]:
    """The lane of the writes and where it ends: stops, and how long those took that were acknowledged."""
    gap = op.write_probe_stats.get("longest_gap_ms")
    about = [] if gap is None else [f"longest gap {formatting.format_milliseconds(gap)}"]
    shapes, top = _draw_lane_heading("Writes", about, frame, y)

    low = top + LEADER_ROW_HEIGHT
    middle = low + 8
    start = min((step.start_seconds for step in op.steps), default=0.0)
    shapes.append(draw_line(frame.seconds_to_x(start), middle, frame.right_x, middle, "flow"))

    shapes += _draw_write_gaps(op, frame, low)
    for step in op.steps:
        shapes += _draw_latency_label(step, frame, low + 32)
    return shapes, low + 42


def _draw_write_gaps(op: OperationReport, frame: TimeAxis, y: float) -> t.Iterator[Shape]:
    free = frame.left_x
    for at, seconds in op.write_gaps:
        start = frame.seconds_to_x(at)
        end = frame.seconds_to_x(at + seconds)
        length = max(2.5, end - start)
        said = formatting.format_duration(seconds)
        yield Box(start, y, length, 16, "stop", f"no write was acknowledged for {said}")

        half = estimate_text_width(said, SMALL_FONT_SIZE * BOLD_WIDTH_FACTOR) / 2
        first = frame.left_x + half
        last = frame.right_x - half
        middle = min(max((start + end) / 2, first), last)
        if middle - half >= free:
            yield Label(middle, y - 5, said, SMALL_FONT_SIZE, "bad", "middle")
            free = middle + half + 8


def _draw_latency_label(step: MemberStep, frame: TimeAxis, y: float) -> t.Iterator[Shape]:
    """As much of it as there is room for below the step."""
    if "median" not in step.write_latency_ms:
        return

    start = frame.seconds_to_x(step.start_seconds)
    end = frame.seconds_to_x(step.end_seconds)
    room = end - start
    said = f"median {formatting.format_milliseconds(step.write_latency_ms['median'])}"
    if "p99" in step.write_latency_ms:
        longer = f"{said}, p99 {formatting.format_milliseconds(step.write_latency_ms['p99'])}"
        said = longer if estimate_text_width(longer) <= room else said

    if estimate_text_width(said) <= room:
        middle = (start + end) / 2
        yield Label(
            middle,
            y,
            said,
            SMALL_FONT_SIZE,
            "soft",
            "middle",
            formatting.format_latency(step.write_latency_ms),
        )
