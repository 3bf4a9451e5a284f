# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing receipts for a report: current receipts, older formats, and malformed values."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timestamps import parse_timestamp
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts import (
    receipt as operation_receipt,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipt import (
    MemberRestartRecord,
    MemberStatus,
    RaftLeaderChange,
    Receipt,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.model import (
    parse_backup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.phases import (
    LeaderChange,
    LeadershipPeriod,
    RestartPhase,
    build_leadership_periods,
    split_restart_into_phases,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.receipts import MAX_TEXT_CHARS
from hypothesis import given
from hypothesis import strategies as st

from tests.support.reports import (
    SAMPLE_RECEIPT_NAMES,
    load_operation_report,
    load_sample_json,
    parse_receipt,
    read_receipt,
)


def parse_text(value: t.Any) -> str:
    return read_receipt({"name": value}).name


TEXTS = [
    ("plain", "plain"),
    ("a\n  b\tc\r", "a b c"),
    ("\x00\x1b[31mred\x7f", "red"),
    ("evil\u202etxt.exe\u2066", "eviltxt.exe"),
    ("\ud800", ""),
    ("€ 漢 😀 →", "€ 漢 😀 →"),
    (7, ""),
    (None, ""),
]


@pytest.mark.parametrize("value, line", TEXTS)
def test_parsed_text_is_one_line_without_control_characters(value: t.Any, line: str) -> None:
    assert parse_text(value) == line


def test_report_parser_truncates_overlong_text_with_an_ellipsis() -> None:
    assert len(parse_text("x" * 10**6)) == MAX_TEXT_CHARS and parse_text("x" * 10**6).endswith("…")


@pytest.mark.parametrize("value", [True, "7", None, float("nan"), float("inf"), 1e300, 10**400, [], {}])
def test_report_parser_returns_none_for_a_non_numeric_or_out_of_range_number(value: t.Any) -> None:
    receipt = read_receipt(
        {"writer": {"acknowledged": value}, "members": [value], "measured": {"a": value, "b": 2}}
    )
    assert (receipt.writer.acknowledged, receipt.members, receipt.measured) == (None, (), {"b": 2.0})


def test_report_parser_drops_non_string_dictionary_keys_and_list_items_that_are_not_dictionaries() -> None:
    receipt = read_receipt({"forecast": [1], "measured": {1: 2, "a": 3}, "steps": [{"ordinal": 1}, 7, None]})
    assert (receipt.forecast, receipt.measured, [step.ordinal for step in receipt.steps]) == (
        {},
        {"a": 3},
        [1],
    )


TIMESTAMPS = [
    ("2027-01-15T08:00:00.500Z", 1_800_000_000.5),
    ("2027-01-15T08:00:00", 1_800_000_000.0),
    ("soon", None),
    ("", None),
    (7, None),
]


@pytest.mark.parametrize("value, expected", TIMESTAMPS)
def test_report_parser_reads_timestamps_as_utc_and_returns_none_for_invalid_ones(
    value: t.Any, expected: float | None
) -> None:
    assert parse_timestamp(parse_text(value)) == expected


def test_member_restart_is_split_into_phases_at_the_recorded_times() -> None:
    ends = {
        "gate": 10.0,
        "gone": 13.0,
        "created": 13.5,
        "ready": 60.0,
        "joined": 17.0,
        "caught_up": 17.0,
        "stable": 70.0,
    }
    assert split_restart_into_phases(10.0, 70.0, ends) == (
        RestartPhase("gone", "away", 10.0, 13.0),
        RestartPhase("created", "away", 13.0, 13.5),
        RestartPhase("joined", "away", 13.5, 17.0),
        RestartPhase("ready", "back", 17.0, 60.0),
        RestartPhase("stable", "proof", 60.0, 70.0),
    )
    assert split_restart_into_phases(10.0, 40.0, {"gate": 10.0, "gone": 13.0})[-1] == RestartPhase(
        "created", "stuck", 13.0, 40.0
    )
    assert split_restart_into_phases(10.0, 10.0, {}) == ()


def test_report_starts_a_new_leadership_period_when_a_members_led_raft_groups_or_their_terms_change() -> None:
    changes = [
        LeaderChange(0, "g", 1, 4),
        LeaderChange(0, "h", 1, 2),
        LeaderChange(5, "g", None, 4),
        LeaderChange(7, "g", 2, 5),
        LeaderChange(9, "g", 2, 6),
    ]
    assert build_leadership_periods(changes, 20.0) == (
        LeadershipPeriod(1, 0, 5, (("g", 4), ("h", 2))),
        LeadershipPeriod(1, 5, 20.0, (("h", 2),)),
        LeadershipPeriod(2, 7, 9, (("g", 5),)),
        LeadershipPeriod(2, 9, 20.0, (("g", 6),)),
    )


def test_older_receipt_without_the_newer_keys_is_still_parsed() -> None:
    old = load_sample_json("update")
    for name in ("totals", "members"):
        del old[name]
    for step in old["steps"]:
        for name in ("reached", "lag", "leaders", "write_latency_ms"):
            del step[name]
    op = parse_receipt(old)
    assert op is not None and op.member_ordinals == (0, 1, 2)
    assert [p.name for p in op.steps[0].phases[:4]] == ["gone", "created", "joined", "ready"] and op.steps[
        0
    ].phases[2].end_seconds == pytest.approx(7.202)
    assert [period.member for period in op.leadership_periods] == [0, 2] and all(
        step.is_done and step.phases[-1].kind == "proof" for step in op.steps
    )


def test_sample_receipts_have_the_same_keys_as_real_receipts() -> None:
    step = (
        MemberRestartRecord(
            0, 1.0, MemberStatus("r", "i:1"), MemberStatus("r", "i:2"), lag_series=((1.0, 0),)
        )
        .record_leader_changes([RaftLeaderChange(1.0, "g", 0, 1)])
        .record_phase_reached("stable", 2.0)
    )
    real = operation_receipt.convert_receipt_to_dict(
        Receipt("update-1", "n", "s", 1.0, 2.0, "done", steps=(step,))
    )
    for name in SAMPLE_RECEIPT_NAMES:
        receipt = load_sample_json(name)
        assert set(receipt) == set(real), name
        assert all(set(s) == set(real["steps"][0]) for s in receipt["steps"]), name


def test_report_parser_reads_the_steps_pvc_durations_and_backup_grades_from_the_sample_files() -> None:
    hold, update = load_operation_report("hold"), load_operation_report("update")
    assert (
        [s.ordinal for s in update.steps] == [2, 1, 0]
        and all(s.is_done for s in update.steps)
        and len(update.write_gaps) == 2
    )
    assert (
        not hold.steps[0].is_done
        and hold.steps[0].phases[-1].kind == "stuck"
        and [h.code for h in hold.hold_reasons] == ["pod_crashing", "step_timeout"]
    )
    assert [c.duration_seconds for c in load_operation_report("growth").pvcs] == [
        41.2,
        68.7,
        39.5,
    ] and load_operation_report("growth").steps == ()
    assert [
        (b.grade, b.verification_level, b.is_usable) for b in map(parse_backup, load_sample_json("backups"))
    ] == [
        ("B", 2, True),
        ("B", 3, True),
        ("A", 1, True),
        ("C", 1, False),
    ]


@pytest.mark.parametrize(
    "value",
    [None, [], "x", {}, {"operation": "update-1"}, {"operation": "u", "started": "soon", "state": "done"}],
)
def test_receipt_parser_returns_none_for_a_value_that_is_not_a_receipt(value: t.Any) -> None:
    assert parse_receipt(value) is None


JUNK = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=9),
    lambda inner: st.lists(inner, max_size=3),
    max_leaves=6,
)
RECEIPT_KEYS = [
    "ended",
    "steps",
    "writer",
    "forecast",
    "measured",
    "facts",
    "members",
    "name",
    "namespace",
    "reason",
    "requests",
]
STEP_KEYS = [
    "ordinal",
    "begun",
    "before",
    "after",
    "reached",
    "durations",
    "holds",
    "elections",
    "write_gap_ms",
    "led",
    "away_ms",
    "lag",
    "leaders",
]


@given(
    st.dictionaries(st.sampled_from(RECEIPT_KEYS), JUNK), st.dictionaries(st.sampled_from(STEP_KEYS), JUNK)
)
def test_receipt_with_malformed_fields_still_yields_a_valid_timeline(
    outer: dict[str, t.Any], inner: dict[str, t.Any]
) -> None:
    receipt = load_sample_json("update")
    receipt["steps"][1] |= inner
    op = parse_receipt({**receipt, **outer})
    assert op is not None and op.timeline_end_seconds >= 1.0
    assert all(
        0 <= step.start_seconds <= step.end_seconds <= op.timeline_end_seconds
        and all(p.start_seconds < p.end_seconds for p in step.phases)
        for step in op.steps
    )


@given(JUNK | st.dictionaries(st.sampled_from(["id", "created", "level", "bytes", "proven", "grade"]), JUNK))
def test_malformed_backup_is_parsed_as_unusable(value: t.Any) -> None:
    assert parse_backup(value).is_usable is False
