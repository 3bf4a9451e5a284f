# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whoever may edit ConfigMaps has no volume deleted, taken over or moved by a journal of his own."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import JOURNAL_KEY
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import journal, observe, plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.decide import decide
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.journal import (
    RETAINED_ANNOTATION,
    SIGNATURE_KEY,
    JournalSigner,
    OriginalPvc,
    RestoreJournal,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.model import (
    RestoreRunOptions,
    RestoreState,
)

from tests.messages import mentions

from ..cluster.test_evaluation import LIMITS
from ..restore_world import WANTED

Object = dict[str, t.Any]
SEAL = JournalSigner("ns", "pc", (b"a key that is long enough", b"the one before"))
LABELS = journal.build_restore_labels("pc", WANTED.backup)


def refused(seal: JournalSigner, found: Object) -> str:
    with pytest.raises(Refused) as failure:
        seal.read_and_verify_journal(found)
    return failure.value.reason


@pytest.mark.parametrize(
    "planted",
    [{"namespace": "kube-system"}, {"name": "another"}, {"backup": "x"}],
    ids=["another namespace", "another cluster", "no backup's id"],
)
def test_a_journal_of_something_else_is_refused_whoever_has_signed_it(planted: Object) -> None:
    found = SEAL.build_signed_config_map(replace(WANTED, **planted))
    assert refused(SEAL, found) == "journal_foreign" == refused(JournalSigner("ns", "pc"), found)


@pytest.mark.parametrize(
    "damage",
    [
        {"replicas": 10**12},
        {"replicas": True},
        {"first": -1},
        {"before": "3"},
        {"name": ["pc"]},
        {"like": {}},
        {"policy": "open"},
        {"new": []},
        {"old": {"0": [{}, "volume"]}},
        {"old": {"0": "x"}},
        {"more": 1},
    ],
    ids=str,
)
def test_a_journal_with_other_types_is_damaged(damage: Object) -> None:
    found = journal.build_unsigned_config_map(WANTED)
    found["data"][JOURNAL_KEY] = json.dumps({**json.loads(found["data"][JOURNAL_KEY]), **damage})
    assert refused(JournalSigner("ns", "pc"), found) == "journal_damaged"


@pytest.mark.parametrize("text", ["", "[]", "7", "[" * 100_000, "null"], ids=lambda text: text[:4])
def test_a_text_that_is_no_journal_is_damaged(text: str) -> None:
    found = journal.build_unsigned_config_map(WANTED)
    found["data"][JOURNAL_KEY] = text
    assert refused(JournalSigner("ns", "pc"), found) == "journal_damaged"


def test_a_journal_that_is_signed_is_read_and_a_letter_of_it_changed_is_not() -> None:
    found = SEAL.build_signed_config_map(WANTED)
    assert SEAL.read_and_verify_journal(found) == WANTED
    older = replace(SEAL, signing_keys=SEAL.signing_keys[1:]).build_signed_config_map(WANTED)
    assert SEAL.read_and_verify_journal(older) == WANTED and older != found, "a key that is still accepted"
    found["data"][JOURNAL_KEY] = found["data"][JOURNAL_KEY].replace('"stopped": false', '"stopped": true')
    assert refused(SEAL, found) == "journal_unproven"
    found["data"][SIGNATURE_KEY] = "é"
    assert refused(SEAL, found) == "journal_unproven"
    assert (
        refused(replace(SEAL, accepted_unsigned_text=found["data"][JOURNAL_KEY]), found) == "journal_unproven"
    )


def test_a_journal_without_a_signature_is_gone_on_with_where_the_operator_says_so() -> None:
    found = journal.build_unsigned_config_map(WANTED)
    assert refused(SEAL, found) == "journal_unproven"
    accepting = replace(SEAL, accepted_unsigned_text=found["data"][JOURNAL_KEY])
    assert (
        accepting.read_and_verify_journal(found)
        == WANTED
        == JournalSigner("ns", "pc").read_and_verify_journal(found)
    )
    assert (
        refused(accepting, journal.build_unsigned_config_map(replace(WANTED, back=True)))
        == "journal_unproven"
    ), "only that text"
    signed = {**found, "data": {**found["data"], **accepting.build_signed_config_map_data(WANTED)}}
    assert SEAL.read_and_verify_journal(signed) == WANTED, "the first write signs it"


def test_a_journal_that_has_ended_needs_no_signature() -> None:
    over = replace(WANTED, ended="done")
    assert SEAL.read_and_verify_journal(journal.build_unsigned_config_map(over)) == over


def test_without_a_key_an_old_signature_is_taken_off() -> None:
    nobody = JournalSigner("ns", "pc")
    assert (
        nobody.build_signed_config_map_data(WANTED)[SIGNATURE_KEY] is None
        and SIGNATURE_KEY not in nobody.build_signed_config_map(WANTED)["data"]
    )


def volume(namespace: str, claim: str, labels: Object | None = None, kept: bool = False) -> Object:
    meta = {"name": "v", "labels": labels or {}, "annotations": {RETAINED_ANNOTATION: "{}"} if kept else {}}
    spec: Object = {"persistentVolumeReclaimPolicy": "Retain"}
    if claim:
        spec["claimRef"] = {"namespace": namespace, "name": claim, "uid": "u"}
    return {"metadata": {**meta, "resourceVersion": "1"}, "spec": spec}


# the volume, whether a restore may touch it, and whether it may delete it
VOLUMES: list[tuple[str, Object, bool, bool]] = [
    ("another team's", volume("team-b", "data-pc-0"), False, False),
    ("another application's here", volume("ns", "data-shop-0"), False, False),
    ("of a member that there is not", volume("ns", "data-pc-3"), False, False),
    ("nobody's", volume("", ""), False, False),
    ("a member's", volume("ns", "data-pc-0"), True, False),
    ("that of a copy's claim", volume("ns", WANTED.staging_pvc_name(1)), True, True),
    ("a member's that lives on a copy", volume("ns", "data-pc-0", LABELS), True, True),
    ("one that was kept", volume("ns", "data-pc-0", LABELS, kept=True), True, False),
    ("one that was kept and is somebody else's now", volume("b", "look", LABELS, kept=True), False, False),
    (
        "the copy of another backup",
        volume("ns", "data-pc-0", journal.build_restore_labels("pc", "x")),
        True,
        False,
    ),
]


@pytest.mark.parametrize("found, ours, copy", [v[1:] for v in VOLUMES], ids=[v[0] for v in VOLUMES])
def test_a_volume_says_itself_whose_it_is(found: Object, ours: bool, copy: bool) -> None:
    assert (
        journal.is_volume_owned_by_cluster(WANTED, found),
        journal.is_volume_safe_to_delete(WANTED, found),
    ) == (
        ours,
        copy,
    )


class Found(t.NamedTuple):
    items: list[Object]


class Kube:
    """A namespace with a journal, and the volumes of everybody."""

    def __init__(self, planted: RestoreJournal, volumes: t.Mapping[str, Object]) -> None:
        self.note = journal.build_unsigned_config_map(planted)
        self.volumes = [{**v, "metadata": {**v["metadata"], "name": name}} for name, v in volumes.items()]

    def get(self, kind: str, _name: str, _namespace: str) -> Object | None:
        return self.note if kind == "ConfigMap" else None

    def list_objects(self, kind: str, *_where: str) -> Found:
        return Found(self.volumes if kind == "PersistentVolume" else [])


class Cluster:
    namespace, name = "ns", "pc"


def look(planted: RestoreJournal, volumes: t.Mapping[str, Object]) -> RestoreState:
    parts: dict[str, t.Any] = {
        "kube": Kube(planted, volumes),
        "cluster_observer": Cluster(),
        "kv_client": None,
    }
    return observe.RestoreObserver(
        **parts, health_limits=LIMITS, manifest={}, signer=JournalSigner("ns", "pc")
    ).observe()


TEAM_B = {"pv-team-b": volume("team-b", "data-shop-0")}
OLD = OriginalPvc({"uid": "u", "spec": {}}, "pv-team-b")


@pytest.mark.parametrize("back", [False, True], ids=["on the way back", "already on it"])
@pytest.mark.parametrize(
    "planted", [{"new": {0: "pv-team-b"}}, {"old": {0: OLD}}], ids=["to delete", "to take"]
)
def test_a_planted_journal_moves_no_volume_of_another_team(planted: Object, back: bool) -> None:
    seen = look(replace(WANTED, stopped=True, back=back, **planted), TEAM_B)
    held = decide(seen, RestoreRunOptions("new", rollback=True))
    assert isinstance(held, Hold) and held.reasons[0].code == "volume_foreign"
    assert "pv-team-b" in held.reasons[0].message and not seen.volumes


def test_the_way_back_says_what_is_deleted_and_what_stays() -> None:
    mine = {
        "copy": volume("ns", "data-pc-0", LABELS),
        "half": volume("ns", WANTED.staging_pvc_name(1)),
        "live": volume("ns", "data-pc-2"),
    }
    under_way = replace(
        WANTED, new={0: "copy", 2: "live"}, old={0: OriginalPvc({"uid": "u", "spec": {}}, "before")}
    )
    lines = "\n".join(plan.format_rollback_plan(look(under_way, mine), under_way))
    _heading, restored, *volumes = lines.splitlines()
    assert mentions(restored, "data-pc-0", "before")
    copy, half, live = (line.replace(name, "NAME", 1) for line, name in zip(volumes, mine, strict=True))
    assert copy == half != live and all("NAME" in line for line in (copy, live)), "both copies are deleted"
