# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``destroy`` lists each PVC and PersistentVolume that it keeps exactly once."""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.destroy.cluster_objects import (
    filter_retained_volumes,
    format_summary_of_kept_objects,
    list_kept_pvcs_and_volumes,
)

from tests.support.messages import mentions

Object = dict[str, t.Any]


def build_pv(
    name: str, pvc_name: str, reclaim: str = "Retain", namespace: str = "n", at: str = "2026-11-30T10:00:00Z"
) -> Object:
    spec = {"claimRef": {"name": pvc_name, "namespace": namespace}, "persistentVolumeReclaimPolicy": reclaim}
    return {"metadata": {"name": name, "creationTimestamp": at}, "spec": spec}


def build_pvc(name: str, volume_name: str = "") -> Object:
    return {"metadata": {"name": name}, "spec": {"volumeName": volume_name} if volume_name else {}}


def test_retained_volumes_are_the_retain_pvs_of_the_cluster_pvcs_oldest_first() -> None:
    volumes = [
        build_pv("late", "data-pc-3", at="2026-11-30T11:00:00Z"),
        build_pv("early", "data-pc-3"),
        build_pv("goes", "data-pc-2", reclaim="Delete"),
        build_pv("elsewhere", "data-pc-3", namespace="m"),
        build_pv("another", "data-other-3"),
        {"metadata": {"name": "free"}, "spec": {"persistentVolumeReclaimPolicy": "Retain"}},
    ]
    retained = filter_retained_volumes(volumes, "n", lambda name: name.startswith("data-pc-"))
    assert list(retained.items()) == [("early", "data-pc-3"), ("late", "data-pc-3")]


def test_kept_objects_include_each_unbound_pvc_and_each_released_volume() -> None:
    pvcs = [build_pvc("data-pc-1", "v1"), build_pvc("data-pc-2"), build_pvc("data-pc-3")]
    assert list_kept_pvcs_and_volumes(pvcs, {"v1": "data-pc-1", "old": "data-pc-3"}) == [
        {"claim": "data-pc-1", "volume": "v1"},
        {"claim": "data-pc-2", "volume": ""},
        {"claim": "data-pc-3", "volume": ""},
        {"claim": "data-pc-3", "volume": "old"},
    ]


def test_destroy_summary_lists_kept_objects_and_mentions_backups_and_receipts() -> None:
    summary = format_summary_of_kept_objects(
        [{"claim": "data-pc-1", "volume": "v1"}, {"claim": "data-pc-2", "volume": ""}], ["pc-admin"]
    )
    assert mentions(
        summary, "PersistentVolume v1 (data of data-pc-1), PVC data-pc-2, pc-admin", "Backups", "receipts"
    )
    assert mentions(format_summary_of_kept_objects([], []), "Backups", "receipts")
