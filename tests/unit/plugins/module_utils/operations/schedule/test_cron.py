# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a CronJob runs, and when it counts as overdue."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule import cron
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.scheduled_jobs import (
    check_schedule_runs,
)

FRIDAY = "2027-03-26T12:00:00Z"  # two days before summer time starts in Berlin
NOW = 1806062400


@pytest.mark.parametrize(
    "expression, expected",
    [
        ("30 2 * * *", "03-27 02:30, 03-29 02:30"),
        ("*/90 * * * ?", "03-26 14:00, 03-26 15:00"),
        ("0 0 1 * MON", "03-29 00:00, 04-01 00:00"),
        ("0 0 */10 * mon", "03-29 00:00, 03-31 00:00"),
        ("5/30 20-22/2 * * *", "03-26 20:05, 03-26 20:35"),
        ("@weekly", "03-28 00:00, 04-04 00:00"),
        ("@every 1h30m", "03-26 14:30, 03-26 16:00"),
        ("0 0 30 FEB *", ""),
        ("0 0 31 4,6 *", ""),
    ],
)
def test_next_run_times_follow_the_cron_expression_and_time_zone(expression, expected):
    times = cron.list_run_times(expression, "Europe/Berlin", NOW, 2)
    assert ", ".join(f"{each:%m-%d %H:%M}" for each in times) == expected


@pytest.mark.parametrize(
    "expression, zone",
    [("61 * * * *", "UTC"), ("*/0 * * * *", "UTC"), ("x", "UTC"), ("@daily", "../x"), ("@daily", "")],
)
def test_invalid_cron_expression_or_time_zone_yields_no_run_times(expression, zone):
    assert cron.list_run_times(expression, zone, NOW, 1) is None


@pytest.mark.parametrize(
    "minutes, spec, status, warns",
    [
        (61, {}, {}, False),
        (63, {}, {}, True),
        (63, {}, {"lastScheduleTime": "2027-03-26T13:00:00Z"}, False),
        (63, {}, {"active": [{}]}, False),
        (0, {"suspend": True}, {}, True),
        (0, {"schedule": "0 0 30 FEB *"}, {}, True),
    ],
)
def test_overdue_suspended_or_never_due_cronjob_gets_a_schedule_stopped_warning(minutes, spec, status, warns):
    metadata = {"name": "pc-backup", "namespace": "ns", "creationTimestamp": FRIDAY}
    cronjob = {
        "metadata": metadata,
        "spec": {"schedule": "@hourly", "timeZone": "UTC", **spec},
        "status": status,
    }
    assert [each.code for each in check_schedule_runs(cronjob, NOW + 60 * minutes)] == [
        "schedule_stopped"
    ] * warns


@pytest.mark.parametrize(
    "expression, seconds",
    [
        ("*/5 * * * *", 300),
        ("0 1,23 * * *", 22 * 3600),
        ("0 9-17 * * MON-FRI", 64 * 3600),
        ("@monthly", 31 * 86400),
        ("0 0 29 2 *", 1461 * 86400),
        ("@every 90m", 5400),
        ("61 * * * *", None),
    ],
)
def test_longest_gap_between_runs_is_computed_from_the_cron_expression(expression, seconds):
    assert cron.find_longest_gap_seconds(expression) == seconds
