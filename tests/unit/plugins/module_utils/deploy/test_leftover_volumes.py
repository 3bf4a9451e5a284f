# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left of a cluster whose set is gone is met whole, or not at all: nobody starts empty beside it."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.storage import leftover_volumes
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)

from tests.messages import mentions

Object = dict[str, t.Any]
WHERE = settings.ClusterSpec("n", "pc", 3, "cluster.local", PROFILES["contract"])
RETAIN = {"persistentVolumeReclaimPolicy": "Retain"}


def volume(name: str, ordinal: int, at: int = 0, **change: t.Any) -> Object:
    ref = {"namespace": "n", "name": f"data-pc-{ordinal}", "uid": "old", **change.pop("ref", {})}
    notes = {"pv.kubernetes.io/provisioned-by": "ebs.csi.aws.com"}
    meta = {"name": name, "creationTimestamp": f"2026-12-0{at + 1}T00:00:00Z", "annotations": notes}
    return {"metadata": {**meta, **change.pop("meta", {})}, "spec": {**RETAIN, "claimRef": ref, **change}}


WAITS = {"uid": None}


@pytest.mark.parametrize(
    "volumes, found",
    [
        (
            [volume("a", 0), volume("b", 1)],
            {
                "data-pc-0": leftover_volumes.LeftoverVolume("a"),
                "data-pc-1": leftover_volumes.LeftoverVolume("b"),
            },
        ),
        (
            [volume("new", 0, at=2), volume("old", 0, at=1)],
            {"data-pc-0": leftover_volumes.LeftoverVolume("new")},
        ),
        (
            [volume("a", 0, ref=WAITS), volume("b", 0, at=1)],
            {"data-pc-0": leftover_volumes.LeftoverVolume("a", awaits_new_pvc=True)},
        ),
        ([volume("made by hand", 0, ref=WAITS, meta={"annotations": None})], {}),
        ([volume("given up", 0, meta={"annotations": {names.RETIRED_VOLUME_ANNOTATION: "old"}})], {}),
        (
            [volume("used since", 0, meta={"annotations": {names.RETIRED_VOLUME_ANNOTATION: "older"}})],
            {"data-pc-0": leftover_volumes.LeftoverVolume("used since")},
        ),
        ([volume("goes with its claim", 0, persistentVolumeReclaimPolicy="Delete")], {}),
        ([volume("goes now", 0, meta={"deletionTimestamp": "now"})], {}),
        ([volume("of another namespace", 0, ref={"namespace": "m"})], {}),
        ([volume("of no member", 3), volume("of a claim that is there", 2)], {}),
        ([{"metadata": {"name": "free"}, "spec": RETAIN}], {}),
    ],
)
def test_volumes_that_members_would_miss(
    volumes: list[Object], found: dict[str, leftover_volumes.LeftoverVolume]
) -> None:
    assert leftover_volumes.find_leftover_volumes(WHERE, {"data-pc-2"}, volumes) == found


def claim(ordinal: int, members: int = 0, phase: str = "Bound", **meta: t.Any) -> Object:
    notes = {DATA_ANNOTATION_KEY: json.dumps({"image": "r/pc:0.4.0", "members": members})} if members else {}
    spec = {"volumeName": "" if phase == "Pending" else f"v{ordinal}"}
    named = {"name": f"data-pc-{ordinal}", "annotations": notes, **meta}
    return {"metadata": named, "spec": spec, "status": {"phase": phase}}


GOING = {"deletionTimestamp": "now"}
# What is there, the volumes of claims that are not, and the reason against starting on it.
CASES: dict[str, tuple[list[Object], dict[int, leftover_volumes.LeftoverVolume], str]] = {
    "nothing": ([], {}, ""),
    "all claims": ([claim(o, 3) for o in range(3)], {}, ""),
    "the first claim is gone": ([claim(1), claim(2)], {}, "claim_missing"),
    "one between is gone": ([claim(0), claim(2)], {}, "claim_missing"),
    "the last is gone, a majority is there": ([claim(0, 3), claim(1, 3)], {}, ""),
    "two of three are gone": ([claim(0, 3)], {}, "claim_missing"),
    "only the first was ever made": ([claim(0)], {}, ""),
    "claims that never had a volume": ([claim(1, phase="Pending")], {}, ""),
    "a claim goes": ([claim(0, 3, **GOING), claim(1, 3), claim(2, 3)], {}, "claim_terminating"),
    "a claim has lost its volume": ([claim(0), claim(1, phase="Lost"), claim(2)], {}, "claim_lost"),
    "all claims are gone, their volumes are not": (
        [],
        {o: leftover_volumes.LeftoverVolume(f"v{o}") for o in range(3)},
        "volumes_left",
    ),
    "one claim is gone, its volume is not": (
        [claim(0), claim(1)],
        {2: leftover_volumes.LeftoverVolume("v2")},
        "volumes_left",
    ),
    "a first deployment has left a volume": ([], {0: leftover_volumes.LeftoverVolume("v0")}, ""),
    "volumes wait for new claims": (
        [],
        {o: leftover_volumes.LeftoverVolume(f"v{o}", awaits_new_pvc=True) for o in range(3)},
        "",
    ),
    "one waits, and completes them": (
        [claim(0, 3), claim(2, 3)],
        {1: leftover_volumes.LeftoverVolume("v1", awaits_new_pvc=True)},
        "",
    ),
}


@pytest.mark.parametrize("there, gone, reason", CASES.values(), ids=CASES)
def test_who_would_start_empty_beside_data_is_refused(
    there: list[Object], gone: dict[int, leftover_volumes.LeftoverVolume], reason: str
) -> None:
    claims = {each["metadata"]["name"]: each for each in there}
    volumes = {f"data-pc-{ordinal}": each for ordinal, each in gone.items()}
    found = leftover_volumes.check_leftover_storage(WHERE, claims, volumes)
    assert [each.reason for each in found] == [reason] * bool(reason)


@pytest.mark.parametrize("finalizer, ours", [(names.GUARD_FINALIZER, True), ("somebody.example/x", False)])
def test_what_to_do_about_a_claim_that_goes_depends_on_who_keeps_it(finalizer: str, ours: bool) -> None:
    (found,) = leftover_volumes.check_leftover_storage(
        WHERE, {"data-pc-0": claim(0, finalizers=[finalizer], **GOING)}, {}
    )
    assert finalizer in str(found) and found.hint and mentions(found.hint, "recover") is ours


def test_a_single_member_is_a_cluster_too() -> None:
    alone = settings.ClusterSpec("n", "pc", 1, "cluster.local", PROFILES["contract"])
    (found,) = leftover_volumes.check_leftover_storage(
        alone, {}, {"data-pc-0": leftover_volumes.LeftoverVolume("v0")}
    )
    assert found.reason == "volumes_left" and "kubectl patch pv v0 -p" in found.hint


def test_a_set_that_was_scaled_away_says_first_what_it_lacks() -> None:
    claims = {f"data-pc-{o}": claim(o, 3) for o in (1, 2)}
    assert [
        each.reason for each in leftover_volumes.iter_replica_count_change_errors(WHERE, 0, claims, {})
    ] == [
        "claim_missing",
        "replicas_changed",
    ]
    assert [
        each.reason for each in leftover_volumes.iter_replica_count_change_errors(WHERE, 5, claims, {})
    ] == ["replicas_changed"]
