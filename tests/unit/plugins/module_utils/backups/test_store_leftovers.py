# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of a killed backup are listed as leftovers, and the objects of a finished backup are not."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import manifests, snapshot
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.store import BackupStore
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import SCHEMA
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import (
    BACKUP_LABEL,
    build_backup_labels,
    build_object_name,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    SigningKeys,
    compress_for_annotation,
    sign_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import Location

from tests.support.manifests import build_fields

Object = dict[str, t.Any]

KEY, NEWER_KEY = b"k" * 16, b"another sixteen."
FINISHED_ID, KILLED_ID = "20261125-070501-4f3a", "20261125-080000-0000"


class FakeKube:
    """A fake API server that can only list objects."""

    def __init__(self, *objects: Object) -> None:
        self.objects = objects

    def list_objects(
        self, kind: str, namespace: str = "", label_selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        """Return the objects that match the kind, the namespace and the label selector."""
        required_labels = [part.partition("=") for part in label_selector.split(",") if part]
        candidates = [
            o
            for o in self.objects
            if o["kind"] == kind and o["metadata"].get("namespace", namespace) == namespace
        ]
        return ObjectList(
            [
                o
                for o in candidates
                if all(
                    k in o["metadata"]["labels"] and v in ("", o["metadata"]["labels"][k])
                    for k, _e, v in required_labels
                )
            ],
            "1",
        )


def build_object(kind: str, backup: str, part: str = "", **more: t.Any) -> Object:
    meta = {
        "name": build_object_name("pc", backup, part),
        "namespace": "ns",
        "labels": build_backup_labels("pc", backup),
    }
    return {"kind": kind, "metadata": meta, **more}


def build_snapshot_content(
    backup: str, name: str, handle: str, snapshot_suffix: str = "s1", namespace: str = "ns"
) -> Object:
    ref = {"name": build_object_name("pc", backup, snapshot_suffix), "namespace": namespace}
    meta = {"name": name, "labels": build_backup_labels("pc", backup)}
    return {
        "kind": "VolumeSnapshotContent",
        "metadata": meta,
        "spec": {"volumeSnapshotRef": ref, "source": {}},
        "status": {"snapshotHandle": handle},
    }


def build_finished_config_map(**cluster: str) -> Object:
    """Return the manifest ConfigMap of a finished backup."""
    location = {
        "name": build_object_name("pc", FINISHED_ID, "s1"),
        "content": "snapcontent-done",
        "handle": "snap-done",
    }
    manifest = build_fields(id=FINISHED_ID, cluster=cluster, data={"snapshot": location})
    texts = sign_fields(manifest, KEY).files
    config_map = build_object("ConfigMap", FINISHED_ID, data=texts)
    config_map["metadata"]["labels"][manifests.STATE_LABEL] = manifests.STATE_COMPLETE
    return config_map


def list_leftovers(*objects: Object, signing_keys: SigningKeys | None = (KEY,)) -> list[tuple[str, str]]:
    store = BackupStore(t.cast(Kube, FakeKube(*objects)), "ns", "pc")
    return [(o["kind"], o["metadata"]["name"]) for o in store.list_leftover_objects(signing_keys)]


def test_every_object_of_a_killed_backup_is_a_leftover() -> None:
    objects = [
        build_object(kind, KILLED_ID, part)
        for kind, part in (
            ("Job", "hash"),
            ("Pod", "open"),
            ("PersistentVolumeClaim", "source"),
            ("VolumeSnapshot", "s1"),
        )
    ]
    objects.append(build_snapshot_content(KILLED_ID, "snapcontent-killed", "snap-killed"))
    assert list_leftovers(build_finished_config_map(), *objects) == [
        (o["kind"], o["metadata"]["name"]) for o in objects
    ]


def test_no_snapshot_content_that_refers_to_a_finished_backups_snapshot_is_a_leftover() -> None:
    same_handle = build_snapshot_content(FINISHED_ID, "ns-again", "snap-done")
    same_snapshot_name = build_snapshot_content(FINISHED_ID, "by-name-alone", "")
    assert (
        list_leftovers(
            build_finished_config_map(),
            build_object("VolumeSnapshot", FINISHED_ID, "s1"),
            build_snapshot_content(FINISHED_ID, "snapcontent-done", "snap-done"),
            same_handle,
            same_snapshot_name,
        )
        == []
    )


def test_snapshot_of_a_discarded_attempt_is_a_leftover_even_if_the_backup_finished() -> None:
    discarded = build_snapshot_content(FINISHED_ID, "snapcontent-spoilt", "snap-spoilt", snapshot_suffix="s0")
    assert list_leftovers(build_finished_config_map(), discarded) == [
        ("VolumeSnapshotContent", "snapcontent-spoilt")
    ]


def test_snapshot_content_of_another_namespace_is_not_a_leftover() -> None:
    assert (
        list_leftovers(
            build_snapshot_content(KILLED_ID, "snapcontent-theirs", "snap-theirs", namespace="other")
        )
        == []
    )


def test_backup_with_an_unreadable_manifest_has_its_job_listed_as_a_leftover_but_not_its_snapshot() -> None:
    config_map = build_finished_config_map()
    config_map["data"]["manifest.json"] = "{"
    assert list_leftovers(
        config_map,
        build_object("VolumeSnapshot", FINISHED_ID, "s1"),
        build_snapshot_content(FINISHED_ID, "snapcontent-done", "snap-done"),
        build_object("Job", FINISHED_ID, "hash"),
    ) == [("Job", build_object_name("pc", FINISHED_ID, "hash"))]


def test_snapshot_of_a_backup_with_an_edited_manifest_is_not_a_leftover() -> None:
    config_map = build_finished_config_map()
    config_map["data"]["manifest.json"] = config_map["data"]["manifest.json"].replace(
        "snapcontent-done", "mine"
    )
    kept = [
        build_object("VolumeSnapshot", FINISHED_ID, "s1"),
        build_snapshot_content(FINISHED_ID, "snapcontent-done", "", snapshot_suffix="s0"),
    ]
    assert list_leftovers(config_map, *kept) == []


def test_pod_owned_by_a_job_is_not_listed_as_a_separate_leftover() -> None:
    pod = build_object("Pod", KILLED_ID, "hash")
    pod["metadata"]["ownerReferences"] = [{"kind": "Job", "name": "x"}]
    assert list_leftovers(build_object("Job", KILLED_ID, "hash"), pod) == [
        ("Job", build_object_name("pc", KILLED_ID, "hash"))
    ]


@pytest.mark.parametrize("changes", [{"data": {"tape": {}}}, {"schema": SCHEMA + 1, "data": 7}])
def test_objects_of_a_backup_with_an_unknown_storage_method_or_schema_are_not_leftovers(
    changes: Object,
) -> None:
    config_map = build_finished_config_map()
    manifest = build_fields(id=FINISHED_ID, **changes)
    config_map["data"] = sign_fields(manifest, KEY).files
    kept = [
        build_object("PersistentVolumeClaim", FINISHED_ID, "tape"),
        build_object("VolumeSnapshot", FINISHED_ID, "s1"),
    ]
    assert list_leftovers(config_map, *kept, build_object("Job", KILLED_ID, "hash")) == [
        ("Job", build_object_name("pc", KILLED_ID, "hash"))
    ]


# Tampering by a user who is only allowed to edit ConfigMaps


def label_as_unfinished(config_map: Object) -> None:
    config_map["metadata"]["labels"][manifests.STATE_LABEL] = manifests.STATE_UNFINISHED


def label_as_another_backup(config_map: Object) -> None:
    config_map["metadata"]["labels"][BACKUP_LABEL] = KILLED_ID


def remove_snapshot_from_manifest(config_map: Object) -> None:
    """Replace the manifest with one that is well formed and has a correct hash, but no valid signature."""
    manifest = {**json.loads(config_map["data"]["manifest.json"]), "data": {}}
    config_map["data"] = sign_fields(manifest, b"").files


def corrupt_storage_location(config_map: Object) -> None:
    manifest = {**json.loads(config_map["data"]["manifest.json"]), "data": "none"}
    config_map["data"] = sign_fields(manifest, b"").files


def sign_damaged_manifest(config_map: Object) -> None:
    manifest = {**json.loads(config_map["data"]["manifest.json"]), "files": "none"}
    config_map["data"] = sign_fields(manifest, KEY).files


def clear_data(config_map: Object) -> None:
    config_map["data"] = {}


@pytest.mark.parametrize(
    "signing_keys",
    [(KEY,), (NEWER_KEY, KEY), (NEWER_KEY,), None],
    ids=["same key", "rotated key", "lost key", "no key"],
)
@pytest.mark.parametrize(
    "has_annotation", [True, False], ids=["manifest also in an annotation", "only in the ConfigMap"]
)
@pytest.mark.parametrize(
    "change",
    [
        label_as_unfinished,
        label_as_another_backup,
        remove_snapshot_from_manifest,
        corrupt_storage_location,
        sign_damaged_manifest,
        clear_data,
    ],
)
def test_tampered_configmap_never_makes_a_finished_backups_snapshot_a_leftover(
    change: Callable[[Object], None], has_annotation: bool, signing_keys: SigningKeys | None
) -> None:
    config_map = build_finished_config_map()
    kept = [
        build_object("VolumeSnapshot", FINISHED_ID, "s1"),
        build_snapshot_content(FINISHED_ID, "snapcontent-done", "snap-done"),
    ]
    if has_annotation:
        kept[1]["metadata"]["annotations"] = {
            manifests.MANIFEST_ANNOTATION: compress_for_annotation(config_map["data"])
        }
    change(config_map)
    assert list_leftovers(
        config_map, *kept, build_object("Job", KILLED_ID, "hash"), signing_keys=signing_keys
    ) == [("Job", build_object_name("pc", KILLED_ID, "hash"))]


def test_snapshot_with_a_manifest_annotation_is_not_a_leftover_even_if_that_is_invalid() -> None:
    kept = [
        build_object("VolumeSnapshot", FINISHED_ID, "s1"),
        build_snapshot_content(FINISHED_ID, "snapcontent-done", "snap-done"),
    ]
    kept[1]["metadata"]["annotations"] = {manifests.MANIFEST_ANNOTATION: "?"}
    assert list_leftovers(*kept) == []


def test_temporary_manifest_configmap_is_a_leftover_and_not_a_finished_backup() -> None:
    config_map = build_finished_config_map()
    config_map["metadata"]["name"] = build_object_name("pc", FINISHED_ID, "papers")
    assert list_leftovers(config_map) == [("ConfigMap", config_map["metadata"]["name"])]
    backups = BackupStore(t.cast(Kube, FakeKube(config_map)), "ns", "pc").list_backups((KEY,))
    assert [each.is_finished for each in backups] == [False]
    backups = BackupStore(
        t.cast(Kube, FakeKube(build_finished_config_map(), config_map)), "ns", "pc"
    ).list_backups((KEY,))
    assert [each.is_finished for each in backups] == [True]


@pytest.mark.parametrize("snapshot_exists, is_data_lost", [(True, False), (False, True)])
def test_backup_is_marked_as_lost_when_its_snapshot_no_longer_exists(
    snapshot_exists: bool, is_data_lost: bool
) -> None:
    others = [build_snapshot_content("20261124-070501-0000", "other", "snap-other")]
    kept = [build_snapshot_content(FINISHED_ID, "bound-again", "snap-done")] if snapshot_exists else []
    (backup,) = BackupStore(
        t.cast(Kube, FakeKube(build_finished_config_map(), *others, *kept)), "ns", "pc"
    ).list_backups((KEY,))
    assert backup.is_data_lost is is_data_lost


def test_invalid_snapshot_handle_in_one_manifest_does_not_hide_other_backups_snapshots() -> None:
    kube = t.cast(Kube, FakeKube(build_snapshot_content(FINISHED_ID, "snapcontent-done", "snap-done")))
    locations = {"good": Location(handle="snap-done"), "edited": Location(handle="x"), "empty": Location()}
    assert snapshot.find_copies(kube, None, locations, None) == {
        "good": True,
        "edited": False,
        "empty": False,
    }


def test_backup_with_an_edited_configmap_is_listed_from_its_snapshot_annotation() -> None:
    config_map = build_finished_config_map()
    snapshot_content = build_snapshot_content(FINISHED_ID, "snapcontent-done", "snap-done")
    snapshot_content["metadata"]["annotations"] = {
        manifests.MANIFEST_ANNOTATION: compress_for_annotation(config_map["data"])
    }
    edited = {**config_map, "data": {**config_map["data"], "manifest.json": "{}"}}
    for stored_config_map, found_in in ((config_map, "cluster"), (edited, "storage")):
        (backup,) = BackupStore(
            t.cast(Kube, FakeKube(stored_config_map, snapshot_content)), "ns", "pc"
        ).list_backups((KEY,))
        assert (backup.id, backup.found_in, backup.stored.find_problem((KEY,))) == (FINISHED_ID, found_in, "")


def test_pvc_with_backup_labels_but_an_unrelated_name_is_not_a_leftover() -> None:
    pvc = build_object("PersistentVolumeClaim", KILLED_ID, "source")
    pvc["metadata"]["name"] = "x"
    assert list_leftovers(pvc) == []
