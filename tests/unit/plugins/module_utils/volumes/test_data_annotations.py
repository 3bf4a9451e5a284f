# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims remember which server has written to them, and no server starts on them that may not follow it."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PROFILE_ANNOTATION,
    PVC_RECORD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.storage import leftover_volumes
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Conflict
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes import (
    data_annotations,
    pvc_writes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
    DataAnnotation,
)
from hypothesis import given
from hypothesis import strategies as st

from ..cluster.test_evaluation import three

Object = dict[str, t.Any]


def claim(ordinal: int, said: object = None, volume: str = "v", **meta: t.Any) -> Object:
    notes = {} if said is None else {DATA_ANNOTATION_KEY: said if isinstance(said, str) else json.dumps(said)}
    named = {"name": f"data-pc-{ordinal}", "resourceVersion": "7", "annotations": notes, **meta}
    return {"metadata": named, "spec": {"volumeName": volume}}


def wrote(version: str, members: int = 3) -> Object:
    return {"image": f"r/pc:{version}", "members": members}


NOTED = [claim(ordinal, wrote("0.4.0")) for ordinal in range(3)]
CASES: list[tuple[str, list[Object], str, int, bool, list[str]]] = [
    ("no claim", [], "0.3.0", 3, False, []),
    ("the same image", NOTED, "0.4.0", 3, True, []),
    ("the default is the same image", NOTED, "0.4.0", 3, False, []),
    ("the next release", NOTED, "0.5.0", 3, True, []),
    ("an older one", NOTED, "0.3.0", 3, True, ["downgrade"]),
    ("two releases at once", NOTED, "0.6.0", 3, True, ["version_skew"]),
    ("one without a version", NOTED, "edge", 3, True, ["version_unknown"]),
    ("the default is an older one", NOTED, "0.3.0", 3, False, ["image_unnamed"]),
    ("the default is a newer one", NOTED, "0.5.0", 3, False, ["image_unnamed"]),
    ("fewer members", NOTED, "0.4.0", 1, True, ["replicas_changed"]),
    ("an older one with more members", NOTED, "0.3.0", 5, True, ["downgrade", "replicas_changed"]),
    ("nothing is noted, an image is named", [claim(0)], "0.3.0", 3, True, []),
    ("nothing is noted, no image is named", [claim(0)], "0.3.0", 3, False, ["image_unnamed"]),
    ("a claim that never had a volume", [claim(0, volume="")], "0.3.0", 3, False, []),
    ("one claim is new", [claim(0), *NOTED[1:]], "0.3.0", 3, True, ["downgrade"]),
    ("one member was ahead", [claim(0, wrote("0.3.0")), NOTED[2]], "0.3.0", 3, True, ["downgrade"]),
    ("all may follow the one ahead", [claim(0, wrote("0.3.0")), NOTED[2]], "0.4.0", 3, True, []),
]


@pytest.mark.parametrize(
    "met, version, members, named, codes", [c[1:] for c in CASES], ids=[c[0] for c in CASES]
)
def test_who_may_start_on_claims_that_are_met_again(
    met: list[Object], version: str, members: int, named: bool, codes: list[str]
) -> None:
    wanted = DataAnnotation(f"r/pc:{version}", members)
    found = list(data_annotations.check_pvcs_can_be_reused(PROFILES["contract"], met, wanted, named))
    assert [each.reason for each in found] == codes
    for each in found:
        assert each.reason == "replicas_changed" or "pc_image=" in each.hint


def test_the_way_out_names_the_newest_image_that_has_written() -> None:
    met = [claim(0, wrote("0.9.0")), claim(1, wrote("0.10.0"))]
    (refused,) = data_annotations.check_pvcs_can_be_reused(
        PROFILES["contract"], met, DataAnnotation("r/pc:0.9.0", 3), True
    )
    assert "pc_image=r/pc:0.10.0" in refused.hint


