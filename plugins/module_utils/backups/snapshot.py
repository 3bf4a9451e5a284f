# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup method that keeps the VolumeSnapshot itself as the stored copy."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.options import ModuleOptions
from ..cluster.names import is_terminating
from ..copies.job_runner import JobRunner
from ..copies.verification import list_files_with_hashes
from ..k8s.client import Kube
from ..k8s.rbac import table
from ..k8s.rbac.check import require_permissions
from ..k8s.rbac.model import Target
from ..k8s.storage.snapshots import VolumeSnapshotClient, get_snapshot_handle
from ..k8s.storage.volume_specs import ReadySnapshot
from ..records.manifest import Manifest
from ..records.names import BACKUP_LABEL, STATEFULSET_LABEL, BackupRef
from ..records.signed_manifest import (
    MAX_ANNOTATION_BYTES,
    SignedManifest,
    compress_for_annotation,
    decompress_annotation,
)
from ..records.volumes import HashedFile, Location
from . import manifests
from .manifests import MANIFEST_ANNOTATION, CopySource, StoredBackup, StoredCopy

STORES_SEPARATE_COPY, NEEDS_SECRET = False, False
LOCATION_FIELDS: tuple[str, ...] = ("name", "content", "handle", "driver")


def validate_params(params: ModuleOptions) -> None:
    """Do nothing, because this method has no options to validate."""


def check_storage_access(runner: JobRunner) -> None:
    """Do nothing, because no Job needs credentials for a VolumeSnapshot."""


def prepare_storage(runner: JobRunner, ref: BackupRef) -> bool:
    """Return False, because VolumeSnapshots need no prepared storage."""
    return False


def repair_storage(runner: JobRunner, ref: BackupRef) -> None:
    """Do nothing, because a new VolumeSnapshot does not depend on another backup."""


def store_copy(runner: JobRunner, ref: BackupRef, source: CopySource) -> StoredCopy:
    """Return the name and identifiers of the source's VolumeSnapshot, and its files with their hashes.

    No data is copied, because the VolumeSnapshot itself is the backup.
    """
    snapshot = t.cast(ReadySnapshot, source.volume_snapshot)
    location = Location(
        name=snapshot.name,
        content=snapshot.content_name,
        handle=snapshot.handle,
        driver=snapshot.driver,
        size=snapshot.restore_size_bytes,
        node=dict(snapshot.node_label),
    )
    files = list_files_with_hashes(runner, ref.object_name("hash"), source.pvc, source.affinity)
    return StoredCopy(location, files)


def store_manifest(runner: JobRunner, ref: BackupRef, manifest: Manifest, signed: SignedManifest) -> None:
    """Store the manifest on each VolumeSnapshotContent, where it survives the deletion of the namespace.

    :raises Refused: the manifest is too large, or a VolumeSnapshot no longer exists.
    """
    snapshots = _build_snapshot_client(runner)
    for location in (volume.location for volume in manifest.volumes):
        snapshots.require_snapshot(location.name)

    annotation = compress_for_annotation(signed.files)
    if len(annotation) > MAX_ANNOTATION_BYTES:
        message = (
            "The backup manifest is too large for a VolumeSnapshotContent annotation: it lists"
            f" {manifest.file_count} files and takes {len(annotation)} bytes after compression."
        )
        raise Refused("manifest_too_large", message)
    for location in (volume.location for volume in manifest.volumes):
        snapshots.annotate_snapshot_content(
            location.content, location.name, {MANIFEST_ANNOTATION: annotation}
        )


def list_stored_backups(kube: Kube, ref: BackupRef, runner: JobRunner | None) -> list[StoredBackup]:
    """Return the cluster's backups whose manifests are stored on VolumeSnapshotContents.

    These objects are cluster-scoped, so the backups are found even if the namespace was deleted.
    """
    backups = []
    for content in kube.list_objects(
        "VolumeSnapshotContent", label_selector=f"{STATEFULSET_LABEL}={ref.name},{BACKUP_LABEL}"
    ).items:
        metadata = content["metadata"]
        annotation = metadata.get("annotations", {}).get(MANIFEST_ANNOTATION)
        if not annotation:
            continue
        try:
            files = decompress_annotation(annotation)
        except ValueError:
            files = {}

        backup = manifests.parse_stored_backup(files, metadata["labels"][BACKUP_LABEL], "storage")
        if backup.stored.header.cluster.namespace in (None, ref.namespace):
            backups.append(backup)
    return backups


def is_part_of_copy(location: Location, obj: Object) -> bool:
    """Return whether the object is the copy's VolumeSnapshot, or a VolumeSnapshotContent for that snapshot.

    A restore creates a second VolumeSnapshotContent if the namespace was deleted.
    """
    name = obj["metadata"]["name"]
    if obj["kind"] == "VolumeSnapshot":
        return bool(name == location.name)
    if obj["kind"] != "VolumeSnapshotContent":
        return False
    return bool(
        name == location.content
        or (location.handle and get_snapshot_handle(obj) == location.handle)
        or obj["spec"]["volumeSnapshotRef"].get("name") == location.name
    )


