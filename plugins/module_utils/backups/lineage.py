# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a backup continues the data of an earlier backup. Does no I/O.

A *lineage* is a series of backups in which each one continues the previous one. A cluster that was recreated,
or restored from another backup than the last, starts a new lineage. Each manifest stores its lineage, because
retention may delete the backup that showed the break. Neither a backup's size nor its time shows a break, so
each backup writes its ID into the cluster's data, where the next backup looks for it.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ..records.manifest import Lineage, Manifest
from .manifests import StoredBackup


def find_previous(signed: Iterable[Manifest]) -> Manifest | None:
    """Return the manifest that was written last, of any backup method; None if there is none."""
    return max(signed, key=lambda manifest: (manifest.sequence, manifest.id), default=None)


def sort_newest_first(backups: Sequence[StoredBackup]) -> list[StoredBackup]:
    """Return the backups by their time. Within a lineage, the order of the runs wins over the clock."""
    by_time = sorted(backups, key=lambda backup: backup.id, reverse=True)
    places: dict[str, list[int]] = {}
    for index, backup in enumerate(by_time):
        if backup.is_readable and backup.manifest.lineage:
            places.setdefault(backup.manifest.lineage.id, []).append(index)
    for indexes in places.values():
        in_order = sorted((by_time[index] for index in indexes), key=lambda each: -each.manifest.sequence)
        for index, backup in zip(indexes, in_order, strict=True):
            by_time[index] = backup
    return by_time


def build_lineage(
    manifest: Manifest, previous: Manifest | None, has_previous_marker: bool = True, is_restored: bool = False
) -> Lineage:
    """Return the lineage of a new manifest.

    :param has_previous_marker: the cluster's data still has the ID that the previous backup wrote into it.
        Nothing else shows that the data was replaced on the same PVCs, and has then outgrown the old data.
    :param is_restored: the cluster was restored from the previous backup.
    """
    sequence = (previous.sequence if previous else 0) + 1
    is_continued = _is_restored_original if is_restored else _is_continuation
    if not (previous and has_previous_marker and is_continued(manifest, previous)):
        return Lineage(manifest.id, includes_unmarked=False, sequence=sequence)
    if previous.lineage:
        return replace(previous.lineage, sequence=sequence)
    return Lineage(previous.id, includes_unmarked=True, sequence=sequence)


def is_same_lineage(latest: Manifest, earlier: Manifest) -> bool:
    """Return whether the backup that was just created may replace an earlier one. If in doubt, it may not."""
    if latest.lineage is None:
        return False
    if earlier.lineage:
        return earlier.lineage.id == latest.lineage.id
    return latest.lineage.includes_unmarked and _is_continuation(latest, earlier)


def _is_continuation(later: Manifest, earlier: Manifest) -> bool:
    """Return whether a member still has its PVC, and no raft group's commit index has decreased.

    The StatefulSet's UID is no evidence: ``expand`` changes that UID, and ``restore`` does not.
    """
    has_same_pvc = not _collect_pvc_uids(later).isdisjoint(_collect_pvc_uids(earlier))
    return has_same_pvc and _has_all_entries(later, earlier)


def _is_restored_original(later: Manifest, restored: Manifest) -> bool:
    """Return whether a restored cluster has replaced the original. A clone must not expire its backups."""
    is_same_place = bool(restored.cluster.uid) and later.cluster.uid == restored.cluster.uid
    return (is_same_place or restored.moved) and _has_all_entries(later, restored)


def _has_all_entries(later: Manifest, earlier: Manifest) -> bool:
    return all(later.fence.get(group, -1) >= index for group, index in earlier.fence.items())


def _collect_pvc_uids(manifest: Manifest) -> set[str]:
    """Return the UIDs of the members' PVCs. Up to version 0.2.0, a manifest names only the copied PVCs."""
    copied = (volume.source.claim_uid for volume in manifest.member_volumes)
    return {*copied, *manifest.cluster.pvc_uids} - {""}
