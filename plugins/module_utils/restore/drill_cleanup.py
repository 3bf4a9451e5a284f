# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What drills have made, found and removed: after each, and before the next where one was killed.

A volume is found by the claim that names it, so that nobody needs to list those of the whole cluster.
"""

from __future__ import annotations

import contextlib
import time
import typing as t

from ..aliases import Object
from ..backup import manifests
from ..errors import Conflict, Forbidden, Refused, TimedOut
from ..k8s.client import Kube
from ..k8s.volume_specs import build_delete_with_pvc_patch
from ..k8s.volumes import ClaimRef, get_claim_ref, patch_owned_pv
from . import objects

POLL_INTERVAL_SECONDS = 0.5
PVC_KIND, PV_KIND, NETWORK_POLICY_KIND = "PersistentVolumeClaim", "PersistentVolume", "NetworkPolicy"
KINDS_IN_CLUSTER_NAMESPACE = ("Job", "ConfigMap", PVC_KIND)  # in the cluster's own namespace, for a moment
KINDS_IN_PREPARED_NAMESPACE = (
    "StatefulSet",
    "Service",
    "ConfigMap",
    "Secret",
    PVC_KIND,
    NETWORK_POLICY_KIND,
)  # in a prepared one


class DrillScope(t.NamedTuple):
    """All drills of one cluster."""

    namespace: str
    cluster_name: str
    prepared_namespace: str = (
        ""  # the operator's namespace for their copies, which stays; empty: each makes one
    )

    @property
    def label_selector(self) -> str:
        """The labels of all that they make."""
        return objects.build_drill_label_selector(self.namespace, self.cluster_name)


def find_leftover_objects(kube: Kube, drills: DrillScope) -> list[Object]:
    """All that drills of a cluster have left, volumes last. What no drill can have made is none of it,
    whatever its labels say.

    :raises Refused: somebody else lives in a namespace of a drill.
    """
    found: list[Object] = []
    for kind in KINDS_IN_CLUSTER_NAMESPACE:
        found += kube.list_objects(kind, drills.namespace, drills.label_selector).items
    if drills.prepared_namespace:
        for kind in KINDS_IN_PREPARED_NAMESPACE:
            found += kube.list_objects(kind, drills.prepared_namespace, drills.label_selector).items
    claims = [each for each in found if each["kind"] == PVC_KIND]

    if not drills.prepared_namespace:
        for each in _find_scratch_namespaces(kube, drills):
            found.append(each)
            namespace = each["metadata"]["name"]
            claims += kube.list_objects(PVC_KIND, namespace, drills.label_selector).items

    named = dict.fromkeys(str(each["spec"].get("volumeName") or "") for each in claims)
    for volume in filter(None, named):
        live = kube.get(PV_KIND, volume)
        if live is not None and _is_drill_volume(drills, live):
            found.append({**live, "kind": PV_KIND})
    return found


def _find_scratch_namespaces(kube: Kube, drills: DrillScope) -> t.Iterator[Object]:
    for each in kube.list_objects("Namespace", label_selector=drills.label_selector).items:
        if (
            manifests.parse_object_name_suffix(drills.cluster_name, each["metadata"]["name"])
            == objects.SCRATCH_NAMESPACE_SUFFIX
        ):
            _check_no_other_statefulsets(kube, each["metadata"]["name"], drills.cluster_name)
            yield each


def _is_drill_volume(drills: DrillScope, volume: Object) -> bool:
    """Has a drill filled it? Many may write the labels of a claim, and few those of a volume."""
    ref = get_claim_ref(volume)
    if ref.namespace == drills.namespace:
        return _can_be_drill_pvc(drills, ref)
    own = objects.build_drill_labels(drills.namespace, drills.cluster_name)
    labels = volume["metadata"].get("labels", {})
    marked = own.items() <= labels.items()
    return marked and _can_be_drill_pvc(drills, ref)


def _can_be_drill_pvc(drills: DrillScope, ref: ClaimRef) -> bool:
    """Can a drill have filled the volume of this claim?"""
    if ref.namespace == drills.namespace:
        return bool(manifests.parse_object_name_suffix(drills.cluster_name, ref.name))
    if drills.prepared_namespace:
        return ref.namespace == drills.prepared_namespace
    return (
        manifests.parse_object_name_suffix(drills.cluster_name, ref.namespace)
        == objects.SCRATCH_NAMESPACE_SUFFIX
    )


def _find_statefulset_names(kube: Kube, namespace: str) -> set[str]:
    """Return the names of the StatefulSets. An earlier release's Role can only find those that have a pod."""
    try:
        return {each["metadata"]["name"] for each in kube.list_objects("StatefulSet", namespace).items}
    except Forbidden:
        pods = kube.list_objects("Pod", namespace).items
        owners = [owner for pod in pods for owner in pod["metadata"].get("ownerReferences") or ()]
        return {owner["name"] for owner in owners if owner["kind"] == "StatefulSet"}


