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
import typing as t
import zoneinfo

from ..untrusted import parse_non_negative_int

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
UNIT_SECONDS = {"h": 3600, "m": 60, "s": 1}


def list_run_times(
    expression: str, time_zone: str, after: float, count: int
) -> list[datetime.datetime] | None:
    """Return the next times of a schedule; an empty list if it never runs, and None if that is unknown."""
    try:
        zone = datetime.UTC if time_zone in ("Etc/UTC", "UTC") else zoneinfo.ZoneInfo(time_zone)
        return list(itertools.islice(_iterate_run_times(expression.lower(), zone, after), count))
    except (ValueError, OverflowError, OSError, zoneinfo.ZoneInfoNotFoundError):
        return None


def find_oversized_step(expression: str) -> str:
    """Return a field such as ``*/90``, whose step does not give the interval that it seems to; or else ''."""
    for field, allowed in zip(expression.split(), RANGES):
        if (parse_non_negative_int(field.partition("/")[2]) or 0) > len(allowed):
            return field
    return ""


def _iterate_run_times(expression: str, zone: datetime.tzinfo, after: float) -> t.Iterator[datetime.datetime]:
    if re.fullmatch(r"@every ([0-9]+[hms])+", expression):
        seconds = sum(int(n) * UNIT_SECONDS[unit] for n, unit in re.findall("([0-9]+)(.)", expression))
        yield from (datetime.datetime.fromtimestamp(after + n * seconds, zone) for n in itertools.count(1))

    fields = MACROS.get(expression, expression).split()
    minutes, hours, days, months, weekdays = itertools.starmap(_parse_field, zip(fields, RANGES, strict=True))
    combine = any if WILDCARDS.isdisjoint(f"{fields[2]},{fields[4]}".split(",")) else all
    first_day = datetime.datetime.fromtimestamp(after, zone).date()
    for day in (first_day + datetime.timedelta(offset) for offset in range(SEARCHED_DAYS)):
        if day.month not in months or not combine((day.day in days, day.isoweekday() % 7 in weekdays)):
            continue
        for hour, minute in itertools.product(hours, minutes):
            moment = datetime.datetime.combine(day, datetime.time(hour, minute), zone)
            # The start of summer time skips an hour, and Kubernetes skips the runs in that hour.
            exists = datetime.datetime.fromtimestamp(moment.timestamp(), zone) == moment
            if exists and moment.timestamp() > after:
                yield moment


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
