# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the members held before a copy and after it must be in it; what changes meanwhile need not."""

from __future__ import annotations

import typing as t
from array import array
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import manifests, source_member
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.plan import BackupOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.source_member import (
    MissingRecordChecker,
    RaftMonitor,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.steps import (
    BackupRun,
    CopyContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import Observer
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import commit_index
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import (
    RecordComparison,
    RecordLists,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    ASCII_KEY_PREFIXES,
    PROFILES,
    SNAPSHOT_EMPTY,
    RaftSnapshotBehavior,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

from tests.messages import mentions

from ..cluster.test_evaluation import LIMITS, three, view
from ..copies.test_commit_index import look

BACKUP_OPTIONS = BackupOptions("snapshot", "snapshot", ordinal=None, allow_small=False)


def lists(**records: str) -> RecordLists:
    """Each letter is a record."""
    return {initial: array("Q", map(ord, letters)) for initial, letters in records.items()}


class Observed:
    """Three whole members of a server that is asked in vain for all else."""

    kube, namespace, profile = None, "ns", PROFILES["v0_4"]

    def observe(self) -> Observation:
        return three()


def witness(monkeypatch: pytest.MonkeyPatch, *readings: RecordLists | str) -> MissingRecordChecker:
    """One whose members answer so, one after the other, the last for ever."""
    left = list(readings)

    def contents(*_who: t.Any) -> RecordLists | str:
        return left.pop(0) if len(left) > 1 else left[0]

    monkeypatch.setattr(source_member, "read_member_records", contents)
    monkeypatch.setattr(source_member, "POLL_SECONDS", 0)
    observer = t.cast(Observer, Observed())
    return MissingRecordChecker(RaftMonitor(observer, LIMITS, BACKUP_OPTIONS, lambda line: None, Waiter(1.0)))


# readings of the members, the first before the copy; what the copy has; how many records it lacks
COPIES: list[tuple[str, list[RecordLists], RecordLists, int]] = [
    ("it has everything", [lists(w="abc")], lists(w="abc"), 0),
    ("it has more", [lists(w="abc")], lists(w="abcd", x="e"), 0),
    ("it lacks two that were always there", [lists(w="abc")], lists(w="a"), 2),
    ("it lacks all of one kind", [lists(w="abc", x="de")], lists(w="abc"), 2),
    ("it lacks one of two that are equal", [lists(w="aab")], lists(w="ab"), 1),
    ("what was deleted meanwhile", [lists(w="abc"), lists(w="ab")], lists(w="ab"), 0),
    ("what was written meanwhile", [lists(w="ab"), lists(w="abc")], lists(w="ab"), 0),
    ("what comes and goes", [lists(w="abc"), lists(w="abc"), lists(w="ab")], lists(w="ab"), 0),
    ("the server's own, with other times in them", [{"/": array("Q", [1, 2])}], {"/": array("Q", [3, 4])}, 0),
    ("the server's own, and one is not there", [{"/": array("Q", [1, 2])}], {"/": array("Q", [2])}, 1),
]


@pytest.mark.parametrize("readings, copy, missing", [c[1:] for c in COPIES], ids=[c[0] for c in COPIES])
def test_a_copy_must_have_what_was_there_before_it_and_after_it(
    monkeypatch: pytest.MonkeyPatch, readings: list[RecordLists], copy: RecordLists, missing: int
) -> None:
    asked, source = witness(monkeypatch, *readings), three().members[2]
    asked.read_records_before_copy()
    asked.read_records_after_copy(source)
    assert asked.count_missing_records(source, copy) == missing


def test_where_no_member_lists_its_records_nothing_is_demanded(monkeypatch: pytest.MonkeyPatch) -> None:
    asked = witness(monkeypatch, "grpc-status 12: unknown method")
    asked.read_records_before_copy()
    asked.read_records_after_copy(three().members[2])
    assert asked.expected_records is None
    assert mentions(asked.skip_reason, 1, "grpc-status 12: unknown method")


def test_one_reading_alone_demands_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    asked, source = witness(monkeypatch, lists(w="abc"), "it is silent"), three().members[2]
    asked.read_records_before_copy()
    asked.read_records_after_copy(source)
    assert (asked.expected_records, asked.count_missing_records(source, {})) == (None, 0)


def test_who_falls_silent_after_both_readings_takes_nothing_back(monkeypatch: pytest.MonkeyPatch) -> None:
    readings = (lists(w="abc"), lists(w="abc"), "it is silent")
    asked, source = witness(monkeypatch, *readings), three().members[2]
    asked.read_records_before_copy()
    asked.read_records_after_copy(source)
    assert asked.count_missing_records(source, lists(w="a")) == 2


def run(asked: MissingRecordChecker) -> tuple[BackupRun, list[str]]:
    """A backup, as far as it compares records."""
    said: list[str] = []
    parts: dict[str, t.Any] = dict.fromkeys(("kube", "store", "runner", "snapshots", "scaler", "kv_client"))
    return BackupRun(
        **parts,
        raft_monitor=asked.raft_monitor,
        record_checker=asked,
        options=BACKUP_OPTIONS,
        log=said.append,
        waiter=Waiter(1.0),
        id="b",
        clock_offset_seconds=0.0,
    ), said


def hold(maker: BackupRun, own: RecordLists | str, applied: int = 100) -> None:
    """Compare a copy of member 3, whose log ends at 100."""
    copied = CopyContext(three().members[2], {"metadata_0": 100}, look(), look())
    maker._check_copy_has_all_records(copied, {"metadata_0": view(3, applied=applied)}, own)


def test_a_copy_without_records_is_no_backup(monkeypatch: pytest.MonkeyPatch) -> None:
    asked = witness(monkeypatch, lists(w="abcd"))
    asked.read_records_before_copy()
    maker, _said = run(asked)
    with pytest.raises(Refused) as told:
        hold(maker, lists(w="a"))
    assert told.value.reason == "content_missing" and maker.record_summary is None
    assert mentions(told.value, "metadata_0", 3, 4)
    hold(maker, lists(w="a"), applied=97)  # the three are in its log
    assert maker.record_summary and maker.record_summary["unapplied"] == 3
    hold(maker, lists(w="abcd"))
    assert maker.record_summary["records"].keys() == {"w"} and not maker.warnings


@pytest.mark.parametrize("profile, concerns", [("contract", []), ("v0_4", ["content_unknown"])])
def test_what_was_not_compared_is_said(
    monkeypatch: pytest.MonkeyPatch, profile: str, concerns: list[str]
) -> None:
    monkeypatch.setattr(Observed, "profile", PROFILES[profile])
    asked = witness(monkeypatch, "it is silent")
    asked.read_records_before_copy()
    maker, said = run(asked)
    hold(maker, asked.skip_reason)
    (line,) = said
    assert mentions(line, asked.skip_reason, "it is silent")
    assert [r.code for r in maker.warnings] == concerns and maker.record_summary is None


# what is found on each member -> who is asked while members 1 (the leader), 2, 3 or an unknown one are copied
ASKED: list[tuple[str, dict[int, RecordComparison], list[int]]] = [
    ("the leader, or who is next", {}, [2, 1, 1, 1]),
    ("nobody who lacks records", {1: RecordComparison(9, 2)}, [2, 3, 2, 2]),
    (
        "the copied one, if it alone holds everything",
        {1: RecordComparison(9, 2), 2: RecordComparison(9, 2)},
        [3, 3, 3, 3],
    ),
]


@pytest.mark.parametrize("found, wanted", [c[1:] for c in ASKED], ids=[c[0] for c in ASKED])
def test_who_is_asked_is_another_whole_member(found: dict[int, RecordComparison], wanted: list[int]) -> None:
    seen, verdict = look()
    seen = replace(
        seen, snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000), content_comparisons=found
    )
    unknown = commit_index.choose_voter_to_copy(*look(m1=None), LIMITS)
    asked = [
        commit_index.choose_reference_member(seen, verdict, LIMITS, source)
        for source in (*seen.members, unknown)
    ]
    assert [m.ordinal if m else None for m in asked] == wanted


def test_what_a_manifest_tells_of_records_is_short_and_signed() -> None:
    many: RecordLists = {initial: array("Q", [2**64 - 1] * 9) for initial in ASCII_KEY_PREFIXES}
    content = commit_index.summarize_records_in_copy("metadata_0", view(3), many)
    text = manifests.to_canonical_json({"content": content})
    assert len(text) + len(ASCII_KEY_PREFIXES) * len("00000000") <= 8192, "a billion records of each kind"
    paper = {"schema": manifests.SCHEMA_ONE_VOLUME, "id": "b", "content": content}
    seal = manifests.sign_manifest(paper, b"key")
    assert manifests.find_signature_problem(paper, seal, (b"key",)) == ""
    assert manifests.find_signature_problem({**paper, "content": None}, seal, (b"key",)) == "manifest_damaged"
