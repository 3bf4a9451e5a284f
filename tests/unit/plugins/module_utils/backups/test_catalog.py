# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup catalog: which backups are valid, why the others are not, and whether they are recent enough."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import catalog
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.catalog import parse_datetime
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.manifests import StoredBackup
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import SCHEMA
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    SignedManifest,
    SigningKeys,
    compute_key_id,
    sign_restore_test_record,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.manifests import store_fields

Object = dict[str, t.Any]
KEY, OTHER_KEY = (b"sixteen bytes...",), (b"another sixteen.",)
ID, CREATED = "20261125-070501-4f3a", "2026-11-25T07:05:01Z"
NOW = parse_datetime("2026-11-25T08:05:01Z").timestamp()
HOUR, DAY = 3600, 86400
MANIFEST: Object = {
    "schema": 1,
    "id": ID,
    "created": CREATED,
    "grade": "B",
    "method": "snapshot",
    "level": 2,
    "bytes": 7,
    "fence": {"metadata_0": 812},
    "cluster": {"namespace": "n", "name": "pc", "profile": "contract", "replicas": 3},
    "source": {"ordinal": 1, "id": 2, "claim": "c", "size": "1Gi", "class": "ssd", "mode": "ReadWriteOnce"},
    **{part: {} for part in ("groups", "data")},
    **{part: [] for part in ("files", "objects")},
}


def build_stored_backup(
    change: Object | None = None, where: str = "cluster", backup: str = ID, **fields: t.Any
) -> StoredBackup:
    manifest = {**MANIFEST, "id": backup, **(change or {})}
    return store_fields(manifest, KEY[0], where, **fields)


def build_altered_backup() -> StoredBackup:
    original = build_stored_backup()
    return StoredBackup(
        original.id, "cluster", SignedManifest({**MANIFEST, "level": 3}, original.stored.signature)
    )


TRUNCATED = StoredBackup(ID, "storage", SignedManifest({"schema": 1, "id": ID}))  # fields were removed
UNREADABLE = StoredBackup(ID, "cluster", SignedManifest())
VALIDITY_CASES: list[tuple[str, StoredBackup, bytes | None, str]] = [
    ("valid", build_stored_backup(), KEY, ""),
    ("level 1 is valid", build_stored_backup({"level": 1}), KEY, ""),
    ("not verified", build_stored_backup({"level": 0}), KEY, "backup_unverified"),
    ("unfinished", build_stored_backup(is_finished=False), KEY, "backup_unfinished"),
    ("unreadable manifest", UNREADABLE, KEY, "manifest_damaged"),
    ("altered manifest", build_altered_backup(), KEY, "manifest_damaged"),
    ("truncated manifest", TRUNCATED, KEY, "manifest_damaged"),
    ("signed with another key", build_stored_backup(), OTHER_KEY, "signature_bad"),
    ("no signing key", build_stored_backup(), None, "signature_unknown"),
    ("snapshot deleted", build_stored_backup(is_data_lost=True), KEY, "snapshot_gone"),
    (
        "a newer schema",
        build_stored_backup({"schema": SCHEMA + 1}),
        KEY,
        "manifest_unknown_schema",
    ),
]


@pytest.mark.parametrize(
    "backup, key, reason", [c[1:] for c in VALIDITY_CASES], ids=[c[0] for c in VALIDITY_CASES]
)
def test_catalog_counts_only_valid_backups_and_gives_a_reason_for_the_others(
    backup: StoredBackup, key: SigningKeys | None, reason: str
) -> None:
    row = catalog.build_backup_row(backup, key, NOW)
    assert (row["reason"], row["counts"]) == (reason, not reason) and row["id"] == ID


def test_backup_counts_without_a_key_only_if_the_caller_needs_none_and_the_manifest_is_intact() -> None:
    row = catalog.build_backup_row(build_stored_backup(), None, NOW, needs_key=False)
    assert (row["counts"], row["signature_checked"]) == (True, False)
    assert not catalog.build_backup_row(build_stored_backup(), None, NOW)["counts"]
    assert not catalog.build_backup_row(build_altered_backup(), None, NOW, needs_key=False)["counts"]


def test_backup_catalog_row_shows_the_id_age_method_size_and_signing_key_of_a_valid_backup() -> None:
    expected = {
        "id": ID,
        "where": "cluster",
        "reason": "",
        "counts": True,
        "proven": "",
        "signature_checked": True,
        "created": CREATED,
        "age_seconds": HOUR,
        "key": compute_key_id(KEY[0]),
    }
    assert catalog.build_backup_row(build_stored_backup(), KEY, NOW) == {
        **expected,
        "grade": "B",
        "method": "snapshot",
        "level": 2,
        "bytes": 7,
        "fence": {"metadata_0": 812},
        "complete": True,
    }


