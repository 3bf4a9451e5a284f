# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill (restore test) deletes the objects that drills created, not others with the same labels."""

from __future__ import annotations

import contextlib
import copy
import typing as t
from collections.abc import Mapping
from dataclasses import fields

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.drill import (
    cleanup as drill_cleanup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.drill.cleanup import (
    DrillObjectFilter,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.drill.plan import (
    RestoreTester,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import objects
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import PvcSettings
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import (
    parse_object_name_suffix,
)

Object = dict[str, t.Any]
ID = "20261125-070501-4f3a"
SCRATCH = objects.build_scratch_namespace_name("ns", ID)
STAGING_PVC = f"pc-b-{ID}-d0"
DRILL_LABELS = objects.build_drill_labels("ns", "pc")
SCRATCH_FILTER, PREPARED_FILTER = DrillObjectFilter("ns", "pc"), DrillObjectFilter("ns", "pc", "drills")


def build_object(kind: str, namespace: str, name: str, **spec: t.Any) -> Object:
    """Return an object with a drill's labels."""
    meta = {"name": name, "namespace": namespace, "uid": f"{kind}/{name}", "labels": DRILL_LABELS}
    return {"kind": kind, "metadata": meta, "spec": spec}


def build_pvc(owner: str, volume_name: str) -> Object:
    """Return a PVC with a drill's labels that refers to a volume. ``owner`` is "NAMESPACE/NAME"."""
    namespace, _slash, name = owner.partition("/")
    return build_object("PersistentVolumeClaim", namespace, name, volumeName=volume_name)


def build_volume(name: str, owner: str, labels: Mapping[str, str] | None = None) -> Object:
    """Return a PersistentVolume that is bound to the PVC ``owner``, given as "NAMESPACE/NAME"."""
    namespace, _slash, pvc_name = owner.partition("/")
    spec: Object = {"claimRef": {"namespace": namespace, "name": pvc_name, "uid": "u"}}
    meta = {"name": name, "resourceVersion": "7", "labels": dict(labels or {})}
    spec["persistentVolumeReclaimPolicy"] = "Retain"
    return {"kind": "PersistentVolume", "metadata": meta, "spec": spec}


class FakeKube:
    """A fake API server that deletes a namespace with its contents, and a volume with its PVC.

    After ``max_writes`` writes, the next write raises KeyboardInterrupt, as if the run were killed.
    """

    def __init__(self, *initial_objects: Object, max_writes: int = 100) -> None:
        self.objects = [copy.deepcopy(each) for each in initial_objects]
        self.writes: list[str] = []
        self.max_writes = max_writes

    def record_write(self, description: str) -> None:
        if len(self.writes) == self.max_writes:
            raise KeyboardInterrupt
        self.writes.append(description)

    def list_objects(self, kind: str, namespace: str = "", label_selector: str = "") -> ObjectList:
        assert kind != "PersistentVolume", "the cleanup must not list PersistentVolumes cluster-wide"
        found = [o for o in self.objects if o.get("kind") == kind]
        return ObjectList([o for o in found if o["metadata"]["namespace"] == namespace], "1")

    def get(self, kind: str, name: str, namespace: str = "") -> Object | None:
        found = [o for o in self.objects if (o["kind"], o["metadata"]["name"]) == (kind, name)]
        return next((o for o in found if o["metadata"].get("namespace", "") == namespace), None)

    def create(self, obj: Object) -> None:
        self.record_write(f"create {obj['kind']} {obj['metadata']['name']}")
        self.objects.append({**obj, "metadata": {"uid": "new", **obj["metadata"]}})

    def merge_patch(self, _kind: str, _namespace: str, name: str, patch: Object, _dry_run: bool) -> None:
        found = self.get("PersistentVolume", name)
        assert found and patch["metadata"]["resourceVersion"] == "7"
        policy = patch["spec"].get("persistentVolumeReclaimPolicy")
        self.record_write(f"{'discard' if policy else 'aim'} {name}")
        found["spec"].update(patch["spec"])

    def delete(self, obj: Object) -> None:
        name = obj["metadata"]["name"]
        self.record_write(f"delete {obj['kind']} {name}")
        deleted = [o for o in self.objects if o.get("metadata", {}).get("uid") == obj["metadata"]["uid"]]
        if obj["kind"] == "Namespace":
            deleted += [o for o in self.objects if o["metadata"].get("namespace") == name]
        deleted_names = [(o["metadata"].get("namespace"), o["metadata"]["name"]) for o in deleted]
        for each in self.objects:
            ref = each["spec"].get("claimRef", {})
            if (ref.get("namespace"), ref.get("name")) in deleted_names:
                deleted.append(each)
        self.objects = [o for o in self.objects if o not in deleted]


def list_leftover_names(object_filter: DrillObjectFilter, *existing: Object) -> list[str]:
    leftovers = drill_cleanup.find_leftover_objects(t.cast(t.Any, FakeKube(*existing)), object_filter)
    return [each["metadata"]["name"] for each in leftovers]


@pytest.fixture(autouse=True)
def _no_poll_interval(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_cleanup, "POLL_INTERVAL_SECONDS", 0)


def test_drill_cleanup_selects_only_a_namespace_that_a_drill_could_have_created() -> None:
    assert list_leftover_names(
        SCRATCH_FILTER, build_object("Namespace", "", SCRATCH), build_object("Namespace", "", "team-b")
    ) == [SCRATCH]
    assert (
        list_leftover_names(
            PREPARED_FILTER, build_object("Namespace", "", SCRATCH), build_object("Namespace", "", "drills")
        )
        == []
    )


VOLUME_CASES = [
    ("bound to the staging PVC", SCRATCH_FILTER, f"ns/{STAGING_PVC}", f"ns/{STAGING_PVC}", {}, True),
    (
        "bound to the test member's PVC",
        SCRATCH_FILTER,
        f"{SCRATCH}/data-pc-0",
        f"{SCRATCH}/data-pc-0",
        DRILL_LABELS,
        True,
    ),
    (
        "being moved to the test member's PVC",
        SCRATCH_FILTER,
        f"ns/{STAGING_PVC}",
        f"{SCRATCH}/data-pc-0",
        DRILL_LABELS,
        True,
    ),
    ("in a prepared namespace", PREPARED_FILTER, "drills/data-pc-0", "drills/data-pc-0", DRILL_LABELS, True),
    ("unlabeled in a prepared namespace", PREPARED_FILTER, "drills/data-pc-0", "drills/data-pc-0", {}, False),
    ("a production member's volume", SCRATCH_FILTER, "ns/data-pc-0", "ns/data-pc-0", {}, False),
    (
        "another team's volume that a drill PVC refers to",
        SCRATCH_FILTER,
        f"ns/{STAGING_PVC}",
        "team-b/data",
        {},
        False,
    ),
    ("unbound", SCRATCH_FILTER, f"ns/{STAGING_PVC}", "/", {}, False),
]


@pytest.mark.parametrize(
    "object_filter, pvc, owner, labels, is_leftover", [v[1:] for v in VOLUME_CASES], ids=lambda _v: ""
)
def test_drill_cleanup_selects_only_volumes_that_a_drill_has_restored(
    object_filter: DrillObjectFilter, pvc: str, owner: str, labels: Mapping[str, str], is_leftover: bool
) -> None:
    namespace = build_object("Namespace", "", SCRATCH)
    leftovers = list_leftover_names(
        object_filter, namespace, build_pvc(pvc, "pv"), build_volume("pv", owner, labels)
    )
    assert ("pv" in leftovers) is is_leftover


def test_drill_cleanup_refuses_to_delete_a_namespace_with_another_workload() -> None:
    with pytest.raises(Refused) as caught:
        list_leftover_names(
            SCRATCH_FILTER,
            build_object("Namespace", "", SCRATCH),
            build_object("StatefulSet", SCRATCH, "shop"),
        )
    assert caught.value.reason == "namespace_in_use" and "shop" in str(caught.value)


def test_drill_cleanup_keeps_a_prepared_namespace_and_deletes_the_network_policy_last() -> None:
    kube = FakeKube(
        build_object("Namespace", "", "drills"),
        build_object("NetworkPolicy", "drills", "no-way-out"),
        build_object("StatefulSet", "drills", "pc"),
        build_object("Secret", "drills", "login"),
        build_pvc("drills/data-pc-0", "pv"),
        build_volume("pv", "drills/data-pc-0", DRILL_LABELS),
    )
    assert len(drill_cleanup.delete_leftover_objects(t.cast(t.Any, kube), PREPARED_FILTER, 5)) == 5
    assert [o["metadata"]["name"] for o in kube.objects] == ["drills"]
    assert kube.writes[0] == "discard pv", "the volume is released while its PVC still refers to it"
    assert kube.writes[-1] == "delete NetworkPolicy no-way-out"


@pytest.mark.parametrize("max_writes", range(4))
def test_drill_cleanup_finds_a_volume_wherever_its_move_to_the_member_pvc_was_killed(max_writes: int) -> None:
    journal = objects.DrillJournal(
        ID,
        "drill",
        "",
        "ns",
        "pc",
        "data",
        0,
        1,
        None,
        PvcSettings(size="1Gi", class_name="", mode="x", labels={}),
    )
    staging_pvc = build_pvc(f"ns/{STAGING_PVC}", "pv")
    kube = FakeKube(
        build_object("Namespace", "", SCRATCH),
        staging_pvc,
        build_volume("pv", f"ns/{STAGING_PVC}", DRILL_LABELS),
        max_writes=max_writes,
    )
    parts = dict.fromkeys(f.name for f in fields(RestoreTester) if f.name != "volumes")
    tester = RestoreTester(**{**parts, "kube": kube, "journal": journal})  # type: ignore[arg-type]
    with contextlib.suppress(KeyboardInterrupt):
        tester._move_volume_to_member_pvc(0, "pv")
    assert len(kube.writes) == min(max_writes, 3)
    leftovers = drill_cleanup.find_leftover_objects(t.cast(t.Any, kube), SCRATCH_FILTER)
    assert "pv" in [each["metadata"]["name"] for each in leftovers]


def test_drill_cleanup_finds_the_namespace_that_release_0_7_0_has_named_after_the_cluster():
    kube = FakeKube(build_object("Namespace", "", f"pc-b-{ID}-drill"))
    assert len(drill_cleanup.find_leftover_objects(kube, SCRATCH_FILTER)) == 1


@pytest.mark.parametrize("name", ["p" * 52, "pc", "a-b-c"])
def test_scratch_namespace_name_is_recognized_only_for_its_own_cluster(name: str) -> None:
    namespace = objects.build_scratch_namespace_name(name, ID)
    assert (
        parse_object_name_suffix(name, namespace) == objects.SCRATCH_NAMESPACE_SUFFIX
        and parse_object_name_suffix("other", namespace) is None
    )
    assert parse_object_name_suffix(
        name, f"{namespace}s"
    ) != objects.SCRATCH_NAMESPACE_SUFFIX and not parse_object_name_suffix(name, "kube-system")
