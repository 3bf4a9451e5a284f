# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a killed backup has left is found, and nothing that a finished one is."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import manifests, snapshot
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.manifests import SigningKeys
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.store import BackupStore
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList

Object = dict[str, t.Any]

KEY, LATER = b"k" * 16, b"another sixteen."
DONE, KILLED = "20261125-070501-4f3a", "20261125-080000-0000"


class Shelf:
    """A cluster that only lists."""

    def __init__(self, *objects: Object) -> None:
        self.objects = objects

    def list_objects(
        self, kind: str, namespace: str = "", label_selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        """By kind, namespace and the labels that the selector names."""
        wanted = [part.partition("=") for part in label_selector.split(",") if part]
        mine = [
            o
            for o in self.objects
            if o["kind"] == kind and o["metadata"].get("namespace", namespace) == namespace
        ]
        return ObjectList(
            [
                o
                for o in mine
                if all(
                    k in o["metadata"]["labels"] and v in ("", o["metadata"]["labels"][k])
                    for k, _e, v in wanted
                )
            ],
            "1",
        )


def thing(kind: str, backup: str, part: str = "", **more: t.Any) -> Object:
    meta = {
        "name": manifests.build_object_name("pc", backup, part),
        "namespace": "ns",
        "labels": manifests.build_backup_labels("pc", backup),
    }
    return {"kind": kind, "metadata": meta, **more}


def content(backup: str, name: str, handle: str, of: str = "s1", namespace: str = "ns") -> Object:
    ref = {"name": manifests.build_object_name("pc", backup, of), "namespace": namespace}
    meta = {"name": name, "labels": manifests.build_backup_labels("pc", backup)}
    return {
        "kind": "VolumeSnapshotContent",
        "metadata": meta,
        "spec": {"volumeSnapshotRef": ref, "source": {}},
        "status": {"snapshotHandle": handle},
    }


def finished(**cluster: str) -> Object:
    """The paper of a backup that was finished, where it is kept."""
    named = {
        "name": manifests.build_object_name("pc", DONE, "s1"),
        "content": "snapcontent-done",
        "handle": "snap-done",
    }
    paper = {
        "schema": manifests.SCHEMA_ONE_VOLUME,
        "id": DONE,
        "cluster": {"namespace": "ns", **cluster},
        "data": {"snapshot": named},
        "files": [],
    }
    texts = manifests.serialize_manifest(paper, manifests.sign_manifest(paper, KEY))
    found = thing("ConfigMap", DONE, data=texts)
    found["metadata"]["labels"][manifests.STATE_LABEL] = manifests.STATE_COMPLETE
    return found


def names(*objects: Object, known: SigningKeys | None = (KEY,)) -> list[tuple[str, str]]:
    store = BackupStore(t.cast(Kube, Shelf(*objects)), "ns", "pc")
    return [(o["kind"], o["metadata"]["name"]) for o in store.list_leftover_objects(known)]


def test_all_that_a_killed_run_made_is_left_over() -> None:
    made = [
        thing(kind, KILLED, part)
        for kind, part in (
            ("Job", "hash"),
            ("Pod", "open"),
            ("PersistentVolumeClaim", "source"),
            ("VolumeSnapshot", "s1"),
        )
    ]
    made.append(content(KILLED, "snapcontent-killed", "snap-killed"))
    assert names(finished(), *made) == [(o["kind"], o["metadata"]["name"]) for o in made]


def test_a_finished_backup_keeps_its_snapshot_under_every_name_that_it_has() -> None:
    bound = content(DONE, "ns-again", "snap-done")
    once_more = content(DONE, "by-name-alone", "")
    assert (
        names(
            finished(),
            thing("VolumeSnapshot", DONE, "s1"),
            content(DONE, "snapcontent-done", "snap-done"),
            bound,
            once_more,
        )
        == []
    )


def test_a_copy_that_an_election_has_spoilt_is_left_over_though_its_backup_was_finished() -> None:
    spoilt = content(DONE, "snapcontent-spoilt", "snap-spoilt", of="s0")
    assert names(finished(), spoilt) == [("VolumeSnapshotContent", "snapcontent-spoilt")]


def test_what_is_another_namespaces_is_nobodys_left_over() -> None:
    assert names(content(KILLED, "snapcontent-theirs", "snap-theirs", namespace="other")) == []


def test_a_paper_that_cannot_be_read_keeps_whatever_its_backup_has() -> None:
    paper = finished()
    paper["data"]["manifest.json"] = "{"
    assert names(
        paper,
        thing("VolumeSnapshot", DONE, "s1"),
        content(DONE, "snapcontent-done", "snap-done"),
        thing("Job", DONE, "hash"),
    ) == [("Job", manifests.build_object_name("pc", DONE, "hash"))]


def test_a_manifest_that_somebody_has_edited_costs_its_backup_nothing() -> None:
    paper = finished()
    paper["data"]["manifest.json"] = paper["data"]["manifest.json"].replace("snapcontent-done", "mine")
    kept = [thing("VolumeSnapshot", DONE, "s1"), content(DONE, "snapcontent-done", "", of="s0")]
    assert names(paper, *kept) == []


def test_the_pods_of_a_job_are_the_jobs_to_remove() -> None:
    pod = thing("Pod", KILLED, "hash")
    pod["metadata"]["ownerReferences"] = [{"kind": "Job", "name": "x"}]
    assert names(thing("Job", KILLED, "hash"), pod) == [
        ("Job", manifests.build_object_name("pc", KILLED, "hash"))
    ]


def test_what_a_newer_versions_method_keeps_stays() -> None:
    paper = finished()
    told = {
        "schema": manifests.SCHEMA_ONE_VOLUME,
        "id": DONE,
        "cluster": {"namespace": "ns"},
        "data": {"tape": {}},
    }
    paper["data"] = manifests.serialize_manifest(told, manifests.sign_manifest(told, KEY))
    kept = [thing("PersistentVolumeClaim", DONE, "tape"), thing("VolumeSnapshot", DONE, "s1")]
    assert names(paper, *kept, thing("Job", KILLED, "hash")) == [
        ("Job", manifests.build_object_name("pc", KILLED, "hash"))
    ]


# What somebody who may edit ConfigMaps, and nothing else, can do about it


def relabelled(paper: Object) -> None:
    paper["metadata"]["labels"][manifests.STATE_LABEL] = manifests.STATE_UNFINISHED


def of_another_backup(paper: Object) -> None:
    paper["metadata"]["labels"][manifests.BACKUP_LABEL] = KILLED


def without_a_snapshot(paper: Object) -> None:
    """Well formed, with its own hash, and signed by nobody."""
    told = {**json.loads(paper["data"]["manifest.json"]), "data": {}}
    paper["data"] = manifests.serialize_manifest(told, manifests.sign_manifest(told, b""))


def of_other_data(paper: Object) -> None:
    told = {**json.loads(paper["data"]["manifest.json"]), "data": "none"}
    paper["data"] = manifests.serialize_manifest(told, manifests.sign_manifest(told, b""))


def emptied(paper: Object) -> None:
    paper["data"] = {}


@pytest.mark.parametrize("known", [(KEY,), (LATER, KEY), (LATER,), None], ids=["key", "new", "lost", "none"])
@pytest.mark.parametrize("beside", [True, False], ids=["beside too", "in the cluster alone"])
@pytest.mark.parametrize(
    "change", [relabelled, of_another_backup, without_a_snapshot, of_other_data, emptied]
)
def test_a_changed_configmap_never_makes_a_finished_backup_a_left_over(
    change: t.Callable[[Object], None], beside: bool, known: SigningKeys | None
) -> None:
    paper = finished()
    kept = [thing("VolumeSnapshot", DONE, "s1"), content(DONE, "snapcontent-done", "snap-done")]
    if beside:
        kept[1]["metadata"]["annotations"] = {
            manifests.MANIFEST_ANNOTATION: manifests.compress_for_annotation(paper["data"])
        }
    change(paper)
    assert names(paper, *kept, thing("Job", KILLED, "hash"), known=known) == [
        ("Job", manifests.build_object_name("pc", KILLED, "hash"))
    ]


def test_a_snapshot_with_a_manifest_beside_it_stays_whatever_that_says() -> None:
    kept = [thing("VolumeSnapshot", DONE, "s1"), content(DONE, "snapcontent-done", "snap-done")]
    kept[1]["metadata"]["annotations"] = {manifests.MANIFEST_ANNOTATION: "?"}
    assert names(*kept) == []


def test_a_manifest_that_was_still_being_stored_is_left_over_and_no_backup() -> None:
    paper = finished()
    paper["metadata"]["name"] = manifests.build_object_name("pc", DONE, "papers")
    assert names(paper) == [("ConfigMap", paper["metadata"]["name"])]
    found = BackupStore(t.cast(Kube, Shelf(paper)), "ns", "pc").list_backups((KEY,))
    assert [each.is_finished for each in found] == [False]
    found = BackupStore(t.cast(Kube, Shelf(finished(), paper)), "ns", "pc").list_backups((KEY,))
    assert [each.is_finished for each in found] == [True]


@pytest.mark.parametrize("there, lost", [(True, False), (False, True)])
def test_a_paper_whose_snapshot_is_gone_is_no_backup(there: bool, lost: bool) -> None:
    others = [content("20261124-070501-0000", "other", "snap-other")]
    kept = [content(DONE, "bound-again", "snap-done")] if there else []
    (found,) = BackupStore(t.cast(Kube, Shelf(finished(), *others, *kept)), "ns", "pc").list_backups((KEY,))
    assert found.is_data_lost is lost


def test_a_paper_that_names_no_snapshot_keeps_nobody_from_reading_the_others() -> None:
    shelf = t.cast(Kube, Shelf(content(DONE, "snapcontent-done", "snap-done")))
    kept: dict[str, Object] = {"good": {"handle": "snap-done"}, "edited": {"handle": ["x"]}, "empty": {}}
    assert snapshot.find_copies(shelf, None, kept, None) == {"good": True, "edited": False, "empty": False}


def test_a_manifest_that_somebody_has_edited_hides_no_backup_that_has_another_beside_it() -> None:
    paper = finished()
    beside = content(DONE, "snapcontent-done", "snap-done")
    beside["metadata"]["annotations"] = {
        manifests.MANIFEST_ANNOTATION: manifests.compress_for_annotation(paper["data"])
    }
    edited = {**paper, "data": {**paper["data"], "manifest.json": "{}"}}
    for there, where in ((paper, "cluster"), (edited, "storage")):
        (found,) = BackupStore(t.cast(Kube, Shelf(there, beside)), "ns", "pc").list_backups((KEY,))
        assert (found.id, found.found_in, found.problem_code) == (DONE, where, "")


def test_a_claim_of_a_name_that_no_backup_gives_is_not_ours_to_remove() -> None:
    claim = thing("PersistentVolumeClaim", KILLED, "source")
    claim["metadata"]["name"] = "x"
    assert names(claim) == []