@pytest.mark.parametrize(
    "backup",
    [
        UNREADABLE,
        build_altered_backup(),
        TRUNCATED,
        build_stored_backup({"schema": SCHEMA + 1, "created": 7}),
    ],
    ids=["unreadable", "altered", "truncated", "newer schema"],
)
def test_catalog_row_reports_no_fields_of_a_damaged_or_unknown_manifest(backup: StoredBackup) -> None:
    row = catalog.build_backup_row(backup, KEY, NOW)
    assert (row["level"], row["created"], row["bytes"], row["fence"]) == (0, "", 0, {})
    assert row.keys() == catalog.build_backup_row(build_stored_backup(), KEY, NOW).keys()


def test_backup_counts_as_restore_tested_only_with_a_validly_signed_restore_test_record() -> None:
    record = sign_restore_test_record(ID, "2026-11-25T07:30:00Z", KEY[0])
    row = catalog.build_backup_row(build_stored_backup(restore_test_record=record), KEY, NOW)
    assert (row["level"], row["proven"]) == (3, "2026-11-25T07:30:00Z")
    for invalid_record in (
        sign_restore_test_record(ID, CREATED, OTHER_KEY[0]),
        sign_restore_test_record("20261125-070501-0000", CREATED, KEY[0]),
        CREATED,
        "{}",
    ):
        row = catalog.build_backup_row(build_stored_backup(restore_test_record=invalid_record), KEY, NOW)
        assert (row["level"], row["proven"], row["counts"]) == (2, "", True)


# Merging two lists of backups


def test_merging_two_backup_lists_keeps_only_the_first_lists_entry_for_a_backup_that_is_in_both() -> None:
    older, newer = "20261124-070501-4f3a", "20261126-070501-4f3a"
    first = [build_stored_backup(), build_stored_backup(backup=older)]
    second = [build_stored_backup(where="repository"), build_stored_backup(where="repository", backup=newer)]
    merged = catalog.merge_backup_lists(first, second, KEY)
    assert [(b.id, b.found_in) for b in merged] == [
        (newer, "repository"),
        (ID, "cluster"),
        (older, "cluster"),
    ]


def test_merged_backup_list_prefers_the_entry_with_an_intact_manifest() -> None:
    in_storage = build_stored_backup(where="storage")
    for damaged in (build_altered_backup(), UNREADABLE, TRUNCATED):
        assert catalog.merge_backup_lists([damaged], [in_storage], KEY) == [in_storage]
        assert catalog.merge_backup_lists([in_storage], [damaged], KEY) == [in_storage]
    assert catalog.merge_backup_lists([build_altered_backup()], [TRUNCATED], KEY) == [build_altered_backup()]


# Whether the backups are recent enough for an update


def build_rows(*ages: float, counts: bool = True, proven: str = "") -> list[Object]:
    return [{"counts": counts, "age_seconds": int(age), "proven": proven} for age in ages]


RESTORE_TESTED = build_rows(HOUR, proven="2026-11-20T08:05:01Z")  # five days ago
FRESHNESS_CASES: list[tuple[str, list[Object], int, int, list[str]]] = [
    ("checks disabled", [], 0, 0, []),
    ("no backup", [], 24, 7, ["backup_too_old", "proof_too_old"]),
    ("a recent backup", build_rows(HOUR, 90 * HOUR), 24, 0, []),
    ("just too old", build_rows(24 * HOUR), 24, 0, ["backup_too_old"]),
    ("a recent but invalid backup", build_rows(HOUR, counts=False), 24, 0, ["backup_too_old"]),
    ("a recent restore test", RESTORE_TESTED, 24, 7, []),
    ("an old restore test", RESTORE_TESTED, 24, 5, ["proof_too_old"]),
    ("no restore test", build_rows(HOUR), 24, 5, ["proof_too_old"]),
]


@pytest.mark.parametrize(
    "backup_rows, hours, days, expected",
    [c[1:] for c in FRESHNESS_CASES],
    ids=[c[0] for c in FRESHNESS_CASES],
)
def test_freshness_check_fails_when_the_backup_or_restore_test_is_missing_or_too_old(
    backup_rows: list[Object], hours: int, days: int, expected: list[str]
) -> None:
    assert [r.reason for r in catalog.check_backup_freshness(backup_rows, hours, days, NOW)] == expected


@given(st.lists(st.tuples(st.integers(0, 100 * HOUR), st.booleans())), st.integers(1, 99))
def test_backup_freshness_check_passes_exactly_when_a_valid_backup_is_younger_than_the_maximum_age(
    backups: list[tuple[int, bool]], hours: int
) -> None:
    backup_rows = [row for age, counts in backups for row in build_rows(age, counts=counts)]
    has_recent_backup = any(counts and age < hours * HOUR for age, counts in backups)
    assert bool(catalog.check_backup_freshness(backup_rows, hours, 0, NOW)) != has_recent_backup
