# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and deletes the objects that drills (restore tests) create.

The cleanup runs after each drill, and also before it, in case an earlier drill was killed. Volumes are found
through their PVCs, so the account needs no permission to list all PersistentVolumes.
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
# What a drill creates in the cluster's own namespace while it restores the volumes.
KINDS_IN_CLUSTER_NAMESPACE = ("Job", "ConfigMap", PVC_KIND)
# What a drill creates in a namespace that the user provides.
KINDS_IN_PREPARED_NAMESPACE = ("StatefulSet", "Service", "ConfigMap", "Secret", PVC_KIND, NETWORK_POLICY_KIND)


class DrillScope(t.NamedTuple):
    """Identifies the objects of all drills of one cluster."""

    namespace: str
    cluster_name: str
    # A namespace that the user provides and that is never deleted. If empty, each drill creates its own.
    prepared_namespace: str = ""

    @property
    def label_selector(self) -> str:
        """The label selector that matches the objects of these drills."""
        return objects.build_drill_label_selector(self.namespace, self.cluster_name)


def find_leftover_objects(kube: Kube, scope: DrillScope) -> list[Object]:
    """Return the objects that this cluster's drills have left, with the PersistentVolumes last.

    A namespace or volume that no drill could have created is ignored, even if it has the drill labels.

    :raises Refused: a drill's namespace contains an unrelated StatefulSet.
    """
    leftovers: list[Object] = []
    for kind in KINDS_IN_CLUSTER_NAMESPACE:
        leftovers += kube.list_objects(kind, scope.namespace, scope.label_selector).items
    if scope.prepared_namespace:
        for kind in KINDS_IN_PREPARED_NAMESPACE:
            leftovers += kube.list_objects(kind, scope.prepared_namespace, scope.label_selector).items
    pvcs = [obj for obj in leftovers if obj["kind"] == PVC_KIND]

    if not scope.prepared_namespace:
        for namespace in _find_scratch_namespaces(kube, scope):
            leftovers.append(namespace)
            namespace_name = namespace["metadata"]["name"]
            pvcs += kube.list_objects(PVC_KIND, namespace_name, scope.label_selector).items

    volume_names = dict.fromkeys(str(pvc["spec"].get("volumeName") or "") for pvc in pvcs)
    for volume_name in filter(None, volume_names):
        volume = kube.get(PV_KIND, volume_name)
        if volume is not None and _is_drill_volume(scope, volume):
            leftovers.append({**volume, "kind": PV_KIND})
    return leftovers


def _find_scratch_namespaces(kube: Kube, scope: DrillScope) -> t.Iterator[Object]:
    for namespace in kube.list_objects("Namespace", label_selector=scope.label_selector).items:
        if (
            manifests.parse_object_name_suffix(scope.cluster_name, namespace["metadata"]["name"])
            == objects.SCRATCH_NAMESPACE_SUFFIX
        ):
            _check_no_other_statefulsets(kube, namespace["metadata"]["name"], scope.cluster_name)
            yield namespace


def _is_drill_volume(scope: DrillScope, volume: Object) -> bool:
    """Return whether a drill created the PersistentVolume.

    The volume's own claimRef and labels decide, because far more users can label a PVC than a volume.
    """
    claim_ref = get_claim_ref(volume)
    if claim_ref.namespace == scope.namespace:
        return _can_be_drill_pvc(scope, claim_ref)
    drill_labels = objects.build_drill_labels(scope.namespace, scope.cluster_name)
    labels = volume["metadata"].get("labels", {})
    has_drill_labels = drill_labels.items() <= labels.items()
    return has_drill_labels and _can_be_drill_pvc(scope, claim_ref)


def _can_be_drill_pvc(scope: DrillScope, claim_ref: ClaimRef) -> bool:
    """Return whether a drill could have created a PVC with this namespace and name."""
    if claim_ref.namespace == scope.namespace:
        return bool(manifests.parse_object_name_suffix(scope.cluster_name, claim_ref.name))
    if scope.prepared_namespace:
        return claim_ref.namespace == scope.prepared_namespace
    return (
        manifests.parse_object_name_suffix(scope.cluster_name, claim_ref.namespace)
        == objects.SCRATCH_NAMESPACE_SUFFIX
    )


