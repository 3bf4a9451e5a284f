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

EBS = ("ebs.csi.aws.com", "kubernetes.io/aws-ebs")


@dataclass(frozen=True)
class Template:
    """One of the set's claim templates; a class of None is the cluster's default."""

    name: str
    size: str
    storage_class: str | None
    modes: frozenset[str]  # access modes, and the volume mode
    mounted: bool = True  # by a container


@dataclass(frozen=True)
class Volume:
    """A PersistentVolume."""

    phase: str
    reclaim: str
    driver: str
    claim_uid: str  # of the claim that it is or was bound to
    terminating: bool = False
    version: str = ""  # resourceVersion: the precondition of a write
    claim: str = ""  # name of the claim that it is for
    namespace: str = ""  # of that claim
    measurable: bool = True  # by a kubelet


@dataclass(frozen=True)
class Class:
    """A StorageClass."""

    driver: str
    expandable: bool
    waits: bool  # makes a volume only once a pod is scheduled


@dataclass(frozen=True)
class Owner:
    """The StatefulSet, as far as its claims go."""

    name: str
    ordinals: range
    templates: tuple[Template, ...]
    labels: t.Mapping[str, str]
    uids: frozenset[str]  # its own and its pods'
    deletes: tuple[str, ...] = ()  # when it deletes claims by itself
    annotations: t.Mapping[str, str] = field(default_factory=dict)
    data: str = DEFAULT_PVC_TEMPLATE  # the template whose claims hold the members' data


@dataclass(frozen=True)
class Facts:
    """One pass. In the maps: None does not exist, a Reason says why it could not be learned."""

    at: float
    took_ms: int
    requests: int
    set: Owner | None
    claims: t.Mapping[str, Pvc] = field(default_factory=dict)
    mounts: t.Mapping[str, tuple[PvcMount, ...]] = field(default_factory=dict)  # of claims, there or not
    volumes: t.Mapping[str, Volume | Reason | None] = field(default_factory=dict)
    classes: t.Mapping[str, Class | Reason | None] = field(default_factory=dict)
    snapshots: frozenset[str] | Reason | None = None  # drivers that have a snapshot class; None: no such API
    unknown: tuple[Reason, ...] = ()


def volume_view(volume: Object) -> Volume:
    """A PersistentVolume as the model has it."""
    spec = volume["spec"]
    reference = spec.get("claimRef") or {}
    return Volume(
        phase=volume.get("status", {}).get("phase", "Unknown"),
        reclaim=spec.get("persistentVolumeReclaimPolicy", ""),
        driver=EBS[0] if "awsElasticBlockStore" in spec else spec.get("csi", {}).get("driver", ""),
        claim_uid=reference.get("uid", ""),
        terminating="deletionTimestamp" in volume["metadata"],
        version=volume["metadata"].get("resourceVersion", ""),
        claim=reference.get("name", "") if "namespace" in reference else "",
        namespace=reference.get("namespace", ""),
        measurable=has_kubelet_stats(volume),
    )


def class_view(obj: Object) -> Class:
    """A StorageClass as the model has it; the in-tree name of EBS means its driver."""
    driver = EBS[0] if obj["provisioner"] in EBS else obj["provisioner"]
    return Class(
        driver, bool(obj.get("allowVolumeExpansion")), obj.get("volumeBindingMode") == "WaitForFirstConsumer"
    )


def volume(claim: Pvc, seen: Facts) -> Volume | None:
    """The volume behind a claim, where it was learned."""
    found = seen.volumes.get(claim.volume)
    return found if isinstance(found, Volume) else None


def storage_class(claim: Pvc, seen: Facts) -> Class | None:
    """The class of a claim, where it was learned."""
    found = seen.classes.get(claim.storage_class or "")
    return found if isinstance(found, Class) else None


def driver(claim: Pvc, seen: Facts) -> str | None:
    """Who keeps a claim's volume: what the volume says, else its class. Empty is no CSI driver, None is
    unknown.
    """
    found = volume(claim, seen)
    if found:
        return found.driver
    made_by = storage_class(claim, seen)
    return made_by.driver if made_by else None


def expandable(claim: Pvc, seen: Facts) -> bool | None:
    """May it grow? None is unknown; a claim without a class never grows."""
    name = claim.storage_class or ""
    found = seen.classes.get(name) if name else None
    return None if isinstance(found, Reason) else found is not None and found.expandable


def snapshot_capable(claim: Pvc, seen: Facts) -> bool | None:
    """Has its driver a snapshot class? None is unknown."""
    keeper = driver(claim, seen)
    if isinstance(seen.snapshots, Reason) or keeper is None:
        return None
    return keeper in (seen.snapshots or ())
