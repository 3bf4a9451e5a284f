# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether kept volumes belong to one cluster, or to several that had the same name. Pure.

Before ``destroy`` deletes the PVCs, it lists all PVCs and their volumes in an annotation on each volume.
Unlike a shared time or ID, a list also works if only some volumes got it.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterable, Mapping, Sequence

from ...base.aliases import Object
from ...k8s.objects import get_annotations
from ...records.annotations import PvcBinding
from .. import names
from .model import parse_persistent_volume
from .pvc_findings import build_pvc_bindings_annotation, parse_pvc_bindings_annotation

PROVISIONED_ANNOTATION = "pv.kubernetes.io/provisioned-by"


def read_record(volume: Object) -> dict[str, PvcBinding]:
    """Return the volumes that were in use together with this volume, by PVC name.

    The result is empty if nothing is recorded, or if the volume was reserved, reused or replaced since.
    """
    annotations, view = get_annotations(volume), parse_persistent_volume(volume)
    record = parse_pvc_bindings_annotation(annotations) or {}
    is_current = record.get(view.pvc) == (view.pvc_uid, _get_name(volume))
    return record if is_current and names.RETAINED_ANNOTATION not in annotations else {}


def build_record_patch(volume: Object, bindings: Mapping[str, PvcBinding]) -> Object | None:
    """Return the patch that records these PVCs on a volume; None if no patch is needed.

    A longer record stays, because a killed ``destroy`` may already have deleted some of the PVCs.
    """
    is_retained = volume["spec"].get("persistentVolumeReclaimPolicy") == "Retain"
    if not is_retained or bindings.items() <= read_record(volume).items():
        return None
    return {"metadata": {"annotations": build_pvc_bindings_annotation({}, bindings)}}


def explain_mixture(
    chosen: Mapping[str, str], volumes: Sequence[Object], member_pvcs: Collection[str]
) -> str:
    """Return a clause that says why the chosen volumes do not belong together; empty if nothing shows that.

    :param chosen: the volume's name for each PVC name.
    :param volumes: all volumes of the cluster's PVC names.
    """
    unused = [each for each in volumes if not _is_bound(each)]
    for volume in (each for each in unused if _get_name(each) in chosen.values()):
        for pvc, binding in read_record(volume).items():
            if chosen.get(pvc, binding.volume) != binding.volume:
                return (
                    f"volumes {_get_name(volume)} and {chosen[pvc]} do not belong together. When the cluster"
                    f" of {_get_name(volume)} was destroyed, PVC {pvc} had volume {binding.volume}"
                )

    groups = _group_by_creation_time(unused, member_pvcs)
    used = [", ".join(group) for group in groups if not set(group).isdisjoint(chosen.values())]
    if len(used) < 2:
        return ""
    return f"the volumes do not belong together. Their creation times show separate sets: {'; '.join(used)}"


def _group_by_creation_time(volumes: Iterable[Object], member_pvcs: Collection[str]) -> list[list[str]]:
    """Return the names of the volumes without a record as successive full sets; empty if that is ambiguous.

    Volumes that an administrator created are ignored, because their age does not show when they were used.
    """
    by_pvc: dict[str, list[tuple[str, str]]] = {pvc: [] for pvc in member_pvcs}
    for volume in volumes:
        annotations, pvc = get_annotations(volume), parse_persistent_volume(volume).pvc
        is_outdated = annotations.keys() & {names.RETAINED_ANNOTATION, names.LEFT_RAFT_ANNOTATION}
        if (
            pvc in by_pvc
            and PROVISIONED_ANNOTATION in annotations
            and not (is_outdated or read_record(volume))
        ):
            by_pvc[pvc].append((volume["metadata"]["creationTimestamp"], _get_name(volume)))
    if len({len(each) for each in by_pvc.values()}) != 1:
        return []
    groups = list(zip(*(sorted(each) for each in by_pvc.values()), strict=True))
    if any(max(earlier)[0] >= min(later)[0] for earlier, later in itertools.pairwise(groups)):
        return []
    return [[name for _created, name in group] for group in groups]


def prefer_volume_of_running_cluster(volumes: Sequence[Object], namespace: str, pvc: str) -> list[Object]:
    """Return the volumes without those that this PVC had in other destroyed clusters.

    Nothing is dropped unless one of the PVC's volumes was destroyed together with a volume that is in use.
    """
    in_use = {_get_name(each) for each in volumes if _is_bound(each)}
    matches = {}
    for volume in volumes:
        view = parse_persistent_volume(volume)
        if (view.pvc_namespace, view.pvc) == (namespace, pvc) and (record := read_record(volume)):
            matches[_get_name(volume)] = any(binding.volume in in_use for binding in record.values())
    return [each for each in volumes if matches.get(_get_name(each), True) or not any(matches.values())]


def _is_bound(volume: Object) -> bool:
    return parse_persistent_volume(volume).phase == "Bound"


def _get_name(volume: Object) -> str:
    return str(volume["metadata"]["name"])
