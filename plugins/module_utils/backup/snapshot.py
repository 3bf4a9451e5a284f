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
from . import manifest
from .manifest import BACKUP, BESIDE, SET, BackupRef, Content, Signature, Stored

APART, SECRET = False, False
PLACE: t.Mapping[str, type] = dict.fromkeys(("name", "content", "handle", "driver"), str)


def check(want: Options) -> None:
    """It has no options of its own that could be wrong."""


def prepare(runner: JobRunner, ref: BackupRef) -> None:
    """The storage keeps it, and needs nothing."""


def store(runner: JobRunner, ref: BackupRef, content: Content) -> Object:
    """The snapshot of which the files were read is kept as it is."""
    taken = t.cast(ReadySnapshot, content.taken)
    return {
        "name": taken.name,
        "content": taken.content_name,
        "handle": taken.handle,
        "driver": taken.driver,
        "size": taken.restore_size_bytes,
    }


def keep_manifest(runner: JobRunner, ref: BackupRef, paper: Object, seal: Signature) -> None:
    """Store the manifest with each snapshot, where it outlives the namespace.

    :raises Refused: the manifest is too large, or a snapshot is gone.
    """
    snapshots = _snapshots(runner)
    for where in _locations(paper):
        snapshots.require_snapshot(where["name"])

    text = manifest.packed(manifest.data(paper, seal))
    if len(text) > manifest.LARGEST_BESIDE:
        why = f"the manifest has {len(text)} bytes packed: it lists {manifest.count_files(paper)} files"
        raise Refused("manifest_too_large", why)
    for where in _locations(paper):
        snapshots.annotate_content(where["content"], where["name"], {BESIDE: text})


def _locations(paper: Object) -> list[Object]:
    return [manifest.location(volume)[1] for volume in manifest.list_volumes(paper)]


def manifests(kube: Kube, ref: BackupRef, runner: JobRunner | None) -> list[Stored]:
    """Those beside the snapshots of this namespace, whether that still exists or not."""
    told = []
    for content in kube.list_objects(
        "VolumeSnapshotContent", label_selector=f"{SET}={ref.name},{BACKUP}"
    ).items:
        meta = content["metadata"]
        text = meta.get("annotations", {}).get(BESIDE)
        if not text:
            continue
        try:
            texts = manifest.unpacked(text)
        except ValueError:
            texts = {}

        each = manifest.stored(texts, meta["labels"][BACKUP], "storage")
        cluster = each.paper.get("cluster")
        elsewhere = has_typed_keys(cluster, {"namespace": str}) and cluster["namespace"] != ref.namespace
        if not elsewhere:
            told.append(each)
    return told


def holds(where: Object, obj: Object) -> bool:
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


def lost(kube: Kube, kept: t.Mapping[str, Object]) -> t.Iterable[str]:
    """Those of whose snapshot nothing here stands for the storage's any more."""
    contents = kube.list_objects("VolumeSnapshotContent").items if kept else []
    there = {str(get_snapshot_handle(each)) for each in contents}
    # whoever may write a paper puts anything there
    return [backup for backup, where in kept.items() if str(where.get("handle")) not in there]


def unusable(runner: JobRunner, ref: BackupRef, where: Object, clone: bool) -> str:
    """Why no volume can be made of it now."""
    live = runner.kube.get("VolumeSnapshot", where["name"], ref.namespace)
    if live is not None:
        status = live.get("status", {})
        if status.get("readyToUse"):
            return ""
        return str(status.get("error", {}).get("message") or "it is not ready to use")
    owners = _owners(runner.kube, where["handle"])
    if owners - {ref.namespace}:
        return _theirs(where["handle"], owners)
    if owners or clone:
        return ""  # of another cluster only the storage knows, and tells when it is bound
    return f"VolumeSnapshot {where['name']} and what stood for it in the storage are gone"


def _owners(kube: Kube, handle: str) -> set[str]:
    """The namespaces that have this snapshot of the storage."""
    found = kube.list_objects("VolumeSnapshotContent").items
    return {
        each["spec"]["volumeSnapshotRef"]["namespace"]
        for each in found
        if get_snapshot_handle(each) == handle
    }


def _theirs(handle: str, owners: t.Iterable[str]) -> str:
    return f"snapshot {handle} of the storage belongs to namespace {', '.join(sorted(owners))}"


def data_source(runner: JobRunner, ref: BackupRef, where: Object) -> str:
    """The VolumeSnapshot, bound here where its own namespace is gone.

    :raises Refused: it is another namespace's: whoever signs a manifest names any.
    """
    name = str(where["name"])
    if runner.kube.get("VolumeSnapshot", name, ref.namespace) is not None:
        return name

    owners = _owners(runner.kube, where["handle"])
    if owners - {ref.namespace}:
        raise Refused("volume_foreign", f"the manifest's {_theirs(where['handle'], owners)}")
    runner.log(f"snapshot {name}: bound to namespace {ref.namespace}")
    bound = _snapshots(runner).import_snapshot(name, where["handle"], where["driver"], ref.labels)
    return bound.name


def fill(
    runner: JobRunner, ref: BackupRef, where: Object, part: str, claim: str, place: Object | None
) -> None:
    """A claim that is made of the snapshot has everything."""


def forget(runner: JobRunner, ref: BackupRef, now: str, old: t.Sequence[Object]) -> t.Iterator[Object]:
    """Each with what the storage keeps of it."""
    snapshots = _snapshots(runner)
    for paper in old:
        for where in _locations(paper):
            found = runner.kube.get("VolumeSnapshot", where["name"], ref.namespace)
            if found is not None:
                snapshots.delete_snapshot(found)
            snapshots.delete_content(where["content"], where["name"])
        yield paper


def _snapshots(runner: JobRunner) -> VolumeSnapshotClient:
    return VolumeSnapshotClient(runner.kube, runner.mover.namespace, runner.waiter)
