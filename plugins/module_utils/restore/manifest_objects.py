# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects that a manifest has: which ones it may have, and which of them a restore makes. Pure.

A manifest is a text that others may have written. It makes what a backup of this cluster can have, in its
namespace, and no pod that may do more to a node or the cluster than any other.
"""

from __future__ import annotations

import copy
import typing as t

from ..aliases import Object
from ..cluster import names
from ..deploy import network
from ..deploy.settings import ClusterSpec
from ..errors import Refused
from ..k8s.pod_references import find_config_references
from ..nodes import spread
from ..operation.client_access import build_block_clients_patch
from .journal import Journal

# In which they are made.
CREATION_ORDER = ("Secret", "ConfigMap", "Service", "PodDisruptionBudget", "NetworkPolicy", "StatefulSet")
API_VERSIONS = {  # of all that a backup keeps
    "ConfigMap": "v1",
    "Service": "v1",
    "PodDisruptionBudget": "policy/v1",
    "NetworkPolicy": "networking.k8s.io/v1",
    "StatefulSet": "apps/v1",
}


TAMPERED_MANIFEST_HINT = "do not restore from it: somebody has written that manifest; take another backup"


def check_for_foreign_objects(paper: t.Mapping[str, t.Any], name: str) -> list[Refused]:
    """Objects that no backup of cluster ``name`` has."""
    if not all(map(_is_well_formed_object, paper["objects"])):
        return [
            Refused(
                "object_foreign",
                "its manifest has an object that is none of Kubernetes",
                TAMPERED_MANIFEST_HINT,
            )
        ]

    allowed = _list_allowed_names_by_kind(paper, name)
    found = []
    for each in paper["objects"]:
        kind = str(each.get("kind"))
        called = str(each["metadata"].get("name"))
        if each.get("apiVersion") != API_VERSIONS.get(kind) or called not in allowed.get(kind, ()):
            text = f"its manifest would make {kind} {called}, which no backup of {name} has"
            found.append(Refused("object_foreign", text, TAMPERED_MANIFEST_HINT))
    return found


def _is_well_formed_object(wanted: t.Any) -> bool:
    """Has it the parts that are asked for here?"""
    try:
        if wanted["kind"] == "StatefulSet":
            list_pod_privileges(wanted["spec"]["template"])
            find_config_references(wanted["spec"]["template"])
            list_container_images(wanted)
        return isinstance(wanted["metadata"], dict) and isinstance(wanted.get("spec") or {}, dict)
    except (AttributeError, KeyError, TypeError):
        return False


def _list_allowed_names_by_kind(paper: t.Mapping[str, t.Any], name: str) -> dict[str, set[str]]:
    """Kind -> the names that a backup takes along."""
    maps = {f"{name}-config"}
    services = {name}
    for each in paper["objects"]:
        spec = each.get("spec") or {}
        is_its_set = (each.get("kind"), each["metadata"].get("name")) == ("StatefulSet", name)
        if is_its_set and "template" in spec:
            maps |= {
                called for kind, called in find_config_references(spec["template"]) if kind == "ConfigMap"
            }
            services.add(str(spec.get("serviceName")))

    alone = {kind: {name} for kind in ("PodDisruptionBudget", "NetworkPolicy", "StatefulSet")}
    return {"ConfigMap": maps, "Service": services, **alone}


def find_statefulset(paper: t.Mapping[str, t.Any]) -> Object | None:
    """The StatefulSet that the manifest has."""
    return next((o for o in paper["objects"] if o["kind"] == "StatefulSet"), None)


def add_missing_services(paper: Object, where: ClusterSpec) -> Object:
    """The paper with the services of this cluster that it lacks: one that somebody had deleted before the
    backup would be missed for ever. Those of a set that was never deployed here are its owner's.
    """
    sts = find_statefulset(paper)
    if sts is None or names.PROFILE_ANNOTATION not in (sts["metadata"].get("annotations") or {}):
        return paper
    there = {each["metadata"]["name"] for each in paper["objects"] if each["kind"] == "Service"}
    lacking = [each for each in network.build_services(where) if each["metadata"]["name"] not in there]
    return {**paper, "objects": [*paper["objects"], *lacking]} if lacking else paper


def list_pod_privileges(template: Object) -> frozenset[str]:
    """What pods of a template may do beyond their own containers, in words."""
    spec = template["spec"]
    found = {name for name in ("hostNetwork", "hostPID", "hostIPC") if spec.get(name)}
    account = spec.get("serviceAccountName") or spec.get("serviceAccount") or "default"
    if account != "default":
        found.add(f"service account {account}")
    for volume in spec.get("volumes") or []:
        if "hostPath" in volume:
            found.add(f"hostPath {(volume['hostPath'] or {}).get('path')}")

    for kind in ("initContainers", "containers"):
        for container in spec.get(kind) or []:
            found.update(_list_container_privileges(container))
    return frozenset(found)


def _list_container_privileges(container: Object) -> t.Iterator[str]:
    security = container.get("securityContext") or {}
    if security.get("privileged"):
        yield "a privileged container"
    for capability in (security.get("capabilities") or {}).get("add") or []:
        yield f"capability {capability}"
    if security.get("procMount", "Default") != "Default":
        yield "an unmasked /proc"


def check_for_added_privileges(wanted: Object, live: Object | None = None) -> list[Refused]:
    """Why an object is not made: its pods would have privileges that those of the set which is there have
    not.
    """
    if wanted["kind"] != "StatefulSet":
        return []
    had = list_pod_privileges(live["spec"]["template"]) if live else frozenset()
    more = list_pod_privileges(wanted["spec"]["template"]) - had
    if not more:
        return []
    name = wanted["metadata"]["name"]
    text = f"pods of the manifest's StatefulSet {name} would have {', '.join(sorted(more))}"
    hint = (
        "if that is right, make the StatefulSet yourself, with no replicas, and run again: one that is there"
        " is taken as it is"
    )
    return [Refused("pod_privileged", text, hint)]


def index_by_kind_and_name(paper: t.Mapping[str, t.Any]) -> dict[str, Object]:
    """kind/name -> object that the manifest has, in the order in which they are made."""
    found = {}
    for each in sorted(paper["objects"], key=lambda wanted: CREATION_ORDER.index(wanted["kind"])):
        name = each["metadata"]["name"]
        found[f"{each['kind']}/{name}"] = each
    return found


def list_required_objects(paper: t.Mapping[str, t.Any], live: Object | None) -> list[str]:
    """Those that have to be there: all, or of ConfigMaps only those that the set which is there mounts."""
    every = index_by_kind_and_name(paper)
    if live is None:
        return list(every)
    mounted = find_config_references(live["spec"]["template"])
    return [
        what
        for what, wanted in every.items()
        if wanted["kind"] != "ConfigMap" or ("ConfigMap", wanted["metadata"]["name"]) in mounted
    ]


def list_container_images(wanted: Object) -> list[str]:
    """What the pods of a set run."""
    spec = wanted["spec"]["template"]["spec"]
    every = [*(spec.get("initContainers") or []), *(spec.get("containers") or [])]
    return [str(container.get("image")) for container in every]


def prepare_for_recreation(wanted: Object, journal: Journal, servers: t.Sequence[str] = ()) -> Object:
    """An object as it is made, in this namespace: a set without members, a policy for peers alone."""
    found = copy.deepcopy(wanted)
    found["metadata"]["namespace"] = journal.namespace
    if found["kind"] == "StatefulSet":
        found["spec"]["replicas"] = 0
        template = found["spec"]["template"]
        template["spec"] = spread.relax_spread_constraints(template["spec"])
    if found["kind"] == "NetworkPolicy":
        patch = build_block_clients_patch(found, journal.backup, servers)
        found["spec"] |= patch["spec"]
        meta = found["metadata"]
        meta["annotations"] = {**meta.get("annotations", {}), **patch["metadata"]["annotations"]}
    return found
