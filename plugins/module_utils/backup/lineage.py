# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a backup continues the data of an earlier backup. Does no I/O.

A *lineage* is a series of backups in which each one continues the previous one. A cluster that was recreated
or restored starts a new lineage. Each manifest stores its lineage, because retention may delete the backup
that showed the break. Neither a backup's size nor its time shows a break, so each backup writes its ID into
the cluster's data, where the next backup looks for it.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..untrusted import is_dict_with_value_types
from . import manifests
from .manifests import StoredBackup


def get_sequence(manifest: Object) -> int:
    """Return a number that grows with every backup, whatever the clock shows; 0 if the manifest has none."""
    return int(manifest.get("lineage", {}).get("sequence", 0))


def find_previous(signed: t.Iterable[Object]) -> Object | None:
    """Return the manifest that was written last, of any backup method; None if there is none."""
    return max(signed, key=lambda manifest: (get_sequence(manifest), manifest["id"]), default=None)


def sort_newest_first(backups: t.Sequence[StoredBackup]) -> list[StoredBackup]:
    """Return the backups by their time. Within a lineage, the order of the runs wins over the clock."""
    by_time = sorted(backups, key=lambda backup: backup.id, reverse=True)
    places: dict[str, list[int]] = {}
    for index, backup in enumerate(by_time):
        if is_dict_with_value_types(lineage := backup.manifest.get("lineage"), {"id": str, "sequence": int}):
            places.setdefault(lineage["id"], []).append(index)
    for indexes in places.values():
        in_order = sorted(
            (by_time[index] for index in indexes), key=lambda each: -get_sequence(each.manifest)
        )
        for index, backup in zip(indexes, in_order, strict=True):
            by_time[index] = backup
    return by_time


def build_lineage(manifest: Object, previous: Object | None, has_previous_marker: bool = True) -> Object:
    """Return the value of a new manifest's key ``lineage``.

    :param has_previous_marker: the cluster's data still has the ID that the previous backup wrote into it.
        Nothing else shows that the data was replaced on the same PVCs, and has then outgrown the old data.
    """
    if previous and has_previous_marker and _is_continuation(manifest, previous):
        lineage = previous.get("lineage") or {"id": previous["id"], "includes_unmarked": True}
    else:
        lineage = {"id": manifest["id"], "includes_unmarked": False}
    return {**lineage, "sequence": get_sequence(previous or {}) + 1}


def is_same_lineage(latest: Object, earlier: Object) -> bool:
    """Return whether the backup that was just created may replace an earlier one. If in doubt, it may not."""
    if "lineage" in earlier:
        return bool(earlier["lineage"]["id"] == latest["lineage"]["id"])
    # Neither ``recover`` nor the versions up to 0.2.0 mark their manifests with a lineage.
    return bool(latest["lineage"]["includes_unmarked"]) and _is_continuation(latest, earlier)


def _is_continuation(later: Object, earlier: Object) -> bool:
    """Return whether a member still has its PVC, and no raft group's commit index has decreased.

    The StatefulSet's UID is no evidence: ``expand`` changes that UID, and ``restore`` does not.
    """
    return not _collect_pvc_uids(later).isdisjoint(_collect_pvc_uids(earlier)) and all(
        later["fence"].get(group, -1) >= index for group, index in earlier["fence"].items()
    )


def _collect_pvc_uids(manifest: Object) -> set[str]:
    """Return the UIDs of the members' PVCs. Up to version 0.2.0, a manifest names only the copied PVCs."""
    copied = (volume["source"].get("claim_uid", "") for volume in manifests.list_member_volumes(manifest))
    return {*copied, *manifest["cluster"].get("pvc_uids", ())} - {""}
