# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which backups a retention policy expires. The newest verified backup is kept under every policy."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.catalog import (
    RetentionCandidate,
    RetentionPolicy,
    parse_datetime,
    select_expired_backup_ids,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.restic_retention import (
    select_snapshots_to_forget,
)
from hypothesis import given
from hypothesis import strategies as st


def build_candidate(text: str, verified: bool = True) -> RetentionCandidate:
    """Return a backup from 2026 whose ID is its time: "MONTH-DAY", or "MONTH-DAY HOUR"."""
    day, _space, hour = text.partition(" ")
    return RetentionCandidate(text, f"2026-{day}T{hour or '12'}:00:00Z", verified)


def list_kept_ids(backups: list[RetentionCandidate], policy: RetentionPolicy) -> list[str]:
    expired = select_expired_backup_ids(backups, policy)
    return [b.id for b in backups if b.id not in expired]


# One backup on each of ten consecutive days, and a second on the last day. 2026-11-23 is a Monday.
DAILY_BACKUPS = [build_candidate(f"11-{day}") for day in range(16, 26)] + [build_candidate("11-25 18")]
POLICY_CASES: list[tuple[str, RetentionPolicy, list[str]]] = [
    ("an empty policy keeps all backups", RetentionPolicy(), [b.id for b in DAILY_BACKUPS]),
    ("the last three", RetentionPolicy(keep_last=3), ["11-24", "11-25", "11-25 18"]),
    ("the newest of each of three days", RetentionPolicy(keep_daily=3), ["11-23", "11-24", "11-25 18"]),
    ("the newest of each of two weeks", RetentionPolicy(keep_weekly=2), ["11-22", "11-25 18"]),
    (
        "rules add up",
        RetentionPolicy(keep_last=2, keep_daily=3, keep_weekly=2),
        ["11-22", "11-23", "11-24", "11-25", "11-25 18"],
    ),
    ("keep_last exceeds the number of backups", RetentionPolicy(keep_last=99), [b.id for b in DAILY_BACKUPS]),
]


@pytest.mark.parametrize("policy, expected", [c[1:] for c in POLICY_CASES], ids=[c[0] for c in POLICY_CASES])
def test_retention_keeps_the_last_daily_and_weekly_backups_that_the_policy_selects(
    policy: RetentionPolicy, expected: list[str]
) -> None:
    assert list_kept_ids(DAILY_BACKUPS, policy) == expected


def test_retention_keeps_the_newest_complete_backup_despite_newer_incomplete_backups() -> None:
    backups = [
        *DAILY_BACKUPS[:3],
        *(backup._replace(restores_every_member=False) for backup in DAILY_BACKUPS[3:]),
    ]
    assert list_kept_ids(backups, RetentionPolicy(keep_last=1)) == ["11-18", "11-25 18"]


def test_retention_expires_the_oldest_backups_first() -> None:
    assert select_expired_backup_ids(list(reversed(DAILY_BACKUPS)), RetentionPolicy(keep_last=8)) == [
        "11-16",
        "11-17",
        "11-18",
    ]


def test_retention_treats_a_week_that_spans_new_year_as_one_week() -> None:
    """2026-12-31 and 2027-01-01 are in the same week."""
    backups = [
        RetentionCandidate("old", "2026-12-27T12:00:00Z", True),
        RetentionCandidate("eve", "2026-12-31T12:00:00Z", True),
        RetentionCandidate("new", "2027-01-01T12:00:00Z", True),
    ]
    assert list_kept_ids(backups, RetentionPolicy(keep_weekly=2)) == ["old", "new"]


UNVERIFIED = [
    build_candidate("11-20"),
    build_candidate("11-21", False),
    build_candidate("11-22"),
    build_candidate("11-23", False),
]


def test_retention_does_not_count_an_unverified_backup_and_expires_it_once_a_newer_one_is_verified() -> None:
    assert list_kept_ids(UNVERIFIED, RetentionPolicy(keep_last=1)) == ["11-22", "11-23"]
    assert list_kept_ids(UNVERIFIED, RetentionPolicy(keep_last=2)) == ["11-20", "11-22", "11-23"]


def test_retention_expires_nothing_when_no_backup_is_verified() -> None:
    assert (
        select_expired_backup_ids(
            [build_candidate("11-20", False), build_candidate("11-21", False)], RetentionPolicy(keep_last=1)
        )
        == []
    )


BACKUPS = st.lists(
    st.builds(
        lambda number, day, hour, verified: RetentionCandidate(
            f"{number}", f"2026-{1 + day // 28:02}-{1 + day % 28:02}T{hour:02}:00:00Z", verified
        ),
        st.integers(0, 10**6),
        st.integers(0, 335),
        st.integers(0, 23),
        st.booleans(),
    ),
    max_size=30,
    unique_by=lambda b: b.id,
)
POLICIES = st.builds(RetentionPolicy, st.integers(0, 5), st.integers(0, 5), st.integers(0, 5))


