# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the Kubernetes objects in a backup manifest, and prepares them to be recreated. Pure.

A manifest could be forged. A restore therefore creates only the objects that a backup of this cluster can
contain, only in the cluster's namespace, and no pod with extra privileges on a node or in Kubernetes.
"""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster import names
from ...cluster.layout import check_layout_is_known, get_layout
from ...engine.clients.client_access import build_patch_to_block_clients
from ...k8s.api_server_peers import ApiServerSource, add_current_sources
from ...k8s.objects import get_annotations
from ...k8s.pod_references import find_configmap_and_secret_references
from ...records.journal import RestoreJournal
from ...records.manifest import Manifest
from ...render import network
from ...render.settings import ClusterSpec

CREATION_ORDER = ("Secret", "ConfigMap", "Service", "PodDisruptionBudget", "NetworkPolicy", "StatefulSet")
API_VERSIONS = {  # for every kind that a backup stores
    "ConfigMap": "v1",
    "Service": "v1",
    "PodDisruptionBudget": "policy/v1",
    "NetworkPolicy": "networking.k8s.io/v1",
    "StatefulSet": "apps/v1",
}


TAMPERED_MANIFEST_HINT = "Do not restore this backup: its manifest was tampered with. Use a different backup."


def check_for_unexpected_objects(manifest: Manifest, cluster_name: str) -> list[Refused]:
    """Return an error for each object in the backup manifest that does not belong to this cluster.

    A genuine backup never contains such an object. A StatefulSet with a newer layout is an error too.
    """
    if not all(map(_is_well_formed_object, manifest.objects)):
        return [
            Refused(
                "object_foreign",
                "Cannot use the backup: its manifest contains an invalid Kubernetes object.",
                TAMPERED_MANIFEST_HINT,
            )
        ]

    allowed_names = _list_allowed_object_names_by_kind(manifest, cluster_name)
    refusals = []
    for obj in manifest.objects:
        kind = str(obj.get("kind"))
        name = str(obj["metadata"].get("name"))
        if obj.get("apiVersion") != API_VERSIONS.get(kind) or name not in allowed_names.get(kind, ()):
            message = (
                f"Cannot use the backup: its manifest would create {kind} {name}, but a genuine backup of"
                f" cluster {cluster_name} never contains that object."
            )
            refusals.append(Refused("object_foreign", message, TAMPERED_MANIFEST_HINT))
        elif kind == "StatefulSet":
            refusals += check_layout_is_known(obj)
    return refusals


def _is_well_formed_object(obj: t.Any) -> bool:
    """Return whether a Kubernetes object from a backup manifest has all the fields that the checks read."""
    try:
        if obj["kind"] == "StatefulSet":
            list_pod_privileges(obj["spec"]["template"])
            find_configmap_and_secret_references(obj["spec"]["template"])
            list_container_images(obj)
            get_layout(obj)
        return isinstance(obj["metadata"], dict) and isinstance(obj.get("spec") or {}, dict)
    except (AttributeError, KeyError, TypeError):
        return False


def _list_allowed_object_names_by_kind(manifest: Manifest, cluster_name: str) -> dict[str, set[str]]:
    """Return, for each kind, the names of the objects that a backup of this cluster can contain."""
    config_map_names = {f"{cluster_name}-config"}
    service_names = {cluster_name}
    for obj in manifest.objects:
        spec = obj.get("spec") or {}
        is_cluster_statefulset = (obj.get("kind"), obj["metadata"].get("name")) == (
            "StatefulSet",
            cluster_name,
        )
        if is_cluster_statefulset and "template" in spec:
            config_map_names |= {
                name
                for kind, name in find_configmap_and_secret_references(spec["template"])
                if kind == "ConfigMap"
            }
            service_names.add(str(spec.get("serviceName")))

    named_after_cluster = {
        kind: {cluster_name} for kind in ("PodDisruptionBudget", "NetworkPolicy", "StatefulSet")
    }
    return {"ConfigMap": config_map_names, "Service": service_names, **named_after_cluster}


def find_statefulset(manifest: Manifest) -> Object | None:
    """Return the StatefulSet that is saved in the backup manifest, or None if there is none."""
    return next((obj for obj in manifest.objects if obj["kind"] == "StatefulSet"), None)


def add_missing_services(manifest: Manifest, cluster_spec: ClusterSpec) -> Manifest:
    """Add any of the cluster's standard Services that the backup manifest lacks, and return the result.

    Without this, a Service that was deleted before the backup would never be recreated. Nothing is added if
    another tool deployed the StatefulSet, because that tool manages the Services.
    """
    statefulset = find_statefulset(manifest)
    if statefulset is None or names.PROFILE_ANNOTATION not in get_annotations(statefulset):
        return manifest
    saved_names = {obj["metadata"]["name"] for obj in manifest.objects if obj["kind"] == "Service"}
    missing_services = [
        service
        for service in network.build_services(cluster_spec)
        if service["metadata"]["name"] not in saved_names
    ]
    return replace(manifest, objects=[*manifest.objects, *missing_services])


def list_pod_privileges(template: Object) -> frozenset[str]:
    """Return the elevated privileges that the pod template requests, each as a short description.

    Examples are hostNetwork, a hostPath volume, an added capability and a non-default service account.
    """
    spec = template["spec"]
    privileges = {name for name in ("hostNetwork", "hostPID", "hostIPC") if spec.get(name)}
    service_account = spec.get("serviceAccountName") or spec.get("serviceAccount") or "default"
    if service_account != "default":
        privileges.add(f"service account {service_account}")
    for volume in spec.get("volumes") or []:
        if "hostPath" in volume:
            privileges.add(f"hostPath {(volume['hostPath'] or {}).get('path')}")

    for field_name in ("initContainers", "containers"):
        for container in spec.get(field_name) or []:
            privileges.update(_list_container_privileges(container))
    return frozenset(privileges)


def _list_container_privileges(container: Object) -> Iterator[str]:
    security_context = container.get("securityContext") or {}
    if security_context.get("privileged"):
        yield "a privileged container"
    for capability in (security_context.get("capabilities") or {}).get("add") or []:
        yield f"capability {capability}"
    if security_context.get("procMount", "Default") != "Default":
        yield "an unmasked /proc"


def check_for_added_privileges(obj: Object, current_statefulset: Object | None = None) -> list[Refused]:
    """Return an error if the object is a StatefulSet whose pods would get new privileges; else an empty list.

    :param current_statefulset: the existing StatefulSet. A privilege that its pods already have is not new.
        If None, every privilege is new.
    """
    if obj["kind"] != "StatefulSet":
        return []
    current_privileges = (
        list_pod_privileges(current_statefulset["spec"]["template"]) if current_statefulset else frozenset()
    )
    added_privileges = list_pod_privileges(obj["spec"]["template"]) - current_privileges
    if not added_privileges:
        return []
    name = obj["metadata"]["name"]
    message = (
        f"Cannot create StatefulSet {name} from the backup manifest, because its pods would get these"
        f" privileges: {', '.join(sorted(added_privileges))}."
    )
    hint = (
        "If these privileges are intended, create the StatefulSet yourself with 0 replicas and run the"
        " playbook again. The privileges of an existing StatefulSet are accepted."
    )
    return [Refused("pod_privileged", message, hint)]


def index_objects_by_kind_and_name(manifest: Manifest) -> dict[str, Object]:
    """Return the backup manifest's objects, keyed by ``kind/name``, in the order in which to create them."""
    index = {}
    for obj in sorted(manifest.objects, key=lambda obj: CREATION_ORDER.index(obj["kind"])):
        name = obj["metadata"]["name"]
        index[f"{obj['kind']}/{name}"] = obj
    return index