@pytest.mark.parametrize(
    "said",
    [
        *("", "{", "[]", "3", {}, {"image": "r/pc:1"}),
        *({"image": 3, "members": 3}, {"image": "a\nb", "members": 3}),
        *({"image": "r/pc:1", "members": -1}, {"image": "r/pc:1", "members": "3"}),
    ],
)
def test_what_was_not_written_here_is_no_note(said: object) -> None:
    assert data_annotations.read_data_annotation(claim(0, said)) is None


@given(st.from_regex(r"[a-z]{1,9}(/[a-z]{1,9})?:[0-9a-z.]{1,9}", fullmatch=True), st.integers(1, 9))
def test_what_is_written_is_read_and_written_once(image: str, members: int) -> None:
    note = DataAnnotation(image, members)
    patch = data_annotations.build_annotation_patch(claim(0), note)
    assert patch and patch["metadata"]["resourceVersion"] == "7"
    after = claim(0, patch["metadata"]["annotations"][DATA_ANNOTATION_KEY])
    assert (
        data_annotations.read_data_annotation(after) == note
        and data_annotations.build_annotation_patch(after, note) is None
    )


def test_a_claim_that_is_being_deleted_is_left_alone() -> None:
    assert (
        data_annotations.build_annotation_patch(
            claim(0, deletionTimestamp="now"), DataAnnotation("r/pc:1", 3)
        )
        is None
    )


class Claims:
    """The claims of an API server on which others write first, so many times."""

    def __init__(self, conflicts: int) -> None:
        self.conflicts, self.notes = conflicts, dict[str, str]()

    def list_objects(self, _kind: str, _namespace: str) -> ObjectList:
        return ObjectList([claim(o, self.notes.get(f"data-pc-{o}")) for o in range(5)], "1")

    def merge_patch(self, _kind: str, _namespace: str, name: str, patch: Object, _dry_run: bool) -> None:
        if self.conflicts:
            self.conflicts -= 1
            raise Conflict("written meanwhile")
        self.notes[name] = patch["metadata"]["annotations"][DATA_ANNOTATION_KEY]


@pytest.mark.parametrize("conflicts", [0, 1, 2])
def test_the_claims_of_all_members_and_no_others_are_noted_once(conflicts: int) -> None:
    kube: t.Any = Claims(conflicts)
    names = ["data-pc-1", "data-pc-2", "data-pc-3"]
    wrote = data_annotations.build_pvc_annotations_from_members(three())
    assert pvc_writes.write_data_annotations(kube, "n", wrote) == names == sorted(kube.notes)
    assert pvc_writes.write_data_annotations(kube, "n", wrote) == []


def pod(ordinal: int, version: str, state: Object, **last: Object) -> Object:
    containers = [{"name": "placement-center", "image": f"r/pc:{version}"}]
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": f"data-pc-{ordinal}"}}, {"name": "x"}]
    status = {"name": "placement-center", "state": state, "lastState": last}
    return {
        "metadata": {"name": f"pc-{ordinal}", "uid": str(ordinal)},
        "spec": {"containers": containers, "volumes": volumes},
        "status": {"containerStatuses": [status]},
    }


def test_pods_that_go_have_written_where_their_server_ever_ran() -> None:
    there = [claim(0), claim(1, wrote("0.3.0", 5)), claim(2, wrote("0.3.0"))]
    waits: Object = {"waiting": {"reason": "ImagePullBackOff"}}
    pods = [
        pod(0, "0.4.0", {"running": {}}),
        pod(1, "0.4.0", waits, terminated={"exitCode": 1}),
        pod(2, "0.5.0", waits),
        pod(3, "0.4.0", {"running": {}}),
    ]
    found = data_annotations.build_pvc_annotations_from_pods(pods, there, PROFILES["contract"])
    assert found == {
        "data-pc-0": DataAnnotation("r/pc:0.4.0", 3),
        "data-pc-1": DataAnnotation("r/pc:0.4.0", 5),
    }


