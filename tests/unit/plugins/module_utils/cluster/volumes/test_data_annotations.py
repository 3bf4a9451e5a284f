# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An annotation on each PVC records which server wrote the data. An incompatible server may not reuse it."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Conflict
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PROFILE_ANNOTATION,
    PVC_RECORD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    data_annotations,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.volumes import pvc_writes
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import (
    DataAnnotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import leftover_volumes
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from hypothesis import given
from hypothesis import strategies as st

from ..test_evaluation import build_three_members

Object = dict[str, t.Any]


def build_pvc(ordinal: int, annotation_value: object = None, volume: str = "v", **meta: t.Any) -> Object:
    annotations = (
        {}
        if annotation_value is None
        else {
            DATA_ANNOTATION_KEY: annotation_value
            if isinstance(annotation_value, str)
            else json.dumps(annotation_value)
        }
    )
    metadata = {"name": f"data-pc-{ordinal}", "resourceVersion": "7", "annotations": annotations, **meta}
    return {"metadata": metadata, "spec": {"volumeName": volume}}


def build_annotation_value(version: str, members: int = 3) -> Object:
    return {"image": f"r/pc:{version}", "members": members}


ANNOTATED_PVCS = [build_pvc(ordinal, build_annotation_value("0.4.0")) for ordinal in range(3)]
CASES: list[tuple[str, list[Object], str, int, bool, list[str]]] = [
    ("no PVC", [], "0.3.0", 3, False, []),
    ("the same image", ANNOTATED_PVCS, "0.4.0", 3, True, []),
    ("the default is the same image", ANNOTATED_PVCS, "0.4.0", 3, False, []),
    ("the next release", ANNOTATED_PVCS, "0.5.0", 3, True, []),
    ("an older image", ANNOTATED_PVCS, "0.3.0", 3, True, ["downgrade"]),
    ("two releases at once", ANNOTATED_PVCS, "0.6.0", 3, True, ["version_skew"]),
    ("an image without a version", ANNOTATED_PVCS, "edge", 3, True, ["version_unknown"]),
    ("the default is an older image", ANNOTATED_PVCS, "0.3.0", 3, False, ["image_unnamed"]),
    ("the default is a newer image", ANNOTATED_PVCS, "0.5.0", 3, False, ["image_unnamed"]),
    ("fewer members", ANNOTATED_PVCS, "0.4.0", 1, True, ["replicas_changed"]),
    ("an older image with more members", ANNOTATED_PVCS, "0.3.0", 5, True, ["downgrade", "replicas_changed"]),
    ("no annotation, an image is named", [build_pvc(0)], "0.3.0", 3, True, []),
    ("no annotation, no image is named", [build_pvc(0)], "0.3.0", 3, False, ["image_unnamed"]),
    ("a PVC that never had a volume", [build_pvc(0, volume="")], "0.3.0", 3, False, []),
    ("one PVC is new", [build_pvc(0), *ANNOTATED_PVCS[1:]], "0.3.0", 3, True, ["downgrade"]),
    (
        "one member was ahead",
        [build_pvc(0, build_annotation_value("0.3.0")), ANNOTATED_PVCS[2]],
        "0.3.0",
        3,
        True,
        ["downgrade"],
    ),
    (
        "the image of the member that was ahead",
        [build_pvc(0, build_annotation_value("0.3.0")), ANNOTATED_PVCS[2]],
        "0.4.0",
        3,
        True,
        [],
    ),
]


@pytest.mark.parametrize(
    "existing_pvcs, version, members, is_image_explicit, codes",
    [c[1:] for c in CASES],
    ids=[c[0] for c in CASES],
)
def test_existing_pvcs_are_reused_only_with_a_compatible_image_and_the_same_member_count(
    existing_pvcs: list[Object], version: str, members: int, is_image_explicit: bool, codes: list[str]
) -> None:
    desired = DataAnnotation(f"r/pc:{version}", members)
    errors = list(
        data_annotations.check_pvcs_can_be_reused(
            PROFILES["contract"], existing_pvcs, desired, is_image_explicit
        )
    )
    assert [each.reason for each in errors] == codes
    for each in errors:
        assert each.reason == "replicas_changed" or "pc_image=" in each.hint


def test_pvc_reuse_hint_names_the_newest_image_that_wrote_data() -> None:
    existing_pvcs = [
        build_pvc(0, build_annotation_value("0.9.0")),
        build_pvc(1, build_annotation_value("0.10.0")),
    ]
    (error,) = data_annotations.check_pvcs_can_be_reused(
        PROFILES["contract"], existing_pvcs, DataAnnotation("r/pc:0.9.0", 3), True
    )
    assert "pc_image=r/pc:0.10.0" in error.hint


@pytest.mark.parametrize(
    "annotation_value",
    [
        *("", "{", "[]", "3", {}, {"image": "r/pc:1"}),
        *({"image": 3, "members": 3}, {"image": "a\nb", "members": 3}),
        *({"image": "r/pc:1", "members": -1}, {"image": "r/pc:1", "members": "3"}),
    ],
)
def test_invalid_data_annotation_is_read_as_none(annotation_value: object) -> None:
    assert data_annotations.read_data_annotation(build_pvc(0, annotation_value)) is None


@given(st.from_regex(r"[a-z]{1,9}(/[a-z]{1,9})?:[0-9a-z.]{1,9}", fullmatch=True), st.integers(1, 9))
def test_data_annotation_is_read_back_unchanged_and_needs_no_second_patch(image: str, members: int) -> None:
    data_annotation = DataAnnotation(image, members)
    patch = data_annotations.build_annotation_patch(build_pvc(0), data_annotation)
    assert patch and patch["metadata"]["resourceVersion"] == "7"
    after = build_pvc(0, patch["metadata"]["annotations"][DATA_ANNOTATION_KEY])
    assert (
        data_annotations.read_data_annotation(after) == data_annotation
        and data_annotations.build_annotation_patch(after, data_annotation) is None
    )


def test_terminating_pvc_gets_no_data_annotation() -> None:
    assert (
        data_annotations.build_annotation_patch(
            build_pvc(0, deletionTimestamp="now"), DataAnnotation("r/pc:1", 3)
        )
        is None
    )


class FakePvcApi:
    """A fake API client for PVCs. The first ``conflicts`` patches fail with a conflict."""

    def __init__(self, conflicts: int) -> None:
        self.conflicts, self.annotations = conflicts, dict[str, str]()

    def list_objects(self, _kind: str, _namespace: str) -> ObjectList:
        return ObjectList([build_pvc(o, self.annotations.get(f"data-pc-{o}")) for o in range(5)], "1")

    def merge_patch(self, _kind: str, _namespace: str, name: str, patch: Object, _dry_run: bool) -> None:
        if self.conflicts:
            self.conflicts -= 1
            raise Conflict("written meanwhile")
        self.annotations[name] = patch["metadata"]["annotations"][DATA_ANNOTATION_KEY]


@pytest.mark.parametrize("conflicts", [0, 1, 2])
def test_data_annotation_is_written_once_to_each_member_pvc_despite_write_conflicts(conflicts: int) -> None:
    kube: t.Any = FakePvcApi(conflicts)
    names = ["data-pc-1", "data-pc-2", "data-pc-3"]
    annotations = data_annotations.build_pvc_annotations_from_members(build_three_members())
    assert pvc_writes.write_data_annotations(kube, "n", annotations) == names == sorted(kube.annotations)
    assert pvc_writes.write_data_annotations(kube, "n", annotations) == []


def build_pod(ordinal: int, version: str, state: Object, **last: Object) -> Object:
    containers = [{"name": "placement-center", "image": f"r/pc:{version}"}]
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": f"data-pc-{ordinal}"}}, {"name": "x"}]
    status = {"name": "placement-center", "state": state, "lastState": last}
    return {
        "metadata": {"name": f"pc-{ordinal}", "uid": str(ordinal)},
        "spec": {"containers": containers, "volumes": volumes},
        "status": {"containerStatuses": [status]},
    }


def test_data_annotation_is_derived_only_from_pods_whose_server_has_run() -> None:
    pvcs = [
        build_pvc(0),
        build_pvc(1, build_annotation_value("0.3.0", 5)),
        build_pvc(2, build_annotation_value("0.3.0")),
    ]
    waiting: Object = {"waiting": {"reason": "ImagePullBackOff"}}
    pods = [
        build_pod(0, "0.4.0", {"running": {}}),
        build_pod(1, "0.4.0", waiting, terminated={"exitCode": 1}),
        build_pod(2, "0.5.0", waiting),
        build_pod(3, "0.4.0", {"running": {}}),
    ]
    result = data_annotations.build_pvc_annotations_from_pods(pods, pvcs, PROFILES["contract"])
    assert result == {
        "data-pc-0": DataAnnotation("r/pc:0.4.0", 3),
        "data-pc-1": DataAnnotation("r/pc:0.4.0", 5),
    }


def test_data_annotation_uses_the_statefulsets_image_only_for_pods_of_its_latest_revision() -> None:
    """An admission webhook that redirects to a mirror changes the image only in the pods."""
    state = build_three_members()
    assert state.sts is not None
    statefulset = replace(state.sts, image="r/pc:0.4.0", update_revision="rev")
    assert {
        data_annotation.image
        for data_annotation in data_annotations.build_pvc_annotations_from_members(
            replace(state, sts=statefulset)
        ).values()
    } == {"r/pc:0.4.0"}
    older = replace(statefulset, update_revision="next")
    unobserved = replace(
        statefulset, generation_observed=False
    )  # the reported revision belongs to the previous template
    for each in (older, unobserved):
        assert {
            data_annotation.image
            for data_annotation in data_annotations.build_pvc_annotations_from_members(
                replace(state, sts=each)
            ).values()
        } == {"img:1"}


@pytest.mark.parametrize(
    "pvc_count, replicas, members",
    [
        (1, 3, 0),  # a first deployment that never started completely
        (1, 1, 1),
        (1, 0, 1),
        (2, 3, 3),
        (3, 1, 3),
    ],
)
def test_annotated_member_count_is_derived_from_the_replicas_and_the_existing_pvcs(
    pvc_count: int, replicas: int, members: int
) -> None:
    pvcs = [build_pvc(ordinal) for ordinal in range(pvc_count)]
    running_pod = build_pod(0, "0.4.0", {"running": {}})
    live = {"metadata": {"name": "pc", "uid": "u"}, "spec": {"replicas": replicas, "template": running_pod}}
    result = data_annotations.build_pvc_annotations_from_pods(
        [running_pod], pvcs, PROFILES["contract"], live if replicas else None
    )
    assert result == {"data-pc-0": DataAnnotation("r/pc:0.4.0", members)}


INTERRUPTED_DEPLOYMENTS = [
    ("stopped at the second member, which has no volume", ["v", ""], 3, {}, 0, False),
    ("stopped at the second of five members, which has a volume", ["v", "v"], 5, {}, 0, False),
    ("stopped at the last member", ["v", "v", ""], 3, {}, 3, False),
    (
        "not stopped: the PVCs were recorded, and volumes were lost later",
        ["v", ""],
        3,
        {PVC_RECORD_ANNOTATION: "{}"},
        3,
        True,
    ),
]


@pytest.mark.parametrize(
    "volumes, replicas, annotations, members, is_rejected",
    [s[1:] for s in INTERRUPTED_DEPLOYMENTS],
    ids=[s[0] for s in INTERRUPTED_DEPLOYMENTS],
)
def test_pvcs_of_an_interrupted_first_deployment_are_reusable_even_if_later_members_have_no_volume(
    volumes: list[str], replicas: int, annotations: Object, members: int, is_rejected: bool
) -> None:
    pvcs = [build_pvc(ordinal, volume=volume) for ordinal, volume in enumerate(volumes)]
    running_pod = build_pod(0, "0.4.0", {"running": {}})
    meta = {"name": "pc", "uid": "u", "annotations": {PROFILE_ANNOTATION: "contract", **annotations}}
    live = {"metadata": meta, "spec": {"replicas": replicas, "template": running_pod}}
    result = data_annotations.build_pvc_annotations_from_pods([running_pod], pvcs, PROFILES["contract"], live)
    annotation = DataAnnotation("r/pc:0.4.0", members)
    assert result == {"data-pc-0": annotation}

    pvcs[0] = build_pvc(0, vars(annotation))
    cluster = ClusterSpec("n", "pc", replicas, "cluster.local", PROFILES["contract"])
    assert (
        bool(
            leftover_volumes.check_leftover_storage(
                cluster, {each["metadata"]["name"]: each for each in pvcs}, {}
            )
        )
        is is_rejected
    )
    desired = replace(annotation, members=replicas)
    assert not list(
        data_annotations.check_pvcs_can_be_reused(
            PROFILES["contract"], pvcs[:1], desired, is_image_explicit=False
        )
    )


def test_writing_data_annotations_raises_conflict_after_repeated_conflicts() -> None:
    with pytest.raises(Conflict):
        pvc_writes.write_data_annotations(
            t.cast(t.Any, FakePvcApi(9)),
            "n",
            data_annotations.build_pvc_annotations_from_members(build_three_members()),
        )


def test_pvc_is_listed_for_annotation_unless_already_annotated_with_the_current_image_and_replicas() -> None:
    containers = [{"name": "placement-center", "image": "r/pc:0.4.0"}]
    live = {
        "metadata": {"name": "pc"},
        "spec": {"replicas": 3, "template": {"spec": {"containers": containers}}},
    }
    pvcs = {"data-pc-0": ANNOTATED_PVCS[0], "data-pc-1": build_pvc(1, build_annotation_value("0.3.0"))}
    result = data_annotations.list_pvcs_needing_annotation(live, PROFILES["contract"], pvcs)
    assert result == ["data-pc-1", "data-pc-2"]
