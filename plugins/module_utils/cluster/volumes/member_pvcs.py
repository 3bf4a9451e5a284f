# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds every PVC that an operation creates for a member. Pure."""

from __future__ import annotations

import copy
from collections.abc import Iterable

from ...base.aliases import Object
from ...k8s.quantities import parse_quantity
from .. import names


def is_guard_requested(statefulset: Object, pvcs: Iterable[Object]) -> bool:
    """Return whether the user deployed with ``pc_guard_claims``. Up to 0.2.0, only the PVCs show that."""
    metadata = statefulset["metadata"]
    own_pvcs = names.filter_cluster_pvcs(pvcs, metadata["name"], statefulset, ())
    return names.GUARD_ANNOTATION in (metadata.get("annotations") or {}) or any(
        map(names.has_guard_finalizer, own_pvcs)
    )


def build_member_pvc(model: Object, is_guarded: bool, volume_name: str = "") -> Object:
    """Return a member's PVC with the metadata and spec of ``model``.

    :param volume_name: the existing volume to bind; empty for a new volume.
    """
    pvc: Object = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", **copy.deepcopy(model)}
    if is_guarded:
        pvc["metadata"]["finalizers"] = [names.GUARD_FINALIZER]
    if volume_name:
        spec = {key: value for key, value in pvc["spec"].items() if not key.startswith("dataSource")}
        pvc["spec"] = {**spec, "volumeName": volume_name}
    return pvc


def fill_in_template(statefulset: Object, template: Object, **name_fields: str) -> Object:
    """Return the PVC that the StatefulSet controller would create from a volumeClaimTemplate."""
    selector_labels = statefulset["spec"].get("selector", {}).get("matchLabels") or {}
    metadata = {
        **name_fields,
        "namespace": statefulset["metadata"]["namespace"],
        "labels": {**(template["metadata"].get("labels") or {}), **selector_labels},
        "annotations": template["metadata"].get("annotations") or {},
    }
    return build_member_pvc({"metadata": metadata, "spec": template.get("spec") or {}}, is_guarded=False)


def build_from_statefulset(
    statefulset: Object, name: str, pvcs: Iterable[Object], volume: Object | None = None
) -> Object:
    """Return a member's PVC from the StatefulSet's template.

    :param pvcs: the namespace's PVCs.
    :param volume: the PersistentVolume to bind, which may be from before an expansion or a change of class.
    """
    templates = {each["metadata"]["name"]: each for each in statefulset["spec"]["volumeClaimTemplates"]}
    model = fill_in_template(statefulset, templates[names.find_data_pvc_template(statefulset)], name=name)
    if volume:
        requests = model["spec"]["resources"]["requests"]
        requests["storage"] = min(
            requests["storage"], volume["spec"]["capacity"]["storage"], key=parse_quantity
        )
        model["spec"]["storageClassName"] = volume["spec"].get("storageClassName", "")
    return build_member_pvc(
        model, is_guard_requested(statefulset, pvcs), volume["metadata"]["name"] if volume else ""
    )


def build_blocking_pvc(statefulset: Object, name: str) -> Object:
    """Return a PVC that only occupies a member's PVC name. No volume is provisioned or found for this PVC."""
    pvc = build_from_statefulset(statefulset, name, ())
    pvc["metadata"]["finalizers"] = [names.REPLACING_FINALIZER]
    pvc["spec"] |= {"storageClassName": "", "selector": {"matchLabels": {names.REPLACING_FINALIZER: "none"}}}
    return pvc


def is_large_enough(volume: Object, statefulset: Object) -> bool:
    """Return whether a PVC that the StatefulSet controller creates can bind to this volume."""
    requested = build_from_statefulset(statefulset, "", ())["spec"]["resources"]["requests"]["storage"]
    return parse_quantity(requested) <= parse_quantity(volume["spec"]["capacity"]["storage"])
