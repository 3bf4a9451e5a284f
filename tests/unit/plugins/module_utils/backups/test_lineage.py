# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups of a recreated or restored cluster never make the earlier backups expire."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import catalog, lineage
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import Manifest

from tests.support.manifests import build_manifest


def run_backups(history: str) -> list[int]:
    """Back up with ``keep_last=1`` in each state of the cluster, and return the numbers of the kept backups.

    A state is ``PVCS:COMMIT_INDEX``. Each letter is a PVC's UID, and the first PVC is copied. The prefix
    ``old-`` stands for a backup by version 0.2.0, without retention.
    """
    stored: list[Manifest] = []
    for number, state in enumerate(history.split()):
        pvcs, index = state.removeprefix("old-").split(":")
        manifest = build_manifest(
            source={"claim_uid": pvcs[0]},
            created=f"2026-11-20T12:0{number}:00Z",
            fence={"a": 1, "b": int(index)},
        )
        manifest = replace(manifest, id=str(number))
        if state.startswith("old-"):
            stored.append(manifest)
            continue
        manifest = replace(manifest, cluster=replace(manifest.cluster, pvc_uids=tuple(pvcs)))
        manifest = replace(manifest, lineage=lineage.build_lineage(manifest, stored[-1] if stored else None))
        stored.append(manifest)
        candidates = [
            catalog.RetentionCandidate(each.id, each.created, is_verified=True)
            for each in stored
            if lineage.is_same_lineage(manifest, each)
        ]
        expired = catalog.select_expired_backup_ids(candidates, catalog.RetentionPolicy(keep_last=1))
        stored = [each for each in stored if each.id not in expired]
    return [int(each.id) for each in stored]


CASES = {
    "an idle cluster": ("abc:5 abc:5 abc:6", [2]),
    "another member is copied": ("abc:5 bca:6", [1]),
    "every member is replaced in turn": ("abc:5 xbc:6 xyc:7 xyz:8", [3]),
    "recreated": ("abc:300 xyz:5", [0, 1]),
    "recreated, with more writes than before": ("abc:300 xyz:900", [0, 1]),
    "the new cluster's own backups expire": ("abc:300 xyz:5 xyz:6 xyz:900", [0, 3]),
    "recreated and then restored": ("abc:300 xyz:5 klm:301 klm:302", [0, 1, 3]),
    "emptied on the same PVCs, then written to": ("abc:300 abc:5 abc:400 abc:500", [0, 3]),
    "backups of 0.2.0 expire": ("old-abc:5 old-bca:6 cab:7", [2]),
    "recreated after a backup of 0.2.0": ("old-abc:300 xyz:900 xyz:901", [0, 2]),
    "recreated between backups of 0.2.0": ("old-abc:300 old-xyz:5 xyz:900", [0, 2]),
    "emptied after a backup of 0.2.0": ("old-abc:300 abc:5 abc:400 abc:500", [0, 3]),
    "the versions take turns": ("old-abc:5 abc:300 old-xyz:5 xyz:900", [1, 3]),
}


@pytest.mark.parametrize("history, kept", CASES.values(), ids=CASES)
def test_retention_keeps_the_backups_taken_before_the_cluster_was_recreated_emptied_or_restored(
    history: str, kept: list[int]
) -> None:
    assert run_backups(history) == kept


@pytest.mark.parametrize(
    "cluster_uid, moved, index, is_continued",
    [("old", False, 6, True), ("new", True, 6, True), ("new", False, 6, False), ("old", False, 4, False)],
    ids=["in place", "moved", "a clone", "with fewer entries"],
)
def test_cluster_that_was_restored_from_the_last_backup_continues_its_lineage_unless_it_is_a_clone(
    cluster_uid: str, moved: bool, index: int, is_continued: bool
) -> None:
    def build(name: str, uid: str, commit_index: int) -> Manifest:
        manifest = build_manifest(source={"claim_uid": name}, fence={"a": commit_index})
        return replace(manifest, id=name, cluster=replace(manifest.cluster, uid=uid, pvc_uids=(name,)))

    restored, later = replace(build("first", "old", 5), moved=moved), build("second", cluster_uid, index)
    restored = replace(restored, lineage=lineage.build_lineage(restored, None))
    assert (lineage.build_lineage(later, restored, is_restored=True).id == "first") is is_continued
