# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of a report: durations, ages, titles, results and tables."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report import formatting
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.model import (
    parse_backup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.tables import (
    build_backups_table,
    build_operation_tables,
    build_overview_rows,
)

from tests.support.messages import are_distinct, mentions
from tests.support.reports import (
    NOW,
    SAMPLE_RECEIPT_NAMES,
    load_operation_report,
    load_sample_json,
    parse_receipt,
)

DURATIONS = [
    (0, "0 ms"),
    (0.0034, "3.4 ms"),
    (0.412, "412 ms"),
    (0.9996, "1.0 s"),
    (2.874, "2.9 s"),
    (9.96, "10 s"),
    (59.4, "59 s"),
    (60, "1 min"),
]
DURATIONS += [(184.04, "3 min 4 s"), (3600, "1 h"), (3905, "1 h 5 min")]


@pytest.mark.parametrize("seconds, expected", DURATIONS)
def test_report_rounds_durations_and_shows_them_in_milliseconds_seconds_or_minutes(
    seconds: float, expected: str
) -> None:
    assert formatting.format_duration(seconds).replace("\u00a0", " ") == expected


AGES = [
    (NOW - 60, "under an hour"),
    (NOW + 60, "under an hour"),
    (NOW - 3600, "1 hour"),
    (NOW - 40 * 3600, "40 hours"),
    (NOW - 80 * 3600, "3 days"),
    (None, "unknown"),
]


@pytest.mark.parametrize("created, expected", AGES)
def test_report_shows_ages_in_full_hours_or_days_and_a_missing_time_as_unknown(
    created: float | None, expected: str
) -> None:
    assert formatting.format_age(created, NOW) == expected


HEADLINES = [
    ("update", "done", (3,)),
    ("rollback", "done", (1,)),
    ("hold", "held", (2, "pod_crashing")),
    ("growth", "done", ("40Gi",)),
    ("update", "canary", (3, "pc_canary=false")),
    ("update", "paused", (3, "pc_paused=false")),
    ("update", "failed", (3,)),
]


def test_report_gives_each_operation_outcome_a_different_headline_that_includes_its_key_facts() -> None:
    lines = [
        formatting.format_operation_result(dataclasses.replace(load_operation_report(name), state=state))
        for name, state, _facts in HEADLINES
    ]
    for line, (_name, _state, facts) in zip(lines, HEADLINES, strict=True):
        assert mentions(line, *facts)
    assert are_distinct(*lines)


def test_operation_title_names_the_operation_and_the_change() -> None:
    expected = [
        ("rollback", "0.5.0 → 0.4.0"),
        ("update", "0.4.0 → 0.5.0"),
        ("update", "0.3.0 → 0.4.0"),
        ("expand", "40Gi"),
    ]
    for name, (kind, change) in zip(SAMPLE_RECEIPT_NAMES, expected, strict=True):
        assert mentions(
            formatting.format_operation_title(load_operation_report(name)).replace("\u00a0", " "),
            formatting.OPERATION_TITLES[kind],
            change,
        )


def test_report_shows_the_write_count_differently_for_lost_writes_no_loss_and_unknown_loss() -> None:
    def format_writes(**fields: int | None) -> str:
        receipt = load_sample_json("update")
        del receipt["writer"]["lost"]
        receipt["writer"] |= fields
        (writes,) = [
            value for _name, value in formatting.list_key_metrics(parse_receipt(receipt)) if "3,391" in value
        ]
        return writes

    assert format_writes() == "3,391"
    assert mentions(format_writes(lost=0), 0) and mentions(format_writes(lost=2), 2)
    assert are_distinct(format_writes(), format_writes(lost=0), format_writes(lost=None))


def test_hints_in_a_report_have_no_backticks() -> None:
    hint = RULES["pod_crashing"].hint
    assert "``" in hint and formatting.get_hint_for_reason_code("pod_crashing") == hint.replace("`", "")
    assert formatting.get_hint_for_reason_code("unheard_of") == ""
    assert "`" not in formatting.get_hint_for_reason_code("claim_lost")


def test_backup_summary_describes_the_newest_usable_backup_with_a_severity() -> None:
    backups = [parse_backup(b) for b in load_sample_json("backups")]
    line, severity = formatting.summarize_newest_backup(backups, NOW)
    assert severity == "good" and mentions(
        line, 2, "B", 22
    )  # hours since the backup, grade, hours since a drill
    no_backup_line, severity = formatting.summarize_newest_backup(backups[-1:], NOW)
    assert severity == "bad" and are_distinct(no_backup_line, line)
    assert formatting.summarize_newest_backup(backups[:1], NOW)[1] == "note"


def test_report_tables_have_the_expected_captions_a_cell_per_column_and_are_not_too_wide() -> None:
    tables = [
        table
        for name in SAMPLE_RECEIPT_NAMES
        for table in build_operation_tables(load_operation_report(name))
    ] + [build_backups_table([parse_backup(b) for b in load_sample_json("backups")], NOW)]
    assert all(len(row) == len(table.columns) for table in tables for row in table.rows)
    assert {t.caption for t in tables} == {
        "Members",
        "Time in each phase",
        "Raft leaders (times since the operation started)",
        "Write gaps (no write acknowledged)",
        "Forecast and measured values",
        "PVCs",
        "Backups",
    }
    assert not any(table.is_too_wide for table in tables)
    assert {
        len(row)
        for row in build_overview_rows([load_operation_report(name) for name in SAMPLE_RECEIPT_NAMES])
    } == {5}


SUBJECT_CASES: list[
    tuple[str, dict[str, t.Any], str, str]
] = [  # case, receipt, subject, fact in the headline
    (
        "a replacement",
        {"operation": "replace_member", "state": "done", "facts": {"member": "pc-1"}},
        "pc-1",
        formatting.COMPLETION_MESSAGES["replace_member"].format("pc-1"),
    ),
    (
        "a held replacement",
        {"operation": "replace_member", "state": "held", "reason": "no_leader", "facts": {"member": "pc-1"}},
        "pc-1",
        "no_leader",
    ),
    (
        "a restore",
        {"operation": "restore", "state": "done", "facts": {"backup": {"id": "20260101-abc"}}},
        "20260101-abc",
        formatting.COMPLETION_MESSAGES["restore"].format("20260101-abc"),
    ),
    (
        "a restore that was rolled back",
        {
            "operation": "restore",
            "state": "rolled_back",
            "reason": "data_damaged",
            "facts": {"backup": {"id": "20260101-abc"}},
        },
        "20260101-abc",
        "data_damaged",
    ),
]


@pytest.mark.parametrize(
    "receipt, subject, fact", [c[1:] for c in SUBJECT_CASES], ids=[c[0] for c in SUBJECT_CASES]
)
def test_report_of_a_replacement_or_restore_names_the_member_or_backup(
    receipt: dict[str, t.Any], subject: str, fact: str
) -> None:
    op = parse_receipt({"started": "2026-01-01T00:00:00Z", "ended": "2026-01-01T00:01:00Z", **receipt})
    assert op is not None
    assert mentions(
        formatting.format_operation_title(op), formatting.OPERATION_TITLES[receipt["operation"]], subject
    )
    assert mentions(formatting.format_operation_result(op), fact)
    assert [value for _name, value in formatting.list_key_metrics(op)] == [formatting.format_duration(60)]
