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
from collections.abc import Collection, Iterable, Iterator, Sequence

from ...base.aliases import Object
from ...base.errors import Conflict, Refused, TimedOut
from ...base.run_guard import sleep
from ...base.wait import describe_wait, wait_scope
from ...k8s.client import Kube
from ...k8s.storage.pvc_deletion import delete_pvc_and_unused_volume
from ...k8s.storage.volume_specs import build_pv_deletion_patch
from ...k8s.storage.volumes import ClaimRef, get_claim_ref, patch_pv_after_owner_check
from ...records.names import parse_object_name_suffix
from ..restore import objects

POLL_INTERVAL_SECONDS = 0.5
PVC_KIND, PV_KIND, NETWORK_POLICY_KIND = "PersistentVolumeClaim", "PersistentVolume", "NetworkPolicy"
# What a drill creates in the cluster's own namespace while it restores the volumes.
KINDS_IN_CLUSTER_NAMESPACE = ("Job", "ConfigMap", PVC_KIND)
# What a drill creates in a namespace that the user provides.
KINDS_IN_PREPARED_NAMESPACE = ("StatefulSet", "Service", "ConfigMap", "Secret", PVC_KIND, NETWORK_POLICY_KIND)


class DrillObjectFilter(t.NamedTuple):
    """The namespaces and the cluster name that identify the objects of a cluster's drills (restore tests)."""

    namespace: str
    cluster_name: str
    # A namespace that the user provides and that is never deleted. If empty, each drill creates its own.
    prepared_namespace: str = ""

    @property
    def label_selector(self) -> str:
        """The label selector that matches the objects of this cluster's drills (restore tests)."""
        return objects.build_drill_label_selector(self.namespace, self.cluster_name)


def find_leftover_objects(kube: Kube, scope: DrillObjectFilter) -> list[Object]:
    """Return the objects that this cluster's drills (restore tests) have left behind.

    PersistentVolumes come last in the list. The drill labels alone are not trusted: a namespace or volume is
    ignored if no drill could have created it.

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
        if volume is not None and _is_volume_created_by_drill(scope, volume):
            leftovers.append({**volume, "kind": PV_KIND})
    return leftovers


def _find_scratch_namespaces(kube: Kube, scope: DrillObjectFilter) -> Iterator[Object]:
    for namespace in kube.list_objects("Namespace", label_selector=scope.label_selector).items:
        if _is_scratch_name(scope, namespace["metadata"]["name"]):
            _check_no_other_statefulsets(kube, namespace["metadata"]["name"], scope.cluster_name)
            yield namespace


def _is_volume_created_by_drill(scope: DrillObjectFilter, volume: Object) -> bool:
    """Return whether a drill (restore test) created the PersistentVolume.

    The check uses the volume's own claimRef and labels. The PVC's labels are not trusted, because far more
    users can label a PVC than a PersistentVolume.
    """
    claim_ref = get_claim_ref(volume)
    if claim_ref.namespace == scope.namespace:
        return _matches_drill_pvc_naming(scope, claim_ref)
    drill_labels = objects.build_drill_labels(scope.namespace, scope.cluster_name)
    labels = volume["metadata"].get("labels", {})
    has_drill_labels = drill_labels.items() <= labels.items()
    return has_drill_labels and _matches_drill_pvc_naming(scope, claim_ref)


def _matches_drill_pvc_naming(scope: DrillObjectFilter, claim_ref: ClaimRef) -> bool:
    """Return whether the PVC's namespace and name match those that a drill (restore test) uses."""
    if claim_ref.namespace == scope.namespace:
        return bool(parse_object_name_suffix(scope.cluster_name, claim_ref.name))
    if scope.prepared_namespace:
        return claim_ref.namespace == scope.prepared_namespace
    return _is_scratch_name(scope, claim_ref.namespace)


def _is_scratch_name(scope: DrillObjectFilter, namespace: str) -> bool:
    """Return whether a drill names its namespace so. One of release 0.7.0 starts with the cluster's name."""
    suffixes = (
        parse_object_name_suffix(prefix, namespace) for prefix in (scope.namespace, scope.cluster_name)
    )
    return objects.SCRATCH_NAMESPACE_SUFFIX in suffixes


def _find_statefulset_names(kube: Kube, namespace: str) -> set[str]:
    """Return the names of the StatefulSets in the namespace."""
    return {
        statefulset["metadata"]["name"] for statefulset in kube.list_objects("StatefulSet", namespace).items
    }


