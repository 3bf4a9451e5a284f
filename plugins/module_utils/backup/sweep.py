# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objects with a backup's labels stay, because a finished backup is made of them.

A paper in the cluster can be written by whoever may edit ConfigMaps. So one that is signed keeps what it
names, wherever it was read, and one that is not takes nothing away.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from . import manifest
from .manifest import BACKUP, BESIDE, Keys, Stored
from .methods import METHODS

SNAPSHOTS = ("VolumeSnapshot", "VolumeSnapshotContent")
KINDS = ("Job", "Pod", "PersistentVolumeClaim", *SNAPSHOTS, "ConfigMap")  # in the order in which they may go


class Protected:
    """What the finished backups of a cluster are.

    :param papers: every one that is known, of one backup from several places too. :param made: the objects
        that are asked about.
    """

    def __init__(
        self, name: str, papers: t.Iterable[Stored], known: Keys | None, made: t.Iterable[Object]
    ) -> None:
        self._name = name
        finished = [paper for paper in papers if paper.finished]
        signed = [paper for paper in finished if not manifest.verify(paper.paper, paper.seal, known)]
        self._places = [
            manifest.location(each) for paper in signed for each in manifest.list_volumes(paper.paper)
        ]

        # Not of a backup that has a signed one: what that does not name is a spoilt copy.
        believed = {paper.id for paper in signed}
        self._doubted = {paper.id for paper in finished} - believed
        self._newer = {paper.id for paper in finished if _method(paper) not in ("", *METHODS)}
        self._beside = {_snapshot_of(each) for each in made if _has_manifest(each)}

    def holds(self, obj: Object) -> bool:
        """Does it stay?"""
        kind = obj["kind"]
        meta = obj["metadata"]
        backup = meta["labels"][BACKUP]
        part = manifest.part_of(self._name, meta["name"])

        if kind == "ConfigMap":
            return part == ""
        if kind == "PersistentVolumeClaim" and not part:
            return True  # it has the labels, and a name that no backup gives
        if backup in self._newer:
            return True  # nobody here knows what its method needs
        if kind in SNAPSHOTS and (_snapshot_of(obj) in self._beside or backup in self._doubted):
            return True
        return any(method in METHODS and METHODS[method].holds(where, obj) for method, where in self._places)


def _method(paper: Stored) -> str:
    """The method that a paper names, be it signed or not."""
    found = paper.paper.get("data")
    return str(next(iter(found), "")) if isinstance(found, dict) else ""


def _has_manifest(obj: Object) -> bool:
    return obj["kind"] == "VolumeSnapshotContent" and BESIDE in (obj["metadata"].get("annotations") or {})


def _snapshot_of(obj: Object) -> str:
    """The name of the VolumeSnapshot that an object is, or stands for."""
    found = obj["metadata"] if obj["kind"] == "VolumeSnapshot" else obj["spec"]["volumeSnapshotRef"]
    return str(found.get("name", ""))
