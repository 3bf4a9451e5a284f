# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The content of a receipt (operation record), how many receipts are kept, and redaction of secrets."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts import (
    receipt as operation_receipt,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipt import (
    MemberRestartRecord,
    MemberStatus,
    RaftGroupStatus,
    RaftLeaderChange,
    Receipt,
)
from hypothesis import given
from hypothesis import strategies as st

STARTED_AT = 1_800_000_000.0
BEFORE = MemberStatus(
    "r1", "i:1", {"metadata_0": RaftGroupStatus(3, 4, 100), "data_0": RaftGroupStatus(1, 2, 9)}
)
AFTER = MemberStatus(
    "r2", "i:2", {"metadata_0": RaftGroupStatus(1, 6, 140), "data_0": RaftGroupStatus(1, 2, 9)}
)
LEADERS = (
    RaftLeaderChange(STARTED_AT, "metadata_0", 2, 4),
    RaftLeaderChange(STARTED_AT, "data_0", 0, 2),
    RaftLeaderChange(STARTED_AT + 1, "metadata_0", None, 5),
    RaftLeaderChange(STARTED_AT + 2, "metadata_0", 0, 6),
)
STEP = MemberRestartRecord(
    2, STARTED_AT, BEFORE, AFTER, write_gap_ms=740, led_groups=("metadata_0",), leader_changes=LEADERS
)


def build_receipt(**fields: object) -> Receipt:
    return Receipt("upgrade", "placement-center", "n", STARTED_AT, STARTED_AT + 12.5, "done", **fields)  # type: ignore[arg-type]


def test_phase_duration_counts_from_the_previous_recorded_phase() -> None:
    step = STEP
    for phase, at in (("gate", 0.5), ("gone", 2.0), ("ready", 4.0), ("ready", 9.0), ("caught_up", 4.25)):
        step = step.record_phase_reached(phase, STARTED_AT + at)
    assert operation_receipt.compute_phase_durations(step) == {
        "gate": 0.5,
        "gone": 1.5,
        "ready": 2.0,
        "caught_up": 0.25,
    }


def test_phase_reached_before_its_predecessor_has_zero_duration() -> None:
    step = STEP.record_phase_reached("joined", STARTED_AT + 3).record_phase_reached("ready", STARTED_AT + 5)
    assert operation_receipt.compute_phase_durations(step) == {"ready": 5.0, "joined": 0.0}


def build_leader_changes(*leaders: tuple[int | None, int]) -> tuple[RaftLeaderChange, ...]:
    return tuple(
        RaftLeaderChange(STARTED_AT + n, "metadata_0", member, term)
        for n, (member, term) in enumerate(leaders)
    )


ELECTION_CASES: list[tuple[str, tuple[RaftLeaderChange, ...], MemberStatus | None, int | None]] = [
    ("the same leader in the same term", build_leader_changes((2, 4)), AFTER, 0),
    ("another leader", build_leader_changes((2, 4), (None, 5), (0, 6)), AFTER, 1),
    ("another leader, then the first again", build_leader_changes((2, 4), (0, 6), (2, 7)), AFTER, 2),
    ("the same leader is re-elected", build_leader_changes((2, 4), (None, 4), (2, 6)), AFTER, 1),
    (
        "the leader returns before the election timeout",
        build_leader_changes((2, 4), (None, 4), (2, 4)),
        AFTER,
        0,
    ),
    ("an isolated member raised the term", build_leader_changes((2, 74), (2, 193)), AFTER, 1),
    ("no leader observed", build_leader_changes((None, 4)), AFTER, None),
    ("final status unknown", build_leader_changes((2, 4), (0, 6)), None, None),
    (
        "no leader at the end",
        build_leader_changes((2, 4), (0, 6)),
        MemberStatus("r2", "i:2", {"metadata_0": RaftGroupStatus(None, None, None)}),
        None,
    ),
]


@pytest.mark.parametrize(
    "leaders, after, expected", [row[1:] for row in ELECTION_CASES], ids=[row[0] for row in ELECTION_CASES]
)
def test_elections_are_counted_from_observed_leader_changes_not_term_differences(
    leaders: tuple[RaftLeaderChange, ...], after: MemberStatus | None, expected: int | None
) -> None:
    assert (
        operation_receipt.count_elections(replace(STEP, leader_changes=leaders, after=after))["metadata_0"]
        == expected
    )