def _check_no_other_statefulsets(kube: Kube, namespace: str, cluster_name: str) -> None:
    """Raise Refused if the test namespace contains any StatefulSet besides the test cluster's."""
    other_names = sorted(_find_statefulset_names(kube, namespace) - {cluster_name})
    if other_names:
        message = (
            f"Cannot delete namespace {namespace}: its name and labels mark it as a temporary namespace of"
            " a drill (restore test), but it contains the unrelated StatefulSet"
            f" {', '.join(other_names)}."
        )
        hint = (
            "Remove the drill (restore test) labels from the namespace, or move its workloads to another"
            " namespace. Then run the playbook again."
        )
        raise Refused("namespace_in_use", message, hint)


@wait_scope()
def delete_leftover_objects(kube: Kube, scope: DrillObjectFilter, timeout_seconds: float) -> list[str]:
    """Delete the objects that drills (restore tests) have left behind, and wait until they are gone.

    Return the deleted objects as ``kind/name`` strings.

    :raises TimedOut: an object still exists when the timeout expires.
    """
    leftovers = find_leftover_objects(kube, scope)
    deadline = time.monotonic() + timeout_seconds
    remaining = leftovers
    while remaining:
        volumes = [obj for obj in remaining if obj["kind"] == PV_KIND]
        # Mark the volumes first. Once its PVC is deleted, a later run could not find a retained volume.
        if all(_mark_volume_for_deletion(kube, volume, scope) for volume in volumes):
            _delete_objects_then_network_policy(kube, [obj for obj in remaining if obj["kind"] != PV_KIND])

        if time.monotonic() > deadline:
            message = (
                "Timed out deleting these objects that a drill (restore test) created:"
                f" {', '.join(_format_object_names(remaining))}."
            )
            raise TimedOut(
                message,
                "Check what blocks the deletion of the objects, for example a finalizer."
                " The next drill (restore test) deletes any objects that are left.",
            )
        describe_wait(f"These objects are still being deleted: {', '.join(_format_object_names(remaining))}.")
        sleep(POLL_INTERVAL_SECONDS)
        remaining = find_leftover_objects(kube, scope)
        remaining += _find_orphaned_volumes(kube, volumes, _format_object_names(remaining))
    return _format_object_names(leftovers)


def _delete_objects_then_network_policy(kube: Kube, leftovers: Sequence[Object]) -> None:
    """Delete the objects. Delete a NetworkPolicy only if no other kind of object is left.

    The NetworkPolicy must keep the test pods isolated for as long as they exist.
    """
    non_policies = [obj for obj in leftovers if obj["kind"] != NETWORK_POLICY_KIND]
    for obj in non_policies or leftovers:
        if "deletionTimestamp" in obj["metadata"]:
            continue
        if obj["kind"] == PVC_KIND:
            delete_pvc_and_unused_volume(kube, obj)
        else:
            kube.delete(obj)


def _find_orphaned_volumes(
    kube: Kube, volumes: Iterable[Object], already_found: Collection[str]
) -> Iterator[Object]:
    """Yield the volumes that still exist although their PVCs are already deleted."""
    for volume in volumes:
        if _format_object_names([volume])[0] not in already_found:
            current_volume = kube.get(PV_KIND, volume["metadata"]["name"])
            if current_volume is not None:
                yield {**current_volume, "kind": PV_KIND}


def _format_object_names(api_objects: Iterable[Object]) -> list[str]:
    return [f"{obj['kind']}/{obj['metadata']['name']}" for obj in api_objects]


def _mark_volume_for_deletion(kube: Kube, volume: Object, scope: DrillObjectFilter) -> bool:
    """Have Kubernetes delete the volume once its PVC is gone. Return False if the patch hit a conflict.

    This works for a volume that is bound, released, or only reserved for a PVC.
    """
    metadata = volume["metadata"]
    pvc_uid = volume["spec"].get("claimRef", {}).get("uid", "")
    is_already_marked = volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete" and pvc_uid
    if is_already_marked or "deletionTimestamp" in metadata:
        return True

    with contextlib.suppress(Conflict):
        patch = build_pv_deletion_patch(metadata["resourceVersion"], pvc_uid)
        patch_pv_after_owner_check(
            kube, metadata["name"], patch, lambda ref: _matches_drill_pvc_naming(scope, ref)
        )
        return True
    return False
