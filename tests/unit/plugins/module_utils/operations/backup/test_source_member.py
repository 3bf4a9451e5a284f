# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A volume copy must contain every record that the members had both before and after the copy was taken.

Records that changed in between are not required.
"""

from __future__ import annotations

import time
import typing as t
from array import array
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import Observer
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import commit_index
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import source_member
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.plan import (
    BackupOptions,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.source_member import (
    MissingRecordChecker,
    RaftMonitor,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.steps import (
    BackupRun,
    CopyContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.formats import to_json_value
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    SignedManifest,
    sign_manifest,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import (
    RecordComparison,
    RecordLists,
    build_record_digest,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    ASCII_KEY_PREFIXES,
    PROFILES,
    SNAPSHOT_EMPTY,
    RaftSnapshotBehavior,
)

from tests.support.manifests import build_manifest
from tests.support.messages import mentions

from ...cluster.test_evaluation import LIMITS, build_raft_group_view, build_three_members
from ...copies.test_commit_index import observe_cluster

BACKUP_OPTIONS = BackupOptions("snapshot", "snapshot", ordinal=None, allow_small=False)


def build_record_lists(**records: str) -> RecordLists:
    """Return record lists by key prefix, with one record for each letter."""
    return {initial: array("Q", map(ord, letters)) for initial, letters in records.items()}


class HealthyClusterObserver:
    """Observes three healthy members. Its API client has only a clock."""

    kube, namespace, profile = SimpleNamespace(now=time.time), "ns", PROFILES["v0_4"]

    def observe(self) -> Observation:
        return build_three_members()


def build_checker(monkeypatch: pytest.MonkeyPatch, *readings: RecordLists | str) -> MissingRecordChecker:
    """Return a checker that gets these readings from the members in order. The last reading repeats."""
    remaining = list(readings)

    def read_records(*_args: t.Any) -> RecordLists | str:
        return remaining.pop(0) if len(remaining) > 1 else remaining[0]

    monkeypatch.setattr(source_member, "read_member_records", read_records)
    monkeypatch.setattr(source_member, "POLL_SECONDS", 0)
    observer = t.cast(Observer, HealthyClusterObserver())
    return MissingRecordChecker(RaftMonitor(observer, LIMITS, BACKUP_OPTIONS, lambda line: None, Waiter(1.0)))


# the members' readings, starting before the copy; the copy's records; the number of missing records
COPY_CASES: list[tuple[str, list[RecordLists], RecordLists, int]] = [
    ("all records", [build_record_lists(w="abc")], build_record_lists(w="abc"), 0),
    ("extra records", [build_record_lists(w="abc")], build_record_lists(w="abcd", x="e"), 0),
    ("two unchanged records are missing", [build_record_lists(w="abc")], build_record_lists(w="a"), 2),
    (
        "all records of one prefix are missing",
        [build_record_lists(w="abc", x="de")],
        build_record_lists(w="abc"),
        2,
    ),
    ("one of two equal records is missing", [build_record_lists(w="aab")], build_record_lists(w="ab"), 1),
    (
        "a record was deleted during the copy",
        [build_record_lists(w="abc"), build_record_lists(w="ab")],
        build_record_lists(w="ab"),
        0,
    ),
    (
        "a record was written during the copy",
        [build_record_lists(w="ab"), build_record_lists(w="abc")],
        build_record_lists(w="ab"),
        0,
    ),
    (
        "a record is absent from a later reading",
        [build_record_lists(w="abc"), build_record_lists(w="abc"), build_record_lists(w="ab")],
        build_record_lists(w="ab"),
        0,
    ),
    ("internal records with different timestamps", [{"/": array("Q", [1, 2])}], {"/": array("Q", [3, 4])}, 0),
    ("an internal record is missing", [{"/": array("Q", [1, 2])}], {"/": array("Q", [2])}, 1),
]


@pytest.mark.parametrize(
    "readings, copy, missing", [c[1:] for c in COPY_CASES], ids=[c[0] for c in COPY_CASES]
)
def test_backup_copy_check_counts_a_record_as_missing_only_if_it_existed_before_and_after_the_copy(
    monkeypatch: pytest.MonkeyPatch, readings: list[RecordLists], copy: RecordLists, missing: int
) -> None:
    checker, source = build_checker(monkeypatch, *readings), build_three_members().members[2]
    checker.read_records_before_copy()
    checker.read_records_after_copy(source)
    assert checker.count_missing_records(source, copy) == missing


def test_record_check_is_skipped_when_no_member_can_list_its_records(monkeypatch: pytest.MonkeyPatch) -> None:
    checker = build_checker(monkeypatch, "grpc-status 12: unknown method")
    checker.read_records_before_copy()
    checker.read_records_after_copy(build_three_members().members[2])
    assert checker.expected_records is None
    assert mentions(checker.skip_reason, 1, "grpc-status 12: unknown method")


def test_backup_copy_check_counts_no_missing_records_if_listing_records_after_the_copy_fails(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    checker, source = (
        build_checker(monkeypatch, build_record_lists(w="abc"), "it is silent"),
        build_three_members().members[2],
    )
    checker.read_records_before_copy()
    checker.read_records_after_copy(source)
    assert (checker.expected_records, checker.count_missing_records(source, {})) == (None, 0)


def test_backup_copy_check_counts_missing_records_even_if_a_member_stops_responding_afterwards(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    readings = (build_record_lists(w="abc"), build_record_lists(w="abc"), "it is silent")
    checker, source = build_checker(monkeypatch, *readings), build_three_members().members[2]
    checker.read_records_before_copy()
    checker.read_records_after_copy(source)
    assert checker.count_missing_records(source, build_record_lists(w="a")) == 2


def build_backup_run(checker: MissingRecordChecker) -> tuple[BackupRun, list[str]]:
    """Return a BackupRun that can only compare records, and the list that receives its log lines."""
    lines: list[str] = []
    parts: dict[str, t.Any] = dict.fromkeys(("kube", "store", "runner", "snapshots", "scaler", "kv_client"))
    return BackupRun(
        **parts,
        raft_monitor=checker.raft_monitor,
        record_checker=checker,
        options=BACKUP_OPTIONS,
        log=lines.append,
        waiter=Waiter(1.0),
        id="b",
        clock_offset_seconds=0.0,
    ), lines


def check_copy(backup_run: BackupRun, records: RecordLists | str, applied: int = 100) -> None:
    """Check the records in a copy of member 3, whose raft log ends at index 100."""
    context = CopyContext(
        build_three_members().members[2], {"metadata_0": 100}, observe_cluster(), observe_cluster()
    )
    backup_run._check_copy_has_all_records(
        context, {"metadata_0": build_raft_group_view(3, applied=applied)}, records
    )


def test_backup_fails_when_the_copy_misses_more_records_than_it_has_unapplied_log_entries(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    checker = build_checker(monkeypatch, build_record_lists(w="abcd"))
    checker.read_records_before_copy()
    backup_run, _lines = build_backup_run(checker)
    with pytest.raises(Refused) as caught:
        check_copy(backup_run, build_record_lists(w="a"))
    assert caught.value.reason == "content_missing" and backup_run.record_summary is None
    assert mentions(caught.value, "metadata_0", 3, 4)
    check_copy(backup_run, build_record_lists(w="a"), applied=97)  # the three are in its log
    assert backup_run.record_summary and backup_run.record_summary.unapplied == 3
    check_copy(backup_run, build_record_lists(w="abcd"))
    assert backup_run.record_summary.records.keys() == {"w"} and not backup_run.warnings


@pytest.mark.parametrize("profile, warning_codes", [("contract", []), ("v0_4", ["content_unknown"])])
def test_backup_logs_a_skipped_record_check_and_warns_on_the_v0_4_but_not_the_contract_profile(
    monkeypatch: pytest.MonkeyPatch, profile: str, warning_codes: list[str]
) -> None:
    monkeypatch.setattr(HealthyClusterObserver, "profile", PROFILES[profile])
    checker = build_checker(monkeypatch, "it is silent")
    checker.read_records_before_copy()
    backup_run, lines = build_backup_run(checker)
    check_copy(backup_run, checker.skip_reason)
    (line,) = lines
    assert mentions(line, checker.skip_reason, "it is silent")
    assert [r.code for r in backup_run.warnings] == warning_codes and backup_run.record_summary is None


# the record comparison by member; the reference member when the source is 1 (the leader), 2, 3 or unknown
REFERENCE_CASES: list[tuple[str, dict[int, RecordComparison], list[int]]] = [
    ("the leader, or else the next member", {}, [2, 1, 1, 1]),
    ("never a member with missing records", {1: RecordComparison(9, 2)}, [2, 3, 2, 2]),
    (
        "the source, if no other member has all records",
        {1: RecordComparison(9, 2), 2: RecordComparison(9, 2)},
        [3, 3, 3, 3],
    ),
]


@pytest.mark.parametrize(
    "comparisons, expected", [c[1:] for c in REFERENCE_CASES], ids=[c[0] for c in REFERENCE_CASES]
)
def test_backup_copy_is_compared_with_a_member_that_has_all_records_preferably_not_its_source(
    comparisons: dict[int, RecordComparison], expected: list[int]
) -> None:
    state, health = observe_cluster()
    state = replace(
        state, snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000), content_comparisons=comparisons
    )
    unknown = commit_index.choose_voter_to_copy(*observe_cluster(m1=None), LIMITS)
    references = [
        commit_index.choose_reference_member(state, health, LIMITS, source)
        for source in (*state.members, unknown)
    ]
    assert [m.ordinal if m else None for m in references] == expected


def test_record_summary_in_a_manifest_is_small_and_covered_by_the_signature() -> None:
    many: RecordLists = {initial: array("Q", [2**64 - 1] * 9) for initial in ASCII_KEY_PREFIXES}
    content = commit_index.summarize_records_in_copy(
        "metadata_0", build_raft_group_view(3), build_record_digest(many), 2**32
    )
    text = SignedManifest({"content": to_json_value(content)}).text
    assert len(text) + len(ASCII_KEY_PREFIXES) * len("00000000") <= 8192, "a billion records of each kind"
    signed = sign_manifest(replace(build_manifest(), content=content), b"key")
    assert signed.find_problem((b"key",)) == ""
    assert (
        SignedManifest({**signed.fields, "content": None}, signed.signature).find_problem((b"key",))
        == "manifest_damaged"
    )