def _find_statefulset_names(kube: Kube, namespace: str) -> set[str]:
    """Return the names of the StatefulSets in the namespace.

    The Role of an earlier release may not list StatefulSets. With it, only those that have a pod are found.
    """
    try:
        return {
            statefulset["metadata"]["name"]
            for statefulset in kube.list_objects("StatefulSet", namespace).items
        }
    except Forbidden:
        pods = kube.list_objects("Pod", namespace).items
        owners = [owner for pod in pods for owner in pod["metadata"].get("ownerReferences") or ()]
        return {owner["name"] for owner in owners if owner["kind"] == "StatefulSet"}


def _check_no_other_statefulsets(kube: Kube, namespace: str, cluster_name: str) -> None:
    """Raise Refused if the drill's namespace contains a StatefulSet other than that of the test members."""
    other_names = sorted(_find_statefulset_names(kube, namespace) - {cluster_name})
    if other_names:
        message = (
            f"Cannot delete namespace {namespace}: it has the name and labels of a drill's namespace, but"
            f" contains the unrelated StatefulSet {', '.join(other_names)}."
        )
        hint = "Remove the drill labels from that namespace, or move its workloads elsewhere. Then run again."
        raise Refused("namespace_in_use", message, hint)


def delete_leftover_objects(kube: Kube, scope: DrillScope, timeout_seconds: float) -> list[str]:
    """Delete the objects that drills have left, wait until they are gone, and return kind/name of each.

    :raises TimedOut: an object still exists when the timeout expires.
    """
    leftovers = find_leftover_objects(kube, scope)
    deadline = time.monotonic() + timeout_seconds
    remaining = leftovers
    while remaining:
        volumes = [obj for obj in remaining if obj["kind"] == PV_KIND]
        # Mark the volumes first. Once its PVC is deleted, a later run could not find a retained volume.
        if all(_mark_volume_for_deletion(kube, volume, scope) for volume in volumes):
            _delete_objects_policy_last(kube, [obj for obj in remaining if obj["kind"] != PV_KIND])

        if time.monotonic() > deadline:
            message = (
                f"Timed out deleting these objects of a drill: {', '.join(_format_object_names(remaining))}."
            )
            raise TimedOut(
                message,
                "Check what blocks their deletion, for example a finalizer."
                " The next drill deletes what is left.",
            )
        time.sleep(POLL_INTERVAL_SECONDS)
        remaining = find_leftover_objects(kube, scope)
        remaining += _find_orphaned_volumes(kube, volumes, _format_object_names(remaining))
    return _format_object_names(leftovers)


def _delete_objects_policy_last(kube: Kube, leftovers: t.Sequence[Object]) -> None:
    """Delete the objects, but keep the NetworkPolicy until it is the last one, so the pods stay isolated."""
    non_policies = [obj for obj in leftovers if obj["kind"] != NETWORK_POLICY_KIND]
    for obj in non_policies or leftovers:
        if "deletionTimestamp" not in obj["metadata"]:
            kube.delete(obj)


def _find_orphaned_volumes(
    kube: Kube, volumes: t.Iterable[Object], already_found: t.Collection[str]
) -> t.Iterator[Object]:
    """Yield the volumes that still exist although their PVCs are already deleted."""
    for volume in volumes:
        if _format_object_names([volume])[0] not in already_found:
            current_volume = kube.get(PV_KIND, volume["metadata"]["name"])
            if current_volume is not None:
                yield {**current_volume, "kind": PV_KIND}


def _format_object_names(api_objects: t.Iterable[Object]) -> list[str]:
    return [f"{obj['kind']}/{obj['metadata']['name']}" for obj in api_objects]


def _mark_volume_for_deletion(kube: Kube, volume: Object, scope: DrillScope) -> bool:
    """Have Kubernetes delete the volume once its PVC is gone. Return False if the patch hit a conflict.

    This works for a volume that is bound, released, or only reserved for a PVC.
    """
    metadata = volume["metadata"]
    pvc_uid = volume["spec"].get("claimRef", {}).get("uid", "")
    is_already_marked = volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete" and pvc_uid
    if is_already_marked or "deletionTimestamp" in metadata:
        return True

    with contextlib.suppress(Conflict):
        patch = build_delete_with_pvc_patch(metadata["resourceVersion"], pvc_uid)
        patch_owned_pv(kube, metadata["name"], patch, lambda ref: _can_be_drill_pvc(scope, ref))
        return True
    return False
