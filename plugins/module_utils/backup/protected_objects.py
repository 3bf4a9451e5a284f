# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objects with a backup's labels stay, because a finished backup is made of them.

A paper in the cluster can be written by whoever may edit ConfigMaps. So one that is signed keeps what it
names, wherever it was read, and one that is not takes nothing away.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from . import manifests
from .manifests import BACKUP_LABEL, MANIFEST_ANNOTATION, SigningKeys, StoredBackup
from .methods import METHODS

SNAPSHOT_KINDS = ("VolumeSnapshot", "VolumeSnapshotContent")
KINDS_IN_DELETION_ORDER = (
    "Job",
    "Pod",
    "PersistentVolumeClaim",
    *SNAPSHOT_KINDS,
    "ConfigMap",
)  # in the order in which they may go


class ProtectedObjects:
    """What the finished backups of a cluster are.

    :param papers: every one that is known, of one backup from several places too. :param made: the objects
        that are asked about.
    """

    def __init__(
        self, name: str, papers: t.Iterable[StoredBackup], known: SigningKeys | None, made: t.Iterable[Object]
    ) -> None:
        self._cluster_name = name
        finished = [paper for paper in papers if paper.is_finished]
        signed = [
            paper
            for paper in finished
            if not manifests.find_signature_problem(paper.manifest, paper.signature, known)
        ]
        self._signed_locations = [
            manifests.read_storage_location(each)
            for paper in signed
            for each in manifests.list_volumes(paper.manifest)
        ]

        # Not of a backup that has a signed one: what that does not name is a spoilt copy.
        believed = {paper.id for paper in signed}
        self._unsigned_backup_ids = {paper.id for paper in finished} - believed
        self._unknown_method_backup_ids = {
            paper.id for paper in finished if _read_method_name(paper) not in ("", *METHODS)
        }
        self._snapshots_with_manifest = {
            _read_snapshot_name(each) for each in made if _has_manifest_annotation(each)
        }

    def is_protected(self, obj: Object) -> bool:
        """Does it stay?"""
        kind = obj["kind"]
        meta = obj["metadata"]
        backup = meta["labels"][BACKUP_LABEL]
        part = manifests.parse_object_name_suffix(self._cluster_name, meta["name"])

        if kind == "ConfigMap":
            return part == ""
        if kind == "PersistentVolumeClaim" and not part:
            return True  # it has the labels, and a name that no backup gives
        if backup in self._unknown_method_backup_ids:
            return True  # nobody here knows what its method needs
        if kind in SNAPSHOT_KINDS and (
            _read_snapshot_name(obj) in self._snapshots_with_manifest or backup in self._unsigned_backup_ids
        ):
            return True
        return any(
            method in METHODS and METHODS[method].is_part_of_copy(where, obj)
            for method, where in self._signed_locations
        )


def _read_method_name(paper: StoredBackup) -> str:
    """The method that a paper names, be it signed or not."""
    found = paper.manifest.get("data")
    return str(next(iter(found), "")) if isinstance(found, dict) else ""


def _has_manifest_annotation(obj: Object) -> bool:
    return obj["kind"] == "VolumeSnapshotContent" and MANIFEST_ANNOTATION in (
        obj["metadata"].get("annotations") or {}
    )


def _read_snapshot_name(obj: Object) -> str:
    """The name of the VolumeSnapshot that an object is, or stands for."""
    found = obj["metadata"] if obj["kind"] == "VolumeSnapshot" else obj["spec"]["volumeSnapshotRef"]
    return str(found.get("name", ""))
