# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restored members are held against the records that the manifest tells of, where it tells of any."""

from __future__ import annotations

import json
import typing as t
from dataclasses import fields

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import commit_index
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import (
    drill_members,
    objects,
    observe,
    plan,
    verify,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.journal import JournalSigner
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import (
    APPLIED_ENTRIES_KEY,
    RecordLists,
)

from tests.messages import mentions

from ..backup.test_witness import Observed, lists
from ..cluster.test_evaluation import LIMITS, view
from ..restore_world import WANTED
from .test_plan import PAPER

COPY = {**lists(w="abc", x="de"), "/": lists(o="op")["o"]}


def paper(applied: int = 100) -> dict[str, t.Any]:
    """That of a copy whose log ends at 100."""
    content = commit_index.summarize_records_in_copy("g", view(3, applied=applied), COPY)
    return t.cast("dict[str, t.Any]", json.loads(json.dumps({**PAPER, "content": content})))


# what a member holds; how far the copy had applied its log; what it lacks while others may write, and while
# nobody can
MEMBERS: list[tuple[str, RecordLists, int, int, int]] = [
    ("the same", COPY, 100, 0, 0),
    ("the same in another order", lists(w="cab", x="de"), 100, 0, 0),
    ("two records fewer", lists(w="a", x="de"), 100, 2, 2),
    ("a kind is gone", lists(w="abc"), 100, 2, 2),
    ("none", {}, 100, 5, 5),
    ("more, as clients have written", lists(w="abcf", x="deg", y="h"), 100, 0, 2),
    ("as many, and another", lists(w="abf", x="de"), 100, 0, 1),
    ("other records of the server's own", {**COPY, "/": lists(o="q")["o"]}, 100, 0, 0),
    ("two fewer, which the copy's log deletes", lists(w="a", x="de"), 98, 0, 0),
    ("three fewer, and its log has two entries", lists(x="de"), 98, 3, 3),
]


@pytest.mark.parametrize("held, applied, open_, alone", [c[1:] for c in MEMBERS], ids=[c[0] for c in MEMBERS])
def test_a_restored_member_must_have_what_the_copy_had(
    held: RecordLists, applied: int, open_: int, alone: int
) -> None:
    for missing, nobody in ((open_, False), (alone, True)):
        found = verify.check_for_missing_records(paper(applied), {0: COPY, 1: held}, no_writes_since=nobody)
        assert [(r.code, r.member) for r in found] == ([("content_lost", 1)] if missing else [])
        assert not missing or mentions(found[0].message, missing, 5)


def test_a_member_that_does_not_list_its_records_is_not_proven() -> None:
    (found,) = verify.check_for_missing_records(paper(), {1: "it is silent"}, no_writes_since=False)
    assert (found.code, found.member) == ("content_unknown", 1) and "it is silent" in found.message


@pytest.mark.parametrize("older", [PAPER, {**PAPER, "content": None}], ids=["before there was any", "none"])
def test_a_manifest_without_content_is_read_and_says_so_once(older: dict[str, t.Any]) -> None:
    def lines(of: dict[str, t.Any]) -> int:
        told = plan.format_restore_plan(
            {**of, "level": 2, "method": "snapshot", "grade": "B", "created": ""}, WANTED, (), (), ""
        )
        return sum(verify.CONTENT_NOT_RECORDED_MESSAGE in line for line in told)

    assert (manifests.read_record_digest(older), lines(older)) == ({}, 1)
    assert (set(manifests.read_record_digest(paper())), lines(paper())) == ({"w", "x"}, 0)


class Marker:
    """Members that have the canary, and take a write."""

    def __init__(self) -> None:
        self.written: dict[str, str] = {"canary": "b"}

    def put(self, _pods: t.Sequence[str], key: str, value: str) -> None:
        self.written[key] = value

    def get(self, _pod: str, key: str) -> str:
        return self.written.get(key, "")


def restored(
    monkeypatch: pytest.MonkeyPatch, held: RecordLists, of: dict[str, t.Any]
) -> tuple[list[str], Marker]:
    """Why the members are not proven, each of which holds this, and what was written to them."""
    monkeypatch.setattr(observe, "read_member_records", lambda *_who: held)
    paper = {**of, "fence": {"g": 100}, "canary": {"key": "canary", "value": "b"}}
    marker = Marker()
    parts: dict[str, t.Any] = {"kube": None, "cluster_observer": Observed(), "kv_client": marker}
    eye = observe.RestoreObserver(
        **parts, health_limits=LIMITS, manifest=paper, signer=JournalSigner("ns", "pc")
    )
    return [r.code for r in eye._find_verification_failures(WANTED)], marker


def test_nothing_is_written_to_members_before_their_records_were_compared(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    lost, before = restored(monkeypatch, lists(w="abc"), paper())
    assert (lost, before.written.keys()) == (["content_lost"] * 3, {"canary"})
    whole, after = restored(monkeypatch, COPY, paper())
    assert (whole, after.written[observe.TEST_WRITE_KEY]) == ([], WANTED.run)
    older, _written = restored(monkeypatch, {}, PAPER)
    assert older == [], "a manifest that tells of none demands none"


def test_a_drill_demands_exactly_what_the_copy_had_and_asks_until_it_is_there(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    readings = [{**COPY, **lists(w="abcf")}] * 3 + [COPY] * 3
    monkeypatch.setattr(drill_members, "read_member_records", lambda *_who: readings.pop(0))
    journal = objects.DrillJournal(**{f.name: getattr(WANTED, f.name) for f in fields(WANTED)})
    parts: dict[str, t.Any] = dict.fromkeys(("kube", "profile", "volume_restorer", "log", "waiter"))
    driller = drill_members.RestoreTester(
        **parts, manifest=paper(), journal=journal, health_limits=LIMITS, stable_seconds=1.0
    )
    assert [[r.code for r in driller._check_for_missing_records()] for _look in range(3)] == [
        ["content_lost"] * 3,
        [],
        [],
    ]


def test_a_restored_member_that_is_missing_sessions_of_the_backup_is_named() -> None:
    copy = {**COPY, "sessions": lists(s="abc")["s"], APPLIED_ENTRIES_KEY: lists(a="a")["a"]}
    with_sessions = {
        **PAPER,
        "content": commit_index.summarize_records_in_copy("g", view(3, applied=100), copy),
    }
    found = verify.check_for_missing_records(
        with_sessions, {0: copy, 1: {**copy, "sessions": lists(s="a")["s"]}}, no_writes_since=True
    )
    assert [(r.code, r.member) for r in found] == [("content_lost", 1)]
