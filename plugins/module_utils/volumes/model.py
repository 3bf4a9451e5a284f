# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims, volumes and classes as storage knows them. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..aliases import Object
from ..cluster.model import Pvc, PvcMount, Reason
from ..cluster.names import DEFAULT_PVC_TEMPLATE
from ..cluster.views import has_kubelet_stats

EBS_PROVISIONERS = ("ebs.csi.aws.com", "kubernetes.io/aws-ebs")


@dataclass(frozen=True)
class PvcTemplate:
    """One of the set's claim templates; a class of None is the cluster's default."""

    name: str
    size: str
    storage_class: str | None
    modes: frozenset[str]  # access modes, and the volume mode
    is_mounted: bool = True  # by a container


@dataclass(frozen=True)
class PersistentVolumeView:
    """A PersistentVolume."""

    phase: str
    reclaim_policy: str
    driver: str
    pvc_uid: str  # of the claim that it is or was bound to
    terminating: bool = False
    resource_version: str = ""  # resourceVersion: the precondition of a write
    pvc: str = ""  # name of the claim that it is for
    pvc_namespace: str = ""  # of that claim
    has_usage_stats: bool = True  # by a kubelet


@dataclass(frozen=True)
class StorageClassView:
    """A StorageClass."""

    driver: str
    allows_expansion: bool
    waits_for_first_consumer: bool  # makes a volume only once a pod is scheduled


@dataclass(frozen=True)
class StatefulSetStorageView:
    """The StatefulSet, as far as its claims go."""

    name: str
    ordinals: range
    pvc_templates: tuple[PvcTemplate, ...]
    selector_labels: t.Mapping[str, str]
    owner_uids: frozenset[str]  # its own and its pods'
    deletes_pvcs_when: tuple[str, ...] = ()  # when it deletes claims by itself
    annotations: t.Mapping[str, str] = field(default_factory=dict)
    data_template_name: str = DEFAULT_PVC_TEMPLATE  # the template whose claims hold the members' data


@dataclass(frozen=True)
class StorageObservation:
    """One pass. In the maps: None does not exist, a Reason says why it could not be learned."""

    observed_at: float
    duration_ms: int
    request_count: int
    sts: StatefulSetStorageView | None
    pvcs: t.Mapping[str, Pvc] = field(default_factory=dict)
    mounts_by_pvc: t.Mapping[str, tuple[PvcMount, ...]] = field(
        default_factory=dict
    )  # of claims, there or not
    volumes: t.Mapping[str, PersistentVolumeView | Reason | None] = field(default_factory=dict)
    storage_classes: t.Mapping[str, StorageClassView | Reason | None] = field(default_factory=dict)
    snapshot_drivers: frozenset[str] | Reason | None = (
        None  # drivers that have a snapshot class; None: no such API
    )
    read_failures: tuple[Reason, ...] = ()


def parse_persistent_volume(volume: Object) -> PersistentVolumeView:
    """A PersistentVolume as the model has it."""
    spec = volume["spec"]
    reference = spec.get("claimRef") or {}
    return PersistentVolumeView(
        phase=volume.get("status", {}).get("phase", "Unknown"),
        reclaim_policy=spec.get("persistentVolumeReclaimPolicy", ""),
        driver=EBS_PROVISIONERS[0]
        if "awsElasticBlockStore" in spec
        else spec.get("csi", {}).get("driver", ""),
        pvc_uid=reference.get("uid", ""),
        terminating="deletionTimestamp" in volume["metadata"],
        resource_version=volume["metadata"].get("resourceVersion", ""),
        pvc=reference.get("name", "") if "namespace" in reference else "",
        pvc_namespace=reference.get("namespace", ""),
        has_usage_stats=has_kubelet_stats(volume),
    )


def parse_storage_class(obj: Object) -> StorageClassView:
    """A StorageClass as the model has it; the in-tree name of EBS means its driver."""
    driver = EBS_PROVISIONERS[0] if obj["provisioner"] in EBS_PROVISIONERS else obj["provisioner"]
    return StorageClassView(
        driver, bool(obj.get("allowVolumeExpansion")), obj.get("volumeBindingMode") == "WaitForFirstConsumer"
    )


def find_volume(claim: Pvc, seen: StorageObservation) -> PersistentVolumeView | None:
    """The volume behind a claim, where it was learned."""
    found = seen.volumes.get(claim.volume)
    return found if isinstance(found, PersistentVolumeView) else None


def find_storage_class(claim: Pvc, seen: StorageObservation) -> StorageClassView | None:
    """The class of a claim, where it was learned."""
    found = seen.storage_classes.get(claim.storage_class or "")
    return found if isinstance(found, StorageClassView) else None


def find_csi_driver(claim: Pvc, seen: StorageObservation) -> str | None:
    """Who keeps a claim's volume: what the volume says, else its class. Empty is no CSI driver, None is
    unknown.
    """
    found = find_volume(claim, seen)
    if found:
        return found.driver
    made_by = find_storage_class(claim, seen)
    return made_by.driver if made_by else None


def can_expand(claim: Pvc, seen: StorageObservation) -> bool | None:
    """May it grow? None is unknown; a claim without a class never grows."""
    name = claim.storage_class or ""
    found = seen.storage_classes.get(name) if name else None
    return None if isinstance(found, Reason) else found is not None and found.allows_expansion


def can_snapshot(claim: Pvc, seen: StorageObservation) -> bool | None:
    """Has its driver a snapshot class? None is unknown."""
    keeper = find_csi_driver(claim, seen)
    if isinstance(seen.snapshot_drivers, Reason) or keeper is None:
        return None
    return keeper in (seen.snapshot_drivers or ())