def _check_no_other_statefulsets(kube: Kube, scratch: str, name: str) -> None:
    """:raises Refused: a StatefulSet is there that is no copy."""
    others = sorted(_find_statefulset_names(kube, scratch) - {name})
    if others:
        text = f"namespace {scratch} is a drill's by name and labels, and has StatefulSet {', '.join(others)}"
        hint = "take the labels off that namespace, or move what lives there; then run again"
        raise Refused("namespace_in_use", text, hint)


def delete_leftover_objects(kube: Kube, drills: DrillScope, patience: float) -> list[str]:
    """Remove it, and wait until it is gone; returns what there was.

    :raises TimedOut: something does not go.
    """
    there = find_leftover_objects(kube, drills)
    end = time.monotonic() + patience
    left = there
    while left:
        volumes = [each for each in left if each["kind"] == PV_KIND]
        # First: once its claim is gone, nothing tells a later run of a volume that stays.
        if all(_mark_volume_for_deletion(kube, each, drills) for each in volumes):
            _delete_objects_policy_last(kube, [each for each in left if each["kind"] != PV_KIND])

        if time.monotonic() > end:
            text = f"what a drill has made does not go: {', '.join(_format_object_names(left))}"
            raise TimedOut(text, "see what holds it; the next drill removes it")
        time.sleep(POLL_INTERVAL_SECONDS)
        left = find_leftover_objects(kube, drills)
        left += _find_orphaned_volumes(kube, volumes, _format_object_names(left))
    return _format_object_names(there)


def _delete_objects_policy_last(kube: Kube, found: t.Sequence[Object]) -> None:
    """The policy goes when no copy is left that it holds back."""
    others = [each for each in found if each["kind"] != NETWORK_POLICY_KIND]
    for each in others or found:
        if "deletionTimestamp" not in each["metadata"]:
            kube.delete(each)


def _find_orphaned_volumes(
    kube: Kube, volumes: t.Iterable[Object], known: t.Collection[str]
) -> t.Iterator[Object]:
    """Volumes whose claims have gone before them."""
    for each in volumes:
        if _format_object_names([each])[0] not in known:
            live = kube.get(PV_KIND, each["metadata"]["name"])
            if live is not None:
                yield {**live, "kind": PV_KIND}


def _format_object_names(found: t.Iterable[Object]) -> list[str]:
    return [f"{each['kind']}/{each['metadata']['name']}" for each in found]


def _mark_volume_for_deletion(kube: Kube, volume: Object, drills: DrillScope) -> bool:
    """Let a volume go with its claim, whether that is there, was there, or was only aimed at; will it?"""
    meta = volume["metadata"]
    claim_uid = volume["spec"].get("claimRef", {}).get("uid", "")
    goes = volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete" and claim_uid
    if goes or "deletionTimestamp" in meta:
        return True

    with contextlib.suppress(Conflict):
        patch = build_delete_with_pvc_patch(meta["resourceVersion"], claim_uid)
        patch_owned_pv(kube, meta["name"], patch, lambda ref: _can_be_drill_pvc(drills, ref))
        return True
    return False
