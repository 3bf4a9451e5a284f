# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leftover PVCs and volumes of a deleted StatefulSet: no member may start empty next to existing data."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    leftover_volumes,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

Object = dict[str, t.Any]
CLUSTER = settings.ClusterSpec("n", "pc", 3, "cluster.local", PROFILES["contract"])
RETAIN = {"persistentVolumeReclaimPolicy": "Retain"}


def build_pv(name: str, ordinal: int, at: int = 0, **change: t.Any) -> Object:
    ref = {"namespace": "n", "name": f"data-pc-{ordinal}", "uid": "old", **change.pop("ref", {})}
    annotations = {"pv.kubernetes.io/provisioned-by": "ebs.csi.aws.com"}
    meta = {"name": name, "creationTimestamp": f"2026-12-0{at + 1}T00:00:00Z", "annotations": annotations}
    return {"metadata": {**meta, **change.pop("meta", {})}, "spec": {**RETAIN, "claimRef": ref, **change}}


UNBOUND_REF = {"uid": None}


@pytest.mark.parametrize(
    "volumes, expected",
    [
        (
            [build_pv("a", 0), build_pv("b", 1)],
            {
                "data-pc-0": leftover_volumes.LeftoverVolume("a"),
                "data-pc-1": leftover_volumes.LeftoverVolume("b"),
            },
        ),
        (
            [build_pv("new", 0, at=2), build_pv("old", 0, at=1)],
            {"data-pc-0": leftover_volumes.LeftoverVolume("new")},
        ),
        (
            [build_pv("a", 0, ref=UNBOUND_REF), build_pv("b", 0, at=1)],
            {"data-pc-0": leftover_volumes.LeftoverVolume("a", awaits_new_pvc=True)},
        ),
        ([build_pv("made by hand", 0, ref=UNBOUND_REF, meta={"annotations": None})], {}),
        ([build_pv("given up", 0, meta={"annotations": {names.RETIRED_VOLUME_ANNOTATION: "old"}})], {}),
        (
            [build_pv("used since", 0, meta={"annotations": {names.RETIRED_VOLUME_ANNOTATION: "older"}})],
            {"data-pc-0": leftover_volumes.LeftoverVolume("used since")},
        ),
        ([build_pv("deleted with its PVC", 0, persistentVolumeReclaimPolicy="Delete")], {}),
        ([build_pv("being deleted", 0, meta={"deletionTimestamp": "now"})], {}),
        ([build_pv("of another namespace", 0, ref={"namespace": "m"})], {}),
        ([build_pv("of no member", 3), build_pv("of an existing PVC", 2)], {}),
        ([{"metadata": {"name": "free"}, "spec": RETAIN}], {}),
    ],
)
def test_leftover_volumes_are_the_retained_volumes_of_deleted_member_pvcs(
    volumes: list[Object], expected: dict[str, leftover_volumes.LeftoverVolume]
) -> None:
    assert leftover_volumes.find_leftover_volumes(CLUSTER, {"data-pc-2"}, volumes) == expected


def build_pvc(ordinal: int, members: int = 0, phase: str = "Bound", **meta: t.Any) -> Object:
    annotations = (
        {DATA_ANNOTATION_KEY: json.dumps({"image": "r/pc:0.4.0", "members": members})} if members else {}
    )
    spec = {"volumeName": "" if phase == "Pending" else f"v{ordinal}"}
    metadata = {"name": f"data-pc-{ordinal}", "annotations": annotations, **meta}
    return {"metadata": metadata, "spec": spec, "status": {"phase": phase}}