def test_receipt_records_a_repeated_reason_for_a_steps_delay_once_with_its_first_message() -> None:
    step = STEP.record_delay_reasons(
        Reason("lagging", "9 behind", 2, "g"), Reason("lagging", "8 behind", 2, "g")
    ).record_delay_reasons(Reason("lagging", "7 behind", 2, "g"))
    assert [r.message for r in step.delay_reasons] == ["9 behind"]
    assert [
        r.message
        for r in STEP.record_delay_reasons(Reason("a", "x"))
        .record_delay_reasons(Reason("a", "y"), Reason("b", "z"))
        .delay_reasons
    ] == ["x", "z"]


def test_receipt_serializes_to_json_and_has_a_timestamped_file_name() -> None:
    built = json.loads(
        operation_receipt.serialize_receipt(
            build_receipt(steps=(STEP.record_phase_reached("gate", STARTED_AT + 1),), requests=7)
        )
    )
    assert (built["started"], built["ended"], built["seconds"]) == (
        "2027-01-15T08:00:00.000Z",
        "2027-01-15T08:00:12.500Z",
        12.5,
    )
    (step,) = built["steps"]
    assert step["before"]["groups"]["metadata_0"] == {"leader": 3, "term": 4, "last_index": 100}
    assert step["elections"] == {"data_0": 0, "metadata_0": 1} and step["durations"] == {"gate": 1.0}
    assert operation_receipt.get_receipt_filename(build_receipt()) == "20270115T080000.000Z-upgrade.json"


def test_receipt_times_for_lag_phases_and_leaders_are_relative_to_the_step_start() -> None:
    step = MemberRestartRecord(
        2,
        STARTED_AT,
        BEFORE,
        AFTER,
        lag_series=((STARTED_AT, 0), (STARTED_AT + 2.04, None), (STARTED_AT + 9, 120)),
    ).record_phase_reached("joined", STARTED_AT + 6.5)
    step = (
        step.record_leader_changes([RaftLeaderChange(STARTED_AT, "g", 2, 4)])
        .record_leader_changes([RaftLeaderChange(STARTED_AT + 1, "g", 2, 4)])
        .record_leader_changes(
            [
                RaftLeaderChange(STARTED_AT + 3.25, "g", None, 5),
                RaftLeaderChange(STARTED_AT + 3.25, "h", 0, 1),
            ]
        )
    )
    built = operation_receipt.convert_receipt_to_dict(
        build_receipt(steps=(step,), writer={"longest_gap_ms": 740}, members=(0, 1, 2))
    )
    (step_data,) = built["steps"]
    assert step_data["lag"] == [[0.0, 0], [2.0, None], [9.0, 120]] and step_data["reached"] == {"joined": 6.5}
    assert [(lead["at"], lead["group"], lead["member"]) for lead in step_data["leaders"]] == [
        (0.0, "g", 2),
        (3.2, "g", None),
        (3.2, "h", 0),
    ]
    assert built["totals"] == {
        "members": 1,
        "holds": 0,
        "elections": None,
        "longest_away_ms": 6500,
        "longest_write_gap_ms": 740,
        "most_behind": 120,
    }


def test_totals_of_a_receipt_without_steps_are_unknown() -> None:
    assert {
        v
        for k, v in operation_receipt.compute_totals_over_steps(build_receipt()).items()
        if k not in ("members", "holds")
    } == {None}


def test_ten_receipts_of_maximum_size_fit_in_one_config_map() -> None:
    lag = tuple((STARTED_AT + n, 10**7 + n) for n in range(60))
    leaders = tuple(RaftLeaderChange(STARTED_AT + n, "metadata_0", n % 7, 10**6 + n) for n in range(60))
    full = MemberRestartRecord(6, STARTED_AT, BEFORE, AFTER, lag_series=lag, leader_changes=leaders)
    assert (
        len(operation_receipt.serialize_receipt(build_receipt(steps=(full,) * 7))) * 10
        < operation_receipt.MAX_CONFIGMAP_BYTES
    )


SECRETS = [
    "Authorization: Bearer hunter2",
    "https://user:hunter2@registry/x",
    'token="hunter2"',
    "password: hunter2, and more",
    '{"api_key": "hunter2"}',
    "-----BEGIN RSA PRIVATE KEY-----\nhunter2\n-----END RSA PRIVATE KEY-----",
    "-----BEGIN PRIVATE KEY-----\nhunter2",
]


