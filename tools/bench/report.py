# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Print benchmark results, and mark those that miss their target."""


def report_result(line: str, is_within_limit: bool) -> bool:
    """Print a result line, marked MISSED if it is outside its limit, and return ``is_within_limit``."""
    print(f"{line}{'' if is_within_limit else '  MISSED'}", flush=True)
    return is_within_limit


def report_ratio(
    name: str, seconds: float, baseline_seconds: float, baseline_name: str, limit: float
) -> bool:
    """Print the ratio of two times, and return whether it is within its limit."""
    ratio = seconds / baseline_seconds
    return report_result(
        f"{name}: {ratio:.2f}x of {baseline_name} (limit {limit}x;"
        f" {seconds:.2f} s and {baseline_seconds:.2f} s)",
        ratio <= limit,
    )
