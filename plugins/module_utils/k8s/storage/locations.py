# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a PersistentVolume's data is: in which folder, and on which node. Pure.

Some provisioners, such as minikube's, name a volume's folder after the PVC. A later PVC of that name then
gets the same folder, with the data that is in it. Deleting either volume erases the data of both.
"""

from __future__ import annotations

import posixpath
import re
import typing as t
from collections.abc import Collection, Iterable, Iterator

from ...base.aliases import Object
from ...base.errors import Refused

NodeLabel: t.TypeAlias = "dict[str, str]"  # the one label that selects a node; empty for no particular node
# Such as kubernetes.io/hostname, topology.topolvm.io/node and openebs.io/nodeid, but no zone or region.
_NODE_KEY_PATTERN = re.compile(r"(host|node)-?(name|id)?$", re.IGNORECASE)
PROVISIONER_ANNOTATION = "pv.kubernetes.io/provisioned-by"
MINIKUBE_PROVISIONER = "k8s.io/minikube-hostpath"
_MINIKUBE_FOLDER_PATTERN = re.compile(r"/tmp/hostpath-provisioner/[a-z0-9-]+/[a-z0-9][a-z0-9.-]*")


def _read_allowed_values(volume: Object) -> dict[str, set[str]]:
    """Return the values that a node must have to mount the volume, by label."""
    terms = volume["spec"].get("nodeAffinity", {}).get("required", {}).get("nodeSelectorTerms") or ()
    by_term = [
        {
            each["key"]: each["values"]
            for each in term.get("matchExpressions") or ()
            if each["operator"] == "In"
        }
        for term in terms
    ]
    keys = set.intersection(*map(set, by_term)) if by_term else set()
    return {key: {value for term in by_term for value in term[key]} for key in sorted(keys)}


def find_node_label(volume: Object) -> NodeLabel:
    """Return the label of the only node that can mount the volume; empty if several nodes may."""
    for key, values in _read_allowed_values(volume).items():
        if len(values) == 1 and _NODE_KEY_PATTERN.search(key):
            return {key: min(values)}
    return {}


def can_share_a_node(first: Object, second: Object) -> bool:
    """Return whether the volumes' node affinities allow a node that can mount both."""
    first_values, second_values = _read_allowed_values(first), _read_allowed_values(second)
    return all(first_values[key] & second_values[key] for key in first_values.keys() & second_values.keys())


def build_node_affinity(node: NodeLabel) -> Object:
    """Return the affinity that puts a pod on this node; empty for no particular node."""
    expressions = [{"key": key, "operator": "In", "values": [value]} for key, value in node.items()]
    selector = {"nodeSelectorTerms": [{"matchExpressions": expressions}]}
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": selector}} if node else {}


def build_affinity_for_volume(volume: Object) -> Object:
    """Return the affinity for the nodes that can mount the volume; empty if all nodes can."""
    selector = volume["spec"].get("nodeAffinity", {}).get("required")
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": selector}} if selector else {}


def build_affinity_for_nodes(node_names: Iterable[str]) -> Object:
    """Return an affinity for these nodes. Unlike ``nodeName``, it lets the scheduler request a new volume."""
    terms = [
        {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]} for name in node_names
    ]
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}


def get_folder(volume: Object) -> str:
    """Return the path of a volume that is a folder of a node or of an NFS server; otherwise empty."""
    spec = volume["spec"]
    if source := spec.get("hostPath") or spec.get("local") or spec.get("nfs"):
        return f"{source.get('server', '')}{posixpath.normpath(source['path'])}"
    return ""


def list_volumes_sharing_folder(volume: Object, volumes: Iterable[Object]) -> list[str]:
    """Return the names of the other volumes that have this volume's folder on the same node."""
    folder = get_folder(volume)
    return sorted(
        other["metadata"]["name"]
        for other in (volumes if folder else ())
        if other["metadata"]["name"] != volume["metadata"]["name"]
        and get_folder(other) == folder
        and can_share_a_node(volume, other)
    )


def may_reuse_folders(volume: Object) -> bool:
    """Return whether the volume's provisioner may give two volumes one folder."""
    metadata, folder = volume["metadata"], get_folder(volume)
    is_provisioned = PROVISIONER_ANNOTATION in (metadata.get("annotations") or {})
    return bool(folder) and is_provisioned and metadata["name"] not in folder


def is_named_after_pvc(volume: Object, namespace: str, pvc_name: str) -> bool:
    """Return whether a new PVC with this name may get the volume's folder from the same provisioner."""
    folder, owner = get_folder(volume), (volume["spec"].get("claimRef") or {}).get("namespace", "")

    def has_part(name: str) -> bool:
        return bool(re.search(f"[/_-]{re.escape(name)}([/_-]|$)", folder))

    return may_reuse_folders(volume) and has_part(pvc_name) and (has_part(namespace) or not has_part(owner))


def format_manual_removal(volume: Object) -> str:
    """Return the commands that delete a volume of minikube's provisioner; empty for any other volume.

    That provisioner never deletes a volume from before minikube's last start.
    """
    metadata = volume["metadata"]
    if (metadata.get("annotations") or {}).get(PROVISIONER_ANNOTATION) != MINIKUBE_PROVISIONER:
        return ""
    if not _MINIKUBE_FOLDER_PATTERN.fullmatch(folder := get_folder(volume)):
        return ""
    return (
        f"run ``minikube ssh -- sudo rm -r {folder}``, and only then ``kubectl delete pv {metadata['name']}``"
    )


def check_folders_are_free(
    volumes: Collection[Object], namespace: str, pvc_names: Iterable[str], class_name: str | None
) -> Iterator[Refused]:
    """Yield an error for each new PVC whose new volume would get the folder of an existing volume."""
    references = [volume["spec"].get("claimRef") or {} for volume in volumes]
    reserved = {(each.get("namespace"), each.get("name")) for each in references if not each.get("uid")}
    for pvc_name in pvc_names:
        for volume in () if (namespace, pvc_name) in reserved else volumes:
            is_same_class = class_name in (None, volume["spec"].get("storageClassName"))
            if is_same_class and is_named_after_pvc(volume, namespace, pvc_name):
                name = volume["metadata"]["name"]
                text = (
                    f"Cannot create PVC {pvc_name}: its provisioner would give it the folder"
                    f" {get_folder(volume)}, which contains the data of PersistentVolume {name}."
                )
                removal = format_manual_removal(volume) or (
                    f"run ``robustmq.placement_center.backup`` with ``pc_delete_kept={name}``"
                )
                hint = (
                    f"If you no longer need that data, {removal}. Otherwise use another namespace or"
                    " StorageClass."
                )
                yield Refused("folder_shared", text, hint)


def check_folder_not_shared(volume: Object, volumes: Iterable[Object], action: str) -> list[Refused]:
    """Return an error if another volume has this volume's folder.

    :param action: a verb for the message, such as ``delete``.
    """
    others = list_volumes_sharing_folder(volume, volumes)
    text = (
        f"Cannot {action} PersistentVolume {volume['metadata']['name']}: its folder {get_folder(volume)} also"
        f" contains the data of PersistentVolume {', '.join(others)}."
    )
    return [Refused("folder_shared", text)] if others else []