def list_required_objects(manifest: Manifest, current_statefulset: Object | None) -> list[str]:
    """Return the objects from the backup manifest that must exist after the restore, as ``kind/name``.

    If the StatefulSet still exists, a ConfigMap is required only if that StatefulSet references it.
    """
    saved_objects = index_objects_by_kind_and_name(manifest)
    if current_statefulset is None:
        return list(saved_objects)
    references = find_configmap_and_secret_references(current_statefulset["spec"]["template"])
    return [
        kind_and_name
        for kind_and_name, obj in saved_objects.items()
        if obj["kind"] != "ConfigMap" or ("ConfigMap", obj["metadata"]["name"]) in references
    ]


def list_container_images(statefulset: Object) -> list[str]:
    """Return the images of the StatefulSet's init containers and containers."""
    pod_spec = statefulset["spec"]["template"]["spec"]
    containers = [*(pod_spec.get("initContainers") or []), *(pod_spec.get("containers") or [])]
    return [str(container.get("image")) for container in containers]


def prepare_object_to_be_recreated(
    saved_object: Object, journal: RestoreJournal, api_server_cidrs: Sequence[ApiServerSource] = ()
) -> Object:
    """Return a copy of an object from the backup manifest, ready to be created in the cluster's namespace.

    A StatefulSet gets 0 replicas. A NetworkPolicy is changed to block clients until the restore is finished.
    The policy also admits this cluster's API server, which may not be the one from the time of the backup.
    """
    obj = copy.deepcopy(saved_object)
    obj["metadata"]["namespace"] = journal.namespace
    if obj["kind"] == "StatefulSet":
        obj["spec"]["replicas"] = 0
    if obj["kind"] == "NetworkPolicy":
        obj = add_current_sources(obj, api_server_cidrs)
        patch = build_patch_to_block_clients(obj, journal.backup, api_server_cidrs)
        obj["spec"] |= patch["spec"]
        metadata = obj["metadata"]
        metadata["annotations"] = {**metadata.get("annotations", {}), **patch["metadata"]["annotations"]}
    return obj