def test_an_image_is_noted_as_the_set_calls_it() -> None:
    """An admission that pulls from a mirror changes it in the pods alone."""
    seen = three()
    assert seen.sts is not None
    of_set = replace(seen.sts, image="r/pc:0.4.0", update_revision="rev")
    assert {
        note.image
        for note in data_annotations.build_pvc_annotations_from_members(replace(seen, sts=of_set)).values()
    } == {"r/pc:0.4.0"}
    older = replace(of_set, update_revision="next")
    unseen = replace(
        of_set, generation_observed=False
    )  # the revision that it tells is of the template before
    for each in (older, unseen):
        assert {
            note.image
            for note in data_annotations.build_pvc_annotations_from_members(replace(seen, sts=each)).values()
        } == {"img:1"}


@pytest.mark.parametrize(
    "there, replicas, members",
    [
        (1, 3, 0),  # a first deployment that never got on its feet
        (1, 1, 1),
        (1, 0, 1),
        (2, 3, 3),
        (3, 1, 3),
    ],
)
def test_a_cluster_has_as_many_members_as_its_set_wants_or_as_claims(
    there: int, replicas: int, members: int
) -> None:
    claims_there = [claim(ordinal) for ordinal in range(there)]
    runs = pod(0, "0.4.0", {"running": {}})
    live = {"metadata": {"name": "pc", "uid": "u"}, "spec": {"replicas": replicas, "template": runs}}
    found = data_annotations.build_pvc_annotations_from_pods(
        [runs], claims_there, PROFILES["contract"], live if replicas else None
    )
    assert found == {"data-pc-0": DataAnnotation("r/pc:0.4.0", members)}


STOPPED = [
    ("at the second, which has no volume", ["v", ""], 3, {}, 0, False),
    ("at the second of five, which has one", ["v", "v"], 5, {}, 0, False),
    ("at the last", ["v", "v", ""], 3, {}, 3, False),
    (
        "never: they have proven themselves, and lost their volumes",
        ["v", ""],
        3,
        {PVC_RECORD_ANNOTATION: "{}"},
        3,
        True,
    ),
]


@pytest.mark.parametrize(
    "volumes, replicas, notes, members, refused", [s[1:] for s in STOPPED], ids=[s[0] for s in STOPPED]
)
def test_the_first_members_of_a_deployment_that_stopped_lack_nobody(
    volumes: list[str], replicas: int, notes: Object, members: int, refused: bool
) -> None:
    there = [claim(ordinal, volume=volume) for ordinal, volume in enumerate(volumes)]
    runs = pod(0, "0.4.0", {"running": {}})
    meta = {"name": "pc", "uid": "u", "annotations": {PROFILE_ANNOTATION: "contract", **notes}}
    live = {"metadata": meta, "spec": {"replicas": replicas, "template": runs}}
    found = data_annotations.build_pvc_annotations_from_pods([runs], there, PROFILES["contract"], live)
    again = DataAnnotation("r/pc:0.4.0", members)
    assert found == {"data-pc-0": again}

    there[0] = claim(0, again._asdict())
    where = ClusterSpec("n", "pc", replicas, "cluster.local", PROFILES["contract"])
    assert (
        bool(
            leftover_volumes.check_leftover_storage(
                where, {each["metadata"]["name"]: each for each in there}, {}
            )
        )
        is refused
    )
    wanted = again._replace(members=replicas)
    assert not list(
        data_annotations.check_pvcs_can_be_reused(
            PROFILES["contract"], there[:1], wanted, is_image_explicit=False
        )
    )


def test_others_that_write_without_end_are_told() -> None:
    with pytest.raises(Conflict):
        pvc_writes.write_data_annotations(
            t.cast(t.Any, Claims(9)), "n", data_annotations.build_pvc_annotations_from_members(three())
        )


def test_what_is_not_noted_is_whatever_does_not_say_what_the_set_writes() -> None:
    containers = [{"name": "placement-center", "image": "r/pc:0.4.0"}]
    live = {
        "metadata": {"name": "pc"},
        "spec": {"replicas": 3, "template": {"spec": {"containers": containers}}},
    }
    there = {"data-pc-0": NOTED[0], "data-pc-1": claim(1, wrote("0.3.0"))}
    found = data_annotations.list_pvcs_needing_annotation(live, PROFILES["contract"], there)
    assert found == ["data-pc-1", "data-pc-2"]