TERMINATING = {"deletionTimestamp": "now"}
# The existing PVCs, the volumes of deleted PVCs, and the reason code that prevents a start.
CASES: dict[str, tuple[list[Object], dict[int, leftover_volumes.LeftoverVolume], str]] = {
    "nothing": ([], {}, ""),
    "all PVCs exist": ([build_pvc(o, 3) for o in range(3)], {}, ""),
    "first PVC is missing": ([build_pvc(1), build_pvc(2)], {}, "claim_missing"),
    "middle PVC is missing": ([build_pvc(0), build_pvc(2)], {}, "claim_missing"),
    "last PVC is missing, a majority exists": ([build_pvc(0, 3), build_pvc(1, 3)], {}, ""),
    "two of three PVCs are missing": ([build_pvc(0, 3)], {}, "claim_missing"),
    "only the first PVC was ever created": ([build_pvc(0)], {}, ""),
    "PVC that never had a volume": ([build_pvc(1, phase="Pending")], {}, ""),
    "a PVC is Terminating": (
        [build_pvc(0, 3, **TERMINATING), build_pvc(1, 3), build_pvc(2, 3)],
        {},
        "claim_terminating",
    ),
    "a PVC has lost its volume": ([build_pvc(0), build_pvc(1, phase="Lost"), build_pvc(2)], {}, "claim_lost"),
    "all PVCs are deleted, their volumes remain": (
        [],
        {o: leftover_volumes.LeftoverVolume(f"v{o}") for o in range(3)},
        "volumes_left",
    ),
    "one PVC is deleted, its volume remains": (
        [build_pvc(0), build_pvc(1)],
        {2: leftover_volumes.LeftoverVolume("v2")},
        "volumes_left",
    ),
    "a first deployment has left a volume": ([], {0: leftover_volumes.LeftoverVolume("v0")}, ""),
    "volumes are reserved for new PVCs": (
        [],
        {o: leftover_volumes.LeftoverVolume(f"v{o}", awaits_new_pvc=True) for o in range(3)},
        "",
    ),
    "a volume is reserved for the only missing PVC": (
        [build_pvc(0, 3), build_pvc(2, 3)],
        {1: leftover_volumes.LeftoverVolume("v1", awaits_new_pvc=True)},
        "",
    ),
}


@pytest.mark.parametrize("existing_pvcs, leftovers, reason", CASES.values(), ids=CASES)
def test_deploy_refuses_when_a_member_would_start_empty_next_to_existing_data(
    existing_pvcs: list[Object], leftovers: dict[int, leftover_volumes.LeftoverVolume], reason: str
) -> None:
    pvcs = {each["metadata"]["name"]: each for each in existing_pvcs}
    volumes = {f"data-pc-{ordinal}": each for ordinal, each in leftovers.items()}
    errors = leftover_volumes.check_leftover_storage(CLUSTER, pvcs, volumes)
    assert [each.reason for each in errors] == [reason] * bool(reason)


@pytest.mark.parametrize(
    "finalizer, is_guard", [(names.GUARD_FINALIZER, True), ("somebody.example/x", False)]
)
def test_hint_for_a_terminating_pvc_suggests_recover_only_if_the_finalizer_is_this_collections(
    finalizer: str, is_guard: bool
) -> None:
    (error,) = leftover_volumes.check_leftover_storage(
        CLUSTER, {"data-pc-0": build_pvc(0, finalizers=[finalizer], **TERMINATING)}, {}
    )
    assert finalizer in str(error) and error.hint and mentions(error.hint, "recover") is is_guard


def test_leftover_volume_of_a_single_member_cluster_is_refused() -> None:
    cluster = settings.ClusterSpec("n", "pc", 1, "cluster.local", PROFILES["contract"])
    (error,) = leftover_volumes.check_leftover_storage(
        cluster, {}, {"data-pc-0": leftover_volumes.LeftoverVolume("v0")}
    )
    assert error.reason == "volumes_left" and "kubectl patch pv v0 -p" in error.hint


def test_statefulset_scaled_to_zero_reports_a_missing_pvc_before_the_replica_change() -> None:
    pvcs = {f"data-pc-{o}": build_pvc(o, 3) for o in (1, 2)}
    assert [
        each.reason for each in leftover_volumes.iter_replica_count_change_errors(CLUSTER, 0, pvcs, {})
    ] == [
        "claim_missing",
        "replicas_changed",
    ]
    assert [
        each.reason for each in leftover_volumes.iter_replica_count_change_errors(CLUSTER, 5, pvcs, {})
    ] == ["replicas_changed"]
