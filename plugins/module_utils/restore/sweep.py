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

LOOK_SECONDS = 0.5
CLAIM, VOLUME, POLICY = "PersistentVolumeClaim", "PersistentVolume", "NetworkPolicy"
MADE = ("Job", "ConfigMap", CLAIM)  # in the cluster's own namespace, for a moment
MADE_THERE = ("StatefulSet", "Service", "ConfigMap", "Secret", CLAIM, POLICY)  # in a prepared one


class Drills(t.NamedTuple):
    """All drills of one cluster."""

    namespace: str
    name: str
    prepared: str = ""  # the operator's namespace for their copies, which stays; empty: each makes one

    @property
    def selector(self) -> str:
        """The labels of all that they make."""
        return objects.selector(self.namespace, self.name)


def leftovers(kube: Kube, drills: Drills) -> list[Object]:
    """All that drills of a cluster have left, volumes last. What no drill can have made is none of it,
    whatever its labels say.

    :raises Refused: somebody else lives in a namespace of a drill.
    """
    found: list[Object] = []
    for kind in MADE:
        found += kube.list_objects(kind, drills.namespace, drills.selector).items
    if drills.prepared:
        for kind in MADE_THERE:
            found += kube.list_objects(kind, drills.prepared, drills.selector).items
    claims = [each for each in found if each["kind"] == CLAIM]

    if not drills.prepared:
        for each in _namespaces(kube, drills):
            found.append(each)
            namespace = each["metadata"]["name"]
            claims += kube.list_objects(CLAIM, namespace, drills.selector).items

    named = dict.fromkeys(str(each["spec"].get("volumeName") or "") for each in claims)
    for volume in filter(None, named):
        live = kube.get(VOLUME, volume)
        if live is not None and _is_drills(drills, live):
            found.append({**live, "kind": VOLUME})
    return found


def _namespaces(kube: Kube, drills: Drills) -> t.Iterator[Object]:
    for each in kube.list_objects("Namespace", label_selector=drills.selector).items:
        if manifests.parse_object_name_suffix(drills.name, each["metadata"]["name"]) == objects.SCRATCH:
            _check_alone(kube, each["metadata"]["name"], drills.name)
            yield each


def _is_drills(drills: Drills, volume: Object) -> bool:
    """Has a drill filled it? Many may write the labels of a claim, and few those of a volume."""
    ref = get_claim_ref(volume)
    if ref.namespace == drills.namespace:
        return _may_be_for(drills, ref)
    own = objects.labels(drills.namespace, drills.name)
    labels = volume["metadata"].get("labels", {})
    marked = own.items() <= labels.items()
    return marked and _may_be_for(drills, ref)


def _may_be_for(drills: Drills, ref: ClaimRef) -> bool:
    """Can a drill have filled the volume of this claim?"""
    if ref.namespace == drills.namespace:
        return bool(manifests.parse_object_name_suffix(drills.name, ref.name))
    if drills.prepared:
        return ref.namespace == drills.prepared
    return manifests.parse_object_name_suffix(drills.name, ref.namespace) == objects.SCRATCH


def _find_statefulset_names(kube: Kube, namespace: str) -> set[str]:
    """Return the names of the StatefulSets. An earlier release's Role can only find those that have a pod."""
    try:
        return {each["metadata"]["name"] for each in kube.list_objects("StatefulSet", namespace).items}
    except Forbidden:
        pods = kube.list_objects("Pod", namespace).items
        owners = [owner for pod in pods for owner in pod["metadata"].get("ownerReferences") or ()]
        return {owner["name"] for owner in owners if owner["kind"] == "StatefulSet"}


def _check_alone(kube: Kube, scratch: str, name: str) -> None:
    """:raises Refused: a StatefulSet is there that is no copy."""
    others = sorted(_find_statefulset_names(kube, scratch) - {name})
    if others:
        text = f"namespace {scratch} is a drill's by name and labels, and has StatefulSet {', '.join(others)}"
        hint = "take the labels off that namespace, or move what lives there; then run again"
        raise Refused("namespace_in_use", text, hint)


def remove(kube: Kube, drills: Drills, patience: float) -> list[str]:
    """Remove it, and wait until it is gone; returns what there was.

    :raises TimedOut: something does not go.
    """
    there = leftovers(kube, drills)
    end = time.monotonic() + patience
    left = there
    while left:
        volumes = [each for each in left if each["kind"] == VOLUME]
        # First: once its claim is gone, nothing tells a later run of a volume that stays.
        if all(_discard(kube, each, drills) for each in volumes):
            _delete(kube, [each for each in left if each["kind"] != VOLUME])

        if time.monotonic() > end:
            text = f"what a drill has made does not go: {', '.join(_names(left))}"
            raise TimedOut(text, "see what holds it; the next drill removes it")
        time.sleep(LOOK_SECONDS)
        left = leftovers(kube, drills)
        left += _still_there(kube, volumes, _names(left))
    return _names(there)


def _delete(kube: Kube, found: t.Sequence[Object]) -> None:
    """The policy goes when no copy is left that it holds back."""
    others = [each for each in found if each["kind"] != POLICY]
    for each in others or found:
        if "deletionTimestamp" not in each["metadata"]:
            kube.delete(each)


def _still_there(kube: Kube, volumes: t.Iterable[Object], known: t.Collection[str]) -> t.Iterator[Object]:
    """Volumes whose claims have gone before them."""
    for each in volumes:
        if _names([each])[0] not in known:
            live = kube.get(VOLUME, each["metadata"]["name"])
            if live is not None:
                yield {**live, "kind": VOLUME}


def _names(found: t.Iterable[Object]) -> list[str]:
    return [f"{each['kind']}/{each['metadata']['name']}" for each in found]


def _discard(kube: Kube, volume: Object, drills: Drills) -> bool:
    """Let a volume go with its claim, whether that is there, was there, or was only aimed at; will it?"""
    meta = volume["metadata"]
    claim_uid = volume["spec"].get("claimRef", {}).get("uid", "")
    goes = volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete" and claim_uid
    if goes or "deletionTimestamp" in meta:
        return True

    with contextlib.suppress(Conflict):
        patch = build_delete_with_pvc_patch(meta["resourceVersion"], claim_uid)
        patch_owned_pv(kube, meta["name"], patch, lambda ref: _may_be_for(drills, ref))
        return True
    return False
