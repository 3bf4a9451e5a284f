# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a total loss: which backup ``latest`` is, what the plan says of a clone, and the offered command."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import restic_tags
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    class_change,
    clones,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.backup_source import (
    BackupSearch,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.missing_choices import (
    MissingChoices,
)

from tests.support.manifests import store_fields

KEY = b"sixteen bytes..."
MANIFEST = {
    "schema": 1,
    "created": "2026-11-25T07:05:01Z",
    "grade": "B",
    "method": "restic",
    "level": 2,
    "bytes": 7,
    "cluster": {"namespace": "n", "name": "pc", "profile": "v0_4", "replicas": 1},
    "source": {"ordinal": 1, "id": 1, "claim": "c", "size": "1Gi", "class": "ssd", "mode": "ReadWriteOnce"},
    **{part: {} for part in ("groups", "data", "fence")},
    **{part: [] for part in ("files", "objects")},
}


def format_id(day):
    return f"202611{day:02}-070501-4f3a"


def build_backup(day=1, uid="a", found_in="repository", **changes):
    manifest = {**MANIFEST, "id": format_id(day), "cluster": {**MANIFEST["cluster"], "uid": uid}, **changes}
    return store_fields(manifest, KEY, found_in)


@pytest.mark.parametrize(
    ("clusters_by_day", "own", "is_clone", "is_refused"),
    [
        ("", "a", True, False),
        ("aaa", "new", True, False),
        ("aabb", "new", True, False),  # a move
        ("aabb", "new", False, False),
        ("aba", "new", True, True),
        ("abab", "new", True, True),
        ("abab", "new", False, True),
        ("abbbac", "new", True, True),
        ("aba", "a", False, False),  # the newest is this cluster's own
        ("aab", "a", False, True),  # production would be offered its clone's backup
        ("aab", "a", True, False),
    ],
)
def test_latest_is_refused_if_it_may_be_the_backup_of_a_clone(clusters_by_day, own, is_clone, is_refused):
    backups = [build_backup(day, uid) for day, uid in enumerate(clusters_by_day, start=1)][::-1]
    refusals = clones.check_latest_is_unambiguous(backups, own, is_clone)
    assert [each.reason for each in refusals] == ["other_cluster"] * is_refused
    for uid in set(clusters_by_day) if is_refused else ():
        assert f"pc_backup_id={format_id(clusters_by_day.rindex(uid) + 1)}" in refusals[0].hint


@pytest.mark.parametrize(
    ("search", "backup", "obstacle"),
    [
        (BackupSearch((KEY,)), build_backup(), ""),
        (BackupSearch(None), build_backup(), "signature_unknown"),  # a restore test
        (BackupSearch(None, target_cluster_uid="a"), build_backup(), ""),
        (BackupSearch(None, target_cluster_uid="a"), build_backup(level=0), "backup_unverified"),
        (BackupSearch(None, target_cluster_uid="a"), build_backup(found_in="cluster"), "signature_unknown"),
        (BackupSearch(None, True, target_cluster_uid="a"), build_backup(found_in="cluster"), ""),
        (BackupSearch((b"another sixteen.",), True, target_cluster_uid="a"), build_backup(), "signature_bad"),
    ],
)
def test_unsigned_manifest_gets_a_plan_only_from_the_repository_or_with_consent(search, backup, obstacle):
    assert search.find_obstacle(backup) == obstacle


@pytest.mark.parametrize(
    ("choices", "reason", "settings"),
    [
        (MissingChoices("backup_missing"), "backup_missing", ["pc_accept_unsigned=true"]),
        (MissingChoices(is_clone=True), "other_cluster", ["pc_restore_clone=true"]),
        (MissingChoices("", False, "ssd", "fast"), "class_missing", ["pc_restore_storage_class=fast"]),
        (
            MissingChoices("signature_unknown", True, "ssd", "fast"),
            "signature_unknown",
            ["pc_accept_unsigned=true", "pc_restore_clone=true", "pc_restore_storage_class=fast"],
        ),
    ],
)
def test_one_command_has_exactly_the_missing_choices_and_the_confirmation(choices, reason, settings):
    (refusal,) = choices.list_refusals("pc", "ID")
    assert refusal.reason == reason
    confirmation = ["pc_backup_id=ID", "pc_confirm=pc", "pc_confirm_backup=ID"]
    assert refusal.hint.split("``")[-2].split() == [*settings, *confirmation]


def test_restore_without_a_missing_choice_is_not_refused():
    assert MissingChoices(missing_class="ssd").list_refusals("pc", "ID") == []


@pytest.mark.parametrize(("names", "chosen"), [("", ""), ("a", "a"), ("ab", ""), ("aB", "B"), ("AB", "")])
def test_missing_storage_class_is_replaced_only_by_the_one_obvious_class(names, chosen):
    default = {"storageclass.kubernetes.io/is-default-class": "true"}
    classes = [
        {"metadata": {"name": name, "annotations": default if name.isupper() else {}}} for name in names
    ]
    assert class_change.choose_replacement(classes) == chosen


@pytest.mark.parametrize(
    ("keys", "texts"),
    [
        ({"connectors": []}, []),
        ({"connectors": ["to\x1b[2K\nkafka"]}, ["to kafka"]),
        ({"content": {"group": "g", "unapplied": 0, "records": {"connectors": [2, "0"]}}}, ["2 whose names"]),
        ({}, ["any that the cluster had"]),
    ],
)
def test_plan_of_a_clone_names_or_counts_the_connectors(keys, texts):
    lines = clones.list_outside_effects(build_backup(**keys).manifest)
    assert len(lines) == len(texts) and all(text in line for text, line in zip(texts, lines, strict=True))


def test_latest_reads_the_ends_of_each_series_and_every_manifest_of_an_earlier_release():
    def build_snapshot(day, sequence, lineage="one", **changes):
        backup = build_backup(
            day, lineage={"id": lineage, "includes_unmarked": False, "sequence": sequence}, **changes
        )
        return {"id": day, "tags": [restic_tags.build_series_tag(backup.manifest, backup.stored.signature)]}

    snapshots = [{"id": day, "tags": []} for day in (1, 2, 3)]
    snapshots += [build_snapshot(day, sequence) for day, sequence in ((4, 4), (5, 10), (6, 6), (7, 9))]
    snapshots += [build_snapshot(8, 11, level=0), *(build_snapshot(day, day, "two") for day in (12, 13, 14))]
    selected = restic_tags.select_first_and_last_of_each_series(snapshots)
    assert sorted(each["id"] for each in selected) == [1, 2, 3, 4, 5, 8, 12, 14]
