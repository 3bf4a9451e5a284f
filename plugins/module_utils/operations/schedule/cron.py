# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes when a CronJob runs. Pure.

The API server checks an expression's syntax, but never says when it matches. Python's cron libraries differ
from Kubernetes in ``?``, ``@every`` and the way that the two day fields combine.
"""

from __future__ import annotations

import datetime
import itertools
import re
import zoneinfo
from collections.abc import Iterator

from ...base.untrusted import parse_non_negative_int

MACROS = {
    **dict.fromkeys(("@yearly", "@annually"), "0 0 1 1 *"),
    "@monthly": "0 0 1 * *",
    "@weekly": "0 0 * * 0",
    **dict.fromkeys(("@daily", "@midnight"), "0 0 * * *"),
    "@hourly": "0 * * * *",
}
RANGES = (range(60), range(24), range(1, 32), range(1, 13), range(7))
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
NUMBERS = {name: str(number) for number, name in (*enumerate(MONTHS, 1), *enumerate(WEEKDAYS))}
WILDCARDS = frozenset({"*", "?", "*/1", "?/1"})
SEARCHED_DAYS = 5 * 366  # as in Kubernetes
LEAP_YEAR_START = datetime.date(2024, 1, 1)  # a search from this day finds February 29 twice
UNIT_SECONDS = {"h": 3600, "m": 60, "s": 1}


def list_run_times(
    expression: str, time_zone: str, after: float, count: int
) -> list[datetime.datetime] | None:
    """Return the next times of a schedule; an empty list if it never runs, and None if that is unknown."""
    try:
        zone = datetime.UTC if time_zone in ("Etc/UTC", "UTC") else zoneinfo.ZoneInfo(time_zone)
        return list(itertools.islice(_iterate_run_times(expression, zone, after), count))
    except (ValueError, OverflowError, OSError, zoneinfo.ZoneInfoNotFoundError):
        return None


def find_longest_gap_seconds(expression: str) -> int | None:
    """Return the longest time between two runs, apart from clock changes; None if that is unknown."""
    if seconds := _parse_interval_seconds(expression):
        return seconds
    try:
        dates, times = _list_dates_and_times(expression, LEAP_YEAR_START)
        days = max((later - earlier).days for earlier, later in itertools.pairwise(dates))
    except ValueError:
        return None
    starts = [each.hour * 3600 + each.minute * 60 for each in times]
    return max(later - earlier for earlier, later in itertools.pairwise([*starts, starts[0] + days * 86400]))


def find_oversized_step(expression: str) -> str:
    """Return a field such as ``*/90``, whose step does not give the interval that it seems to; or else ''."""
    for field, allowed in zip(expression.split(), RANGES):
        if (parse_non_negative_int(field.partition("/")[2]) or 0) > len(allowed):
            return field
    return ""


def _iterate_run_times(expression: str, zone: datetime.tzinfo, after: float) -> Iterator[datetime.datetime]:
    if seconds := _parse_interval_seconds(expression):
        yield from (datetime.datetime.fromtimestamp(after + n * seconds, zone) for n in itertools.count(1))

    first_day = datetime.datetime.fromtimestamp(after, zone).date()
    for day, time in itertools.product(*_list_dates_and_times(expression, first_day)):
        moment = datetime.datetime.combine(day, time, zone)
        # The start of summer time skips an hour, and Kubernetes skips the runs in that hour.
        exists = datetime.datetime.fromtimestamp(moment.timestamp(), zone) == moment
        if exists and moment.timestamp() > after:
            yield moment


def _parse_interval_seconds(expression: str) -> int:
    """Return the interval of an expression such as ``@every 1h30m``, or 0 for any other expression."""
    if not re.fullmatch(r"@every ([0-9]+[hms])+", expression):
        return 0
    return sum(int(n) * UNIT_SECONDS[unit] for n, unit in re.findall("([0-9]+)(.)", expression))


def _list_dates_and_times(
    expression: str, first_day: datetime.date
) -> tuple[list[datetime.date], list[datetime.time]]:
    """Return the days on which a schedule runs, and its times on each of those days."""
    fields = MACROS.get(expression, expression).lower().split()
    minutes, hours, days, months, weekdays = itertools.starmap(_parse_field, zip(fields, RANGES, strict=True))
    combine = any if WILDCARDS.isdisjoint(f"{fields[2]},{fields[4]}".split(",")) else all
    dates = [
        day
        for day in (first_day + datetime.timedelta(offset) for offset in range(SEARCHED_DAYS))
        if day.month in months and combine((day.day in days, day.isoweekday() % 7 in weekdays))
    ]
    return dates, [datetime.time(hour, minute) for hour in hours for minute in minutes]


def _parse_field(field: str, allowed: range) -> list[int]:
    values: set[int] = set()
    for part in field.split(","):
        span, _slash, step = part.partition("/")
        ends = (
            [allowed[0], allowed[-1]]
            if span in WILDCARDS
            else [int(NUMBERS.get(end, end)) for end in span.split("-")]
        )
        last = allowed[-1] if step and len(ends) == 1 else ends[-1]
        if not allowed[0] <= ends[0] <= last <= allowed[-1]:
            raise ValueError(f"{part} is out of range.")
        values.update(range(ends[0], last + 1, int(step or 1)))
    return sorted(values)
