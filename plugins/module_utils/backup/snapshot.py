# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The method that keeps a VolumeSnapshot: what was read is what is kept."""

from __future__ import annotations

import typing as t

from ..aliases import Object, Options
from ..copies.job_runner import JobRunner
from ..errors import Refused
from ..k8s.client import Kube
from ..k8s.snapshots import VolumeSnapshotClient, get_snapshot_handle
from ..k8s.volume_specs import ReadySnapshot
from ..untrusted import has_typed_keys
from . import manifests
from .manifests import (
    BACKUP_LABEL,
    MANIFEST_ANNOTATION,
    STATEFULSET_LABEL,
    BackupRef,
    CopySource,
    Signature,
    StoredBackup,
)

STORES_SEPARATE_COPY, NEEDS_SECRET = False, False
LOCATION_SCHEMA: t.Mapping[str, type] = dict.fromkeys(("name", "content", "handle", "driver"), str)


def validate_params(want: Options) -> None:
    """It has no options of its own that could be wrong."""


def prepare_storage(runner: JobRunner, ref: BackupRef) -> None:
    """The storage keeps it, and needs nothing."""


def store_copy(runner: JobRunner, ref: BackupRef, content: CopySource) -> Object:
    """The snapshot of which the files were read is kept as it is."""
    taken = t.cast(ReadySnapshot, content.volume_snapshot)
    return {
        "name": taken.name,
        "content": taken.content_name,
        "handle": taken.handle,
        "driver": taken.driver,
        "size": taken.restore_size_bytes,
    }


def store_manifest(runner: JobRunner, ref: BackupRef, paper: Object, seal: Signature) -> None:
    """Store the manifest with each snapshot, where it outlives the namespace.

    :raises Refused: the manifest is too large, or a snapshot is gone.
    """
    snapshots = _build_snapshot_client(runner)
    for where in _list_snapshot_locations(paper):
        snapshots.require_snapshot(where["name"])

    text = manifests.compress_for_annotation(manifests.serialize_manifest(paper, seal))
    if len(text) > manifests.MAX_ANNOTATION_BYTES:
        why = f"the manifest has {len(text)} bytes packed: it lists {manifests.count_files(paper)} files"
        raise Refused("manifest_too_large", why)
    for where in _list_snapshot_locations(paper):
        snapshots.annotate_content(where["content"], where["name"], {MANIFEST_ANNOTATION: text})


def _list_snapshot_locations(paper: Object) -> list[Object]:
    return [manifests.read_storage_location(volume)[1] for volume in manifests.list_volumes(paper)]


def list_stored_backups(kube: Kube, ref: BackupRef, runner: JobRunner | None) -> list[StoredBackup]:
    """Those beside the snapshots of this namespace, whether that still exists or not."""
    told = []
    for content in kube.list_objects(
        "VolumeSnapshotContent", label_selector=f"{STATEFULSET_LABEL}={ref.name},{BACKUP_LABEL}"
    ).items:
        meta = content["metadata"]
        text = meta.get("annotations", {}).get(MANIFEST_ANNOTATION)
        if not text:
            continue
        try:
            texts = manifests.decompress_annotation(text)
        except ValueError:
            texts = {}

        each = manifests.parse_stored_backup(texts, meta["labels"][BACKUP_LABEL], "storage")
        cluster = each.manifest.get("cluster")
        elsewhere = has_typed_keys(cluster, {"namespace": str}) and cluster["namespace"] != ref.namespace
        if not elsewhere:
            told.append(each)
    return told


def is_part_of_copy(where: Object, obj: Object) -> bool:
    """Does this object stand for the snapshot? A restore makes another one where the namespace had gone."""
    name = obj["metadata"]["name"]
    if obj["kind"] == "VolumeSnapshot":
        return bool(name == where.get("name"))
    if obj["kind"] != "VolumeSnapshotContent":
        return False
    return bool(
        name == where.get("content")
        or get_snapshot_handle(obj) == where.get("handle")
        or obj["spec"]["volumeSnapshotRef"].get("name") == where.get("name")
    )


def find_lost_copies(kube: Kube, kept: t.Mapping[str, Object]) -> t.Iterable[str]:
    """Those of whose snapshot nothing here stands for the storage's any more."""
    contents = kube.list_objects("VolumeSnapshotContent").items if kept else []
    there = {str(get_snapshot_handle(each)) for each in contents}
    # whoever may write a paper puts anything there
    return [backup for backup, where in kept.items() if str(where.get("handle")) not in there]


def explain_unreadable_copy(runner: JobRunner, ref: BackupRef, where: Object, clone: bool) -> str:
    """Why no volume can be made of it now."""
    live = runner.kube.get("VolumeSnapshot", where["name"], ref.namespace)
    if live is not None:
        status = live.get("status", {})
        if status.get("readyToUse"):
            return ""
        return str(status.get("error", {}).get("message") or "it is not ready to use")
    owners = _find_owner_namespaces(runner.kube, where["handle"])
    if owners - {ref.namespace}:
        return _format_foreign_snapshot_error(where["handle"], owners)
    if owners or clone:
        return ""  # of another cluster only the storage knows, and tells when it is bound
    return f"VolumeSnapshot {where['name']} and what stood for it in the storage are gone"


def _find_owner_namespaces(kube: Kube, handle: str) -> set[str]:
    """The namespaces that have this snapshot of the storage."""
    found = kube.list_objects("VolumeSnapshotContent").items
    return {
        each["spec"]["volumeSnapshotRef"]["namespace"]
        for each in found
        if get_snapshot_handle(each) == handle
    }


def _format_foreign_snapshot_error(handle: str, owners: t.Iterable[str]) -> str:
    return f"snapshot {handle} of the storage belongs to namespace {', '.join(sorted(owners))}"


def prepare_pvc_data_source(runner: JobRunner, ref: BackupRef, where: Object) -> str:
    """The VolumeSnapshot, bound here where its own namespace is gone.

    :raises Refused: it is another namespace's: whoever signs a manifest names any.
    """
    name = str(where["name"])
    if runner.kube.get("VolumeSnapshot", name, ref.namespace) is not None:
        return name

    owners = _find_owner_namespaces(runner.kube, where["handle"])
    if owners - {ref.namespace}:
        raise Refused(
            "volume_foreign", f"the manifest's {_format_foreign_snapshot_error(where['handle'], owners)}"
        )
    runner.log(f"snapshot {name}: bound to namespace {ref.namespace}")
    bound = _build_snapshot_client(runner).import_snapshot(name, where["handle"], where["driver"], ref.labels)
    return bound.name


def restore_into_pvc(
    runner: JobRunner, ref: BackupRef, where: Object, part: str, claim: str, place: Object | None
) -> None:
    """A claim that is made of the snapshot has everything."""


def delete_backups(
    runner: JobRunner, ref: BackupRef, now: str, old: t.Sequence[Object]
) -> t.Iterator[Object]:
    """Each with what the storage keeps of it."""
    snapshots = _build_snapshot_client(runner)
    for paper in old:
        for where in _list_snapshot_locations(paper):
            found = runner.kube.get("VolumeSnapshot", where["name"], ref.namespace)
            if found is not None:
                snapshots.delete_snapshot(found)
            snapshots.delete_content(where["content"], where["name"])
        yield paper


def _build_snapshot_client(runner: JobRunner) -> VolumeSnapshotClient:
    return VolumeSnapshotClient(runner.kube, runner.mover.namespace, runner.waiter)