@given(BACKUPS, POLICIES)
def test_retention_never_expires_the_newest_verified_backup(
    backups: list[RetentionCandidate], policy: RetentionPolicy
) -> None:
    expired = select_expired_backup_ids(backups, policy)
    verified_backups = [b for b in backups if b.is_verified]
    if verified_backups:
        newest = max(b.created_at for b in verified_backups)
        assert any(b.id not in expired for b in verified_backups if b.created_at == newest)
    assert set(expired) <= {b.id for b in backups} and len(set(expired)) == len(expired)


@given(BACKUPS, POLICIES)
def test_retention_is_idempotent(backups: list[RetentionCandidate], policy: RetentionPolicy) -> None:
    expired = select_expired_backup_ids(backups, policy)
    assert select_expired_backup_ids([b for b in backups if b.id not in expired], policy) == []


@given(BACKUPS, POLICIES)
def test_retention_expires_a_backup_only_if_a_newer_verified_backup_is_kept(
    backups: list[RetentionCandidate], policy: RetentionPolicy
) -> None:
    expired = select_expired_backup_ids(backups, policy)
    kept = [b for b in backups if b.id not in expired and b.is_verified]
    assert all(any(s.created_at > b.created_at for s in kept) for b in backups if b.id in expired)


@given(BACKUPS, POLICIES)
def test_unverified_backups_do_not_affect_which_verified_backups_expire(
    backups: list[RetentionCandidate], policy: RetentionPolicy
) -> None:
    verified_backups = [b for b in backups if b.is_verified]
    assert select_expired_backup_ids(verified_backups, policy) == [
        i for i in select_expired_backup_ids(backups, policy) if i in {b.id for b in verified_backups}
    ]


@given(BACKUPS, POLICIES)
def test_retention_keeps_no_more_verified_backups_than_the_policy_allows(
    backups: list[RetentionCandidate], policy: RetentionPolicy
) -> None:
    kept = [b for b in backups if b.is_verified and b.id not in select_expired_backup_ids(backups, policy)]
    newest = max((b.created_at for b in kept), default="")
    assert (
        not policy.is_enabled
        or len([b for b in kept if b.created_at < newest])
        <= max(policy.keep_last, 1) + policy.keep_daily + policy.keep_weekly
    )


@pytest.mark.parametrize(
    "text", ["2026-11-25T07:05:01Z", "2026-11-25T08:05:01+01:00", "2026-11-25T02:05:01-05:00"]
)
def test_parse_datetime_converts_every_time_zone_to_utc(text: str) -> None:
    assert parse_datetime(text).isoformat() == "2026-11-25T07:05:01+00:00"


# Retention in a restic repository

NOW = "2026-11-25T12:00:00Z"


def build_restic_snapshot(
    backup: str, kind: str = "pc-data", time: str = "2026-11-20T12:00:00.123456789Z"
) -> dict[str, object]:
    return {"id": f"{kind}:{backup}", "time": time, "tags": [kind, f"pc-id={backup}", "pc-set=n/pc"]}


COMPLETE_BACKUPS = [
    build_restic_snapshot("a"),
    build_restic_snapshot("a", "pc-manifest"),
    build_restic_snapshot("b"),
    build_restic_snapshot("b", "pc-manifest"),
]
REPOSITORIES = [
    ("no backup expired", COMPLETE_BACKUPS, [], []),
    ("data and manifest are forgotten together", COMPLETE_BACKUPS, ["a"], ["pc-data:a", "pc-manifest:a"]),
    (
        "data whose manifest was never stored",
        [*COMPLETE_BACKUPS, build_restic_snapshot("x")],
        [],
        ["pc-data:x"],
    ),
    (
        "recent data without a manifest",
        [*COMPLETE_BACKUPS, build_restic_snapshot("x", time="2026-11-25T11:00:00+01:00")],
        [],
        [],
    ),
    ("a partly forgotten backup", [build_restic_snapshot("a", "pc-manifest")], ["a"], ["pc-manifest:a"]),
    (
        "snapshots of other tools",
        [
            {"id": "o", "time": "2020-01-01T00:00:00Z", "tags": None},
            {"id": "p", "time": "2020-01-01T00:00:00Z", "tags": ["pc-data"]},
        ],
        ["a"],
        [],
    ),
    ("an empty repository", [], ["a"], []),
]


@pytest.mark.parametrize(
    "snapshots, expired, expected", [c[1:] for c in REPOSITORIES], ids=[c[0] for c in REPOSITORIES]
)
def test_retention_forgets_only_restic_snapshots_of_expired_backups_and_old_orphaned_data(
    snapshots: list[dict[str, object]], expired: list[str], expected: list[str]
) -> None:
    assert select_snapshots_to_forget(snapshots, expired, NOW) == expected
