# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which objects with backup labels belong to a finished backup and must not be deleted.

Anyone who may edit ConfigMaps can write a manifest in the cluster. A signed manifest therefore protects the
objects that it names, wherever it was found, and an unsigned or unreadable manifest never causes a deletion.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..base.aliases import Object
from ..k8s.objects import get_annotations
from ..records.names import BACKUP_LABEL, parse_object_name_suffix
from ..records.signed_manifest import SigningKeys
from .manifests import MANIFEST_ANNOTATION, StoredBackup
from .methods import METHODS

SNAPSHOT_KINDS = ("VolumeSnapshot", "VolumeSnapshotContent")
KINDS_IN_DELETION_ORDER = ("Job", "Pod", "PersistentVolumeClaim", *SNAPSHOT_KINDS, "ConfigMap")


class ProtectedObjects:
    """The Kubernetes objects that store a cluster's finished backups, and that cleanup must not delete.

    :param backups: all known backups. A backup that was found in several locations may appear several times.
    :param objects: the objects that will be passed to ``is_protected``.
    """

    def __init__(
        self,
        cluster_name: str,
        backups: Iterable[StoredBackup],
        signing_keys: SigningKeys | None,
        objects: Iterable[Object],
    ) -> None:
        self._cluster_name = cluster_name
        finished = [backup for backup in backups if backup.is_finished]
        signed = [backup for backup in finished if not backup.stored.find_problem(signing_keys)]
        self._signed_volumes = [volume for backup in signed for volume in backup.manifest.volumes]

        # Excludes backups that also have a signed manifest. A snapshot missing from that manifest is a
        # discarded attempt.
        signed_ids = {backup.id for backup in signed}
        self._unsigned_backup_ids = {backup.id for backup in finished} - signed_ids
        self._unsupported_backup_ids = {backup.id for backup in finished if _is_unsupported(backup)}
        self._snapshots_with_manifest = {
            _read_snapshot_name(obj) for obj in objects if _has_manifest_annotation(obj)
        }

    def is_protected(self, obj: Object) -> bool:
        """Return whether the cleanup of leftover backup objects must keep this object."""
        kind = obj["kind"]
        metadata = obj["metadata"]
        backup_id = metadata["labels"][BACKUP_LABEL]
        suffix = parse_object_name_suffix(self._cluster_name, metadata["name"])

        if kind == "ConfigMap":
            return suffix == ""
        if kind == "PersistentVolumeClaim" and not suffix:
            return True  # the PVC has backup labels, but no backup creates a PVC with this name
        if backup_id in self._unsupported_backup_ids:
            return True  # this version cannot tell which objects the backup needs
        if kind in SNAPSHOT_KINDS and (
            _read_snapshot_name(obj) in self._snapshots_with_manifest
            or backup_id in self._unsigned_backup_ids
        ):
            return True
        return any(
            volume.storage_method in METHODS
            and METHODS[volume.storage_method].is_part_of_copy(volume.location, obj)
            for volume in self._signed_volumes
        )


def _is_unsupported(backup: StoredBackup) -> bool:
    """Return whether the manifest has an unknown schema or storage method. Its signature is not checked."""
    if backup.is_readable:
        return backup.manifest.storage_method not in ("", *METHODS)
    return backup.stored.find_problem(None) == "manifest_unknown_schema"


def _has_manifest_annotation(obj: Object) -> bool:
    return obj["kind"] == "VolumeSnapshotContent" and MANIFEST_ANNOTATION in get_annotations(obj)


def _read_snapshot_name(obj: Object) -> str:
    """Return the name of a VolumeSnapshot, given the snapshot itself or its VolumeSnapshotContent."""
    reference = obj["metadata"] if obj["kind"] == "VolumeSnapshot" else obj["spec"]["volumeSnapshotRef"]
    return str(reference.get("name", ""))
