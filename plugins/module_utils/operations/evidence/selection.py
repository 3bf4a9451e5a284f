# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Select the content of a support bundle: the cluster's objects, nodes, volumes and logs. Does no I/O."""

from __future__ import annotations

import json
import re
import typing as t
from collections.abc import Mapping
from dataclasses import dataclass

from ...base.aliases import Object
from ...base.redact import Redactor
from ...cluster.names import build_selector_labels as cluster_labels
from ...k8s.http import rest
from ...k8s.objects import get_owner_uids
from ...k8s.selectors import matches_selector
from ...server.profiles import Profile

COLLECTED_KINDS = (
    *("Pod", "PersistentVolumeClaim", "PodDisruptionBudget", "Service", "EndpointSlice"),
    *("NetworkPolicy", "ConfigMap", "ControllerRevision", "Lease"),
)


@dataclass(frozen=True)
class ClusterIdentity:
    """The name, UID and labels that identify a cluster's objects."""

    name: str
    statefulset_uid: str
    pod_labels: Mapping[str, str]


class ContainerLog(t.NamedTuple):
    """One container's log."""

    pod: str
    container: str
    is_previous: bool

    @property
    def archive_path(self) -> str:
        """The log's path in the archive."""
        return f"logs/{self.pod}/{self.container}{'.previous' if self.is_previous else ''}.log"


def get_qualified_resource_name(kind: str) -> str:
    """Return the kind's resource name with its API group, which is unambiguous for ``oc`` and ``kubectl``."""
    group, plural = rest.get_api_group_and_resource(kind)
    return f"{plural}.{group}" if group else plural


def get_archive_path(kind: str) -> str:
    """Return the path in the archive for the objects of a kind."""
    return f"objects/{rest.get_api_group_and_resource(kind)[1]}.json"


def build_cluster_identity(name: str, statefulsets: list[Object]) -> ClusterIdentity:
    """Return the name, UID and pod labels that identify the cluster's objects.

    They come from the StatefulSet. If ``statefulsets`` is empty, the default labels are used.
    """
    if not statefulsets:
        return ClusterIdentity(name, "", cluster_labels(name))
    template = statefulsets[0]["spec"]["template"]
    return ClusterIdentity(name, statefulsets[0]["metadata"]["uid"], template["metadata"].get("labels", {}))


def belongs_to_cluster(kind: str, obj: Object, cluster: ClusterIdentity) -> bool:
    """Return whether the object is part of the cluster or selects the cluster's pods."""
    meta = obj["metadata"]
    spec = obj.get("spec", {})

    if kind == "PodDisruptionBudget":
        return matches_selector(spec.get("selector"), cluster.pod_labels)
    if kind == "NetworkPolicy":
        return matches_selector(spec.get("podSelector"), cluster.pod_labels)
    if kind == "Service":
        if re.fullmatch(rf"{re.escape(cluster.name)}-(headless|member-\d+)", meta["name"]):
            return True  # with member Services, these have no selector or select a single pod
        return bool(spec.get("selector")) and matches_selector(
            {"matchLabels": spec["selector"]}, cluster.pod_labels
        )
    if kind == "PersistentVolumeClaim":
        return re.fullmatch(rf".+-{re.escape(cluster.name)}-\d+", meta["name"]) is not None

    labels = meta.get("labels") or {}
    is_owned = bool(cluster.statefulset_uid) and cluster.statefulset_uid in get_owner_uids(obj)
    if kind == "ControllerRevision":
        return is_owned
    if kind == "Pod":
        return is_owned or matches_selector({"matchLabels": cluster.pod_labels}, labels)

    has_name_prefix = f"{meta['name']}-".startswith(f"{cluster.name}-")
    return has_name_prefix and labels.get("component", cluster.name) == cluster.name


def find_nodes_and_storage_in_use(pods: list[Object], pvcs: list[Object]) -> dict[str, list[str]]:
    """Return the names of the Nodes, PersistentVolumes and StorageClasses that the members use, by kind."""
    names_by_kind = {
        "Node": {pod["spec"].get("nodeName") for pod in pods},
        "PersistentVolume": {pvc["spec"].get("volumeName") for pvc in pvcs},
        "StorageClass": {pvc["spec"].get("storageClassName") for pvc in pvcs},
    }
    return {kind: sorted(filter(None, names)) for kind, names in names_by_kind.items() if any(names)}


def list_container_logs(pods: list[Object]) -> list[ContainerLog]:
    """Return the logs that exist: one for each started container, and its previous log if it restarted."""
    logs = []
    for pod in pods:
        name = pod["metadata"]["name"]
        status = pod.get("status", {})
        for container in [*status.get("initContainerStatuses", []), *status.get("containerStatuses", [])]:
            restarted = "terminated" in container.get("lastState", {})
            started = container.get("state", {}).keys() & {"running", "terminated"}
            if restarted or started:
                logs.append(ContainerLog(name, container["name"], False))
            if restarted:
                logs.append(ContainerLog(name, container["name"], True))

    return logs


def list_bundle_limitations(profile: Profile) -> list[str]:
    """Return notes for the user about data that this server version cannot provide, such as logs."""
    if profile.writes_logs:
        return []
    text = f"This server version (profile {profile.name}) writes no log."
    return [f"{text} The files in the logs directory are empty, except for the output of a crash."]


def find_receipts(config_maps: list[Object], name: str) -> Object | None:
    """Return the cluster's receipts (operation records) from their ConfigMap; None if it does not exist."""
    for config_map in config_maps:
        if config_map["metadata"]["name"] == f"{name}-receipts":
            return config_map.get("data") or {}
    return None


def render_redacted_files(content_by_path: Mapping[str, t.Any], redactor: Redactor) -> dict[str, bytes]:
    """Return the redacted content of each file in the archive, by path.

    Objects are redacted first, so that their secrets are known when the logs are redacted.
    """
    objects = {
        name: redactor.redact_object(value)
        for name, value in content_by_path.items()
        if not isinstance(value, str)
    }
    texts = {
        name: redactor.redact_text(value) for name, value in content_by_path.items() if isinstance(value, str)
    }

    files = {}
    for name in sorted(content_by_path):
        if name in texts:
            text = redactor.redact_known_secrets(texts[name])
        else:
            text = json.dumps(redactor.redact_known_secrets(objects[name]), indent=1, ensure_ascii=False)
            text += "\n"
        files[name] = text.encode(errors="replace")
    return files
