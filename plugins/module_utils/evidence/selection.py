# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is evidence about a cluster: which objects belong to it, which nodes and volumes are behind it, which
logs there are. Pure.
"""

from __future__ import annotations

import json
import re
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster.names import build_selector_labels as cluster_labels
from ..k8s import rest
from ..k8s.objects import get_owner_uids
from ..k8s.selectors import matches_selector
from ..redact import Redactor
from ..server.profiles import Profile

COLLECTED_KINDS = (
    *("Pod", "PersistentVolumeClaim", "PodDisruptionBudget", "Service", "EndpointSlice"),
    *("NetworkPolicy", "ConfigMap", "ControllerRevision", "Lease"),
)


@dataclass(frozen=True)
class ClusterIdentity:
    """By what a cluster's objects are known."""

    name: str
    statefulset_uid: str
    pod_labels: t.Mapping[str, str]


class ContainerLog(t.NamedTuple):
    """One container's log."""

    pod: str
    container: str
    is_previous: bool

    @property
    def archive_path(self) -> str:
        """Where it is in the archive."""
        return f"logs/{self.pod}/{self.container}{'.previous' if self.is_previous else ''}.log"


def get_qualified_resource(kind: str) -> str:
    """A kind as ``oc`` and ``kubectl`` take it without doubt: with its group."""
    group, plural = rest.get_group_and_plural(kind)
    return f"{plural}.{group}" if group else plural


def get_archive_path(kind: str) -> str:
    """Where a kind's objects are in the archive."""
    return f"objects/{rest.get_group_and_plural(kind)[1]}.json"


def build_cluster_identity(name: str, sets: list[Object]) -> ClusterIdentity:
    """The set's own marks; without a set those that the collection gives."""
    if not sets:
        return ClusterIdentity(name, "", cluster_labels(name))
    template = sets[0]["spec"]["template"]
    return ClusterIdentity(name, sets[0]["metadata"]["uid"], template["metadata"].get("labels", {}))


def belongs_to_cluster(kind: str, obj: Object, cluster: ClusterIdentity) -> bool:
    """Is it the cluster's, or does it reach its members?"""
    meta = obj["metadata"]
    spec = obj.get("spec", {})

    if kind == "PodDisruptionBudget":
        return matches_selector(spec.get("selector"), cluster.pod_labels)
    if kind == "NetworkPolicy":
        return matches_selector(spec.get("podSelector"), cluster.pod_labels)
    if kind == "Service":
        return bool(spec.get("selector")) and matches_selector(
            {"matchLabels": spec["selector"]}, cluster.pod_labels
        )
    if kind == "PersistentVolumeClaim":
        return re.fullmatch(rf".+-{re.escape(cluster.name)}-\d+", meta["name"]) is not None

    labels = meta.get("labels") or {}
    owned = bool(cluster.statefulset_uid) and cluster.statefulset_uid in get_owner_uids(obj)
    if kind == "ControllerRevision":
        return owned
    if kind == "Pod":
        return owned or matches_selector({"matchLabels": cluster.pod_labels}, labels)

    named = meta["name"].startswith(f"{cluster.name}-")
    return named and labels.get("component", cluster.name) == cluster.name


def find_backing_objects(pods: list[Object], claims: list[Object]) -> dict[str, list[str]]:
    """Kind -> names of what stands behind the members."""
    found = {
        "Node": {pod["spec"].get("nodeName") for pod in pods},
        "PersistentVolume": {claim["spec"].get("volumeName") for claim in claims},
        "StorageClass": {claim["spec"].get("storageClassName") for claim in claims},
    }
    return {kind: sorted(filter(None, names)) for kind, names in found.items() if any(names)}


def list_container_logs(pods: list[Object]) -> list[ContainerLog]:
    """Every container's log that there is: of this one where it has started, and of the one before."""
    found = []
    for pod in pods:
        name = pod["metadata"]["name"]
        status = pod.get("status", {})
        for container in [*status.get("initContainerStatuses", []), *status.get("containerStatuses", [])]:
            restarted = "terminated" in container.get("lastState", {})
            started = container.get("state", {}).keys() & {"running", "terminated"}
            if restarted or started:
                found.append(ContainerLog(name, container["name"], False))
            if restarted:
                found.append(ContainerLog(name, container["name"], True))

    return found


def list_bundle_limitations(profile: Profile) -> list[str]:
    """What is not to be found in an archive of this server, whatever is collected."""
    if profile.writes_logs:
        return []
    text = f"a server of profile {profile.name} writes no log: files in logs are empty but for a crash's"
    return [f"{text} last words"]


def find_receipts(config_maps: list[Object], name: str) -> Object | None:
    """What the operations on this cluster have left."""
    for config_map in config_maps:
        if config_map["metadata"]["name"] == f"{name}-receipts":
            return config_map.get("data") or {}
    return None


def render_redacted_files(found: t.Mapping[str, t.Any], redactor: Redactor) -> dict[str, bytes]:
    """Entries as they are written; objects are redacted first, so that their secrets are known when the logs'
    turn comes.
    """
    trees = {
        name: redactor.redact_object(value) for name, value in found.items() if not isinstance(value, str)
    }
    texts = {name: redactor.redact_text(value) for name, value in found.items() if isinstance(value, str)}

    written = {}
    for name in sorted(found):
        if name in texts:
            text = redactor.redact_known_secrets(texts[name])
        else:
            text = json.dumps(redactor.redact_known_secrets(trees[name]), indent=1, ensure_ascii=False)
            text += "\n"
        written[name] = text.encode(errors="replace")
    return written
