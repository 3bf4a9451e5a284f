# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsed views of volumeClaimTemplates, PersistentVolumes and StorageClasses, and lookups on them. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ...base.aliases import Object
from ...k8s.storage.locations import get_folder
from ..model import Pvc, PvcMount, Reason
from ..names import DEFAULT_PVC_TEMPLATE
from ..views import has_kubelet_stats

EBS_PROVISIONERS = ("ebs.csi.aws.com", "kubernetes.io/aws-ebs")


@dataclass(frozen=True)
class PvcTemplate:
    """One of the StatefulSet's volumeClaimTemplates."""

    name: str
    size: str
    storage_class: str | None  # None means the default StorageClass
    modes: frozenset[str]  # the access modes and the volume mode
    is_mounted: bool = True  # whether any container mounts the volume


@dataclass(frozen=True)
class PersistentVolumeView:
    """The fields of a PersistentVolume that the collection uses."""

    phase: str
    reclaim_policy: str
    driver: str
    pvc_uid: str  # the UID of the PVC that the volume is or was bound to
    terminating: bool = False
    resource_version: str = ""  # used as the precondition of a write
    pvc: str = ""  # the PVC name in ``claimRef``
    pvc_namespace: str = ""  # the PVC namespace in ``claimRef``
    has_usage_stats: bool = True  # whether the kubelet reports usage statistics for this type of volume
    is_folder: bool = False  # of a node or an NFS server, whose disk other volumes may use too


@dataclass(frozen=True)
class StorageClassView:
    """The fields of a StorageClass that the collection uses."""

    driver: str
    allows_expansion: bool
    waits_for_first_consumer: bool  # a volume is provisioned only after a pod is scheduled


@dataclass(frozen=True)
class StatefulSetStorageView:
    """The fields of a StatefulSet that concern its PVCs."""

    name: str
    ordinals: range
    pvc_templates: tuple[PvcTemplate, ...]
    selector_labels: Mapping[str, str]
    owner_uids: frozenset[str]  # the UIDs of the StatefulSet and of its pods
    deletes_pvcs_when: tuple[str, ...] = ()  # the events on which the retention policy deletes PVCs
    annotations: Mapping[str, str] = field(default_factory=dict)
    data_template_name: str = DEFAULT_PVC_TEMPLATE  # the template whose PVCs store the members' data


@dataclass(frozen=True)
class StorageObservation:
    """One observation of a StatefulSet's PVCs, PersistentVolumes and StorageClasses.

    In the mappings, None means that the object does not exist, and a Reason says why it could not be read.
    """

    observed_at: float
    duration_ms: int
    request_count: int
    sts: StatefulSetStorageView | None
    pvcs: Mapping[str, Pvc] = field(default_factory=dict)
    # Also includes PVCs that a pod refers to but that do not exist.
    mounts_by_pvc: Mapping[str, tuple[PvcMount, ...]] = field(default_factory=dict)
    volumes: Mapping[str, PersistentVolumeView | Reason | None] = field(default_factory=dict)
    storage_classes: Mapping[str, StorageClassView | Reason | None] = field(default_factory=dict)
    # The CSI drivers that have a VolumeSnapshotClass; None if the VolumeSnapshot API is not installed.
    snapshot_drivers: frozenset[str] | Reason | None = None
    read_failures: tuple[Reason, ...] = ()


def parse_persistent_volume(volume: Object) -> PersistentVolumeView:
    """Return the parsed view of a PersistentVolume."""
    spec = volume["spec"]
    claim_ref = spec.get("claimRef") or {}
    return PersistentVolumeView(
        phase=volume.get("status", {}).get("phase", "Unknown"),
        reclaim_policy=spec.get("persistentVolumeReclaimPolicy", ""),
        driver=EBS_PROVISIONERS[0]
        if "awsElasticBlockStore" in spec
        else spec.get("csi", {}).get("driver", ""),
        pvc_uid=claim_ref.get("uid", ""),
        terminating="deletionTimestamp" in volume["metadata"],
        resource_version=volume["metadata"].get("resourceVersion", ""),
        pvc=claim_ref.get("name", "") if "namespace" in claim_ref else "",
        pvc_namespace=claim_ref.get("namespace", ""),
        has_usage_stats=has_kubelet_stats(volume),
        is_folder=bool(get_folder(volume)),
    )


def parse_storage_class(storage_class: Object) -> StorageClassView:
    """Return the parsed view of a StorageClass. The in-tree EBS provisioner maps to the EBS CSI driver."""
    driver = (
        EBS_PROVISIONERS[0]
        if storage_class["provisioner"] in EBS_PROVISIONERS
        else storage_class["provisioner"]
    )
    return StorageClassView(
        driver,
        bool(storage_class.get("allowVolumeExpansion")),
        storage_class.get("volumeBindingMode") == "WaitForFirstConsumer",
    )


def find_volume(pvc: Pvc, observation: StorageObservation) -> PersistentVolumeView | None:
    """Return the PVC's PersistentVolume, or None if it does not exist or could not be read."""
    volume = observation.volumes.get(pvc.volume)
    return volume if isinstance(volume, PersistentVolumeView) else None


def find_storage_class(pvc: Pvc, observation: StorageObservation) -> StorageClassView | None:
    """Return the PVC's StorageClass, or None if it does not exist or could not be read."""
    storage_class = observation.storage_classes.get(pvc.storage_class or "")
    return storage_class if isinstance(storage_class, StorageClassView) else None


def find_csi_driver(pvc: Pvc, observation: StorageObservation) -> str | None:
    """Return the CSI driver of the PVC's volume, or else the driver of its StorageClass.

    An empty string means that the volume has no CSI driver. None means that the driver is unknown.
    """
    volume = find_volume(pvc, observation)
    if volume:
        return volume.driver
    storage_class = find_storage_class(pvc, observation)
    return storage_class.driver if storage_class else None


def can_expand_pvc(pvc: Pvc, observation: StorageObservation) -> bool | None:
    """Return whether the PVC has a StorageClass that allows volume expansion, or None if that is unknown."""
    class_name = pvc.storage_class or ""
    storage_class = observation.storage_classes.get(class_name) if class_name else None
    return (
        None
        if isinstance(storage_class, Reason)
        else storage_class is not None and storage_class.allows_expansion
    )


def can_snapshot_pvc(pvc: Pvc, observation: StorageObservation) -> bool | None:
    """Return whether the PVC's CSI driver has a VolumeSnapshotClass, or None if that is unknown."""
    driver = find_csi_driver(pvc, observation)
    if isinstance(observation.snapshot_drivers, Reason) or driver is None:
        return None
    return driver in (observation.snapshot_drivers or ())
