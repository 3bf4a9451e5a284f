# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of restored members are compared with the manifest's record summary, if it has one."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence
from dataclasses import fields, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import read_record
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import commit_index
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.drill import (
    members as drill_members,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    objects,
    observe,
    plan,
    record_check,
    verify,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.journal import (
    JournalSigner,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import (
    Manifest,
    Marker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import (
    to_stored_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import (
    APPLIED_ENTRIES_KEY,
    RecordLists,
    build_record_digest,
)

from tests.support.messages import mentions

from ...cluster.test_evaluation import LIMITS, build_raft_group_view
from ...restore_world import NEW_JOURNAL
from ..backup.test_source_member import HealthyClusterObserver, build_record_lists
from .test_plan import MANIFEST

BACKUP_RECORDS = {**build_record_lists(w="abc", x="de"), "/": build_record_lists(o="op")["o"]}


def build_manifest(applied: int = 100) -> Manifest:
    """Return the manifest of a copy whose raft log ends at index 100."""
    content = commit_index.summarize_records_in_copy(
        "g", build_raft_group_view(3, applied=applied), build_record_digest(BACKUP_RECORDS), 0
    )
    return read_record(Manifest, to_stored_fields(replace(MANIFEST, content=content)))


# a member's records; the copy's applied index; the number of missing records if clients may have written
# since the restore, and if no client can have written
MEMBER_CASES: list[tuple[str, RecordLists, int, int, int]] = [
    ("the same", BACKUP_RECORDS, 100, 0, 0),
    ("the same in another order", build_record_lists(w="cab", x="de"), 100, 0, 0),
    ("two records fewer", build_record_lists(w="a", x="de"), 100, 2, 2),
    ("all records of one prefix are missing", build_record_lists(w="abc"), 100, 2, 2),
    ("no records", {}, 100, 5, 5),
    ("more, as clients have written", build_record_lists(w="abcf", x="deg", y="h"), 100, 0, 2),
    ("the same count but a different record", build_record_lists(w="abf", x="de"), 100, 0, 1),
    ("different internal records", {**BACKUP_RECORDS, "/": build_record_lists(o="q")["o"]}, 100, 0, 0),
    ("two fewer, which the copy's log deletes", build_record_lists(w="a", x="de"), 98, 0, 0),
    ("three fewer, but only two unapplied log entries", build_record_lists(x="de"), 98, 3, 3),
]


@pytest.mark.parametrize(
    "records, applied, missing_with_writes, missing_without_writes",
    [c[1:] for c in MEMBER_CASES],
    ids=[c[0] for c in MEMBER_CASES],
)
def test_restore_verification_reports_content_lost_for_a_member_missing_records_of_the_backup(
    records: RecordLists, applied: int, missing_with_writes: int, missing_without_writes: int
) -> None:
    for missing, no_writes in ((missing_with_writes, False), (missing_without_writes, True)):
        failures = verify.check_for_missing_records(
            build_manifest(applied), {0: BACKUP_RECORDS, 1: records}, no_writes_since=no_writes
        )
        assert [(r.code, r.member) for r in failures] == ([("content_lost", 1)] if missing else [])
        assert not missing or mentions(failures[0].message, missing, 5)


def test_restored_member_that_cannot_list_its_records_fails_verification() -> None:
    (failure,) = verify.check_for_missing_records(
        build_manifest(), {1: "it is silent"}, no_writes_since=False
    )
    assert (failure.code, failure.member) == ("content_unknown", 1) and "it is silent" in failure.message


@pytest.mark.parametrize(
    "older",
    [MANIFEST, read_record(Manifest, {**to_stored_fields(MANIFEST), "content": None})],
    ids=["no content field", "content is null"],
)
def test_restore_plan_mentions_once_that_a_manifest_has_no_record_summary(older: Manifest) -> None:
    def count_notices(manifest: Manifest) -> int:
        plan_lines = plan.format_restore_plan(
            manifest,
            NEW_JOURNAL,
            (),
            (),
            "",
        )
        return sum(verify.CONTENT_NOT_RECORDED_MESSAGE in line for line in plan_lines)

    assert (older.record_digest, count_notices(older)) == ({}, 1)
    assert (set(build_manifest().record_digest), count_notices(build_manifest())) == (
        {"w", "x"},
        0,
    )


class FakeKvClient:
    """A fake key-value client for members that have the backup's test value and accept writes."""

    def __init__(self) -> None:
        self.written: dict[str, str] = {"canary": "b"}

    def put(self, _pods: Sequence[str], key: str, value: str) -> None:
        self.written[key] = value

    def get(self, _pod: str, key: str) -> str:
        return self.written.get(key, "")


def verify_restored_members(
    monkeypatch: pytest.MonkeyPatch, records: RecordLists, manifest: Manifest, earlier_test_write: str = ""
) -> tuple[list[str], FakeKvClient]:
    """Verify restored members that all have these records. Return the failure codes and the client."""
    monkeypatch.setattr(record_check, "read_member_records", lambda *_args: records)
    full_manifest = replace(manifest, fence={"g": 100}, canary=Marker("canary", "b"))
    kv_client = FakeKvClient()
    if earlier_test_write:
        kv_client.written[observe.TEST_WRITE_KEY] = earlier_test_write
    parts: dict[str, t.Any] = {
        "kube": None,
        "cluster_observer": HealthyClusterObserver(),
        "kv_client": kv_client,
    }
    observer = observe.RestoreObserver(
        **parts, health_limits=LIMITS, manifest=full_manifest, signer=JournalSigner("ns", "pc")
    )
    return [r.code for r in observer._find_verification_failures(NEW_JOURNAL, full_manifest)], kv_client


@pytest.mark.parametrize("run, codes", [(NEW_JOURNAL.run, []), ("another restore", ["content_lost"] * 3)])
def test_continued_restore_accepts_records_that_the_held_broker_has_deleted_since_the_comparison(
    monkeypatch, run, codes
):
    assert (
        verify_restored_members(monkeypatch, build_record_lists(w="abc"), build_manifest(), run)[0] == codes
    )


def test_restore_sends_its_test_write_only_after_the_record_comparison_passes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    lost_codes, before = verify_restored_members(monkeypatch, build_record_lists(w="abc"), build_manifest())
    assert (lost_codes, before.written.keys()) == (["content_lost"] * 3, {"canary"})
    intact_codes, after = verify_restored_members(monkeypatch, BACKUP_RECORDS, build_manifest())
    assert (intact_codes, after.written[observe.TEST_WRITE_KEY]) == ([], NEW_JOURNAL.run)
    old_manifest_codes, _client = verify_restored_members(monkeypatch, {}, MANIFEST)
    assert old_manifest_codes == [], "a manifest without a record summary requires no records"


def test_drill_repeats_the_record_check_until_members_have_exactly_the_backups_records(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    readings = [{**BACKUP_RECORDS, **build_record_lists(w="abcf")}] * 3 + [BACKUP_RECORDS] * 3
    monkeypatch.setattr(record_check, "read_member_records", lambda *_args: readings.pop(0))
    journal = objects.DrillJournal(**{f.name: getattr(NEW_JOURNAL, f.name) for f in fields(NEW_JOURNAL)})
    parts: dict[str, t.Any] = dict.fromkeys(("kube", "profile", "volume_restorer", "log", "waiter"))
    tester = drill_members.RestoreTester(
        **parts, manifest=build_manifest(), journal=journal, health_limits=LIMITS, stable_seconds=1.0
    )
    assert [[r.code for r in tester._check_for_missing_records()] for _attempt in range(3)] == [
        ["content_lost"] * 3,
        [],
        [],
    ]


def test_restore_verification_reports_content_lost_for_a_member_missing_sessions_of_the_backup() -> None:
    copy = {
        **BACKUP_RECORDS,
        "sessions": build_record_lists(s="abc")["s"],
        APPLIED_ENTRIES_KEY: build_record_lists(a="a")["a"],
    }
    with_sessions = replace(
        MANIFEST,
        content=commit_index.summarize_records_in_copy(
            "g", build_raft_group_view(3, applied=100), build_record_digest(copy), 0
        ),
    )
    failures = verify.check_for_missing_records(
        with_sessions,
        {0: copy, 1: {**copy, "sessions": build_record_lists(s="a")["s"]}},
        no_writes_since=True,
    )
    assert [(r.code, r.member) for r in failures] == [("content_lost", 1)]