def find_copies(
    kube: Kube,
    ref: BackupRef,
    locations: Mapping[str, Location],
    runner: JobRunner | None,
    listed_ids: set[str] | None = None,
) -> dict[str, bool]:
    """Return whether each storage snapshot has a VolumeSnapshotContent that is not being deleted."""
    contents = kube.list_objects("VolumeSnapshotContent").items if locations else []
    handles = {str(get_snapshot_handle(content)) for content in contents if not is_terminating(content)}
    return {key: location.handle in handles for key, location in locations.items()}


def explain_unreadable_copies(
    runner: JobRunner, ref: BackupRef, locations: Sequence[Location], is_clone: bool
) -> list[str]:
    """Return for each snapshot why no volume can be created from it now, or an empty string if one can."""
    return [_explain_unreadable_copy(runner, ref, location, is_clone) for location in locations]


def _explain_unreadable_copy(runner: JobRunner, ref: BackupRef, location: Location, is_clone: bool) -> str:
    snapshot = runner.kube.get("VolumeSnapshot", location.name, ref.namespace)
    if snapshot is not None:
        status = snapshot.get("status", {})
        if status.get("readyToUse"):
            return ""
        return str(
            status.get("error", {}).get("message") or f"VolumeSnapshot {location.name} is not ready to use."
        )
    owners = _find_owner_namespaces(runner.kube, location.handle)
    if owners - {ref.namespace}:
        return _format_wrong_namespace_error(location.handle, owners)
    if owners or is_clone:
        require_permissions(runner.kube, Target(ref.namespace, ref.name), [table.IMPORT_SNAPSHOTS])
        return ""  # a snapshot from another cluster can only be checked by binding it
    return f"VolumeSnapshot {location.name} and its VolumeSnapshotContent no longer exist."


def _find_owner_namespaces(kube: Kube, handle: str) -> set[str]:
    """Return the namespaces that a VolumeSnapshotContent with this snapshot handle is bound to."""
    contents = kube.list_objects("VolumeSnapshotContent").items
    return {
        content["spec"]["volumeSnapshotRef"]["namespace"]
        for content in contents
        if get_snapshot_handle(content) == handle
    }


def _format_wrong_namespace_error(handle: str, owners: Iterable[str]) -> str:
    return f"Storage snapshot {handle} belongs to another namespace ({', '.join(sorted(owners))})."


def prepare_pvc_data_source(runner: JobRunner, ref: BackupRef, location: Location) -> str:
    """Return the VolumeSnapshot's name. Recreate the VolumeSnapshot if it was deleted with its namespace.

    :raises Refused: the snapshot belongs to another namespace. The signer of a manifest can name any
        snapshot, so a valid signature does not prove ownership.
    """
    name = location.name
    if runner.kube.get("VolumeSnapshot", name, ref.namespace) is not None:
        return name

    owners = _find_owner_namespaces(runner.kube, location.handle)
    if owners - {ref.namespace}:
        raise Refused(
            "volume_foreign",
            "Cannot use the snapshot that the backup manifest names:"
            f" {_format_wrong_namespace_error(location.handle, owners)}",
        )
    runner.log(f"importing VolumeSnapshot {name} into namespace {ref.namespace}")
    imported = _build_snapshot_client(runner).import_snapshot(
        name, location.handle, location.driver, ref.labels
    )
    return imported.name


def restore_into_pvc(
    runner: JobRunner, ref: BackupRef, location: Location, job_suffix: str, pvc: str, affinity: Object | None
) -> tuple[HashedFile, ...]:
    """Only hash the files, because a PVC created from the snapshot already contains the data."""
    return list_files_with_hashes(runner, ref.object_name(job_suffix), pvc, affinity)


def delete_backups(
    runner: JobRunner, ref: BackupRef, now: str, expired: Sequence[Manifest]
) -> Iterator[Manifest]:
    """Delete each expired backup's VolumeSnapshots, including the snapshots in the storage backend."""
    snapshots = _build_snapshot_client(runner)
    for manifest in expired:
        for location in (volume.location for volume in manifest.volumes):
            snapshot = runner.kube.get("VolumeSnapshot", location.name, ref.namespace)
            if snapshot is not None:
                snapshots.delete_snapshot(snapshot)
            snapshots.delete_snapshot_content(location.content, location.name)
        yield manifest


def _build_snapshot_client(runner: JobRunner) -> VolumeSnapshotClient:
    return VolumeSnapshotClient(runner.kube, runner.mover.namespace, runner.waiter, runner.log)
