# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare benchmark results with their targets, and print them."""

import enum
import math

TOLERANCE = 0.1  # results vary by about this fraction between runs and between processors


class Outcome(enum.IntEnum):
    """How a result compares with its target, from best to worst."""

    MET = enum.auto()
    AT_TARGET = enum.auto()
    MISSED = enum.auto()


MARKS = {Outcome.MET: "", Outcome.AT_TARGET: "  at the target", Outcome.MISSED: "  MISSED"}


def check_at_most(value: float, target: float) -> Outcome:
    """Compare a measurement with its upper limit, with the tolerance."""
    return Outcome.AT_TARGET if _is_near(value, target) else check_strictly(value <= target)


def check_at_least(value: float, target: float) -> Outcome:
    """Compare a measurement with its lower limit, with the tolerance."""
    return Outcome.AT_TARGET if _is_near(value, target) else check_strictly(value >= target)


def check_strictly(is_met: bool) -> Outcome:
    """Return the outcome of a condition that has no tolerance, such as "no write was lost"."""
    return Outcome.MET if is_met else Outcome.MISSED


def _is_near(value: float, target: float) -> bool:
    distance, margin = abs(value - target), TOLERANCE * target
    return distance < margin or math.isclose(distance, margin)


def report_result(line: str, *outcomes: Outcome) -> bool:
    """Print a result line, marked with the worst of its outcomes. Return False if a target is missed."""
    worst = max(outcomes)
    print(f"{line}{MARKS[worst]}", flush=True)
    return worst is not Outcome.MISSED


def report_ratio(
    name: str, seconds: float, baseline_seconds: float, baseline_name: str, limit: float
) -> bool:
    """Print the ratio of two times, and return False if it misses its limit."""
    ratio = seconds / baseline_seconds
    return report_result(
        f"{name}: {ratio:.2f}x of {baseline_name} (limit {limit}x;"
        f" {seconds:.2f} s and {baseline_seconds:.2f} s)",
        check_at_most(ratio, limit),
    )