@pytest.mark.parametrize("secret_text", SECRETS)
def test_no_secret_gets_into_a_receipt(secret_text: str) -> None:
    step = MemberRestartRecord(
        2, STARTED_AT, BEFORE, delay_reasons=(Reason("pod_image", f"could not pull: {secret_text}"),)
    )
    text = operation_receipt.serialize_receipt(
        build_receipt(
            reason=secret_text,
            steps=(step,),
            writer={"trouble": secret_text},
            forecast={"why": [secret_text]},
        )
    )
    assert "hunter2" not in text and "could not pull" in text


def test_delay_reason_has_the_same_keys_in_a_receipt_as_in_a_module_result() -> None:
    step = MemberRestartRecord(
        2, STARTED_AT, BEFORE, delay_reasons=(Reason("volume_full", "full", 1, pvc="data-pc-1"),)
    )
    (step_data,) = operation_receipt.convert_receipt_to_dict(build_receipt(steps=(step,)))["steps"]
    assert step_data["holds"] == [{"code": "volume_full", "message": "full", "member": 1, "group": None}]


def test_secret_found_in_one_receipt_field_is_also_redacted_in_the_other_fields() -> None:
    step = MemberRestartRecord(
        2, STARTED_AT, BEFORE, delay_reasons=(Reason("pod_crashing", "could not open hunter2"),)
    )
    assert "hunter2" not in operation_receipt.serialize_receipt(
        build_receipt(reason="https://user:hunter2@registry/x", steps=(step,))
    )


@pytest.mark.parametrize(
    "text",
    ["pull i:1 at registry:5000/x", "secretly, the token ring: 3 members", "group metadata_0: 3 is behind"],
)
def test_text_without_secrets_is_not_redacted_in_a_receipt(text: str) -> None:
    assert operation_receipt.convert_receipt_to_dict(build_receipt(reason=text))["reason"] == text


@given(
    st.dictionaries(st.integers(0, 40), st.integers(0, 300_000), max_size=14),
    st.integers(0, 40),
    st.integers(0, 300_000),
)
def test_receipt_config_map_keeps_the_newest_receipts_within_count_and_size_limits(
    old: dict[int, int], new: int, size: int
) -> None:
    data = {f"{at:03}": "x" * length for at, length in old.items()}
    change = operation_receipt.build_patch_to_add_receipt(data, f"{new:03}", "y" * size)
    remaining = {name: text for name, text in {**data, **change}.items() if text is not None}
    assert (
        len(remaining) <= 10
        and sum(map(len, remaining.values())) <= operation_receipt.MAX_CONFIGMAP_BYTES
        and f"{new:03}" in remaining
    )
    others = sorted(set(remaining) - {f"{new:03}"})
    deleted = sorted(set(data) - set(remaining))
    assert not others or not deleted or deleted[-1] < others[0]


def test_only_the_oldest_surplus_receipt_files_are_deleted() -> None:
    names = [f"2026010{day}T000000.000Z-update-{day}a.json" for day in range(1, 10)] + [
        "20260110T000000.000Z-rollback-b.json",
        "notes.json",
        ".x",
    ]
    assert operation_receipt.list_receipt_files_to_delete(names, names[0]) == []
    new = "20260111T000000.000Z-update-c.json"
    assert operation_receipt.list_receipt_files_to_delete([*names, new], new) == [names[0]]
    assert operation_receipt.list_receipt_files_to_delete(
        [*names, "20250101T000000.000Z-update-d.json"], "20250101T000000.000Z-update-d.json"
    ) == [names[0]], "the new one stays"


@pytest.mark.parametrize(
    "led_groups, client_impact, expected",
    [(("g",), "it is slow", ["it is slow"]), ((), "it is slow", []), (("g",), "", [])],
)
def test_receipt_notes_the_client_impact_only_when_a_leader_was_restarted(
    led_groups: tuple[str, ...], client_impact: str, expected: list[str]
) -> None:
    steps = (replace(STEP, led_groups=()), replace(STEP, led_groups=led_groups))
    assert (
        operation_receipt.convert_receipt_to_dict(build_receipt(steps=steps, clients_feel=client_impact))[
            "notes"
        ]
        == expected
    )
